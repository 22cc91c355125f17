package storm

import (
	"container/heap"
	"net/netip"
	"time"
)

// NodeTimeout is that of all nodes.
const NodeTimeout = nodeTimeout

// Stage has the machines and the network of a storm, for a caller that brings its own clients and events. A machine is
// known by the port of its node.
type Stage struct{ w *world }

// NewStage returns a stage without machines.
func NewStage(seed uint64) *Stage {
	return &Stage{newWorld(cluster{}, seed, &Result{})}
}

// RunUntil does all that is due by a time, and returns when more is.
func (s *Stage) RunUntil(now time.Duration) (next time.Duration) {
	w := s.w
	for w.agenda.Len() > 0 && w.agenda.tasks[0].at <= now {
		due := heap.Pop(&w.agenda).(*task)
		w.now = due.at
		due.do()
	}
	w.now = now
	if w.agenda.Len() == 0 {
		return now + time.Hour
	}
	return w.agenda.tasks[0].at
}

// Add adds a machine, on which no node runs yet.
func (s *Stage) Add() (port int) { return s.w.addMachine("").port }

func (s *Stage) at(port int) *machine {
	for _, m := range s.w.machines {
		if m.port == port {
			return m
		}
	}
	panic("no machine has this port")
}

// Start starts a node that has only its nodes.conf on disk, unless the options say otherwise.
func (s *Stage) Start(port int, options ...string) {
	s.at(port).start(append([]string{"--save", ""}, options...)...)
}

// Runs reports whether a node runs, be it paused.
func (s *Stage) Runs(port int) bool { return s.at(port).isUp }

// Kill ends a node at once.
func (s *Stage) Kill(port int) {
	s.at(port).Kill()
	s.at(port).checkEnded()
}

// Pause stops a node until Heal.
func (s *Stage) Pause(port int) { s.at(port).isPaused = true }

// Swap exchanges the addresses of two machines without running nodes.
func (s *Stage) Swap(a, b int) {
	one, other := s.at(a), s.at(b)
	one.port, other.port = b, a
}

// StallReplica holds back what a replica gets from its primary until Heal. The cluster bus is not affected.
func (s *Stage) StallReplica(port int) {
	for _, e := range s.w.network.ends {
		if e.owner == s.at(port) && e.other.owner != nil && !e.isBus && !e.other.isBus {
			e.isHeld = true
		}
	}
}

// Heal ends all pauses and stalls.
func (s *Stage) Heal() {
	for _, e := range s.w.network.ends {
		e.isHeld = false
	}
	for _, m := range s.w.machines {
		if m.isPaused {
			m.resume()
		}
	}
	s.w.network.heal()
}

// Connect opens a client's connection to a node. lost is called if the node refuses or closes it.
func (s *Stage) Connect(port int, receive func([]byte), lost func()) (send func([]byte), hangUp func()) {
	e := &end{receive: receive, lost: lost}
	s.w.connect(e, port, func(_, _ netip.AddrPort) {})
	return e.send, e.close
}
