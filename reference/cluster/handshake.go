package cluster

import (
	"fmt"
	"net/netip"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Handshakes (docs/protocol/joining.md). CLUSTER MEET adds a peer with a random id and the flags HANDSHAKE and MEET.
// The cron dials it and sends MEET, which makes the other node do the same. The first pong on our own link contains the
// real id.

// Meet starts a handshake with the node at ip. It is no error if one is in progress (clusterStartHandshake).
// See JOIN-1, JOIN-2.
func (m protocol) Meet(now clock.Instant, ip string, port, busPort int) error {
	m.now = now
	addr, err := netip.ParseAddr(ip)
	if err != nil || addr.Zone() != "" || !isPort(port) || !isPort(busPort) {
		return ReplyError(fmt.Sprintf("Invalid node address specified: %s:%d", ip, port))
	}
	m.startHandshake(addr.String(), uint16(port), uint16(busPort), bus.FlagMeet)
	return nil
}

func isPort(n int) bool { return n > 0 && n <= 65535 }

// Limits that Redis does not have, far above the size of real clusters: unknown nodes must not fill our memory.
const (
	// handshakesMax is the number of handshakes above which MEET from unknown nodes is ignored.
	handshakesMax = 4096
	// peersMax is the number of nodes above which gossip adds no more: a cluster has at most as many primaries as
	// slots.
	peersMax = 2 * slot.Count
)

// startHandshake adds a peer in handshake, unless there is one at this address. It returns nil if there are too many.
func (m protocol) startHandshake(ip string, port, busPort uint16, flags bus.Flags) *Peer {
	handshakes := 0
	for _, p := range m.peers {
		if !p.InHandshake() {
			continue
		}
		if p.IP == ip && p.Port == port && p.BusPort == busPort {
			return p
		}
		handshakes++
	}
	if handshakes >= handshakesMax && !flags.Has(bus.FlagMeet) {
		return nil
	}
	p := m.newPeer(m.newID(), bus.FlagHandshake|flags)
	p.IP, p.Port, p.BusPort = ip, port, busPort
	m.addPeer(p)
	return p
}

// acceptMeet starts our side of a handshake after MEET from an unknown node. Its gossip may update known nodes but adds
// none, as the sender is not known yet. See JOIN-3, FRAME-4.
func (m protocol) acceptMeet(l *link, f *bus.Frame) {
	if ip := senderIP(l, f); ip != "" {
		if p := m.startHandshake(ip, f.Port, f.BusPort, 0); p != nil {
			p.PlainPort = f.PlainPort
		}
	}
	m.learnGossip(nil, f)
}

// checkSender compares the id of the node that replies on our own link with the expected one, and completes handshakes.
// It reports whether to process the frame further.
func (m protocol) checkSender(l *link, sender *Peer, f *bus.Frame) bool {
	p := l.peer
	switch {
	case !p.InHandshake() && p.ID == f.Sender:
		return true
	case !p.InHandshake():
		m.clearAddress(p)
		return false
	case sender != nil: // a known node, perhaps at a new address
		m.learnAddress(sender, l, f)
		m.removePeer(p)
		return false
	// the sender has a malformed id, or the random one of another handshake
	case !f.Sender.Valid(), p.ID != f.Sender && m.byID.find(&f.Sender) != nil:
		m.removePeer(p)
		return false
	}
	m.rename(p, f.Sender)
	m.setFlags(p, oneRole(f.Flags), bus.FlagHandshake|bus.FlagMeet|roleFlags)
	if p.IsReplica() {
		m.unbindAll(p) // SETSLOT NODE may have used the random id
	}
	m.doubt(p)
	m.note(PeerMet, p, 0, "")
	m.save(false)
	return true
}

// clearAddress marks p as NOADDR because another node replies at its address. It stays so until p contacts us or is
// forgotten. Such a node is neither pinged nor gossiped about, so no majority would ever declare it failed.
// See ID-2, FAIL-6.
func (m protocol) clearAddress(p *Peer) {
	m.note(AddressLost, p, 0, "")
	m.setFlags(p, bus.FlagNoAddr, 0)
	p.IP, p.Port, p.PlainPort, p.BusPort = "", 0, 0, 0
	m.hangUp(p.outbound)
	if m.options.LostIsFailed && !p.Failed() {
		m.declareFailed(p) // its replicas may take over, and clients are not redirected to nowhere
	}
	m.changed()
	m.save(false)
}

// learnAddress takes a known node's address from a frame (nodeUpdateAddressIfNeeded). Frames on our outbound link are
// ignored: we dialled that address. See ID-3.
func (m protocol) learnAddress(p *Peer, l *link, f *bus.Frame) {
	ip := senderIP(l, f)
	if l == p.outbound || ip == "" {
		return
	}
	if p.IP == ip && p.Port == f.Port && p.PlainPort == f.PlainPort && p.BusPort == f.BusPort {
		return
	}
	m.moveTo(p, ip, f.Port, f.PlainPort, f.BusPort)
	m.save(false)
	m.wantState = true
}

// moveTo stores a new address and closes the link to the old one. If the node is our primary, replication moves too.
func (m protocol) moveTo(p *Peer, ip string, port, plainPort, busPort uint16) {
	p.IP, p.Port, p.PlainPort, p.BusPort = ip, port, plainPort, busPort
	m.hangUp(p.outbound)
	m.setFlags(p, 0, bus.FlagNoAddr)
	m.note(AddressChanged, p, 0, fmt.Sprintf("now %s:%d", ip, port))
	m.changed()
	if m.self.Primary == p {
		m.follow()
	}
}

// learnOwnIP takes our own address from the link that a MEET came in on, because the cluster reaches us there. While we
// have no address, a ping is enough.
func (m protocol) learnOwnIP(l *link, t bus.Type) {
	if m.options.AnnounceIP != "" || l.localIP == "" || l.localIP == m.self.IP {
		return
	}
	if t == bus.TypeMeet || m.self.IP == "" {
		m.self.IP = l.localIP
		m.note(OwnAddress, nil, 0, l.localIP)
		m.changed()
		m.save(false)
	}
}

// senderIP is the address that the sender announces, or else the remote address of the link.
func senderIP(l *link, f *bus.Frame) string {
	if ip := plainText(f.IP); ip != "" {
		return ip
	}
	return l.remoteIP
}

// plainText returns text from the bus that goes into CLUSTER NODES and nodes.conf; empty if it would break their line
// format.
func plainText(text string) string {
	for i := range len(text) {
		if c := text[i]; c <= ' ' || c >= 0x7f || c == ',' || c == '"' || c == '\'' {
			return ""
		}
	}
	return text
}
