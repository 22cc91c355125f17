package work

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// assign gives unassigned slots to nodes, and waits until all nodes know the new owner.
func (w *worker) assign() (done bool, err error) {
	seen, err := w.look()
	if err != nil {
		return false, err
	}
	for _, move := range w.op.Moves {
		left := move.Slots.Without(w.op.Done)
		if left.Empty() {
			continue
		}
		target := w.op.Target(seen, move)
		if target == nil {
			return false, fmt.Errorf("the shard of %s has no primary that answers", seen.Name(move.To))
		}
		free := left.Without(target.Slots)
		for slot := range free.All() {
			if owner := seen.Owner[slot]; owner != "" && owner != target.ID {
				return false, fmt.Errorf("slot %d now belongs to %s: move it with POST /cluster/migration/start",
					slot, seen.Name(owner))
			}
		}
		if w.halted() {
			return false, nil
		}
		if _, err := w.sendCommands(target, forEach(free, "CLUSTER", "ADDSLOTS")...); err != nil {
			return false, err
		}
		if err := w.record(journal.Entry{Progress: &journal.Progress{Moved: &journal.Moved{Slots: left,
			To: target.ID}}}); err != nil {
			return false, err
		}
	}
	if seen, err = w.look(); err != nil {
		return false, err
	}
	return true, agreed(seen, w.op.Slots())
}

// agreed returns an error unless all nodes that answer see the same owner for these slots, replicas included: a replica
// takes over with the slots it knows of.
func agreed(seen *topology.Cluster, slots topology.Slots) error {
	if seen.Agree() {
		return nil
	}
	for _, view := range seen.Views {
		for slot := range slots.All() {
			if view.Owner(slot) != seen.Owner[slot] {
				return fmt.Errorf("%s does not know yet who owns slot %d", seen.Name(view.Self), slot)
			}
		}
	}
	return nil
}
