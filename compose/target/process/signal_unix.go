//go:build unix

package process

import (
	"errors"
	"slices"
	"sync"
	"syscall"
	"time"
)

// Signals go to the whole process group, which includes the server behind a wrapper script. An init such as tini gives
// the server a group of its own, so they also go to the groups of all descendants.

// family is what is known of a child's descendants.
type family struct {
	mutex  sync.Mutex
	strays []stray // they are remembered, since they cannot be found after their parent has ended
}

// stray is a descendant in another process group.
type stray struct{ pid, group int }

func (c *child) Kill() error   { return signal(c.groups(), syscall.SIGKILL) }
func (c *child) Pause() error  { return signal(c.groups(), syscall.SIGSTOP) }
func (c *child) Resume() error { return signal(c.groups(), syscall.SIGCONT) }

// Terminate implements Process. An init passes SIGTERM on, so only the first group gets it. All are resumed, since a
// paused process could not act on the signal.
func (c *child) Terminate() error {
	groups := c.groups()
	return errors.Join(signal(groups[:1], syscall.SIGTERM), signal(groups, syscall.SIGCONT))
}

// killLeftover kills what is left of the groups, and waits for the descendants that had left the first. It is called
// once, right after the process has ended, when the ids cannot have been reused yet.
func (c *child) killLeftover() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if signal(c.groupsWithStrays(), syscall.SIGKILL) != nil {
		return // they belong to another user, and will not end
	}
	for slices.ContainsFunc(c.strays, stray.isAlive) {
		time.Sleep(pollInterval)
	}
}

// groups returns the process's group, and then those of its descendants.
func (c *child) groups() []int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.strays = slices.DeleteFunc(c.strays, func(s stray) bool { return !s.isAlive() })
	for _, s := range straysBelow(c.PID(), c.PID()) {
		if !slices.Contains(c.strays, s) {
			c.strays = append(c.strays, s)
		}
	}
	return c.groupsWithStrays()
}

func (c *child) groupsWithStrays() []int {
	groups := []int{c.PID()}
	for _, s := range c.strays {
		if s.isAlive() && !slices.Contains(groups, s.group) {
			groups = append(groups, s.group)
		}
	}
	return groups
}

func signal(groups []int, s syscall.Signal) (err error) {
	for _, group := range groups {
		if failed := syscall.Kill(-group, s); !errors.Is(failed, syscall.ESRCH) { // else it has just ended
			err = errors.Join(err, failed)
		}
	}
	return err
}
