package storm

import (
	"slices"
	"strconv"
	"time"
)

// unsyncedFor is how long an append-only file may lack a write, unless appendfsync is always.
const unsyncedFor = 2 * time.Second

// kind is a kind of event. An event picks its nodes when it happens, and does nothing if there are none that fit. The
// audit after it ends its faults.
type kind struct {
	name   string
	happen func(*world)
}

var kinds = []kind{
	{"primary-fails", (*world).primaryFails}, {"primary-restarts", (*world).primaryRestarts},
	{"all-restart", (*world).allRestart}, {"replica-fails", (*world).replicaFails},
	{"replica-moves", (*world).replicaMoves}, {"links-break", (*world).linksBreak}, {"partition", (*world).partition},
	{"failover", (*world).failover}, {"forced-failover", (*world).forcedFailover}, {"move", (*world).move},
	{"interrupted-move", (*world).interruptedMove}, {"atomic-move", (*world).atomicMove},
	{"replica-rejoins", (*world).replicaRejoins}, {"struck-failover", (*world).struckFailover},
	{"shards-fail", (*world).shardsFail}, {"failovers", (*world).failovers},
	{"addresses-change", (*world).addressesChange},
}

func kindNamed(name string) kind {
	return kinds[slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })]
}

func pick[T any](w *world, choices ...T) T { return choices[w.choice.IntN(len(choices))] }

// shardWith returns the primary of a client's slot that has at least this many replicas, and one of them; or nil.
func (w *world) shardWith(replicas int) (primary, replica *machine) {
	shard := w.round.shardOf(w.round.owners[pick(w, w.clients...).slot])
	if len(shard) <= replicas {
		return nil, nil
	} else if len(shard) > 1 {
		replica = pick(w, shard[1:]...)
	}
	return shard[0], replica
}

// background sometimes adds what a cluster has to bear at any time.
func (w *world) background() {
	m := pick(w, w.machines...)
	switch w.choice.IntN(6) {
	case 0:
		w.note("what node %s sends is late", m.name)
		m.Late = nodeTimeout / 4
	case 1:
		w.tell(m, pick(w, "BGSAVE", "BGREWRITEAOF"))
	}
}

// kill ends a node: at once, by a power cut, or in the middle of a write to its disk.
func (w *world) kill(m *machine) {
	switch w.choice.IntN(3) {
	case 0:
		w.note("the power of node %s fails", m.name)
		m.CutPower()
		if w.fsync != "always" {
			for _, member := range w.round.shardOf(m) {
				w.round.unsynced[member] = w.Now - unsyncedFor
			}
		}
	case 1:
		m.KillAt(1 + w.choice.IntN(4))
		w.Pass(burstLasts)
		if !m.Up {
			w.reach(tornWrite)
		}
		fallthrough
	default:
		w.note("node %s is killed", m.name)
		m.Kill()
	}
	m.checkEnded()
}

func (w *world) shutDown(m *machine) {
	w.tell(m, "SHUTDOWN")
	w.demand("a node shuts down", func() string {
		if m.Up {
			return "node " + m.name + " runs"
		}
		return ""
	})
}

// cut cuts the paths from some nodes to all others, and back if both is set.
func (w *world) cut(both bool, group ...*machine) {
	for _, m := range group {
		if both {
			w.note("node %s is cut off", m.name)
		} else {
			w.note("node %s is cut off, but still receives", m.name)
		}
		for _, other := range w.machines {
			if slices.Contains(group, other) {
				continue
			}
			w.Cut(m.Host, other.Host)
			if both {
				w.Cut(other.Host, m.Host)
			}
		}
	}
}

// takeDown makes a node fail in any way.
func (w *world) takeDown(m *machine) {
	switch w.choice.IntN(5) {
	case 0:
		w.note("node %s is paused", m.name)
		m.Paused = true
	case 1:
		w.cut(w.choice.IntN(2) == 0, m)
	case 2:
		w.shutDown(m)
	default:
		w.kill(m)
	}
}

// mayDelay lets a replica fall behind, in some events.
func (w *world) mayDelay(primary *machine) {
	if w.choice.IntN(2) == 0 {
		w.note("what node %s sends is late", primary.name)
		primary.Late = nodeTimeout / 4
	}
	w.burst()
}

