package process

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/clusterspec/clusterspec/compose/target/internal/proc"
)

// childAttributes gives the child a process group of its own, and kills it if this process ends in any way.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// Paused implements Process. After SIGSTOP each thread stops when it notices, and may still answer a client before.
func (c *child) Paused() bool { return !proc.IsOurs() || hasStopped(c.PID(), c.groups()) }

// hasStopped reports whether a process and its descendants have stopped, as far as they are in the groups. Looking at
// all processes instead would take seconds beside hundreds of nodes.
func hasStopped(pid int, groups []int) bool {
	_, group := threadState(filepath.Join(procDir(pid), "stat"))
	if slices.Contains(groups, group) && hasThreadOutside(procDir(pid), group, stopped+ended) {
		return false
	}
	return !slices.ContainsFunc(proc.Children(pid), func(child int) bool { return !hasStopped(child, groups) })
}

// States of a thread in proc(5).
const (
	stopped = "Tt"
	ended   = "ZX"
)

func (s stray) isAlive() bool { return hasThreadOutside(procDir(s.pid), s.group, ended) }

// hasThreadOutside reports whether a process is in a group, and has a thread in none of the states.
func hasThreadOutside(dir string, group int, states string) bool {
	threads, _ := filepath.Glob(filepath.Join(dir, "task/*/stat"))
	return slices.ContainsFunc(threads, func(thread string) bool {
		state, of := threadState(thread)
		return of == group && !strings.Contains(states, state)
	})
}

// straysBelow lists the descendants of a process that are not in a group. It leaves out those that have joined ours.
func straysBelow(pid, group int) (found []stray) {
	if !proc.IsOurs() {
		return nil
	}
	for _, child := range proc.Children(pid) {
		_, of := threadState(filepath.Join(procDir(child), "stat"))
		if of > 1 && of != group && of != syscall.Getpgrp() {
			found = append(found, stray{child, of})
		}
		found = append(found, straysBelow(child, group)...)
	}
	return found
}

func procDir(pid int) string { return "/proc/" + strconv.Itoa(pid) }

// threadState returns state and process group from a stat file (proc(5)): "pid (name) state ppid pgrp ...". Both are
// zero if the thread is gone.
func threadState(file string) (state string, group int) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", 0
	}
	const stateField, groupField = 0, 2 // after the name, which may contain anything
	fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
	if len(fields) <= groupField {
		return "", 0
	}
	group, _ = strconv.Atoi(string(fields[groupField]))
	return string(fields[stateField]), group
}
