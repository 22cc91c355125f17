package procgroup

import (
	"os"
	"syscall"
)

// Own returns no attributes: Windows has no process groups that can be killed.
func Own() *syscall.SysProcAttr { return nil }

// Kill kills only the leader.
func Kill(leader int) {
	if p, err := os.FindProcess(leader); err == nil {
		_ = p.Kill() // it may have ended
		_ = p.Release()
	}
}
