package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// DEBUG subcommands about the bus, for tests.

// Interference has the settings of DEBUG about the bus.
type Interference struct {
	NoReconnection bool // links that end are not opened again
	NoRandomPings  bool // nodes are only pinged when they are due
	HangUpOnDrop   bool // a dropped frame closes its link

	ignored int // type of dropped frames plus one; 0: none
}

// ignoreAll is the value of Ignore that drops all frames.
const ignoreAll = -2

// Interference returns the settings of DEBUG, to read or change them.
func (m protocol) Interference() *Interference { return &m.interference }

// Ignore drops all received frames of one type, or of all types if it is -2; another negative type ends that.
func (m protocol) Ignore(t int) { m.interference.ignored = t + 1 }

// ignores reports whether a frame of a type is dropped, and closes its link if so set.
func (m protocol) ignores(l *link, t bus.Type) bool {
	i := &m.interference
	if i.ignored != int(t)+1 && i.ignored != ignoreAll+1 {
		return false
	}
	if i.HangUpOnDrop {
		m.hangUp(l)
	}
	return true
}

// CutLinks closes the link that we opened to a node (to), the one that it opened to us (from), or both.
func (m protocol) CutLinks(now clock.Instant, id string, to, from bool) error {
	m.now = now
	p := m.lookup(id)
	if p == nil {
		return ReplyError("Unknown node " + id)
	}
	if to {
		m.hangUp(p.outbound)
	}
	if from {
		m.hangUp(p.inbound)
	}
	return nil
}
