package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

const (
	// gossipMin is the least number of gossip entries in a ping, if there are as many nodes.
	gossipMin = 3
	// gossipPercent is the default part of all nodes in a ping: a tenth, so that a majority reports each failure within
	// two node timeouts.
	gossipPercent = 10
	// gossipDraws bounds the random draws per entry.
	gossipDraws = 3
	// gossipTolerance is how far in the future a time from gossip may be.
	gossipTolerance clock.Millis = 500
)

const (
	// gossipedFlags are the flags that a gossip entry may contain. The others are local to each node.
	gossipedFlags = bus.FlagPrimary | bus.FlagReplica | bus.FlagPFail | bus.FlagFail | bus.FlagMigrateTo |
		bus.FlagNoFailover
	downFlags = bus.FlagPFail | bus.FlagFail
	roleFlags = bus.FlagPrimary | bus.FlagReplica
)

// appendGossip adds entries for some random nodes and for all nodes in PFAIL, so that failure reports spread fast
// (docs/protocol/failure-detection.md). The receiver gets no entry about itself. See SUSPECT-3.
func (m protocol) appendGossip(f *bus.Frame, receiver *Peer) {
	m.pings++
	fresh := len(m.peers) - 2 // without ourselves and the receiver
	percent := m.options.GossipPercent
	if percent == 0 {
		percent = gossipPercent
	}
	wanted := min(max(len(m.peers)*percent/100, gossipMin), fresh)
	for draws := gossipDraws * wanted; draws > 0 && fresh > 0 && len(f.Gossip) < wanted; draws-- {
		p := m.peers[m.rand.IntN(len(m.peers))]
		if p == m.self || p == receiver || p.gossipedIn == m.pings || p.Suspected() {
			continue
		}
		if !isGossipable(p) || p.outbound == nil && p.slotCount == 0 {
			fresh--
			continue
		}
		p.gossipedIn = m.pings
		f.Gossip = append(f.Gossip, gossipOf(p))
		fresh--
	}
	for i, left := 0, m.suspects; i < len(m.peers) && left > 0; i++ {
		if p := m.peers[i]; p.Suspected() && isGossipable(p) {
			f.Gossip = append(f.Gossip, gossipOf(p))
			left--
		}
	}
}

// isGossipable reports whether gossip may name a node: its id and address must be known. See JOIN-6.
func isGossipable(p *Peer) bool { return p.Flags&(bus.FlagHandshake|bus.FlagNoAddr) == 0 }

func gossipOf(p *Peer) bus.Gossip {
	return bus.Gossip{
		ID: p.ID, PingSentSeconds: seconds(p.PingSent), PongReceivedSeconds: seconds(p.PongReceived),
		IP: p.IP, Port: p.Port, BusPort: p.BusPort, PlainPort: p.PlainPort, Flags: p.Flags & gossipedFlags,
	}
}

func seconds(t clock.Millis) uint32 { return uint32(t / 1000) }

// learnGossip applies a gossip section. With a nil sender, an unknown node, it adds no nodes and no failure reports. As
// in Redis 7.4, one malformed id invalidates the whole section. See JOIN-4.
func (m protocol) learnGossip(sender *Peer, f *bus.Frame) {
	m.gossiped = m.gossiped[:0]
	for i := range f.Gossip {
		p := m.byID.find(&f.Gossip[i].ID)
		if p == nil && !f.Gossip[i].ID.Valid() {
			return
		}
		m.gossiped = append(m.gossiped, p)
	}
	for i, p := range m.gossiped {
		g := &f.Gossip[i]
		if p == nil && m.byID.find(&g.ID) == nil { // and it was not added by an earlier entry of this section
			m.learnPeer(sender, g)
		}
		if p == nil {
			continue
		}
		isWell := g.Flags&downFlags == 0
		if sender != nil && p != m.self && (sender.IsPrimary() || isWell) {
			m.learnReport(sender, p, g.Flags)
		}
		if !isWell {
			continue
		}
		m.learnPong(p, g)
		if p.down() {
			m.learnNewAddress(p, g)
		}
	}
}

// learnPeer adds a node named by a known sender. There is no handshake, as another node may listen at the address by
// now: the reply must come from the node with this id, which learns of us by gossip as well.
func (m protocol) learnPeer(sender *Peer, g *bus.Gossip) {
	ip := plainText(g.IP)
	lost := g.Flags.Has(bus.FlagNoAddr)
	if sender == nil || ip == "" || lost || len(m.peers) >= peersMax ||
		m.blacklist.has(g.ID, m.now.Mono) {
		return
	}
	p := m.newPeer(g.ID, g.Flags&(gossipedFlags&^roleFlags)|oneRole(g.Flags))
	p.IP, p.Port, p.BusPort, p.PlainPort = ip, g.Port, g.BusPort, g.PlainPort
	m.addPeer(p)
	m.note(PeerLearned, p, 0, "")
}

// learnNewAddress takes an address from gossip if we cannot reach the node and the sender can.
func (m protocol) learnNewAddress(p *Peer, g *bus.Gossip) {
	if ip := plainText(g.IP); ip != "" && !g.Flags.Has(bus.FlagNoAddr) && !isAt(p, ip, g) {
		m.moveTo(p, ip, g.Port, g.PlainPort, g.BusPort)
	}
}

// learnPong takes the time of the last pong from gossip, which saves a ping. A node that is down for us has to be
// pinged, as only its own pong clears the flag.
func (m protocol) learnPong(p *Peer, g *bus.Gossip) {
	at := clock.Millis(g.PongReceivedSeconds) * 1000
	if !p.down() && p.PingSent == 0 && at > p.PongReceived &&
		at <= m.now.Wall+gossipTolerance && m.countReports(p) == 0 {
		m.setPongReceived(p, at, m.now.Mono-(m.now.Wall-at))
	}
}

// oneRole reduces the role flags from the bus to one: primary or replica.
func oneRole(flags bus.Flags) bus.Flags {
	if flags.Has(bus.FlagReplica) {
		return bus.FlagReplica
	}
	return flags & bus.FlagPrimary
}

func isAt(p *Peer, ip string, g *bus.Gossip) bool {
	return p.IP == ip && p.Port == g.Port && p.BusPort == g.BusPort && p.PlainPort == g.PlainPort
}
