package cluster

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Slot claims (docs/protocol/claims.md). Every header lists the slots that the sender's primary owns, with its
// configEpoch. A claim with a higher epoch takes the slot; a node that claims with an older one gets an UPDATE.

// learnSlots compares the slots in the header with the slot table.
func (m *Machine) learnSlots(sender *Peer, f *bus.Frame) {
	claimant := sender.ShardPrimary()
	if claimant == nil {
		return
	}
	if m.defects.Has(defect.ExchangedSlotsUnseen) && claimant.slotCount == f.Slots.Len() {
		return
	}
	if *claimant.Slots == f.Slots {
		if claimant == sender && !m.defects.Has(defect.QuietSlotStaysFree) {
			m.notClaiming.Subtract(&f.Slots) // the owner may have given up slots and claimed them again
		}
		return
	}
	if sender.IsPrimary() || m.defects.Has(defect.ReplicaClaims) {
		m.adoptClaims(sender, f.ConfigEpoch, &f.Slots)
	}
	m.correctClaims(sender, f)
}

// correctClaims sends an UPDATE if the sender claims a slot whose owner has a higher configEpoch. It is about the first
// such owner; others follow with the next pings. Replicas send UPDATE too.
func (m *Machine) correctClaims(sender *Peer, f *bus.Frame) {
	if !m.reachable(sender) || m.defects.Has(defect.UpdateNotSent) {
		return
	}
	for s := range f.Slots.All() {
		owner := m.owner[s]
		if owner == sender || m.unclaimed(s) || owner.ConfigEpoch <= f.ConfigEpoch {
			if m.defects.Has(defect.FirstClaimCorrected) {
				return
			}
			continue
		}
		m.sendUpdate(sender, owner)
		return
	}
}

// sendUpdate tells a node the current slots and configEpoch of another one.
func (m *Machine) sendUpdate(to, owner *Peer) {
	update := m.newFrame(bus.TypeUpdate)
	update.Update = bus.Update{ConfigEpoch: owner.ConfigEpoch, ID: owner.ID, Slots: *owner.Slots}
	if !m.defects.Has(defect.UpdateWithGivenUp) {
		update.Update.Slots.Subtract(&m.notClaiming) // slots it no longer claims are bound to it in our table only
	}
	if m.defects.Has(defect.UpdateWithoutSlots) {
		update.Update.Slots = slot.Set{}
	}
	m.send(to.outbound, update)
	m.note(UpdateSent, to, owner.ConfigEpoch, owner.title())
}

// receiveUpdate applies a newer configuration of a slot owner, whoever sends it.
func (m *Machine) receiveUpdate(f *bus.Frame) {
	u := &f.Update
	p := m.byID.find(&u.ID)
	if p == nil || p == m.self || p.ConfigEpoch >= u.ConfigEpoch || m.defects.Has(defect.UpdateIgnored) ||
		p.IsReplica() && m.defects.Has(defect.UpdateSkipsReplicas) {
		return
	}
	m.setAsPrimary(p)
	if !m.defects.Has(defect.UpdateKeepsEpoch) {
		p.ConfigEpoch = u.ConfigEpoch
	}
	m.changed()
	m.save(true)
	if m.defects.Has(defect.UpdateOverrules) {
		m.adoptClaims(p, math.MaxUint64, &u.Slots)
		return
	}
	m.adoptClaims(p, u.ConfigEpoch, &u.Slots)
}

// unclaimed reports whether any node may claim the slot: it has no owner, or the owner no longer claims it
// (isSlotUnclaimed).
func (m *Machine) unclaimed(s slot.Slot) bool { return m.owner[s] == nil || m.notClaiming.Has(s) }

// adoptClaims binds the claimed slots to p where its epoch is high enough, and adapts our own role
// (clusterUpdateSlotsConfigWith).
func (m *Machine) adoptClaims(p *Peer, epoch uint64, claimed *slot.Set) {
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
		if m.importing.peer(s) != nil && m.defects.Has(defect.ImportEndsAtFailover) {
			m.importing.remove(s)
		}
		if m.importing.peer(s) != nil && !m.options.ShardSlots {
			if m.defects.Has(defect.ClaimsEndAtImport) {
				break
			}
			if !m.defects.Has(defect.ClaimsTakeImporting) {
				continue // an importing slot changes only by SETSLOT
			}
		}
		if !m.unclaimed(s) && owner.ConfigEpoch >= epoch && !m.defects.Has(defect.StaleClaimWins) &&
			!(owner.Failed() && m.defects.Has(defect.FailedOwnersLoseSlots)) &&
			!(owner.ConfigEpoch == epoch && m.defects.Has(defect.EqualClaimWins)) {
			continue
		}
		if m.migrating.peer(s) != nil && m.defects.Has(defect.MigratingSpared) {
			continue
		}
		if owner == m.self && m.defects.Has(defect.ClaimsIgnored) {
			continue
		}
		if owner == m.self && m.data.KeysInSlot(s) > 0 && !m.defects.Has(defect.StrayKeysStay) {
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
	// down. Any node may claim them.
	given := *p.Slots
	given.Subtract(claimed)
	m.notClaiming.Union(&given)
	if m.defects.Has(defect.QuietOwnerLoses) {
		for s := range given.All() {
			m.unbind(s)
		}
	}
	m.concludeClaims(p, ours, taken == claimed.Len(), taken, &stray)
}

// concludeClaims decides whether we become a replica after p took slots from ours, the primary of our shard.
func (m *Machine) concludeClaims(p, ours *Peer, nothingElse bool, taken int, stray *slot.Set) {
	if m.self.Primary != nil && m.self.Primary.Primary == m.self {
		m.crashWith(defect.ReplicaLoopCrashes)
	}
	switch {
	case taken > 0 && ours.slotCount == 0 &&
		(m.options.AllowReplicaMigration || nothingElse && !m.defects.Has(defect.ReplacedStaysPrimary) ||
			m.defects.Has(defect.EmptiedFollowsAnyway)):
		if m.self.IsPrimary() && m.defects.Has(defect.LoserStaysPrimary) ||
			m.self.IsReplica() && m.defects.Has(defect.SiblingStays) {
			return
		}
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
func (m *Machine) followsReplica() bool {
	primary := m.self.Primary
	return primary != nil && primary.Primary != nil && primary.Primary != m.self &&
		!m.defects.Has(defect.StaysWithReplaced)
}

// followPrimaryOfPrimary makes us a replica of the node that our primary replicates.
func (m *Machine) followPrimaryOfPrimary() {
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
