package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// LinkID identifies a connection of the bus. Ids are never reused.
type LinkID uint64

// link is a connection of the bus. Two nodes have two: each opens one, its outbound link, and accepts the other.
// Replies use the link of the request; everything else is sent on the outbound link (docs/protocol/bus.md).
type link struct {
	id         LinkID
	peer       *Peer // nil: an accepted link whose sender is not known yet
	outbound   bool
	connected  bool
	createdAt  clock.Instant
	remoteIP   string
	localIP    string
	opener     bus.NodeID // of an accepted link: the sender of its last frame, known or not
	extensible bool       // its last ping or pong had the flag for extensions
}

// LinkInfo describes a link for CLUSTER LINKS.
type LinkInfo struct {
	Link    LinkID
	Peer    *Peer
	Inbound bool
	Created clock.Millis // Unix time
}

// Accepted reports a new connection to our bus port, with the IP addresses of both ends.
func (m protocol) Accepted(now clock.Instant, remoteIP, localIP string) LinkID {
	m.now = now
	l := m.newLink()
	l.connected, l.remoteIP, l.localIP = true, remoteIP, localIP
	return l.id
}

// Connected reports that a Dial succeeded; localIP is our end's address (clusterLinkConnectHandler).
func (m protocol) Connected(now clock.Instant, id LinkID, localIP string) {
	m.now = now
	l := m.links[id]
	if l == nil || l.connected {
		return
	}
	l.connected, l.localIP = true, localIP
	p := l.peer
	if p.Flags.Has(bus.FlagMeet) {
		// Keep FlagMeet until the handshake is complete. Redis clears it here; if that MEET is lost, only one of the
		// two nodes knows the other.
		m.sendPing(l, bus.TypeMeet)
		return
	}
	oldest, oldestAt := p.PingSent, p.pingSentAt
	m.sendPing(l, bus.TypePing)
	if oldest != 0 {
		m.setPingSent(p, oldest, oldestAt) // a new connection must not restart the node timeout
	}
}

// Closed reports that a link ended or a Dial failed. The next cron dials again.
func (m protocol) Closed(now clock.Instant, id LinkID) {
	m.now = now
	l := m.links[id]
	if l == nil {
		return
	}
	if l.outbound && !l.connected {
		m.dialFailed(l.peer)
	}
	if !l.outbound {
		m.confirmByEnd(l)
	}
	m.dropLink(l)
}

// Overflowed reports a link that was closed because its send buffer exceeded cluster-link-sendbuf-limit.
func (m protocol) Overflowed(now clock.Instant, id LinkID) {
	m.stats.LinksOverflowed++
	m.Closed(now, id)
}

// Links lists the links to known nodes: for each peer the outbound link, then the inbound one. See LINKS-1.
func (m protocol) Links() []LinkInfo {
	var infos []LinkInfo
	for _, p := range m.peers {
		for _, l := range []*link{p.outbound, p.inbound} {
			if l != nil {
				infos = append(infos, LinkInfo{l.id, p, !l.outbound, l.createdAt.Wall})
			}
		}
	}
	return infos
}

func (m protocol) newLink() *link {
	m.lastLink++
	l := &link{id: m.lastLink, createdAt: m.now}
	m.links[l.id] = l
	return l
}

// dial opens our outbound link to a peer.
func (m protocol) dial(p *Peer) {
	if p.IP == "" || p.BusPort == 0 {
		m.dialFailed(p)
		return
	}
	l := m.newLink()
	l.outbound, l.peer, l.remoteIP = true, p, p.IP
	p.outbound = l
	m.lineChanged(p)
	m.emit(Dial{l.id, p.IP, p.BusPort})
}

// dialFailed starts the node timeout for a peer that cannot be pinged.
func (m protocol) dialFailed(p *Peer) {
	if p.PingSent == 0 {
		m.setPingSent(p, m.now.Wall, m.now.Mono)
	}
}

// setPingSent stores the time of the oldest unanswered ping on both clocks; 0: none.
func (m protocol) setPingSent(p *Peer, wall, mono clock.Millis) {
	p.PingSent, p.pingSentAt = wall, mono
	m.lineChanged(p)
}

// setPongReceived stores the time of the last pong on both clocks.
func (m protocol) setPongReceived(p *Peer, wall, mono clock.Millis) {
	p.PongReceived, p.pongReceivedAt = wall, mono
	m.lineChanged(p)
}

// adopt assigns an accepted link to the node that sends on it, in place of an older one
// (setClusterNodeToInboundClusterLink).
func (m protocol) adopt(l *link, p *Peer) {
	if l.peer == p {
		return
	}
	if l.peer != nil {
		l.peer.inbound = nil
	}
	m.hangUp(p.inbound)
	l.peer, p.inbound = p, l
}

// hangUp closes a link; nil is allowed.
func (m protocol) hangUp(l *link) {
	if l == nil {
		return
	}
	m.emit(Hangup{l.id})
	m.dropLink(l)
}

func (m protocol) dropLink(l *link) {
	delete(m.links, l.id)
	switch p := l.peer; {
	case p == nil:
	case l.outbound:
		p.outbound = nil
		m.lineChanged(p)
	default:
		p.inbound = nil
	}
}
