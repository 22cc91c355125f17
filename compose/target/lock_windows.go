package target

import (
	"os"

	"golang.org/x/sys/windows"
)

// tryLock locks the file, and reports false if another process has locked it.
func tryLock(file *os.File) bool {
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	return windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, 1, 0, new(windows.Overlapped)) == nil
}

// removeLock unlocks the file and removes it. Windows removes no open file, so it stays if another run has it by then.
func removeLock(file *os.File) error {
	err := file.Close()
	os.Remove(file.Name())
	return err
}
