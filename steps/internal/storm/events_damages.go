package storm

import (
	"fmt"
	"slices"
	"strings"
)

// This file has the damages that the operations of events_operations.go meet.

// damage is something that happens to a cluster and is not mended.
type damage struct {
	name  string
	needs []string
	// elects says that replicas stand for election. Otherwise none does, so that a stall cannot cause a loss.
	elects bool
	// onlyBefore says that it is never done while the operation runs.
	onlyBefore bool
	// gentle says that it cannot undo what an operation has completed.
	gentle bool
	strike func(c *crossing)
}

var noDamage = &damage{name: "no damage", onlyBefore: true, strike: func(*crossing) {}}

var damages = []*damage{
	noDamage,
	{name: "primary dead, election to come", elects: true, strike: func(c *crossing) { c.kill(c.leader) }},
	{name: "primary dead, replica elected", elects: true, onlyBefore: true, strike: func(c *crossing) {
		c.kill(c.leader)
		c.await("exactly one of %s is a primary on node %s", list(c.replicasOf(c.shard)), c.target)
	}},
	{name: "primary dead, no election", strike: (*crossing).killForGood},
	{name: "primary dead and forgotten", strike: func(c *crossing) {
		c.kill(c.leader)
		c.tellAll("CLUSTER FORGET <" + c.leader + ".id>")
		if c.maybe(c.event, "slots deleted") { // a replica cannot forget its primary, only its slots
			c.tellAll("CLUSTER DELSLOTSRANGE " + strings.NewReplacer("-", " ", ",", " ").Replace(c.slotsOfShard()))
		}
	}},
	{name: "primary dead, replica paused", needs: []string{canPause}, strike: func(c *crossing) {
		c.killForGood()
		c.paused = c.follower
	}},
	{name: "primary dead, replica behind", strike: func(c *crossing) {
		c.cutOffReplica()
		c.killForGood()
	}},
	{name: "primary restarted, replica cut off", strike: func(c *crossing) {
		for _, other := range c.replicasOf(c.shard) {
			if other != c.follower { // or it would have the latest keys when they are noted, and then drop them itself
				c.cutOff(other)
			}
		}
		c.cutOffReplica()
		c.try("node %s is killed", c.leader)
		c.try("node %s is restarted", c.leader)
	}},
	{name: "replica empty", onlyBefore: true, strike: func(c *crossing) {
		c.spoilLogin(c.follower)
		c.emptyReplica()
	}},
	{name: "replica loading", onlyBefore: true, strike: func(c *crossing) {
		c.tell(c.follower, "CONFIG SET key-load-delay 100000")
		c.tell(c.follower, "CONFIG SET loading-process-events-interval-bytes 1024")
		c.emptyReplica()
	}},
	{name: "replica cut off", gentle: true, strike: (*crossing).cutOffReplica},
	{name: "replica behind", needs: []string{canProxy}, gentle: true, strike: func(c *crossing) {
		c.try("replication between node %s and node %s is stalled", c.leader, c.follower)
		c.writeKeys(2 * notedKeys)
	}},
	{name: "target dead", elects: true, strike: func(c *crossing) { c.kill(c.target) }},
	{name: "majority lost", strike: func(c *crossing) {
		others := slices.DeleteFunc(slices.Clone(c.primary),
			func(p string) bool { return p == c.leader || p == c.target })
		for _, primary := range append(others[:(c.primaries-1)/2], c.leader) {
			c.kill(primary)
		}
		c.await(`node %s reports cluster_state "fail"`, c.target)
	}},
	{name: "strangers at the addresses of replicas", needs: []string{canWipe},
		strike: func(c *crossing) { c.replace(c.follower, c.replicasOf(c.other)[0]) }},
	{name: "strangers at the addresses of the target and a replica", needs: []string{canWipe}, elects: true,
		strike: func(c *crossing) { c.replace(c.target, c.follower) }},
	{name: "a node missed a FORGET", strike: func(c *crossing) {
		gone := c.replicasOf(c.other)[0]
		c.kill(gone)
		c.tellAll("CLUSTER FORGET <"+gone+".id>", c.target)
	}},
	// Nothing keeps a person from spoiling a slot that the operation is moving.
	{name: "open slot", onlyBefore: true, strike: func(c *crossing) {
		c.try("slot %d is migrating from node %s to node %s", c.first, c.leader, c.primary[c.third])
		c.try("node %s migrates a third of the keys of slot %d to node %s", c.leader, c.first, c.primary[c.third])
	}},
	{name: "commands refused",
		strike: func(c *crossing) { c.tellAll("ACL SETUSER default -config -client -acl -memory -module") }},
	{name: "INFO refused, primary dead", strike: func(c *crossing) {
		c.tellAll("ACL SETUSER default -info")
		c.killForGood()
	}},
	{name: "second controller", strike: (*crossing).rival},
}

