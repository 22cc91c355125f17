package server

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// errSharing is ERROR_SHARING_VIOLATION: the file is open, and whoever opened it does not allow this use.
const errSharing = syscall.Errno(32)

// openMovable opens a file that may be renamed or removed while it is open, which os.OpenFile would forbid.
func openMovable(path string, flags int) (*os.File, error) {
	// With O_TRUNC, Windows writes at the position of the handle, which is beyond the end once the file is shortened.
	if flags&os.O_TRUNC != 0 {
		if err := os.WriteFile(path, nil, 0o644); err != nil {
			return nil, err
		}
	}
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.OpenFile(filepath.Base(path), flags&^os.O_TRUNC, 0o644)
}

// renameFile replaces a file. Windows refuses while anyone reads it, as virus scanners do, so it waits for them.
func renameFile(from, to string) error {
	const patience, interval = 2 * time.Second, time.Millisecond
	for deadline := time.Now().Add(patience); ; time.Sleep(interval) {
		err := os.Rename(from, to)
		isOpen := errors.Is(err, errSharing) || errors.Is(err, syscall.ERROR_ACCESS_DENIED)
		if !isOpen || time.Now().After(deadline) {
			return err
		}
	}
}

// syncDir does nothing: Windows has no fsync for folders.
func syncDir(string) error { return nil }

// hasEnded reports whether no process has this id.
func hasEnded(pid int) bool {
	process, err := os.FindProcess(pid)
	if err != nil {
		return !errors.Is(err, os.ErrPermission)
	}
	process.Release()
	return false
}
