package rule

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file asks: after this step, does each slot still have its data?

// covers reports whether one node has all writes that another has. Both answer.
func (v *View) covers(keeper, holder *topology.Member) bool {
	kept, held := v.Copies[keeper.ID], v.Copies[holder.ID]
	switch {
	case !kept.IsKnown || !held.IsKnown:
		return false
	case holder.Stats.Keys == 0:
		return true
	case keeper.IsPrimary() && kept.History == held.History: // it is ahead, although it may have answered earlier
		return true
	case keeper.Stats.Keys == 0: // a reset or a failed synchronization drops the keys, and leaves their history
		return false
	case kept.History == held.History:
		return keeper.Stats.Offset >= holder.Stats.Offset
	}
	return (keeper.IsPrimary() || keeper.Stats.LinkUp) && kept.Former == held.History &&
		kept.FormerEnd >= holder.Stats.Offset
}

// fellows returns the other members of a node's shard. A primary that has become a replica has taken its own along.
func (v *View) fellows(node *topology.Member) (fellows []*topology.Member) {
	if !node.IsPrimary() && node.Primary == "" {
		return nil // it has lost its primary from sight
	}
	ids := v.Shard(node.ID)
	ids = append(ids, v.Shard(ids[0])...)
	for i := range v.Nodes {
		if other := &v.Nodes[i]; other != node && slices.Contains(ids, other.ID) {
			fellows = append(fellows, other)
		}
	}
	return fellows
}

// isKept reports whether another node has all that a node has, and serves it or is able to take over.
func (v *View) isKept(node *topology.Member) bool {
	return v.Copies[node.ID].IsKnown && node.Stats.Keys == 0 || slices.ContainsFunc(v.fellows(node),
		func(keeper *topology.Member) bool { return isUp(keeper) && v.covers(keeper, node) })
}

// isForeign reports whether a replica has the data of another shard: it has changed shards, and not synchronized since.
// Its history tells that, or, if a restart has ended that, the slots of its keys.
func (v *View) isForeign(replica *topology.Member) bool {
	if !replica.Answers || replica.IsPrimary() || replica.Stats.LinkUp {
		return false
	}
	own, slots := v.Copies[replica.ID], v.shardSlots(replica)
	if count := v.Counts[replica.ID]; count.Inside == 0 && count.Outside > 0 && !slots.Empty() &&
		v.imported(replica).Empty() {
		return true
	}
	return own.History != "" && slices.ContainsFunc(v.Primaries(), func(other *topology.Member) bool {
		theirs := v.Copies[other.ID]
		return other.ID != replica.Primary && other.Slots.And(slots).Empty() &&
			(theirs.History == own.History || replica.Stats.Keys == 0 && theirs.Former == own.History)
	})
}

// mayBeForeign reports whether a replica may have only a part of its shard's data. The nodes of a drained shard follow
// the new owner with the keys of their last slots, and with a history that no primary continues.
func (v *View) mayBeForeign(replica *topology.Member) bool {
	own, count := v.Copies[replica.ID], v.Counts[replica.ID]
	if last := v.Last[replica.Primary].Copy; replica.Stats.LinkUp || own.History == last.History {
		return false
	}
	return own.HasMoved || count.Outside > count.Inside && v.imported(replica).Empty() ||
		slices.ContainsFunc(v.fellows(replica), func(other *topology.Member) bool {
			theirs := v.Copies[other.ID]
			return theirs.HasMoved && !theirs.WasLinked && theirs.History == own.History
		})
}

// keysOf describes the keys of a node for a user.
func (v *View) keysOf(node *topology.Member) string {
	keys := "the keys"
	if node.Answers && v.Copies[node.ID].IsKnown {
		keys = fmt.Sprintf("%d keys", node.Stats.Keys)
	}
	if v.isForeign(node) {
		return keys + " of another shard"
	}
	if slots := v.shardSlots(node).Or(v.imported(node)); !slots.Empty() {
		return fmt.Sprintf("%s of slots %.100s", keys, slots)
	}
	return keys
}

// Rescue says how a replica's keys are served again.
func Rescue(seen *topology.Cluster, replica *topology.Member) string {
	mode := "takeover"
	if Electable(seen, replica) == nil && !seen.SlotsOf(replica.Primary).Empty() {
		mode = "force"
	}
	return fmt.Sprintf("to serve them, fail over to %s with the mode %s", replica.Address, mode)
}

