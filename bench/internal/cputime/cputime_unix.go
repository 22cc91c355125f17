//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Own is the processor time of this process; 0 if it is unknown.
func Own() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