func (w *world) demandFailover(primary *machine) {
	w.demand("a replica takes over from a primary that has failed", func() string {
		if !slices.ContainsFunc(w.round.shardOf(primary)[1:], func(m *machine) bool { return !m.isReplica }) {
			return "none of node " + primary.name + " has"
		}
		return ""
	})
}

func (w *world) primaryFails() {
	if primary, _ := w.shardWith(1); primary != nil {
		w.mayDelay(primary)
		w.takeDown(primary)
		w.demandFailover(primary)
		w.Pass(2 * nodeTimeout)
		w.demandService()
	}
}

// restart ends nodes in a way that their files can bear, and starts them again.
func (w *world) restart(machines ...*machine) {
	w.end(machines...)
	w.startAll()
}

// end ends nodes in a way that their files can bear, for a restart that comes before anybody takes over.
func (w *world) end(machines ...*machine) {
	orderly := w.fsync == "" || w.choice.IntN(3) == 0
	w.burst()
	for _, m := range machines {
		if orderly {
			w.shutDown(m)
		} else {
			w.kill(m)
		}
	}
	w.Pass(w.UpTo(time.Second))
	w.reach(primaryRestarted)
}

func (w *world) primaryRestarts() {
	primary, _ := w.shardWith(0)
	w.restart(primary)
}

// replicasFirst returns all machines, in an order in which they can end without a failover.
func (w *world) replicasFirst() []*machine {
	var replicas, primaries []*machine
	for _, shard := range w.round.shards {
		primaries, replicas = append(primaries, shard[0]), append(replicas, shard[1:]...)
	}
	return append(replicas, primaries...)
}

func (w *world) allRestart() { w.restart(w.replicasFirst()...) }

// addressesChange restarts all nodes with new ports: all at once, after which an operator has to introduce them to
// each other, or one after the other, after which they have to find each other.
func (w *world) addressesChange() {
	groups := [][]*machine{w.replicasFirst()}
	atOnce := w.choice.IntN(2) == 0
	if !atOnce {
		groups = slices.Collect(slices.Chunk(groups[0], 1))
	}
	for _, group := range groups {
		w.end(group...)
		for _, m := range group {
			m.Port = w.freePort()
			w.note("node %s gets the port %d", m.name, m.Port)
		}
		w.startAll()
		if atOnce {
			for _, m := range group[1:] {
				w.meet(m, group[0])
			}
		}
		w.demand("the nodes agree", w.disagreement)
	}
}

