//go:build unix

package procgroup

import "syscall"

// Own returns the attributes of a process that leads a new group. Ctrl-C does not reach it.
func Own() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Kill kills the group that a process leads or has led, if there is one.
func Kill(leader int) { _ = syscall.Kill(-leader, syscall.SIGKILL) }
