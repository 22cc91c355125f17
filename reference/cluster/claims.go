package cluster

import (
	"strconv"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Slot claims (docs/protocol/claims.md). Every header lists the slots that the sender's primary owns, with its
// configEpoch. A claim with a higher epoch takes the slot; a node that claims with an older one gets an UPDATE.

// learnSlots compares the slots in the header with the slot table. See CLAIM-3, CLAIM-4.
func (m protocol) learnSlots(sender *Peer, f *bus.Frame) {
	claimant := sender.ShardPrimary()
	if claimant == nil {
		return
	}
	if *claimant.Slots == f.Slots {
		if claimant == sender {
			m.notClaiming.Subtract(&f.Slots) // the owner may have given up slots and claimed them again
		}
		return
	}
	if sender.IsPrimary() {
		m.adoptClaims(sender, f.ConfigEpoch, &f.Slots)
	}
	m.correctClaims(sender, f)
}

// correctClaims sends an UPDATE if the sender claims a slot whose owner has a higher configEpoch. It is about the first
// such owner; others follow with the next pings. Replicas send UPDATE too. See CLAIM-2.
func (m protocol) correctClaims(sender *Peer, f *bus.Frame) {
	if !m.reachable(sender) {
		return
	}
	for s := range f.Slots.All() {
		owner := m.owner[s]
		if owner == sender || m.unclaimed(s) || owner.ConfigEpoch <= f.ConfigEpoch {
			continue
		}
		m.sendUpdate(sender, owner)
		return
	}
}

// sendUpdate tells a node the current slots and configEpoch of another one.
func (m protocol) sendUpdate(to, owner *Peer) {
	update := m.newFrame(bus.TypeUpdate)
	update.Update = bus.Update{ConfigEpoch: owner.ConfigEpoch, ID: owner.ID, Slots: *owner.Slots}
	update.Update.Slots.Subtract(&m.notClaiming) // slots it no longer claims are bound to it in our table only
	m.send(to.outbound, update)
	m.note(UpdateSent, to, owner.ConfigEpoch, owner.title())
}

// receiveUpdate applies a newer configuration of a slot owner, whoever sends it. See CLAIM-5.
func (m protocol) receiveUpdate(f *bus.Frame) {
	u := &f.Update
	p := m.byID.find(&u.ID)
	if p == nil || p == m.self || p.ConfigEpoch >= u.ConfigEpoch {
		return
	}
	m.setAsPrimary(p)
	p.ConfigEpoch = u.ConfigEpoch
	m.abandonOutdatedElection(u.ConfigEpoch)
	m.changed()
	m.save(true)
	m.adoptClaims(p, u.ConfigEpoch, &u.Slots)
}

// unclaimed reports whether any node may claim the slot: it has no owner, or the owner no longer claims it
// (isSlotUnclaimed).
func (m protocol) unclaimed(s slot.Slot) bool { return m.owner[s] == nil || m.notClaiming.Has(s) }

// adoptClaims binds the claimed slots to p where its epoch is high enough, and adapts our own role
// (clusterUpdateSlotsConfigWith). See CLAIM-1, CLAIM-9.
func (m protocol) adoptClaims(p *Peer, epoch uint64, claimed *slot.Set) {
	m.followOpenSlots(p, epoch, claimed)
	ours := m.self.ShardPrimary()
	taken := 0         // slots taken from our shard
	var stray slot.Set // slots taken from us that still have keys here
	for s := range claimed.All() {
		owner := m.owner[s]
		if owner == p {
			m.notClaiming.Remove(s)
			continue
		}
		if m.importing.peer(s) != nil && !m.options.ShardSlots {
			continue // an importing slot changes only by SETSLOT
		}
		if !m.unclaimed(s) && owner.ConfigEpoch >= epoch {
			continue
		}
		if owner == m.self && m.data.KeysInSlot(s) > 0 {
			stray.Add(s)
		}
		if owner != nil && owner == ours {
			taken++
		}
		m.bind(s, p)
		// No fsync: we promise nothing by this change, and would learn it again. Redis does fsync here, for every slot
		// of a migration.
		m.save(false)
		m.wantState = true
	}
	// Slots that p no longer claims stay bound to it, because an unneeded redirect is better than a cluster that is
	// down. Any node may claim them. A late frame gives nothing up: it lacks the slots that p has got since.
	if epoch >= p.ConfigEpoch {
		given := *p.Slots
		given.Subtract(claimed)
		m.notClaiming.Union(&given)
	}
	m.concludeClaims(p, ours, taken == claimed.Len(), taken, &stray)
}

// concludeClaims decides whether we become a replica after p took slots from ours, the primary of our shard.
// See CLAIM-7, CLAIM-8.
func (m protocol) concludeClaims(p, ours *Peer, nothingElse bool, taken int, stray *slot.Set) {
	switch {
	case taken > 0 && ours.slotCount == 0 && (m.options.AllowReplicaMigration || nothingElse):
		m.replicate(p) // p has replaced us, or our primary
	case m.followsReplica():
		m.followPrimaryOfPrimary()
	default:
		if taken > 0 && m.self == ours && ours.slotCount == 0 {
			m.note(LastSlotLost, p, 0, "")
		}
		if !stray.Empty() {
			m.emit(DropSlots{*stray})
			m.note(SlotsLost, p, p.ConfigEpoch, rangesOf(stray))
		}
	}
}

// followsReplica reports whether our primary has become a replica of another node.
func (m protocol) followsReplica() bool {
	primary := m.self.Primary
	return primary != nil && primary.Primary != nil && primary.Primary != m.self
}

// followPrimaryOfPrimary makes us a replica of the node that our primary replicates. See CLAIM-10.
func (m protocol) followPrimaryOfPrimary() {
	old := m.self.Primary
	m.note(PrimaryReplaced, nil, 0, old.Primary.ID.String()+" from "+old.ID.String())
	m.replicate(old.Primary)
}

// rangesOf returns slots as in CLUSTER NODES, such as "0-99 200".
func rangesOf(slots *slot.Set) string {
	var text []byte
	for r := range slots.Ranges() {
		if len(text) > 0 {
			text = append(text, ' ')
		}
		text = strconv.AppendInt(text, int64(r.From), 10)
		if r.To != r.From {
			text = strconv.AppendInt(append(text, '-'), int64(r.To), 10)
		}
	}
	return string(text)
}
