package cluster

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Handshakes that succeed on one side only (docs/protocol/joining.md). The other side answers our pings all the same,
// but never learns of us. So we repeat MEET until it shows that it knows us. Valkey 8.1 repeats MEET to every node
// without a link to us, which also undoes CLUSTER FORGET and RESET; here, a node that has known us is left alone.

// handshakeTimeout is the time after which a handshake is given up.
func (m protocol) handshakeTimeout() clock.Millis {
	return max(m.options.NodeTimeout, handshakeTimeoutMin)
}

// doubt notes that p may not know us.
func (m protocol) doubt(p *Peer) { p.unconfirmed, p.metAt = true, m.now.Mono }

// doubtLoaded finds the nodes in nodes.conf that we may have been meeting when we stopped: all of them, if none had
// told us of slots yet, or if we have seeds and no part in the cluster.
func (m protocol) doubtLoaded() {
	formed := slices.ContainsFunc(m.peers, func(p *Peer) bool {
		return p.IsReplica() || p != m.self && p.slotCount > 0
	})
	if formed && !(m.options.Seeded && m.self.IsPrimary() && m.self.slotCount == 0) {
		return
	}
	for _, p := range m.peers {
		m.doubt(p)
	}
}

// confirmByFrame counts a frame on an accepted link. During its handshake a node sends only one, so a second one shows
// that it knows us.
func (m protocol) confirmByFrame(l *link, sender *Peer, f *bus.Frame) {
	if sender != nil && l.opener == sender.ID {
		sender.unconfirmed = false
	}
	l.opener = f.Sender
}

// confirmByEnd looks at an accepted link that the other side has closed. If that is too early for the timeout of a
// handshake, the node was told to forget us.
func (m protocol) confirmByEnd(l *link) {
	if p := m.byID.find(&l.opener); p != nil && m.now.Mono-p.metAt < m.handshakeTimeout()-2*cronInterval {
		p.unconfirmed = false
	}
}

// meetAgain repeats MEET to a node that answers, but has given up its side of the handshake.
func (m protocol) meetAgain(p *Peer) {
	over := m.handshakeTimeout() + 3*cronInterval // by then the other side has noticed its timeout
	switch {
	case !p.unconfirmed:
	case p.inbound != nil:
		p.unconfirmed = m.now.Mono-p.inbound.createdAt.Mono <= over
	case m.now.Mono-p.metAt > over && m.reachable(p) && p.outbound.connected && !p.down():
		m.doubt(p)
		m.sendPing(p.outbound, bus.TypeMeet)
	}
}
