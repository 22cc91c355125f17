package storm

import "fmt"

// This file has the events that move slots, and those of the controller. They move the slots of the load.

var (
	// An atomic move with this delay for each key lasts until the clients have written to each several times.
	unhurriedOption = option{slowOption.name, "40000"}
	fastOption      = option{slowOption.name, "0"}
	staysOption     = option{"cluster-allow-replica-migration", "no"}
)

// transfer is a move of the slots that a shard had for the load at the beginning.
type transfer struct {
	group          int // that shard
	from, to       int // shards
	source, target string
	first, last    int // slots
}

// transfer plans the move of an event, between its two shards. These may have no slots of the load any more.
func (s *script) transfer(e event) (t transfer, possible bool) {
	for _, ends := range [][2]int{{e.shard, e.other}, {e.other, e.shard}} {
		for group, owner := range s.owner {
			if owner != ends[0] {
				continue
			}
			first := s.shape().Slots(group).From
			t = transfer{group, ends[0], ends[1], s.primary[ends[0]], s.primary[ends[1]], first, first + s.slots - 1}
			if s.doubtful[group] {
				s.add(premise, "node %s names %s as the owner of slot %d", t.source, t.source, first)
			}
			return t, true
		}
	}
	return t, false
}

func (s *script) move(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	if s.replicas > 0 && s.maybe(e, "wrong node") {
		s.do(`"CLUSTER SETSLOT %d IMPORTING <%s.id>" sent to node %s gives an error that begins with "ERR"`, t.first,
			t.source, s.replica(event{shard: t.to, chance: e.chance}))
	}
	if s.keys >= keysPerSlot && s.maybe(e, "slowly") {
		s.open(t)
		s.wait(1)
	}
	s.moveSlots(t, t.first)
	if s.can[canCount] { // or its claim could lose against an older one
		s.do("within %d node timeouts node %s has the greatest config epoch", patience, t.target)
	}
	if e.number("edge", 2) == 0 && s.maybe(e, "last slot") {
		s.lendLastSlot(t)
	}
}

// lendLastSlot moves the last slot of a shard, which has no keys, there and back.
func (s *script) lendLastSlot(t transfer) {
	last := s.shape().Slots(t.from).To
	s.do("slots %d-%d are moved from node %s to node %s", last, last, t.source, t.target)
	s.wait(1) // as in interruptedMove
	s.do("slots %d-%d are moved from node %s to node %s", last, last, t.target, t.source)
}

// open moves a part of the first slot. There must be at least three keys in it.
func (s *script) open(t transfer) {
	s.do("slot %d is migrating from node %s to node %s", t.first, t.source, t.target)
	s.do("CLUSTER NODES on node %s shows slot %d migrating to %s", t.source, t.first, t.target)
	if s.keys >= keysPerSlot {
		s.do("node %s migrates a third of the keys of slot %d to node %s", t.source, t.first, t.target)
	}
}

func (s *script) moveSlots(t transfer, first int) {
	s.do("slots %d-%d are moved from node %s to node %s", first, t.last, t.source, t.target)
	s.owner[t.group] = t.to
}

const ruleTargetFollows = "a replaced primary that returns with an importing slot follows its successor"

func (s *script) interruptedMove(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	s.open(t)
	victim := event{shard: pick(e, "end", t.from, t.to), chance: e.chance}
	if replica := s.replica(victim); s.can.all(canKill, canRestart, canElect) && e.number("planned", 3) > 0 {
		s.fail(s.primary[victim.shard], killed)
		if s.replicas == 1 && victim.shard == t.to {
			s.undo("within %d node timeouts every node lists %s as a replica of %s", patience, t.target, replica)
			s.round.undo[len(s.round.undo)-1].rule = ruleTargetFollows
		}
		s.demandFailover(victim.shard, replica)
	} else {
		s.handOver(victim)
	}
	// Until the nodes know of each other's epochs, the claim of the target could lose.
	s.wait(1)
	for slot := t.first; slot <= t.last; slot++ {
		s.add(demand, "the interrupted move of slot %d to the shard of node %s is completed", slot, s.primary[t.to])
	}
	s.owner[t.group] = t.to
}

// handOver replaces the primary of a shard by a planned failover.
func (s *script) handOver(e event) {
	replica := s.replica(e)
	s.do(`a client sends "CLUSTER FAILOVER" to node %s`, replica)
	s.await("node %s lists %s as a replica of %s", s.witness(), s.primary[e.shard], replica)
	s.primary[e.shard] = replica
}

// primaryJoins makes its new primary of a replica, which takes its old place again when the round ends.
func (s *script) primaryJoins(e event) {
	there, possible := s.transfer(e)
	if !possible {
		return
	}
	replica := event{shard: there.to, chance: e.chance, without: e.without}
	s.replicaRejoins(replica)
	s.add(demand, "the cluster recovers")
	there.target = s.replica(replica)
	s.lend(there, false)
	back := transfer{source: there.target, target: there.source, first: there.first}
	// A primary that gives its last slot away follows the new owner, unless replicas may not migrate. This is so
	// since Redis 7.0, as are scripts.
	if !s.can.all(staysOption.String(), canScript) {
		s.lend(back, false)
	} else if s.maybe(e, "stays") {
		s.set(staysOption, "node "+back.source)
		s.lend(back, false)
		s.do("for 1 node timeout node %s lists %s as a primary", back.source, back.source)
	} else {
		s.set(option{staysOption.name, "yes"}, "node "+back.source)
		s.lend(back, s.keys >= keysPerSlot && s.maybe(e, "source first"))
		s.do("within %d node timeouts node %s lists %s as a replica of %s", patience, back.source, back.source,
			back.target)
	}
}

