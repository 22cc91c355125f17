package cluster

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Receive processes a frame of wireBytes bytes (clusterProcessPacket). It does not keep the frame.
// See CLAIM-6, CLAIM-11, PUBSUB-4.
func (m protocol) Receive(now clock.Instant, id LinkID, f *bus.Frame, wireBytes int) {
	m.now = now
	m.stats.received(f.Type, wireBytes)
	l := m.links[id]
	if l == nil || m.ignores(l, f.Type) {
		return // the link was closed in this turn, or DEBUG drops the type
	}
	sender := m.byID.find(&f.Sender)
	if sender != nil && sender.InHandshake() {
		sender = nil // a random id of ours for a handshake; the sender must have read it in CLUSTER NODES
	}
	switch {
	case f.Sender == m.self.ID:
		m.receiveOwn(l, f.Type)
		return
	case sender != nil && !l.outbound:
		m.adopt(l, sender)
	}
	if !l.outbound {
		m.confirmByFrame(l, sender, f)
	}
	if sender != nil {
		m.learnHeader(sender, f)
	}
	if f.Type.HasGossip() {
		m.receivePing(l, sender, f)
		return
	}
	if sender == nil {
		return // only MEET is accepted from unknown nodes
	}
	switch f.Type {
	case bus.TypeFail:
		m.receiveFail(f)
	case bus.TypePublish, bus.TypePublishShard:
		m.emit(Deliver{f.Channel, f.Payload, f.Type == bus.TypePublishShard})
	case bus.TypeAuthRequest:
		m.noteRival(sender, f)
		m.receiveVoteRequest(sender, f)
	case bus.TypeAuthAck:
		m.receiveVote(sender, f)
	case bus.TypeUpdate:
		m.receiveUpdate(f)
	case bus.TypeMFStart:
		m.receiveManualStart(l, sender)
	}
}

// Dropped counts a frame that bus.Frame.Parse refused with bus.ErrDropped.
func (m protocol) Dropped(t bus.Type, wireBytes int) { m.stats.received(t, wireBytes) }

// receivePing processes a ping, pong or meet in the order of docs/protocol/bus.md. The pong is sent before the rest is
// processed, so it has our previous state. See FRAME-1, FRAME-8.
func (m protocol) receivePing(l *link, sender *Peer, f *bus.Frame) {
	l.extensible = f.Ext.Present
	if sender != nil {
		sender.extensible = f.Ext.Present
	}
	if f.Type != bus.TypePong {
		m.learnOwnIP(l, f.Type)
		if sender == nil && f.Type == bus.TypeMeet {
			m.acceptMeet(l, f)
		}
		m.sendPing(l, bus.TypePong)
	}
	if l.outbound && !m.checkSender(l, sender, f) {
		return
	}
	if sender != nil {
		if sender.Flags.Has(bus.FlagNoFailover) != f.Flags.Has(bus.FlagNoFailover) {
			m.setFlags(sender, f.Flags&bus.FlagNoFailover, bus.FlagNoFailover)
			m.save(false)
		}
		if f.Type == bus.TypePing {
			m.learnAddress(sender, l, f)
		}
	}
	if l.outbound && f.Type == bus.TypePong {
		m.pongReceived(l.peer)
	}
	if sender == nil || m.isStale(sender, f) {
		return
	}
	m.learnRole(sender, f)
	m.learnSlots(sender, f)
	m.resolveCollision(sender, f.ConfigEpoch)
	m.learnGossip(sender, f)
	m.learnExtensions(sender, f)
}

// receiveOwn replies to a frame of our own: a client told us to meet our own address, or we now have the address of a
// peer that is gone. Its content is ignored, as our own gossip must not count as another node's report.
func (m protocol) receiveOwn(l *link, t bus.Type) {
	switch {
	case t == bus.TypePing || t == bus.TypeMeet:
		m.sendPing(l, bus.TypePong)
	case t == bus.TypePong && l.outbound && l.peer.InHandshake():
		m.removePeer(l.peer)
	case t == bus.TypePong && l.outbound:
		m.clearAddress(l.peer)
	}
}