func (w *world) meet(m, other *machine) {
	w.insist(m, "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(other.Port))
}

func (w *world) replicaFails() {
	if _, replica := w.shardWith(1); replica != nil {
		w.burst()
		w.takeDown(replica)
		w.Pass(w.UpTo(4 * nodeTimeout))
		w.demandService()
	}
}

func (w *world) replicaMoves() {
	_, replica := w.shardWith(1)
	if other, _ := w.shardWith(0); replica != nil {
		w.tell(replica, "CLUSTER", "REPLICATE", other.id)
	}
}

func (w *world) breakLinks(m *machine) {
	w.note("the links of node %s break", m.name)
	for _, e := range w.Ends(m.Host) {
		if e.Other.Host != nil {
			e.BreakOff()
		}
	}
}

func (w *world) linksBreak() {
	m := pick(w, w.machines...)
	for range 1 + w.choice.IntN(3) {
		w.burst()
		w.breakLinks(m)
		w.Pass(w.UpTo(time.Second))
	}
}

// partition cuts off any nodes, which may leave no majority.
func (w *world) partition() {
	w.burst()
	w.cut(true, slices.DeleteFunc(slices.Clone(w.machines), func(*machine) bool { return w.choice.IntN(3) > 0 })...)
	w.Pass(w.UpTo(4 * nodeTimeout))
	w.note("the network is whole again")
}

// manualFailoverLasts is when a replica gives up a manual failover.
const manualFailoverLasts = 5 * time.Second

func (w *world) failover() {
	if primary, replica := w.shardWith(1); primary != nil {
		w.mayDelay(primary)
		w.round.successor = replica
		w.tell(replica, "CLUSTER", "FAILOVER")
		w.Pass(manualFailoverLasts)
	}
}

// failovers lets two nodes replace each other several times, each as soon as the other follows it.
func (w *world) failovers() {
	primary, replica := w.shardWith(1)
	if primary == nil {
		return
	}
	for range 2 + w.choice.IntN(3) {
		w.burst()
		w.round.successor = replica
		w.tell(replica, "CLUSTER", "FAILOVER")
		for began := w.Now; replica.isReplica || !primary.isReplica; w.Pass(10 * time.Millisecond) {
			if w.Now-began > manualFailoverLasts {
				return
			}
		}
		primary, replica = replica, primary
	}
}

// shardsFail takes down as many primaries as leave a majority.
func (w *world) shardsFail() {
	var failed []*machine
	w.burst()
	for _, i := range w.choice.Perm(len(w.clients)) {
		primary := w.round.owners[w.clients[i].slot]
		if len(failed) < (w.primaries-1)/2 && len(w.round.shardOf(primary)) > 1 && !slices.Contains(failed, primary) {
			failed = append(failed, primary)
			w.kill(primary)
		}
	}
	if len(failed) > 1 {
		w.reach(severalFail)
	}
	for _, primary := range failed {
		w.demandFailover(primary)
	}
	w.demandService()
}

func (w *world) forcedFailover() {
	if primary, replica := w.shardWith(1); primary != nil {
		w.mayDelay(primary)
		w.tell(replica, "CLUSTER", "FAILOVER", pick(w, "FORCE", "TAKEOVER"))
		w.Pass(manualFailoverLasts)
	}
}

// transfer picks the slot of a client and another primary with slots.
func (w *world) transfer() (slot int, source, target *machine) {
	slot = pick(w, w.clients...).slot
	source = w.round.owners[slot]
	var others []*machine
	for _, shard := range w.round.shards {
		if shard[0] != source && len(w.own(shard[0]).slots) > 0 {
			others = append(others, shard[0])
		}
	}
	target = pick(w, others...)
	w.note("slot %d is to move from node %s to node %s", slot, source.name, target.name)
	return slot, source, target
}

// migrate opens a slot and moves some of its keys, one by one.
func (w *world) migrate(slot int, source, target *machine, keys int, options ...string) {
	number := strconv.Itoa(slot)
	w.insist(target, "CLUSTER", "SETSLOT", number, "IMPORTING", source.id)
	w.insist(source, "CLUSTER", "SETSLOT", number, "MIGRATING", target.id)
	for range keys {
		w.burst()
		left := w.insist(source, "CLUSTER", "GETKEYSINSLOT", number, "1").items
		if len(left) == 0 {
			return
		}
		w.insist(source, append([]string{"MIGRATE", "127.0.0.1", strconv.Itoa(target.Port), left[0].text, "0", "10000"},
			options...)...)
	}
}

// complete moves all keys of a slot, and hands it over.
func (w *world) complete(slot int, source, target *machine, options ...string) {
	w.migrate(slot, source, target, 2*keysPerSlot, options...)
	w.insist(target, "CLUSTER", "SETSLOT", strconv.Itoa(slot), "NODE", target.id)
	w.insist(source, "CLUSTER", "SETSLOT", strconv.Itoa(slot), "NODE", target.id)
}

func (w *world) move() {
	slot, source, target := w.transfer()
	w.complete(slot, source, target)
}

func (w *world) interruptedMove() {
	slot, source, target := w.transfer()
	victim := pick(w, source, target)
	if len(w.round.shardOf(victim)) == 1 {
		return
	}
	w.round.unguarded = slot
	w.migrate(slot, source, target, 2)
	w.kill(victim)
	w.demandFailover(victim)
	w.Pass(2 * nodeTimeout)
	shard := w.round.shardOf(victim)[1:]
	successor := shard[slices.IndexFunc(shard, func(m *machine) bool { return !m.isReplica })]
	if victim == target {
		target = successor
	} else {
		source = successor // which a node that imports the slot has to be told
		w.insist(target, "CLUSTER", "SETSLOT", strconv.Itoa(slot), "NODE", source.id)
	}
	w.note("the move is completed")
	w.complete(slot, source, target, "REPLACE")
}

func (w *world) atomicMove() {
	slot, source, target := w.transfer()
	number := strconv.Itoa(slot)
	w.burst()
	if w.choice.IntN(2) == 0 {
		w.tell(target, "CLUSTER", "MIGRATION", "IMPORT", number, number)
	} else {
		w.tell(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", number, number, "NODE", target.id)
	}
	w.demand("an atomic move ends", func() string {
		if !w.own(target).owns(slot) {
			return "node " + target.name + " does not own slot " + number
		}
		return ""
	})
}
