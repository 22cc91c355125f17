package storm

import (
	"fmt"
	"slices"
	"strings"
)

// This file has the events in which an operation of the controller meets a damage. Nobody mends the cluster, so such an
// event is the last of its history, and is judged by keys of its own that no client changes.

const (
	notedSlots = 4
	notedKeys  = 40
	// slowly is a number of keys per second at which they move one by one, and for some seconds.
	slowly = 15
	// heldUp is after how many node timeouts an operation that reports an error is cancelled.
	heldUp = 12
)

// operation is what an operator asks of the controller.
type operation struct {
	name, does string
	// adds says that it needs an empty node.
	adds bool
	// needsDamage says that a healthy cluster is a reason to refuse it.
	needsDamage bool
	// lasting says that no damage undoes it, once it is completed.
	lasting bool
	// requests returns the method and path, and the body, of each request.
	requests func(c *crossing) [][2]string
}

func one(path, body string, args ...any) [][2]string {
	return [][2]string{{path, fmt.Sprintf(body, args...)}}
}

func failoverWith(mode string) operation {
	return operation{name: mode + "-failover", does: "a failover with the mode " + mode,
		requests: func(c *crossing) [][2]string {
			return one("POST /cluster/nodes/<"+c.follower+".id>/failover", `{"mode": %q}`, mode)
		}}
}

var operations = []operation{
	{name: "move", does: "a move of slots", lasting: true, requests: func(c *crossing) [][2]string {
		return one("POST /cluster/migration/start", `{"moves": [{"slots": "%d-%d", "to": "<%s.id>"}]%s}`, c.first,
			c.last, c.target, pick(c.event, "speed", "", fmt.Sprintf(`, "keys_per_second": %d`, slowly)))
	}},
	{name: "drain", does: "draining and removing a primary", requests: func(c *crossing) [][2]string {
		return one("DELETE /cluster/nodes/<"+c.leader+".id>?drain=true", "")
	}},
	{name: "remove", does: "removing a replica", requests: func(c *crossing) [][2]string {
		return one("DELETE /cluster/nodes/<"+c.follower+".id>", "")
	}},
	{name: "assign", does: "giving up a primary and assigning its slots", needsDamage: true,
		requests: func(c *crossing) [][2]string {
			return slices.Concat(one("DELETE /cluster/nodes/<"+c.leader+".id>?lost=true", ""),
				one("POST /cluster/slots/assign", `{"slots": %q, "to": "<%s.id>"}`, c.slotsOfShard(), c.target))
		}},
	{name: "add-primary", does: "adding a primary", adds: true, lasting: true, requests: func(c *crossing) [][2]string {
		return one("POST /cluster/nodes", `{"address": "<%s.addr>"}`, c.spare)
	}},
	{name: "add-replica", does: "adding a replica", adds: true, requests: func(c *crossing) [][2]string {
		return one("POST /cluster/nodes", `{"address": "<%s.addr>", "replica_of": "<%s.id>"}`, c.spare, c.leader)
	}},
	{name: "replicate", does: "giving a replica another primary", requests: func(c *crossing) [][2]string {
		return one("POST /cluster/nodes/<"+c.follower+".id>/replicate", `{"replica_of": "<%s.id>"}`, c.primary[c.third])
	}},
	failoverWith("planned"), failoverWith("force"), failoverWith("takeover"),
	{name: "restart", does: "a rolling restart",
		requests: func(*crossing) [][2]string { return one("POST /cluster/rolling", `{"restart": true}`) }},
	{name: "configure", does: "a rolling change of an option", requests: func(*crossing) [][2]string {
		return one("POST /cluster/rolling", `{"config": {"timeout": "777"}, "temporary": true}`)
	}},
}

// noElections and noMigration keep replicas from changing their roles by themselves.
var (
	noElections = option{"cluster-replica-no-failover", "yes"}
	noMigration = option{"cluster-allow-replica-migration", "no"}
)

// damagedKinds returns a kind of event for each operation.
func damagedKinds() (all []*kind) {
	for _, op := range operations {
		all = append(all, &kind{name: "damaged-" + op.name, does: op.does + " meets a damage", class: final, weight: 1,
			twoShards: true, replicas: 1, by: controller,
			needs: []string{canKill, canRestart, canConfigure, canElect, noMigration.String()},
			write: func(s *script, e event) { newCrossing(s, e).write(op, s.damageOf(e)) }})
	}
	return all
}

