package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

const (
	cronInterval clock.Millis = 100
	// randomPingCrons is the number of crons between two random pings: one a second.
	randomPingCrons = 10
	// randomPingDraws is the number of random peers of which the one with the oldest pong is pinged.
	randomPingDraws = 5
	// handshakeTimeoutMin is the shortest handshake timeout; otherwise it is the node timeout.
	handshakeTimeoutMin clock.Millis = 1000
)

// Deadline is the monotonic time of the next Tick that does something.
func (m protocol) Deadline() clock.Millis { return m.nextCron }

// Tick runs the periodic work when it is due (clusterCron, docs/protocol/failure-detection.md). See ADMIN-2.
func (m protocol) Tick(now clock.Instant) {
	if now.Mono < m.nextCron {
		return
	}
	m.now = now
	m.nextCron = now.Mono + cronInterval
	m.crons++
	m.connectPeers()
	if m.crons%randomPingCrons == 0 && !m.interference.NoRandomPings {
		m.pingOldest()
	}
	c := m.checkPeers()
	m.checkManualTimeout()
	if m.self.IsReplica() {
		if m.self.Primary != nil && !m.replicating && m.self.Primary.HasAddress() {
			m.follow()
		}
		m.runForPrimary()
		m.migrateReplica(c)
	}
	if !m.up {
		m.wantState = true
	}
}

// connectPeers dials every peer without an outbound link, failed ones included, and removes handshakes that timed out
// (clusterNodeCronHandleReconnect). See LINK-1, JOIN-2.
func (m protocol) connectPeers() {
	m.suspects = 0
	handshakeTimeout := m.handshakeTimeout()
	var overdue []*Peer
	for _, p := range m.peers {
		switch {
		case p == m.self || p.Flags.Has(bus.FlagNoAddr):
			continue
		case p.InHandshake() && m.now.Mono-p.createdAt > handshakeTimeout:
			overdue = append(overdue, p)
			continue
		case p.Suspected():
			m.suspects++
		}
		if p.outbound == nil && !m.interference.NoReconnection {
			m.dial(p)
		}
	}
	for _, p := range overdue {
		m.note(HandshakeTimedOut, p, 0, "")
		m.removePeer(p)
	}
}

// pingOldest draws a few peers at random and pings the one with the oldest pong.
func (m protocol) pingOldest() {
	var oldest *Peer
	for range randomPingDraws {
		p := m.peers[m.rand.IntN(len(m.peers))]
		if !m.reachable(p) || p.PingSent != 0 {
			continue
		}
		if oldest == nil || p.pongReceivedAt < oldest.pongReceivedAt {
			oldest = p
		}
	}
	if oldest != nil {
		m.sendPing(oldest.outbound, bus.TypePing)
	}
}

// checkPeers pings the peers that are due, drops dead links and marks peers as PFAIL. It also counts working replicas.
// See PING-1, PING-2, PING-3.
func (m protocol) checkPeers() replicaCounts {
	var c replicaCounts
	var suspected []*Peer
	half := m.options.NodeTimeout / 2
	interval := m.options.PingInterval
	if interval == 0 {
		interval = half
	}
	for _, p := range m.peers {
		if p == m.self || p.Flags&(bus.FlagNoAddr|bus.FlagHandshake) != 0 {
			continue
		}
		if m.self.IsReplica() {
			m.count(&c, p)
		}
		m.dropStaleLink(p, half)
		m.meetAgain(p)
		switch {
		case p.outbound != nil && p.PingSent == 0 && m.now.Mono-p.pongReceivedAt > interval:
			m.sendPing(p.outbound, bus.TypePing)
		case p.outbound != nil && p == m.manual.replica:
			m.sendPing(p.outbound, bus.TypePing) // the replica waits for our frozen offset
		case p.PingSent != 0 && m.suspect(p):
			m.wantState = true
			suspected = append(suspected, p)
		}
	}
	m.hastenFailures(suspected)
	return c
}

// dropStaleLink closes a link without replies, so that the next cron opens a new one: perhaps only the connection is
// dead, not the node. See LINK-1.
func (m protocol) dropStaleLink(p *Peer, half clock.Millis) {
	l := p.outbound
	if l != nil && p.PingSent != 0 && m.now.Mono-l.createdAt.Mono > m.options.NodeTimeout &&
		m.now.Mono-p.pingSentAt > half && m.now.Mono-p.dataReceivedAt > half {
		m.hangUp(l)
	}
}
