//go:build unix && !linux

package process

import "syscall"

// childAttributes gives the child a process group of its own.
func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Paused implements Process. BSD kernels stop the process before kill returns.
func (c *child) Paused() bool { return true }

// straysBelow finds none: only Linux lists the children of a process.
func straysBelow(pid, group int) []stray { return nil }

func (stray) isAlive() bool { return false }
