package rule

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// failover checks a step after which the other nodes of a shard drop their keys, and take those of a replica.
func (c *check) failover(replica *topology.Member, mode string) {
	if replica.IsPrimary() {
		return // it refuses the command
	}
	primary, own := c.Node(replica.Primary), c.Copies[replica.ID]
	isLinked := replica.Stats.LinkUp &&
		(c.isServing(primary) || isUp(primary) && !own.IsBehind && own.History == c.Copies[primary.ID].History)
	switch {
	case !replica.Answers:
		c.refuse(NotReady, "%s cannot take over: %s", c.Name(replica.ID), replica.Trouble)
	case isLinked:
		c.relieve(replica, primary, mode)
	case mode != "":
		c.replace(replica)
		c.resumeElections(replica.Primary)
	case isUp(primary), c.isServing(primary):
		c.refuse(NotReady, "%s is not synchronized with its primary %s, so a planned failover cannot end well",
			replica.Address, primary.Address)
	default:
		c.refuse(NotReady, "a planned failover needs the primary of %s, which is down; the replica has %s; %s",
			replica.Address, c.keysOf(replica), c.rescue(replica))
	}
}

// promote notes that the rest of a shard follows one of its replicas.
func (c *check) promote(replica *topology.Member) {
	for _, other := range c.fellows(replica) {
		c.follows[other.ID], c.hasSlots[other.ID] = replica.ID, false
	}
	c.follows[replica.ID], c.hasSlots[replica.ID] = "", !c.shardSlots(replica).Empty()
	c.mayChangeRole(append(c.fellows(replica), replica)...)
	c.succeed(replica)
}

// relieve checks a failover to a replica that follows its running primary.
func (c *check) relieve(replica, primary *topology.Member, mode string) {
	c.promote(replica)
	if mode != "" {
		c.risk(LostWrites, "%s still serves clients, and the mode %s loses their latest writes: a planned failover "+
			"loses none", primary.Address, strings.ToLower(mode))
	}
	if mode != "TAKEOVER" {
		c.restAfterElection(replica)
	}
	if len(primary.Importing)+len(primary.Migrating) > 0 && !strings.HasPrefix(primary.Stats.Version, "valkey") {
		c.risk("open-slots", "%s has open slots, which %s would not know of", primary.Address, replica.Address)
	}
	for _, other := range c.fellows(replica) {
		if mode != "" || other != primary && !other.Stats.LinkUp {
			c.mayDropKeys(other)
		}
	}
}

// replace checks a failover to a replica that does not have all writes of its primary.
func (c *check) replace(replica *topology.Member) {
	c.promote(replica)
	c.mayDropKeys(c.fellows(replica)...)
	for _, other := range c.fellows(replica) {
		c.overrule(replica, other)
	}
	claimed := c.shardSlots(replica)
	for _, owner := range c.Primaries() {
		if owner.ID != replica.Primary && owner.Answers && !owner.Slots.And(claimed).Empty() {
			c.lose(LastCopy, owner, "%s has not heard that %s serves slots %.100s now, and would take them",
				replica.Address, owner.Address, owner.Slots.And(claimed))
			c.resync(owner, replica.ID)
		}
	}
}

