// Package syserr recognizes errors of the operating system that have other numbers on Windows. Package syscall has
// constants such as ECONNREFUSED there too, but no call returns them.
package syserr

import (
	"errors"
	"slices"
)

// Refused reports whether nothing listens at the address of a connection.
func Refused(err error) bool { return isAny(err, refused) }

// Reset reports whether the other side has reset a connection, or had closed it before a write.
func Reset(err error) bool { return isAny(err, reset) }

// FileInUse reports whether a file cannot be opened while another handle renames or removes it.
func FileInUse(err error) bool { return isAny(err, fileInUse) }

func isAny(err error, kinds []error) bool {
	return slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) })
}
