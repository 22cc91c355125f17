// Package proc reads the tree of processes on Linux.
package proc

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Children lists the children of all threads of a process. There are none if it has ended, or on other systems.
func Children(pid int) []int { return listed(fmt.Sprintf("/proc/%d/task/*/children", pid)) }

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
