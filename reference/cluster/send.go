package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
)

// newFrame creates a frame with our header (clusterBuildMessageHdr). A replica sends its primary's slots and
// configEpoch.
func (m protocol) newFrame(t bus.Type) *bus.Frame {
	if m.framesUsed == len(m.frames) {
		m.frames = append(m.frames, new(bus.Frame))
	}
	f := m.frames[m.framesUsed]
	m.framesUsed++

	spokenFor := m.self
	if m.self.IsReplica() && m.self.Primary != nil {
		spokenFor = m.self.Primary
	}
	*f = bus.Frame{
		Header: bus.Header{
			Type: t, Port: m.self.Port, PlainPort: m.self.PlainPort, BusPort: m.self.BusPort, IP: m.options.AnnounceIP,
			CurrentEpoch: m.currentEpoch, ConfigEpoch: spokenFor.ConfigEpoch, Offset: m.data.ReplicationOffset(),
			Sender: m.self.ID, Slots: *spokenFor.Slots, Flags: m.self.Flags, Down: !m.up,
		},
		Gossip: f.Gossip[:0], Ext: bus.Extensions{Forgotten: f.Ext.Forgotten[:0]},
	}
	if primary := m.self.Primary; primary != nil {
		f.Primary = primary.ID
		if primary.Failed() {
			f.Flags |= bus.FlagPrimaryFailed
		}
	}
	if m.Paused() {
		f.Message |= bus.Paused
	}
	return f
}

// sendPing sends a ping, pong or meet, the types with gossip and extensions (clusterSendPing).
func (m protocol) sendPing(l *link, t bus.Type) {
	if l.outbound && t == bus.TypePing {
		m.setPingSent(l.peer, m.now.Wall, m.now.Mono)
	}
	f := m.newFrame(t)
	m.appendGossip(f, l.peer)
	m.setExtensions(l, f)
	m.send(l, f)
}

// pongAudience selects the receivers of an unsolicited pong.
type pongAudience bool

const (
	toAll    pongAudience = true  // after we became the owner of slots
	toRivals pongAudience = false // the other replicas of our primary, to tell them our offset
)

// broadcastPong sends an unsolicited pong (clusterBroadcastPong).
func (m protocol) broadcastPong(audience pongAudience) {
	for _, p := range m.peers {
		if !m.reachable(p) {
			continue
		}
		rival := p.IsReplica() && p.Primary != nil && (p.Primary == m.self || p.Primary == m.self.Primary)
		if audience == toAll || rival {
			m.sendPing(p.outbound, bus.TypePong)
		}
	}
}

// broadcast sends one frame to every node.
func (m protocol) broadcast(f *bus.Frame) {
	for _, p := range m.peers {
		m.sendTo(p, f)
	}
}

// sendTo sends a frame on our outbound link to a peer. Without a link the frame is lost.
func (m protocol) sendTo(p *Peer, f *bus.Frame) {
	if m.reachable(p) {
		m.send(p.outbound, f)
	}
}

// reachable reports whether a peer has an outbound link and is not in handshake.
func (m protocol) reachable(p *Peer) bool {
	return p.outbound != nil && p != m.self && !p.InHandshake()
}

func (m protocol) send(l *link, f *bus.Frame) {
	m.stats.Sent[f.Type]++
	m.emit(Send{l.id, f})
	if m.options.Noting >= NoteFrames && l.peer != nil {
		m.note(FrameSent, l.peer, 0, f.Type.String())
	}
}
