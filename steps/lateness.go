package steps

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// This file measures how long the nodes have to wait for a processor.

// How often lateness is measured, and which part of a node timeout is still harmless. Timers that are later than that
// mean that more scenarios would disturb those that run.
const (
	latenessInterval = 50 * time.Millisecond
	harmlessLateness = 100 // in a node timeout
)

// latenessOf returns the measurement that applies to the nodes of a target. Containers have a share of the processors
// of their own, so this process can be on time while they starve.
func latenessOf(t target.Target) func() time.Duration {
	if t.Kind() != "docker" {
		return lateness
	}
	return func() time.Duration {
		late := lateness()
		stat, _ := os.ReadFile("/proc/stat") // not every system has it
		return max(late, queueing(string(stat)))
	}
}

// lateness measures how late a timer of this process fires, because the processors are busy or other goroutines are
// ready to run.
func lateness() time.Duration {
	began := time.Now()
	time.Sleep(latenessInterval)
	runtime.Gosched()
	return time.Since(began) - latenessInterval
}

// queueing estimates from Linux's /proc/stat how long a thread waits for a processor: for a time slice of each thread
// before it.
func queueing(stat string) time.Duration {
	const timeSlice = 2 * time.Millisecond
	var processors, runnable int
	for line := range strings.Lines(stat) {
		switch name, value, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case name == "procs_running":
			runnable, _ = strconv.Atoi(value)
		case strings.HasPrefix(name, "cpu") && name != "cpu":
			processors++
		}
	}
	return time.Duration(runnable/max(processors, 1)) * timeSlice
}