// rescue is Rescue for a replica that may have the wrong data.
func (v *View) rescue(replica *topology.Member) string {
	if v.isForeign(replica) {
		return replica.Address + " has another shard's data, so start its primary again"
	}
	return Rescue(v.Cluster, replica)
}

// leave is erase for a node that leaves its shard. That is better off without a replica that lacks its data.
func (c *check) leave(node *topology.Member) {
	isKeeper := func(keeper *topology.Member) bool { return keeper.Answers && c.covers(keeper, node) }
	if !c.isForeign(node) || !slices.ContainsFunc(c.Primaries(), isKeeper) {
		c.erase(node)
	}
}

// erase checks a step after which a node no longer has its keys, or, after a restart, cannot take over with them.
func (c *check) erase(node *topology.Member) {
	primary := c.Node(node.Primary)
	switch {
	case !node.Answers && !c.isKeptUnseen(node):
		c.lose(Unchecked, node, "%s does not answer, and may have the last copy of %s", c.Name(node.ID), c.keysOf(node))
	case !node.Answers:
	case !c.Copies[node.ID].IsKnown:
		c.lose(Unchecked, node, "%s refuses INFO, and may have the last copy of %s", node.Address, c.keysOf(node))
	case node.IsPrimary() && !node.Slots.Empty():
		c.refuse(LastCopy, "%s serves %s", node.Address, c.keysOf(node))
	case node.IsPrimary() && node.Stats.Keys > 0:
		c.lose(LastCopy, node, "%s has %s in slots that it does not serve", node.Address, c.keysOf(node))
	case node.IsPrimary() && len(node.Importing) > 0:
		c.risk("open-slots", "%s imports slots %.100s, so clients can give it keys at any moment", node.Address,
			c.imported(node))
	case node.IsPrimary():
	case c.isKept(node):
		if !isUp(primary) && c.Copies[node.ID].WasLinked && !c.shardSlots(node).Empty() {
			c.risk(PrimaryDown, "the primary of %s is down, and its shard needs its replicas", node.Address)
		}
	case !isUp(primary):
		c.lose(LastCopy, node, "%s has the last copy of %s, since its primary is down; %s", node.Address,
			c.keysOf(node), c.rescue(node))
	default:
		c.strand(node, primary)
	}
}

// strand objects to the loss of a replica's keys, whose history is not that of its running primary. Only the number of
// keys tells a primary that has restarted empty from one that has restarted with its files.
func (c *check) strand(replica, primary *topology.Member) {
	if primary.Stats.Keys < replica.Stats.Keys {
		c.lose(LastCopy, replica, "%s has %s, and its primary %s has other data with %d keys, as after a restart; %s",
			replica.Address, c.keysOf(replica), primary.Address, primary.Stats.Keys, c.rescue(replica))
	} else {
		c.risk(Unchecked, "%s has not synchronized with %s, so it is not known whether that has its %s",
			replica.Address, primary.Address, c.keysOf(replica))
	}
}

// isKeptUnseen is isKept for a node that does not answer, whose files may have its keys: it neither owns nor imports
// slots, or its shard is served without it.
func (v *View) isKeptUnseen(node *topology.Member) bool {
	if node.IsPrimary() {
		return v.SlotsOf(node.ID).Empty() && v.imported(node).Empty() && !v.hadOnlyImports(node.ID)
	}
	return slices.ContainsFunc(v.fellows(node), func(keeper *topology.Member) bool {
		return isUp(keeper) && (keeper.IsPrimary() || v.Copies[keeper.ID].WasLinked && !v.isForeign(keeper))
	})
}

// hadOnlyImports reports whether a node was last seen as a primary with keys and no slots, which no election replaces.
func (v *View) hadOnlyImports(id string) bool {
	last := v.Last[id]
	return last.IsPrimary() && last.Slots.Empty() && last.Stats.Keys > 0
}

// forget checks a step after which a node cannot come back, and its replicas cannot be elected.
func (c *check) forget(id string) {
	node := c.Node(id)
	if node == nil {
		return
	}
	if !node.Answers {
		c.erase(node)
	}
	c.follows[id], c.hasSlots[id] = "", false
	c.mayChangeRole(c.Replicas(id)...)
	if c.SlotsOf(id).Empty() {
		return
	}
	c.resumeElections(id)
	if node.Answers {
		c.refuse(LastCopy, "%s serves %s", node.Address, c.keysOf(node))
	} else if c.isServing(node) {
		c.refuse(NotReady, "%s is not lost: the other nodes still reach it", node.Address)
	}
	for _, replica := range c.Replicas(id) {
		if replica.Answers && replica.Stats.Keys > 0 || !replica.Answers && c.mayRun(replica) {
			c.lose(LastCopy, replica, "%s has the last copy of %s, and can only be elected while its primary is known",
				c.Name(replica.ID), c.keysOf(replica))
		}
	}
}