// damageOf returns the damage of an event, of those that the target can have.
func (s *script) damageOf(e event) *damage {
	return pick(e, "damage", slices.DeleteFunc(slices.Clone(damages),
		func(d *damage) bool { return !s.can.all(d.needs...) })...)
}

// try adds a step of a damage. The operation may have made it impossible.
func (c *crossing) try(format string, args ...any) { c.add(premise, format, args...) }

// tell ignores the reply.
func (c *crossing) tell(node, command string) { c.try("a client sends %q to node %s", command, node) }

func (c *crossing) tellAll(command string, except ...string) {
	for _, node := range c.shape().Names() {
		if !slices.Contains(c.gone, node) && !slices.Contains(except, node) {
			c.tell(node, command)
		}
	}
}

func (c *crossing) kill(node string) {
	c.try("node %s is killed", node)
	c.gone = append(c.gone, node)
}

func (c *crossing) killForGood() {
	c.kill(c.leader)
	if !c.midway {
		c.await(`node %s marks node %s as "fail"`, c.target, c.leader)
	}
}

// spoilLogin keeps the replica from synchronizing again.
func (c *crossing) spoilLogin(replica string) {
	c.tell(replica, "CONFIG SET masteruser nobody")
	c.tell(replica, "CONFIG SET masterauth wrong")
}

// cutOffReplica keeps the replica from its primary, which then gets further keys.
func (c *crossing) cutOffReplica() {
	c.cutOff(c.follower)
	c.writeKeys(2 * notedKeys)
}

func (c *crossing) cutOff(replica string) {
	c.spoilLogin(replica)
	c.tell(replica, "CLIENT KILL TYPE master")
}

// emptyReplica makes the replica drop its keys and follow its primary anew.
func (c *crossing) emptyReplica() {
	c.try(`"CLUSTER RESET SOFT" sent to node %s gives simple "OK"`, c.follower)
	for _, primary := range c.primary {
		c.try("node %s meets node %s", c.follower, primary)
	}
	c.await("node %s lists nodes %s as connected", c.follower, list(c.members()))
	c.try(`"CLUSTER REPLICATE <%s.id>" sent to node %s gives simple "OK"`, c.leader, c.follower)
	c.await("node %s lists %s as a replica of %s", c.target, c.follower, c.leader)
}

// strangerMark is an option of strangers, which a restart or another value would remove.
const strangerMark = "555"

// replace gives the addresses of two nodes to another cluster, which has all slots and a higher epoch.
func (c *crossing) replace(one, other string) {
	c.strangers = []string{one, other}
	for _, node := range c.strangers {
		c.kill(node)
		c.try("the folder of node %s is deleted", node)
		c.try("node %s is restarted", node)
		c.tell(node, "CONFIG SET timeout "+strangerMark)
	}
	c.try(`"CLUSTER SET-CONFIG-EPOCH 1000" sent to node %s gives simple "OK"`, one)
	c.try("node %s is given slots 0-16383", one)
	c.try("node %s meets node %s", one, other)
	c.await(`node %s reports cluster_state "ok"`, other)
}

// rival lets two controllers work at once. Requests go to the one that was started last.
func (c *crossing) rival() {
	const start = "another controller manages the cluster, independently of the first"
	if c.midway {
		c.do(start)
	}
	c.ask("POST /cluster/migration/start", fmt.Sprintf(
		`{"moves": [{"slots": "%d-%d", "to": "<%s.id>"}], "keys_per_second": %d}`, c.first, c.last,
		c.primary[c.third], slowly))
	if !c.midway {
		c.do(start)
	}
}