// learnHeader applies the header fields that all message types have (docs/protocol/bus.md, step 2).
// See EPOCH-1, PING-2.
func (m protocol) learnHeader(sender *Peer, f *bus.Frame) {
	sender.dataReceivedAt = m.now.Mono
	m.currentEpoch = max(m.currentEpoch, f.CurrentEpoch)
	epoch := f.ConfigEpoch
	if epoch > sender.ConfigEpoch {
		sender.ConfigEpoch = epoch
		m.changed()
		m.save(true)
		if f.Primary.IsZero() {
			m.abandonOutdatedElection(epoch)
		}
		m.wantFailover = m.wantFailover || m.election.ahead > 0 // it may be our turn
	}
	if (f.Offset == 0) != (sender.Offset == 0) {
		m.changed()
	}
	sender.Offset = f.Offset
	if said := f.Flags & bus.FlagPrimaryFailed; said != sender.Flags&bus.FlagPrimaryFailed {
		m.setFlags(sender, said, bus.FlagPrimaryFailed)
		m.wantFailover = true // the election may have waited for this offset
	}
	if m.self.Primary == sender && f.Message.Has(bus.Paused) {
		m.noteFrozenOffset(f.Offset)
	}
}

// pongReceived stores that a node replied on our own link. Only that proves that it is reachable
// (docs/protocol/bus.md).
func (m protocol) pongReceived(p *Peer) {
	m.setPongReceived(p, m.now.Wall, m.now.Mono)
	m.setPingSent(p, 0, 0)
	switch {
	case p.Suspected():
		m.setFlags(p, 0, bus.FlagPFail)
		m.save(false)
		m.wantState = true
	case p.Failed():
		m.clearFail(p)
	}
}

// isStale reports whether a newer frame of the same sender has arrived before this one, on the other link. A replica's
// frame from before its promotion would unbind the slots that it has just taken over. Such a frame names a primary of
// the same shard with an older epoch (Redis 7.4, clusterProcessPacket: "Ignore stale message"; 7.0 processes it).
// See FRAME-5.
func (m protocol) isStale(sender *Peer, f *bus.Frame) bool {
	primary := m.byID.find(&f.Primary)
	return primary != nil && sender.IsPrimary() && sender.slotCount > 0 && primary.ShardID == sender.ShardID &&
		f.ConfigEpoch < sender.ConfigEpoch
}

// learnRole updates whether the sender is a primary, or whose replica it is (docs/protocol/bus.md, step 7).
// See FRAME-6, CLAIM-4.
func (m protocol) learnRole(sender *Peer, f *bus.Frame) {
	if f.Primary.IsZero() {
		m.setAsPrimary(sender)
		return
	}
	primary := m.byID.find(&f.Primary)
	replaced := false
	if !sender.IsReplica() {
		replaced = primary != nil && primary != sender && m.learnSuccessor(sender, primary, f.ConfigEpoch)
		m.unbindAll(sender)
		m.setFlags(sender, bus.FlagReplica, bus.FlagPrimary|bus.FlagMigrateTo)
		m.save(false)
		m.wantState = true
	}
	if primary == nil || primary == sender || sender.Primary == primary {
		return
	}
	m.attach(primary, sender)
	m.setShardID(sender, primary.ShardID)
	m.save(false)
	if (replaced || m.options.ShardSlots) && m.followsReplica() {
		m.followPrimaryOfPrimary()
	}
}

// learnSuccessor gives the slots of a replaced primary to its successor, a replica of the same shard. The successor's
// own claim may come later, and until then the slots would have no owner (Redis 7.4, clusterMoveNodeSlots). It reports
// whether there was such a failover.
func (m protocol) learnSuccessor(old, successor *Peer, epoch uint64) bool {
	if successor == m.self || !successor.IsReplica() || successor.ShardID != old.ShardID || epoch < old.ConfigEpoch {
		return false
	}
	m.setAsPrimary(successor)
	successor.ConfigEpoch = epoch
	m.abandonOutdatedElection(epoch) // its own claim will be no news
	slots := *old.Slots
	for s := range slots.All() {
		m.bind(s, successor)
	}
	m.moveOpenSlots(old, successor)
	m.note(ShardFailedOver, successor, epoch, fmt.Sprintf("%s; node %s lost %d slot(s) and failed over to node %s",
		old.ShardID, old.title(), slots.Len(), successor.title()))
	return true
}
