//go:build unix

package steps

import (
	"os"
	"syscall"
)

// setPaused stops or continues a process.
func setPaused(process *os.Process, still bool) error {
	if still {
		return process.Signal(syscall.SIGSTOP)
	}
	return process.Signal(syscall.SIGCONT)
}
