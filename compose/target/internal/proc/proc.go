// Package proc reads the tree of processes on Linux.
package proc

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
)

// Children lists the children of all threads of a process. There are none if it has ended, or on other systems.
func Children(pid int) []int { return listed(fmt.Sprintf("/proc/%d/task/*/children", pid)) }

// Descendants lists the children of a process, their children, and so on.
func Descendants(pid int) (all []int) {
	if !IsOurs() {
		return nil
	}
	for _, child := range Children(pid) {
		all = append(append(all, child), Descendants(child)...)
	}
	return all
}

// IsOurs reports whether /proc has our process ids. In a PID namespace that has not mounted its own, the same
// numbers are those of other processes.
var IsOurs = sync.OnceValue(func() bool {
	self, err := os.Readlink("/proc/self")
	return err == nil && self == strconv.Itoa(os.Getpid())
})

// Adopted lists the children of this process's first thread, which include the orphans that it has been given.
func Adopted() []int { return listed(fmt.Sprintf("/proc/%d/task/%[1]d/children", os.Getpid())) }

func listed(pattern string) (children []int) {
	lists, _ := filepath.Glob(pattern)
	for _, list := range lists {
		text, _ := os.ReadFile(list) // the thread may have ended
		for word := range strings.FieldsSeq(string(text)) {
			if child, err := strconv.Atoi(word); err == nil {
				children = append(children, child)
			}
		}
	}
	return children
}
