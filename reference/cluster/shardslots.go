package cluster

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Open slots that survive a failover (Options.ShardSlots). Replicas know the importing and migrating slots of their
// primary, and both ends of a migration follow a failover at the other end.

// SlotChange is what CLUSTER SETSLOT changes.
type SlotChange uint8

// The changes of CLUSTER SETSLOT.
const (
	SlotMigrates SlotChange = iota
	SlotImports
	SlotStable
	SlotOwned
)

// FollowSetSlot carries out a CLUSTER SETSLOT of our primary. Changes with unknown nodes are ignored.
func (m protocol) FollowSetSlot(now clock.Instant, s slot.Slot, change SlotChange, id string) {
	m.now = now
	p := m.lookup(id)
	if !m.options.ShardSlots || m.self.IsPrimary() || p == nil && change != SlotStable {
		return
	}
	switch change {
	case SlotMigrates:
		m.migrating.set(s, p)
	case SlotImports:
		m.importing.set(s, p)
	case SlotStable:
		m.migrating.remove(s)
		m.importing.remove(s)
	case SlotOwned:
		if m.data.KeysInSlot(s) == 0 {
			m.migrating.remove(s)
		}
		if p == m.self.Primary {
			m.importing.remove(s)
		}
		old := m.owner[s]
		m.bind(s, p)
		if old != nil && old == m.self.Primary && old.slotCount == 0 && m.options.AllowReplicaMigration &&
			p.IsPrimary() {
			m.replicate(p) // as after a claim, which now would take nothing from our primary
		}
	}
	m.slotSet()
}

// FollowOpenSlots replaces the open slots by those of our primary, in the form of OpenSlots.
func (m protocol) FollowOpenSlots(now clock.Instant, text string) {
	m.now = now
	if !m.options.ShardSlots || m.self.IsPrimary() {
		return
	}
	m.migrating, m.importing = nil, nil
	for entry := range strings.SplitSeq(text, ",") {
		at := strings.IndexAny(entry, "<>")
		if at < 0 {
			continue
		}
		s, ok := slot.Parse([]byte(entry[:at]))
		p := m.lookup(entry[at+1:])
		switch {
		case !ok || p == nil:
		case entry[at] == '<':
			m.importing.set(s, p)
		default:
			m.migrating.set(s, p)
		}
	}
	m.slotSet()
}

// sameShard reports whether a node is in the shard of another.
func (p *Peer) sameShard(q *Peer) bool { return p == q || p.ShardID == q.ShardID }

// followOpenSlots adapts our open slots to the claim of a primary (Valkey 8, clusterUpdateSlotsConfigWith). The other
// end of a migration may have a new primary, or have finished the migration.
func (m protocol) followOpenSlots(p *Peer, epoch uint64, claimed *slot.Set) {
	if !m.options.ShardSlots || len(m.migrating)+len(m.importing) == 0 {
		return
	}
	for _, e := range append(openSlots(nil), m.importing...) {
		newer := m.unclaimed(e.slot) || m.owner[e.slot].ConfigEpoch < epoch
		switch {
		case p == m.self:
		case claimed.Has(e.slot) && e.peer != p && newer && p.sameShard(e.peer):
			m.importFrom(e.slot, p)
		case claimed.Has(e.slot) && e.peer != p && newer:
			m.importing.remove(e.slot) // a third shard has got the slot
		case !claimed.Has(e.slot) && e.peer == p && m.self.IsPrimary():
			m.importing.remove(e.slot) // the source has given the slot to us
			if m.owner[e.slot] != m.self {
				m.bind(e.slot, m.self)
				m.bumpWithoutConsensus(fmt.Sprintf("slot %d imported", e.slot))
			}
		default:
			continue
		}
		m.slotSet()
	}
	for _, e := range append(openSlots(nil), m.migrating...) {
		newer := m.unclaimed(e.slot) || m.owner[e.slot].ConfigEpoch < epoch
		switch {
		case claimed.Has(e.slot) && newer && m.owner[e.slot] != p && !p.sameShard(m.self):
			m.migrating.remove(e.slot)
		case !claimed.Has(e.slot) && e.peer != p && p.sameShard(e.peer) &&
			(e.peer.ConfigEpoch < epoch || e.peer.IsReplica()):
			m.migrateTo(e.slot, p)
		default:
			continue
		}
		m.slotSet()
	}
}

// importFrom notes a new primary of the shard that a slot is imported from.
func (m protocol) importFrom(s slot.Slot, p *Peer) {
	m.importing.set(s, p)
	m.note(SourceFailedOver, nil, 0, fmt.Sprintf("slot %d to node %s in shard %s", s, p.title(), p.ShardID))
}

// migrateTo notes a new primary of the shard that a slot migrates to.
func (m protocol) migrateTo(s slot.Slot, p *Peer) {
	m.migrating.set(s, p)
	m.note(TargetFailedOver, nil, 0,
		fmt.Sprintf("Slot %d is now being migrated to node %s in shard %s", s, p.title(), p.ShardID))
}

// moveOpenSlots replaces a node by its successor at the other end of our migrations.
func (m protocol) moveOpenSlots(old, successor *Peer) {
	if !m.options.ShardSlots {
		return
	}
	imports, migrates := 0, 0
	for _, e := range m.importing {
		if e.peer == old {
			m.importFrom(e.slot, successor)
			imports++
		}
	}
	for _, e := range m.migrating {
		if e.peer == old {
			m.migrateTo(e.slot, successor)
			migrates++
		}
	}
	const form = "A failover occurred in migration %s of %d slot(s) to node %s in shard %s"
	if imports > 0 {
		m.note(OpenSlotsMoved, nil, 0, fmt.Sprintf(form, "source. Update importing source", imports, successor.title(),
			successor.ShardID))
	}
	if migrates > 0 {
		m.note(OpenSlotsMoved, nil, 0, fmt.Sprintf(form, "target. Update migrating target", migrates, successor.title(),
			successor.ShardID))
	}
}

// keepsOpenSlots reports whether we keep our open slots when we become a replica of p.
func (m protocol) keepsOpenSlots(p *Peer) bool {
	return m.options.ShardSlots && p.sameShard(m.self) && p.ShardID != (bus.NodeID{})
}
