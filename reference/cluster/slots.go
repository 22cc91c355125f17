package cluster

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// The slot table and the commands that change it.

// Owner is the node that a slot is bound to, or nil.
func (m protocol) Owner(s slot.Slot) *Peer { return m.owner[s] }

// Owns reports whether a slot is bound to this node.
func (m protocol) Owns(s slot.Slot) bool { return m.self.Slots.Has(s) }

// Settled reports whether requests for our own slots need no further check: the cluster is up, and no slot is migrating
// or importing.
func (m protocol) Settled() bool { return m.up && len(m.migrating)+len(m.importing) == 0 }

// IsClosed reports whether requests for a slot need no further check: the cluster is up, and the slot is neither
// migrating nor importing.
func (m protocol) IsClosed(s slot.Slot) bool {
	return m.Settled() || m.up && m.Migrating(s) == nil && m.Importing(s) == nil
}

// bind makes p the owner of a slot.
func (m protocol) bind(s slot.Slot, p *Peer) {
	m.unbind(s)
	m.owner[s] = p
	p.Slots.Add(s)
	p.slotCount++
	if p.slotCount == 1 && m.anyReplicas() {
		m.setFlags(p, bus.FlagMigrateTo, 0) // if other primaries have replicas, a new one should get some
	}
	m.changed()
}

// unbind removes the owner of a slot.
func (m protocol) unbind(s slot.Slot) {
	p := m.owner[s]
	if p == nil {
		return
	}
	m.owner[s] = nil
	m.released.Add(s)
	m.notClaiming.Remove(s)
	p.Slots.Remove(s)
	p.slotCount--
	m.changed()
}

// unbindAll unbinds all slots of p (clusterDelNodeSlots).
func (m protocol) unbindAll(p *Peer) {
	slots := *p.Slots
	for s := range slots.All() {
		m.unbind(s)
	}
}

// anyReplicas reports whether some primary has a replica (clusterMastersHaveSlaves).
func (m protocol) anyReplicas() bool {
	return slices.ContainsFunc(m.peers, func(p *Peer) bool { return !p.IsReplica() && len(p.Replicas) > 0 })
}

// shardSlots returns the slots of our shard: ours, or our primary's.
func (m protocol) shardSlots() slot.Set {
	if p := m.self.ShardPrimary(); p != nil {
		return *p.Slots
	}
	return slot.Set{}
}

// noteSlotsGone emits SlotsGone once per turn. It includes slots that another node of our shard has taken over: their
// subscribers have to subscribe again (Redis 7.2, clusterDelSlot).
func (m protocol) noteSlotsGone() {
	if m.servedVersion == m.version {
		return
	}
	m.servedVersion = m.version
	gone := m.served
	m.served = m.shardSlots()
	kept := m.served
	kept.Subtract(&m.released)
	m.released.Clear()
	gone.Subtract(&kept)
	if !gone.Empty() {
		m.emit(SlotsGone{gone})
	}
}

// AddSlots binds slots without an owner to us: CLUSTER ADDSLOTS (ranges of one slot) and ADDSLOTSRANGE. It changes all
// of them or none. As in Redis, replicas may do it too. See ASSIGN-1, ASSIGN-2.
func (m protocol) AddSlots(now clock.Instant, ranges []slot.Range) error {
	free := func(s slot.Slot) bool {
		return m.owner[s] == nil
	}
	return m.assign(now, ranges, "Slot %d is already busy", free, func(s slot.Slot) {
		m.closeImport(s)
		m.bind(s, m.self)
	})
}

// DelSlots unbinds slots, whoever owns them: CLUSTER DELSLOTS and DELSLOTSRANGE. It changes all of them or none, and
// only in our own table. See ASSIGN-1, ASSIGN-2.
func (m protocol) DelSlots(now clock.Instant, ranges []slot.Range) error {
	bound := func(s slot.Slot) bool { return m.owner[s] != nil }
	return m.assign(now, ranges, "Slot %d is already unassigned", bound, func(s slot.Slot) {
		m.closeImport(s)
		m.unbind(s)
	})
}

// closeImport ends the import of a slot that an administrator assigns in our table.
func (m protocol) closeImport(s slot.Slot) {
	m.importing.remove(s)
}

// assign checks all slots in the given order, then changes them.
func (m protocol) assign(
	now clock.Instant, ranges []slot.Range, refusal string, ok func(slot.Slot) bool, change func(slot.Slot),
) error {
	m.now = now
	var chosen slot.Set
	for _, r := range ranges {
		if r.From > r.To {
			return ReplyError(fmt.Sprintf("start slot number %d is greater than end slot number %d", r.From, r.To))
		}
		for n := int(r.From); n <= int(r.To); n++ {
			s := slot.Slot(n)
			switch {
			case n >= slot.Count:
				return ReplyError("Invalid or out of range slot")
			case !ok(s):
				return ReplyError(fmt.Sprintf(refusal, s))
			case chosen.Has(s):
				return ReplyError(fmt.Sprintf("Slot %d specified multiple times", s))
			}
			chosen.Add(s)
		}
	}
	for s := range chosen.All() {
		change(s)
	}
	m.save(false)
	m.wantState = true
	return nil
}

// FlushSlots unbinds all our slots. See ASSIGN-3.
func (m protocol) FlushSlots(now clock.Instant) error {
	m.now = now
	if m.data.Keys() != 0 {
		return ReplyError("DB must be empty to perform CLUSTER FLUSHSLOTS.")
	}
	m.unbindAll(m.self)
	m.save(false)
	m.wantState = true
	return nil
}

// VerifyData adapts the slot table of a primary to the data set it loaded: slots with keys become ours if they have no
// owner, and importing if another node owns them (verifyClusterConfigWithData). See CONF-6.
func (m protocol) VerifyData(now clock.Instant) {
	m.now = now
	if m.self.IsReplica() {
		return
	}
	for n := range slot.Count {
		s := slot.Slot(n)
		owner := m.owner[s]
		if owner == m.self || m.importing.peer(s) != nil || m.data.KeysInSlot(s) == 0 {
			continue
		}
		if owner == nil {
			m.bind(s, m.self)
		} else {
			m.importing.set(s, owner)
			m.changed()
		}
		m.save(true)
		m.wantState = true
	}
}
