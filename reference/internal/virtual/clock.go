// Package virtual has a clock and a network for whole nodes in virtual time: those of the simulated storm, and those of
// the tests of packages node and server. The same calls and chance always have the same effects.
//
// It knows nothing of nodes, so that the tests within these packages can use it.
package virtual

import (
	"container/heap"
	"math/rand/v2"
	"time"
)

// Clock runs tasks in the order of their times. Those of the same time keep their order.
type Clock struct {
	Now    time.Duration
	Chance *rand.Rand

	agenda agenda
	added  int
}

type task struct {
	at     time.Duration
	number int
	do     func()
}

// agenda implements heap.Interface.
type agenda []*task

func (a agenda) Len() int      { return len(a) }
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }
func (a *agenda) Push(t any)   { *a = append(*a, t.(*task)) }

func (a agenda) Less(i, j int) bool {
	return a[i].at < a[j].at || a[i].at == a[j].at && a[i].number < a[j].number
}

func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}

// After adds a task.
func (c *Clock) After(delay time.Duration, do func()) {
	c.added++
	heap.Push(&c.agenda, &task{c.Now + max(0, delay), c.added, do})
}

// Next returns the time of the next task, if there is one.
func (c *Clock) Next() (at time.Duration, exists bool) {
	if len(c.agenda) == 0 {
		return 0, false
	}
	return c.agenda[0].at, true
}

// Step runs the next task, unless there is none until a time, and reports whether it has.
func (c *Clock) Step(until time.Duration) bool {
	if at, exists := c.Next(); !exists || at > until {
		return false
	}
	next := heap.Pop(&c.agenda).(*task)
	c.Now = next.at
	next.do()
	return true
}

// Pass lets time pass.
func (c *Clock) Pass(d time.Duration) {
	until := c.Now + d
	for c.Step(until) {
	}
	c.Now = until
}

// UpTo returns a random time below a limit.
func (c *Clock) UpTo(limit time.Duration) time.Duration {
	return time.Duration(c.Chance.Int64N(int64(limit)))
}