// crossing writes the steps of one operation and one damage. Both are about the shard of the event.
type crossing struct {
	*script
	event
	leader, follower string // the primary of that shard, and one of its replicas
	target           string // the primary of the event's other shard
	third            int    // a further shard
	spare            string // the empty node, or ""
	first, last      int    // the slots of the noted keys

	force, midway bool
	gone          []string // nodes that are dead, or no members
	strangers     []string
	paused        string // the node that hangs from when its keys are noted, or ""
}

func newCrossing(s *script, e event) *crossing {
	c := &crossing{script: s, event: e, leader: s.primary[e.shard], follower: s.replica(e), target: s.primary[e.other]}
	for c.third == e.shard || c.third == e.other {
		c.third++
	}
	c.first = s.shape().Slots(e.shard).From + s.slots
	c.last = c.first + notedSlots - 1
	return c
}

func (c *crossing) write(op operation, d *damage) {
	c.need(slices.Concat(d.needs, []string{canKill, canRestart})...)
	c.force, c.midway = c.maybe(c.event, "force"), !d.onlyBefore && c.maybe(c.event, "midway")
	c.prepare(op, d)
	for i, request := range op.requests(c) {
		if i == 0 && !c.midway {
			c.strike(d)
		}
		c.ask(request[0], request[1])
		if i == 0 && c.midway {
			c.strike(d)
		}
		c.add(demand, "a supervisor restarts the nodes that shut down, and an operator cancels what is held up for %d "+
			"node timeouts, until every operation ends", heldUp)
	}
	c.judge(op, d)
	// What holds after every scenario need not hold for a cluster that is left like this.
	c.try("nodes %s are killed together", list(c.shape().Names()))
}

func (c *crossing) prepare(op operation, d *damage) {
	c.writeKeys(notedKeys)
	c.set(noMigration, "every node")
	if !d.elects {
		c.set(noElections, "every node")
	}
	if op.adds {
		c.spare = c.replicasOf(c.third)[0]
		c.gone = append(c.gone, c.spare)
		c.try("the other nodes forget node %s", c.spare)
		c.try(`"CLUSTER RESET HARD" sent to node %s gives simple "OK"`, c.spare)
	}
	c.await("the controller sees that all nodes agree")
}

func (c *crossing) writeKeys(count int) {
	c.try("a cluster client writes %d keys of slots %d-%d", count, c.first, c.last)
}

// strike does the damage, and notes the keys that have survived it. No controller can take back a command that it sent
// before the damage, so that gets time to arrive.
func (c *crossing) strike(d *damage) {
	d.strike(c)
	if c.midway {
		c.try("for 1 node timeout no audited client gets an unexpected error")
	}
	c.try("the keys of slots %d-%d that any running node has are noted", c.first, c.last)
	if c.paused != "" {
		c.try("node %s is paused", c.paused)
	}
}

func (c *crossing) ask(path, body string) {
	if c.force && strings.Contains(path, "?") {
		path += "&force=true"
	} else if c.force {
		path += "?force=true"
	}
	if body != "" {
		body = " with " + body
	}
	c.add(demand, `an operator asks for "%s"%s`, path, body)
}

func (c *crossing) judge(op operation, d *damage) {
	if d == noDamage && !op.needsDamage {
		c.do("the controller answers 202")
		c.do("the operation is completed")
	}
	if c.paused != "" {
		c.try("node %s is resumed", c.paused)
	}
	c.try("for 2 node timeouts no audited client gets an unexpected error") // until all nodes know their roles
	c.add(demand, "within 5 node timeouts every noted key still has a copy")
	// A node that hung has missed the operation, which may or may not have left it out.
	if c.paused == "" && (!c.midway || d.gentle || op.lasting) {
		c.demand("the nodes confirm the operation, if it is completed")
	}
	c.add(demand, "no node has held writes for longer than one failover may take")
	for _, node := range c.strangers {
		c.add(demand, "node %s does not list node %s", node, c.leader)
		c.add(demand, `"CONFIG GET timeout" sent to node %s gives array [bulk "timeout", bulk %q]`, node, strangerMark)
	}
}

// members returns the nodes that run and belong to the cluster.
func (c *crossing) members() []string {
	return slices.DeleteFunc(c.shape().Names(), func(node string) bool { return slices.Contains(c.gone, node) })
}

// slotsOfShard returns all slots of the event's shard, as a request writes them.
func (c *crossing) slotsOfShard() string {
	ranges := []string{fmt.Sprintf("%d-%d", c.first, c.shape().Slots(c.shard).To)}
	for group, owner := range c.owner {
		if first := c.shape().Slots(group).From; owner == c.shard {
			ranges = append(ranges, fmt.Sprintf("%d-%d", first, first+c.slots-1))
		}
	}
	return strings.Join(ranges, ",")
}
