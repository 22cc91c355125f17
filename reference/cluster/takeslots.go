package cluster

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// TakeSlots binds slots to us whose keys we have received, at the end of an atomic migration
// (docs/protocol/atomic-migration.md). The new epoch makes all nodes accept it. The old owner pauses writes to the
// slots until it learns of it. See ATOMIC-1.
func (m protocol) TakeSlots(now clock.Instant, slots *slot.Set) {
	m.now = now
	m.bumpWithoutConsensus("slots taken over by an atomic migration")
	for s := range slots.All() {
		m.bind(s, m.self)
	}
	m.save(true)
	m.wantState = true
	m.broadcastPong(toAll)
}

// OwnerOf returns the node that owns all of the slots, or nil.
func (m protocol) OwnerOf(slots *slot.Set) (owner *Peer) {
	for s := range slots.All() {
		switch p := m.owner[s]; {
		case p == nil, owner != nil && p != owner:
			return nil
		default:
			owner = p
		}
	}
	return owner
}

// AnyOpen reports whether SETSLOT has marked any slot as importing or migrating.
func (m protocol) AnyOpen() (importing, migrating bool) {
	return len(m.importing) > 0, len(m.migrating) > 0
}
