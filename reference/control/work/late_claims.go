package work

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file works around https://github.com/redis/redis/pull/12564. A node with that bug marks a slot as unclaimed if a
// frame of its owner omits it, and can keep the mark for good. When it takes that slot later, any frame of the source
// that is still on its way takes the slot back, and the node deletes the keys.

const (
	claimArrivesIn = time.Second
	askAgainAfter  = time.Millisecond
)

func yieldsToLateClaims(node *topology.Member) bool {
	return !node.Stats.Reference &&
		slices.Contains([]string{"7.0.13", "7.0.14", "7.0.15", "7.2.0", "7.2.1", "7.2.2", "7.2.3"}, node.Stats.Version)
}

// awaitClaim waits until such a node has heard from the owner of slots. If it were told before that, the owner's
// earlier frames would leave the mark.
func (w *worker) awaitClaim(node *topology.Member, slots topology.Slots, owner *topology.Member) error {
	if !yieldsToLateClaims(node) {
		return nil
	}
	for end, pause := w.now.Add(claimArrivesIn), askAgainAfter; ; pause *= 2 {
		view, err := w.view(node)
		if err != nil {
			return err
		}
		if known := view.Node(owner.ID); known != nil && slots.Without(known.Slots).Empty() {
			return nil
		} else if w.now.After(end) {
			return fmt.Errorf("%s has yet to hear from %s that it owns slots %s", node.Address, owner.Address, slots)
		}
		if err := w.wait(pause); err != nil {
			return err
		}
	}
}

// noteLateClaims raises an alarm if such a target no longer has slots that it took: another tool has left the mark.
func (w *worker) noteLateClaims(move journal.Move, target *topology.Member) error {
	lost := move.Slots.And(w.op.Done.Or(w.taken)).Without(target.Slots)
	if lost.Empty() || target.ID != move.To || !yieldsToLateClaims(target) {
		return nil
	}
	return w.alarm("%s had taken slots %s and has given them up, which deletes their keys: Redis %s does so if a frame "+
		"of the source arrives late (https://github.com/redis/redis/pull/12564)", target.Address, lost,
		target.Stats.Version)
}
