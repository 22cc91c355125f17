package rule

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file asks: what does the cluster do next?

// Reaction has the ids of the nodes that some steps may affect, directly or through what the cluster does next.
type Reaction struct {
	Roles []string // may become a primary or a replica, or get another primary
	Drops []string // may drop keys
}

// outlook is how the cluster differs from its view after the steps so far.
type outlook struct {
	Reaction
	follows  map[string]string // the new primary of a node; empty if it is no replica any more, or not for a while
	hasSlots map[string]bool   // of the nodes that gain slots, or lose all
	// mayRebalance says that roles, slots or options have changed, on which a replica may migrate.
	mayRebalance bool
}

func (c *check) mayChangeRole(nodes ...*topology.Member) {
	c.Roles, c.mayRebalance = withIDs(c.Roles, nodes), true
}

func (c *check) mayDropKeys(nodes ...*topology.Member) { c.Drops = withIDs(c.Drops, nodes) }

func withIDs(ids []string, nodes []*topology.Member) []string {
	for _, node := range nodes {
		if !slices.Contains(ids, node.ID) {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

func (v *View) withReplicas(node *topology.Member) []*topology.Member {
	return append(v.Replicas(node.ID), node)
}

// resync notes that a node follows another primary. So do its replicas, and all replace their keys.
func (c *check) resync(node *topology.Member, primary string) {
	for _, follower := range c.withReplicas(node) {
		c.follows[follower.ID] = primary
		c.mayChangeRole(follower)
		c.mayDropKeys(follower)
	}
}

// replicate checks a step that gives a node another primary. Until it has synchronized, it can be elected with the
// keys that it had before.
func (c *check) replicate(node, primary *topology.Member) {
	switch {
	case primary == nil:
		c.refuse(Members, "the cluster does not have the node that is to get a replica")
		return
	case node != nil && node.Primary == primary.ID:
		return
	case isUp(primary):
	case c.SlotsOf(primary.ID).Empty():
		c.refuse(NotReady, "%s is down, so a new replica cannot copy it", c.Name(primary.ID))
	default:
		c.refuse(LastCopy, "%s does not answer: a new replica could be elected without %s, and the shard would "+
			"drop them; start it again first", c.Name(primary.ID), c.keysOf(primary))
	}
	if node == nil {
		return // it has yet to join
	}
	for _, follower := range c.withReplicas(node) {
		if follower == node || follower.Answers {
			c.leave(follower)
		}
	}
	c.resync(node, primary.ID)
}

// configure checks the options that make the cluster act.
func (c *check) configure(node *topology.Member, options []string) {
	for pair := range slices.Chunk(options, 2) {
		name, value := strings.Replace(strings.ToLower(pair[0]), "slave", "replica", 1), pair[len(pair)-1]
		switch {
		case strings.Contains(name, "maxmemory"):
			c.mayDropKeys(c.withReplicas(node)...)
		case name == "cluster-replica-no-failover" && strings.EqualFold(value, "no") && node.Has("nofailover"),
			name == "cluster-replica-validity-factor" && !node.Has("nofailover"):
			if c.isVacant(node.Primary) {
				c.risk(LostWrites, "with this %s, %s can replace its primary, which is down, as in a forced failover",
					name, node.Address)
				c.replace(node)
			}
		case strings.HasPrefix(name, "cluster-"):
			c.mayRebalance = true
		}
	}
}

// isVacant reports whether a node has slots and is down.
func (v *View) isVacant(id string) bool {
	node := v.Node(id)
	return node != nil && !isUp(node) && !v.isServing(node) && !v.SlotsOf(id).Empty()
}

// resumeElections checks a step that adds a voter or removes a dead one. If there was no majority, the replicas of the
// other dead primaries can be elected afterwards.
func (c *check) resumeElections(except string) {
	for i := range c.Nodes {
		replica := &c.Nodes[i]
		if !replica.Answers || replica.Primary == except || replica.Has("nofailover") || !c.isVacant(replica.Primary) {
			continue
		}
		c.mayChangeRole(c.withReplicas(c.Node(replica.Primary))...)
		c.mayDropKeys(c.fellows(replica)...)
		if Electable(c.Cluster, replica) != nil && c.isForeign(replica) {
			c.lose(LastCopy, c.Node(replica.Primary), "with a majority, %s can be elected with another shard's data, "+
				"and %s would drop its own: give that replica another primary first", replica.Address,
				c.Name(replica.Primary))
		}
	}
}

// flattenChains foresees that the replica of a replica follows the primary of both when it hears of any change.
func (c *check) flattenChains() {
	for i := range c.Nodes {
		if middle := c.Node(c.Nodes[i].Primary); middle != nil && middle.Primary != "" {
			c.resync(&c.Nodes[i], cmp.Or(c.follows[middle.ID], middle.Primary))
		}
	}
}

// migrateReplicas foresees that a primary with several replicas gives one to a primary that has slots and none.
func (c *check) migrateReplicas() {
	replicas := map[string][]*topology.Member{} // that have not failed, by their primary after the steps
	for i := range c.Nodes {
		node := &c.Nodes[i]
		primary, hasChanged := c.follows[node.ID]
		if !hasChanged {
			primary = node.Primary
		}
		if primary != "" && !node.Failed() {
			replicas[primary] = append(replicas[primary], node)
		}
	}
	var spare []*topology.Member
	for i := range c.Nodes {
		if own := replicas[c.Nodes[i].ID]; len(own) > 1 {
			spare = append(spare, own...)
		}
	}
	for i := range c.Nodes {
		orphan := &c.Nodes[i]
		hasSlots, hasChanged := c.hasSlots[orphan.ID]
		if !hasChanged {
			hasSlots = !orphan.Slots.Empty()
		}
		if !hasSlots || orphan.Failed() || len(spare) == 0 || slices.ContainsFunc(replicas[orphan.ID], isUp) {
			continue
		}
		c.mayChangeRole(spare...)
		c.mayDropKeys(spare...)
		if c.isVacant(orphan.ID) && orphan.Address != "" && !orphan.Has("fail?") && len(c.follows) > 0 &&
			c.intent.Kind != journal.Failover && c.intent.ReplicaOf != orphan.ID {
			c.refuse(NotReady, "%s is down, and not yet flagged as failed: a spare replica could move to it, and be "+
				"elected without its keys", orphan.Address)
		}
	}
}
