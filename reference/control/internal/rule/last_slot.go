package rule

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// A primary that loses its last slot becomes a replica of the new owner, and drops the keys of all other slots: those
// that it imports, and those that an earlier import has left.

// sources returns the primaries from which a change takes slots.
func (v *View) sources(step Step, change change) []*topology.Member {
	sources := v.Primaries()
	if step.Source != nil {
		sources = []*topology.Member{step.Source}
	}
	return slices.DeleteFunc(sources, func(source *topology.Member) bool {
		return !source.Answers || source.ID == change.target(step.Node) || source.Slots.And(change.slots).Empty()
	})
}

// incoming returns the slots that an operation moves to a node's shard.
func (i Intent) incoming(node *topology.Member) (slots topology.Slots) {
	for _, move := range i.Moves {
		if slices.Contains(move.Shard, node.ID) {
			slots = slots.Or(move.Slots)
		}
	}
	return slots
}

// isEmptied reports whether a source has no slot after a change. Atomic migrations to several targets run side by side.
func (v *View) isEmptied(source *topology.Member, intent Intent, step Step, change change) bool {
	leaving := change.slots
	if intent.incoming(source).Empty() && change.isAtomic {
		leaving = leaving.Or(intent.Slots())
	} else if step.isForeseen && v.getsSlotFirst(source, intent, map[string]bool{}) {
		return false
	}
	return source.Slots.Without(leaving).Empty()
}

// getsSlotFirst reports whether a node that is to get slots can keep one of its own until then. It cannot in a circle
// of nodes with one slot each.
func (v *View) getsSlotFirst(node *topology.Member, intent Intent, asked map[string]bool) bool {
	asked[node.ID] = true
	return node.Slots.Count() > 1 || slices.ContainsFunc(v.Primaries(), func(giver *topology.Member) bool {
		return !asked[giver.ID] && !giver.Slots.And(intent.incoming(node)).Empty() &&
			(intent.incoming(giver).Empty() || v.getsSlotFirst(giver, intent, asked))
	})
}

// imported returns the slots that are open towards a node's shard, and that it does not own.
func (v *View) imported(node *topology.Member) (slots topology.Slots) {
	shard := v.Shard(node.ID)
	for _, open := range v.Open {
		if open.At != node.ID && slices.Contains(shard, open.To) && v.Node(open.At).IsPrimary() {
			slots.Add(open.Slot)
		}
	}
	for slot := range node.Importing {
		slots.Add(slot)
	}
	return slots.Without(node.Slots)
}

// beginImport checks the first import of a node from which other operations take all slots. They would not see it
// in time.
func (c *check) beginImport(target *topology.Member) {
	left := target.Slots
	for _, move := range c.intent.Moving {
		if slices.Contains(move.Shard, target.ID) {
			return
		}
		left = left.Without(move.Slots)
	}
	if left.Empty() && !target.Slots.Empty() && c.imported(target).Empty() {
		c.refuse(NotReady, "another operation takes the last slot of %s, which makes it a replica: pause that first",
			target.Address)
	}
}

// handOver checks a step after which a target owns slots.
func (c *check) handOver(step Step, change change) {
	target := c.Node(change.target(step.Node))
	if target == nil {
		return
	}
	c.hasSlots[target.ID], c.mayRebalance = true, true
	for _, source := range c.sources(step, change) {
		c.mayDropKeys(c.withReplicas(source)...)
		if !c.isEmptied(source, c.intent, step, change) {
			continue
		}
		c.hasSlots[source.ID] = false
		c.resync(source, target.ID)
		// Whatever the option says, Redis takes a node that has nothing but its slots for its successor.
		if !c.Settings[source.ID].staysPrimary || target.Slots.Empty() {
			c.demote(source, step)
		}
	}
}

func (c *check) demote(source *topology.Member, step Step) {
	const demoted = "%s would lose its last slot and become a replica"
	outside := c.Counts[source.ID].Outside
	if step.Source != nil {
		outside = source.Stats.Keys // its slots are empty by now
	}
	switch imported := c.imported(source); {
	case !imported.Empty():
		c.lose(LastCopy, source, demoted+", which drops the keys of slots %.100s that it imports: first finish that "+
			"move, or give it another slot", source.Address, imported)
	case outside > 0:
		c.lose(LastCopy, source, demoted+", which drops its %d keys in slots that it does not own: see clusterspec "+
			"check", source.Address, outside)
	case step.isForeseen && !c.intent.incoming(source).Empty():
		c.refuse(NotReady, demoted+" before it gets the new one: give it another slot first", source.Address)
	}
}