// overrule checks what another node of the shard loses to a replica that takes over without being synchronized.
func (c *check) overrule(replica, other *topology.Member) {
	own, count, last := c.Copies[replica.ID], c.Counts[replica.ID], c.Last[other.ID]
	hasCopied := own.WasLinked && !own.IsSyncing && replica.Stats.Offset > own.FormerEnd
	hasPassed := own.History == last.Copy.History && replica.Stats.Offset >= last.Stats.Offset
	switch {
	case other.Answers && c.covers(replica, other), c.isForeign(other):
	case c.isForeign(replica):
		c.lose(LastCopy, other, "%s has another shard's data, and %s would drop %s", replica.Address, c.Name(other.ID),
			c.keysOf(other))
	case other.Answers && hasCopied && c.Copies[other.ID].History == own.History:
		c.lose(LastCopy, other, "%s has %s, with %d bytes of writes that %s lacks", other.Address, c.keysOf(other),
			other.Stats.Offset-replica.Stats.Offset, replica.Address)
	case other.Answers:
		c.lose(LastCopy, other, "%s has %s, which %s has not copied", other.Address, c.keysOf(other), replica.Address)
	case own.IsKnown && replica.Stats.Keys == 0 && (!hasCopied || last.Stats.Keys > 0 && !hasPassed):
		c.lose(LastCopy, other, "%s is empty, and %s would drop %s when it returns", replica.Address, c.Name(other.ID),
			c.keysOf(other))
	case !own.IsKnown, c.mayBeForeign(replica), !hasCopied && !replica.Stats.LinkUp && count.Inside == 0:
		c.lose(Unchecked, other, "%s does not show that it has its shard's data, and %s would drop %s when it returns",
			replica.Address, c.Name(other.ID), c.keysOf(other))
	case !replica.Stats.LinkUp && c.mayRun(other):
		c.lose(Unchecked, other, "%s does not answer, but seems to run, and may have writes that %s lacks",
			c.Name(other.ID), replica.Address)
	case other.ID != replica.Primary:
	case replica.Stats.Keys == 0 && !replica.Stats.LinkUp && !last.Copy.IsKnown &&
		slices.ContainsFunc(c.Primaries(), func(m *topology.Member) bool { return m.Stats.Keys > 0 }):
		c.risk(Unchecked, "%s is empty while other shards have keys, so %s may have keys that it has not received",
			replica.Address, c.Name(other.ID))
	case last.Stats.Keys > replica.Stats.Keys && !hasPassed:
		c.risk(LostWrites, "%s had %d keys when it last answered, and %s is behind with %d: if its files have them, "+
			"start it again instead", c.Name(other.ID), last.Stats.Keys, replica.Address, replica.Stats.Keys)
	}
}

// restAfterElection holds a failover back while an earlier election would spoil it. Primaries do not vote twice for one
// shard within two node timeouts. For as long, a replica of Redis counts the votes of its last election again, and
// takes over without a new epoch, which loses writes; for as long again it starts none, while writes are paused.
func (c *check) restAfterElection(replica *topology.Member) {
	const leastElection = 2 * time.Second
	election := max(2*c.NodeTimeout, leastElection)
	if votesAnytime(replica.Stats.Version) {
		return
	}
	for _, candidate := range c.Replicas(replica.Primary) {
		rest, own := election, c.Copies[candidate.ID]
		if candidate == replica && replica.Stats.Reference {
			continue
		} else if candidate == replica {
			rest *= 2
		}
		if own.Elections > 0 && own.Quiet <= rest {
			c.refuse(RecentElection, "%s may have stood for election in the last %v, so the failover waits",
				candidate.Address, rest)
		}
	}
}

// votesAnytime reports whether a release begins a new election for each manual failover: Valkey does from 8.1 on.
func votesAnytime(version string) bool {
	return strings.HasPrefix(version, "valkey ") && Release(version) >= 801
}

// Electable returns an error unless a majority of the primaries can vote for the replica. A primary votes on its own
// link to the replica, which it lacks for a moment after the replica has restarted. A replica that has lost an election
// starts no other for four node timeouts, while each further CLUSTER FAILOVER pauses the clients in vain.
func Electable(seen *topology.Cluster, replica *topology.Member) error {
	voters, ready := 0, 0
	for i := range seen.Nodes {
		primary := &seen.Nodes[i]
		if seen.SlotsOf(primary.ID).Empty() {
			continue
		}
		voters++
		if !primary.Answers {
			if (&View{Cluster: seen}).isServing(primary) {
				ready++
			}
			continue
		}
		if n := seen.Views[primary.ID].Node(replica.ID); n != nil && n.Connected && n.Primary == replica.Primary {
			ready++
		}
	}
	if ready <= voters/2 {
		return fmt.Errorf("%s needs the votes of a majority, but only %d of %d primaries reach it as a replica",
			replica.Address, ready, voters)
	}
	return nil
}
