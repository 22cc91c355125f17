//go:build unix

package proc

import "syscall"

// Reap removes a child from the table of processes if it has ended.
func Reap(pid int) { syscall.Wait4(pid, nil, syscall.WNOHANG, nil) }
