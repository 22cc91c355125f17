//go:build unix

package syserr

import "syscall"

var (
	refused   = []error{syscall.ECONNREFUSED}
	reset     = []error{syscall.ECONNRESET, syscall.EPIPE}
	fileInUse []error
)
