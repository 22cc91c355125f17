package work

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// place says where a slot is.
type place struct {
	from    *topology.Member // the primary that may have keys of it; nil if there is none but the target
	given   bool             // the target claims it, or the source no longer does
	open    bool             // it is migrating or importing somewhere
	whole   bool             // it is open on both nodes
	settled bool             // the target owns it and all primaries agree
}

// orphaned reports whether a slot that had arrived has lost its owner: the target died before its replica, which has
// the keys, learned of the slot.
func orphaned(seen *topology.Cluster, slot int, target *topology.Member, shard []string) bool {
	owner := seen.Owner[slot]
	return owner == "" || slices.Contains(shard, owner) && (owner != target.ID || !target.Slots.Has(slot))
}

// locate finds out where a slot is. A slot that is open towards another shard is an error, and so is one whose keys
// may be on a node that does not answer.
func (w *worker) locate(seen *topology.Cluster, slot int, target *topology.Member, shard []string) (place, error) {
	p := place{given: target.Slots.Has(slot), settled: true}
	var holder *topology.Member // another primary that claims the slot
	for i := range seen.Nodes {
		node := &seen.Nodes[i]
		if !node.Answers || !node.IsPrimary() {
			continue
		}
		to, leaves := node.Migrating[slot]
		if leaves && !slices.Contains(shard, to) {
			return p, fmt.Errorf("slot %d is migrating from %s to %s, but not by this operation: finish that first",
				slot, node.Address, seen.Name(to))
		}
		_, comes := node.Importing[slot]
		if comes && !slices.Contains(shard, node.ID) {
			return p, fmt.Errorf("%s is importing slot %d, but not by this operation: finish that first",
				node.Address, slot)
		}
		p.open = p.open || leaves || comes
		p.whole = p.whole || to == target.ID && target.Importing[slot] == node.ID
		p.settled = p.settled && seen.Views[node.ID].Owner(slot) == target.ID
		if node != target && node.Slots.Has(slot) && (holder == nil || node.Epoch > holder.Epoch) {
			holder = node
		} else if node != target && leaves {
			p.from = node
		}
	}
	p.settled = p.settled && p.given && !p.open
	owner := seen.Node(seen.Owner[slot])
	switch {
	case holder != nil && !p.given && owner != nil && owner.Epoch > holder.Epoch:
		return p, fmt.Errorf("%s has yet to learn that slot %d belongs to %s", holder.Address, slot, owner.Address)
	case holder != nil:
		p.from = holder
		return p, nil
	case p.given, owner != nil && slices.Contains(shard, owner.ID):
		p.given = true
		return p, nil
	case owner != nil && !owner.Answers:
		return p, fmt.Errorf("%s, which owns slot %d, does not answer", owner.Address, slot)
	}
	// Nobody claims the slot. If its source has a primary, that gave it to a target which then failed over.
	source := w.sourceOf(seen, slot)
	switch {
	case source == nil && owner == nil:
		return p, fmt.Errorf("slot %d has no owner: assign it with POST /cluster/slots/assign", slot)
	case source == nil, owner != nil && owner != source:
		return p, fmt.Errorf("%s no longer owns slot %d, and no other node does yet", owner.Address, slot)
	case source != target:
		p.from = source
	}
	p.given = true
	return p, nil
}

// sourceOf returns today's primary of the shard that had a slot when the operation began, or nil.
func (w *worker) sourceOf(seen *topology.Cluster, slot int) *topology.Member {
	for i := range w.op.Origins {
		if origin := &w.op.Origins[i]; origin.Slots.Has(slot) {
			return seen.Acting(seen.Shard(origin.From))
		}
	}
	return nil
}

// join adds a slot to the lane between its two nodes.
func (p place) join(lanes []*lane, slot int, target *topology.Member, primaries []*topology.Member) []*lane {
	i := slices.IndexFunc(lanes, func(l *lane) bool { return l.from == p.from && l.to == target })
	if i < 0 {
		i = len(lanes)
		others := slices.DeleteFunc(slices.Clone(primaries),
			func(m *topology.Member) bool { return m == target || m == p.from })
		lanes = append(lanes, &lane{from: p.from, to: target, others: others})
	}
	if p.given {
		lanes[i].claimed.Add(slot)
	} else {
		lanes[i].slots.Add(slot)
	}
	if p.open {
		lanes[i].open.Add(slot)
	}
	return lanes
}

// keepLastSlots holds back one slot of each source that would lose all of them while others are on their way to it.
// Without a slot it would become a replica. If nothing else could move, the rule has to decide.
func keepLastSlots(lanes []*lane) []*lane {
	leaving, isTarget := map[*topology.Member]topology.Slots{}, map[*topology.Member]bool{}
	for _, l := range lanes {
		leaving[l.from], isTarget[l.to] = leaving[l.from].Or(l.slots).Or(l.claimed), true
	}
	var kept []*lane
	for _, l := range lanes {
		shorter := *l
		if isTarget[l.from] && l.from.Slots.Without(leaving[l.from]).Empty() {
			last := first(cmp.Or(l.slots.Without(l.open), l.slots), 1)
			shorter.slots, leaving[l.from] = l.slots.Without(last), leaving[l.from].Without(last)
		}
		if !shorter.slots.Or(shorter.claimed).Empty() {
			kept = append(kept, &shorter)
		}
	}
	if len(kept) == 0 {
		return lanes
	}
	return kept
}
