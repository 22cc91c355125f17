//go:build unix

package target

import (
	"errors"
	"os"
	"syscall"
)

// tryLock locks the file, and reports false if another process has locked it.
func tryLock(file *os.File) bool {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}

// removeLock removes the file while it is locked. Whoever opened it before notices by isCurrent and starts over.
func removeLock(file *os.File) error { return errors.Join(os.Remove(file.Name()), file.Close()) }
