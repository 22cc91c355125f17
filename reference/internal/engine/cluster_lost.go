package engine

import "github.com/clusterspec/clusterspec/reference/slot"

// A replica leaves it to its primary to delete the keys of a slot that another shard has taken. If the primary dies
// before that, the replica does it when it takes over. It deletes no other keys of foreign slots: those may be imports.

// noteLost remembers the slots that another shard has taken from that of this replica, with keys that are still here.
func (e *Engine) noteLost(slots *slot.Set) {
	if !e.replica {
		return
	}
	for s := range slots.All() {
		if e.KeysInSlot(s) > 0 && e.isOfOtherShard(s) {
			e.role.lost = append(e.role.lost, s)
		}
	}
}

func (e *Engine) isOfOtherShard(s slot.Slot) bool {
	owner := e.Cluster.Owner(s)
	return owner != nil && owner != e.Cluster.Myself().ShardPrimary()
}

// forgetDropped follows each command of the primary, so that keys that come after the deletion are not taken for lost.
func (e *Engine) forgetDropped() {
	for len(e.role.lost) > 0 && e.KeysInSlot(e.role.lost[0]) == 0 {
		e.role.lost = e.role.lost[1:]
	}
}

// dropLost deletes what the former primary has not.
func (e *Engine) dropLost() {
	e.forgetDropped()
	var lost slot.Set
	for _, s := range e.role.lost {
		if e.isOfOtherShard(s) {
			lost.Add(s)
		}
	}
	e.role.lost = nil
	if !lost.Empty() {
		e.DropSlots(&lost)
	}
}
