package storm

import (
	"time"

	"github.com/clusterspec/clusterspec/reference/server"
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
	s.w.Pass(now - s.w.Now)
	if next, exists := s.w.Next(); exists {
		return next
	}
	return now + time.Hour
}

// Add adds a machine, on which no node runs yet.
func (s *Stage) Add() (port int) { return s.w.addMachine("").Port }

func (s *Stage) at(port int) *machine { return s.w.withPort(port) }

// Start starts a node that has only its nodes.conf on disk, unless the options say otherwise.
func (s *Stage) Start(port int, options ...string) {
	s.at(port).start(append([]string{"--save", ""}, options...)...)
}

// Runs reports whether a node runs, be it paused.
func (s *Stage) Runs(port int) bool { return s.at(port).Up }

// Kill ends a node at once.
func (s *Stage) Kill(port int) {
	s.at(port).Kill()
	s.at(port).checkEnded()
}

// Wipe deletes the files of a node that does not run.
func (s *Stage) Wipe(port int) {
	m := s.at(port)
	m.Virtual = server.NewVirtual(s.w.clock, s.w.Chance, m)
}

// Pause stops a node until Heal.
func (s *Stage) Pause(port int) { s.at(port).Paused = true }

// Swap exchanges the addresses of two machines without running nodes.
func (s *Stage) Swap(a, b int) {
	one, other := s.at(a), s.at(b)
	one.Port, other.Port = b, a
}

// StallReplica holds back what a replica gets from its primary until Heal. The cluster bus is not affected.
func (s *Stage) StallReplica(port int) {
	for _, e := range s.w.Ends(s.at(port).Host) {
		e.Held = e.Held || e.Other.Host != nil && !e.IsBus
	}
}

// Heal ends all pauses and stalls.
func (s *Stage) Heal() { s.w.heal() }

// Connect opens a client's connection to a node. lost is called if the node refuses or closes it.
func (s *Stage) Connect(port int, receive func([]byte), lost func()) (send func([]byte), hangUp func()) {
	e := s.w.Connect(port)
	e.Received, e.Lost = receive, lost
	return e.Send, e.Close
}
