//go:build unix

package server

import (
	"errors"
	"os"
	"syscall"
)

// openMovable opens a file that may be renamed or removed while it is open.
func openMovable(path string, flags int) (*os.File, error) { return os.OpenFile(path, flags, 0o644) }

// syncDir does an fsync of a folder, which makes a rename durable.
func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// hasEnded reports whether no process has this id.
func hasEnded(pid int) bool {
	process, err := os.FindProcess(pid)
	if err == nil {
		err = process.Signal(syscall.Signal(0)) // checks whether the process exists
	}
	return errors.Is(err, os.ErrProcessDone)
}