// lend moves the first slot to or from a new primary. The source may learn of the end before the target.
func (s *script) lend(t transfer, sourceFirst bool) {
	s.wait(1) // as in interruptedMove
	s.do("slot %d is migrating from node %s to node %s", t.first, t.source, t.target)
	if !sourceFirst {
		s.add(demand, "the interrupted move of slot %d to the shard of node %s is completed", t.first, t.target)
		return
	}
	s.do("node %s migrates all keys of slot %d to node %s, 10 at a time", t.source, t.first, t.target)
	for _, end := range []string{t.source, t.target} {
		s.do(`"CLUSTER SETSLOT %d NODE <%s.id>" sent to node %s gives simple "OK"`, t.first, t.target, end)
	}
}

func (s *script) atomicMove(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	s.need(canMoveAtOnce)
	if s.can[slowOption.String()] {
		s.set(unhurriedOption, "node "+t.source)
	}
	if s.can[canImport] && e.number("import", 2) == 0 {
		s.do(`a client sends "%s %d %d" to node %s`, canImport, t.first, t.last, t.target)
		s.add(action, "within %d node timeouts node %s names %s as the owner of slot %d", patience, t.source, t.target,
			t.last)
	} else {
		s.do("slots %d-%d are moved atomically from node %s to node %s", t.first, t.last, t.source, t.target)
	}
	if s.can[slowOption.String()] {
		s.set(fastOption, "node "+t.source)
	}
	s.owner[t.group] = t.to
}

func (s *script) abortedAtomicMove(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	s.need(canMoveAtOnce)
	s.set(slowOption, "node "+t.source)
	s.do("an atomic move of slots %d-%d from node %s to node %s begins", t.first, t.last, t.source, t.target)
	s.do("for 1 node timeout node %s shows no key of a slot that it does not serve", t.target)
	victim := event{shard: pick(e, "end", t.to, t.from), chance: e.chance}
	switch {
	case s.replicas > 0 && s.can.all(canKill, canRestart, canElect) && s.maybe(e, "kill"):
		s.fail(s.primary[victim.shard], killed)
		s.demandFailover(victim.shard, s.replica(victim))
	case s.replicas > 0 && s.maybe(e, "failover"):
		s.handOver(victim)
	default:
		s.add(premise, "the atomic move is cancelled") // unless it has ended
	}
	s.undo("%s", fastOption.step("node "+t.source))
	s.doubtful[t.group] = true
	if s.can[canImport] { // Redis keeps the task for another attempt, and refuses SETSLOT meanwhile
		s.round.recovered = append(s.round.recovered, func() {
			s.do(`a client sends "CLUSTER MIGRATION CANCEL ALL" to node %s`, s.primary[t.from])
		})
	}
}

// request starts an operation. A controller may refuse one for its risks, or because its view is out of date.
func (s *script) request(path, body string) {
	if s.rounds > 0 {
		s.await("the controller sees that all nodes agree")
	}
	if body != "" {
		body = " with " + body
	}
	s.do(`an operator asks for "POST %s"%s`, path, body)
}

func (s *script) requestMove(t transfer, more string) {
	s.request("/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "%d-%d", "to": "<%s.id>"}]%s}`, t.first, t.last, t.target, more))
	s.owner[t.group] = t.to
}

// demandCompletion checks that the operation ends, and that what it says is true.
func (s *script) demandCompletion(t transfer) {
	s.demand("the operation is completed")
	s.round.recovered = append(s.round.recovered, func() {
		s.add(demand, "every node names %s as the owner of slot %d", s.primary[t.to], t.last)
	})
}

func (s *script) managedFailover(e event) {
	replica := s.replica(e)
	s.outwaitElections()
	s.request(fmt.Sprintf("/cluster/nodes/<%s.id>/failover", replica), "")
	s.add(premise, "the controller answers 202")
	s.add(action, "within %d node timeouts the operation is completed", 2*patience)
	s.add(action, "node %s lists %s as a primary", replica, replica)
	s.primary[e.shard] = replica
}

func (s *script) managedMove(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	s.requestMove(t, pick(e, "speed", "", `, "keys_per_second": 10`))
	s.add(premise, "the controller answers 202")
	if s.maybe(e, "controller dies") {
		if s.controllers > 1 && s.maybe(e, "leader dies") {
			s.do("the leading controller is killed")
			s.undo("every controller is killed and started again")
		} else {
			s.do("every controller is killed and started again")
		}
	}
	s.demandCompletion(t)
}

// interruptedManagedMove holds the slots open. A target that dies just after it has taken a slot may take it along, as
// its replica does not claim a slot that it has not heard of.
func (s *script) interruptedManagedMove(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	s.requestMove(t, `, "keys_per_second": 10, "hold": true`)
	s.await("CLUSTER NODES on node %s shows slot %d migrating to %s", t.source, t.first, t.target)
	victim := event{shard: pick(e, "end", t.from, t.from, t.to), chance: e.chance}
	s.fail(s.primary[victim.shard], killed)
	s.demandFailover(victim.shard, s.replica(victim))
	s.demand("the operation is holding")
	s.do(`an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}`)
	s.demandCompletion(t)
}
