package storm

import (
	"net/netip"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/server"
)

// machine runs one node after the other. It implements server.VirtualNetwork and virtual.Process.
type machine struct {
	*server.Virtual
	*virtual.Host
	world *world
	name  string
	id    string

	isReplica bool
	turnAt    time.Duration // of the next turn
	turns     int           // that were planned; only the last one takes place
}

func (m *machine) start(options ...string) {
	if err := m.Start(append(m.world.arguments(m.Port), options...)); err != nil {
		fail("a node starts with its files", "node %s: %v", m.name, err)
	}
	n, _ := m.Node()
	m.Up, m.Paused, m.isReplica = true, false, n.IsReplica()
	m.plan(0)
}

func (m *machine) plan(delay time.Duration) {
	m.turns++
	number := m.turns
	m.turnAt = m.world.Now + delay
	m.world.After(delay, func() {
		if number == m.turns && m.Up && !m.Paused {
			m.turn()
		}
	})
}

// wake plans a turn after an input. Inputs that arrive until then share it.
func (m *machine) wake() {
	const soon = 50 * time.Microsecond
	if m.turnAt > m.world.Now+soon {
		m.plan(soon)
	}
}

func (m *machine) turn() {
	const least = 200 * time.Microsecond // work takes time, or a busy node would stop the clock
	sleep := m.Turn()
	if m.checkEnded() {
		return
	}
	m.checkRole()
	m.plan(max(sleep, least))
	if trap := m.world.round.trap; trap != nil {
		trap.afterTurn(m)
	}
}

// checkRole notices a replica that has taken over. One that was reset has no slots.
func (m *machine) checkRole() {
	n, _ := m.Node()
	if r := &m.world.round; m.isReplica && !n.IsReplica() && r.shards != nil && m != r.newcomer { // a Stage has none
		m.world.promoted(m)
	}
	m.isReplica = n.IsReplica()
}

// checkEnded closes the connections of a node that has ended, and reports whether it has.
func (m *machine) checkEnded() bool {
	ended, err := m.Ended()
	if err != nil {
		fail("no node crashes", "node %s: %v", m.name, err)
	}
	if ended {
		m.world.TakeDown(m.Host)
	}
	return ended
}

// Write implements server.VirtualNetwork.
func (m *machine) Write(c *node.Conn, data []byte) {
	if e, open := c.Shell.(*virtual.End); open {
		e.Send(data)
	}
}

// Close implements server.VirtualNetwork.
func (m *machine) Close(c *node.Conn) {
	if e, open := c.Shell.(*virtual.End); open {
		e.Close()
	}
}

// Dial implements server.VirtualNetwork.
func (m *machine) Dial(c *node.Conn) { c.Shell = m.world.Dial(m.Host, c, c.Addr) }

// Accept implements virtual.Process.
func (m *machine) Accept(e *virtual.End, isBus bool, local, remote netip.AddrPort) any {
	kind := node.Client
	if isBus {
		kind = node.BusIn
	}
	n, now := m.Node()
	c := n.Accept(now, kind, local, remote)
	c.Shell = e
	m.wake()
	return c
}

// Connected implements virtual.Process.
func (m *machine) Connected(e *virtual.End, local, remote netip.AddrPort) {
	n, now := m.Node()
	n.Connected(now, e.Conn.(*node.Conn), local, remote)
	m.wake()
}

// Receive implements virtual.Process.
func (m *machine) Receive(e *virtual.End, data []byte) {
	n, now := m.Node()
	n.Receive(now, e.Conn.(*node.Conn), data)
	m.wake()
}

// Closed implements virtual.Process.
func (m *machine) Closed(e *virtual.End) {
	n, now := m.Node()
	n.Closed(now, e.Conn.(*node.Conn), "Connection reset by peer")
	m.wake()
}
