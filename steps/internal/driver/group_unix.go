//go:build unix

package driver

import (
	"os"
	"syscall"
)

// ownGroup keeps Ctrl-C from reaching the driver, which would look like a crash.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func killGroup(leader *os.Process) { _ = syscall.Kill(-leader.Pid, syscall.SIGKILL) } // it may be empty
