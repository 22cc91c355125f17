//go:build unix

package controller

import (
	"os"
	"syscall"
)

// setPaused stops or continues a process.
func setPaused(process *os.Process, paused bool) error {
	if paused {
		return process.Signal(syscall.SIGSTOP)
	}
	return process.Signal(syscall.SIGCONT)
}