// assign checks a step that gives a node slots without keys. Whoever has those keys deletes them when it hears of it.
func (c *check) assign(target *topology.Member, slots topology.Slots) {
	c.hasSlots[target.ID], c.mayRebalance = true, true
	if target.Slots.Empty() {
		c.resumeElections("")
	}
	for i := range c.Nodes {
		node := &c.Nodes[i]
		if node != target && !c.shardSlots(node).And(slots).Empty() {
			c.mayChangeRole(node)
			c.mayDropKeys(node)
		}
		if node == target || node.Primary == target.ID || c.Copies[node.ID].IsKnown && node.Stats.Keys == 0 {
			continue
		}
		if primary := c.Node(node.Primary); isUp(primary) && (!node.Answers || c.covers(primary, node)) {
			continue // its primary stands for it
		}
		held := c.shardSlots(node)
		if held.Empty() && !node.IsPrimary() && !isUp(c.Node(node.Primary)) {
			held = slots // nobody knows any more what its shard had
		}
		switch {
		case held.And(slots).Empty():
		case !node.Answers:
			c.lose(Unchecked, node, "%s does not answer, and may have the last copy of the keys in slots %.100s",
				c.Name(node.ID), held.And(slots))
		case node.IsPrimary():
			c.lose(LastCopy, node, "%s still serves %s", node.Address, c.keysOf(node))
		default:
			c.lose(LastCopy, node, "%s has the last copy of %s; %s", node.Address, c.keysOf(node),
				c.rescue(node))
		}
	}
	for _, answer := range c.Forgotten {
		own := answer.View.Node(answer.View.Self)
		primary := answer.View.Node(cmp.Or(own.Primary, own.ID))
		if primary != nil && !primary.Slots.And(slots).Empty() {
			c.refuse(LastCopy, "the members have forgotten %s, which has %d keys of slots %.100s: have them meet it "+
				"again, or stop it to give these up", answer.Address, answer.Stats.Keys, primary.Slots)
		}
	}
}

// claim checks a step with which a node takes slots. Only their owner can show that it has handed over all keys.
func (c *check) claim(node *topology.Member, change change) {
	if change.other != node.ID {
		return // it is only told of the owner
	}
	shard := c.Shard(node.ID)
	for _, move := range c.intent.Moves {
		if slices.Contains(move.Shard, node.ID) {
			shard = append(shard, move.Shard...)
		}
	}
	for slot := range change.slots.Without(node.Slots).All() {
		if owner := c.Node(c.Owner[slot]); owner != nil && !owner.Answers && !slices.Contains(shard, owner.ID) {
			c.refuse(Unchecked, "%s does not answer, and may still have keys of its slots", c.Name(owner.ID))
		}
	}
}

// send checks a step with which keys go to a target, or slots are opened for that.
func (c *check) send(target *topology.Member, change change) {
	switch {
	case target == nil:
		c.refuse(NotReady, "no node of the cluster answers at %s", change.other)
	case !isUp(target) || !target.IsPrimary():
		c.refuse(NotReady, "%s cannot take keys: it is down, or no primary", c.Name(target.ID))
	}
	for i := range c.Nodes {
		node := &c.Nodes[i]
		if last := c.Last[node.ID]; c.hadOnlyImports(node.ID) && !c.imported(&last.Member).And(change.slots).Empty() {
			c.lose(Unchecked, node, "%s does not answer, and has imported keys of these slots", c.Name(node.ID))
		}
	}
	// The replicas of a source give up the keys of these slots, also those that their primary did not have.
	for _, source := range c.Primaries() {
		if source == target || !source.Answers || source.Slots.And(change.slots).Empty() {
			continue
		}
		for _, replica := range c.Replicas(source.ID) {
			if replica.Stats.Keys > 0 && !c.Copies[replica.ID].IsSyncing && !c.covers(source, replica) &&
				!c.isForeign(replica) {
				c.strand(replica, source)
			}
		}
	}
}
