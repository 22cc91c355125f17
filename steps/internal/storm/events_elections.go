package storm

import "slices"

// This file has the events that make failure detection and elections hard.

var primariesFail = &kind{name: "primaries-fail", does: "several primaries are killed at once",
	class: whole, weight: 12, primaries: 5, replicas: 1, needs: []string{canKill, canRestart, canElect},
	write: (*script).primariesFail}

var electionKinds = []*kind{
	primariesFail,
	{name: "votes-lost", does: "a primary is killed, and the frames of the first election are lost", class: whole,
		weight: 1, replicas: 1, needs: []string{canKill, canRestart, canElect, canProxy, canReadBus},
		write: (*script).votesLost},
	{name: "overtaken-election", does: "another shard fails over while a replica waits for votes", class: whole,
		weight: 1, twoShards: true, replicas: 1, by: operator,
		needs: []string{canKill, canRestart, canElect, canProxy, canReadBus}, knownAs: "failure/votes/2",
		write: (*script).overtakenElection},
	{name: "stale-replica", does: "a primary takes a new epoch and is killed, and its replicas have not heard of it",
		class: whole, weight: 1, replicas: 1, by: operator, needs: []string{canKill, canRestart, canElect, canProxy},
		knownAs: "bus/votes/15", write: (*script).staleReplica},
	{name: "failovers", does: "CLUSTER FAILOVER goes back and forth in one shard, without a pause", class: whole,
		weight: 2, replicas: 1, by: operator, needs: []string{canElect, patientOption.String()},
		knownAs: "failure/again/1", write: (*script).failovers},
	{name: "minority-suspects", does: "one primary with slots and one without do not hear a third", class: whole,
		weight: 1, twoShards: true, replicas: 1, by: operator, needs: []string{canElect, canProxy},
		knownAs: "failure/detection/7", write: (*script).minoritySuspects},
	{name: "primary-loses-disk", does: "a primary is back at once with an empty disk, as a new node", class: whole,
		weight: 1, replicas: 1, needs: []string{canKill, canWipe, canRestart, canElect}, knownAs: "failure/usurped/2",
		write: (*script).primaryLosesDisk},
	{name: "false-alarm", does: "a primary is declared failed, and answers again before it is replaced", class: whole,
		weight: 1, replicas: 1, needs: []string{canPause, canElect, canProxy, canReadBus},
		write: (*script).falseAlarm},
}

const (
	ruleTakesOver = "a replica takes over when its primary fails"
	// lostElection is how many node timeouts a lost election costs, with the delay of the next.
	lostElection = 6
)

// demandTimelyFailover is demandFailover for a primary that was killed, stopped or paused. It also judges the time and
// the elections, unless the bus has faults or a node looks at its clock only once a second.
func (s *script) demandTimelyFailover(shard int, successor string) {
	failed := s.primary[shard]
	s.demandFailover(shard, successor)
	if s.canWatchBus() && !s.round.disturbsBus && !s.has[slowClock] {
		s.need(canProxy)
		s.add(demand, "node %s was replaced as soon as the protocol allows", failed)
	}
}

func (s *script) primariesFail(e event) {
	most := (s.primaries - 1) / 2
	var names []string
	for i := range 2 + e.number("more", most-1) {
		shard := (e.shard + i) % s.primaries
		s.round.failing, names = append(s.round.failing, shard), append(names, s.primary[shard])
	}
	if s.canWatchBus() && s.maybe(e, "collision") { // a candidate does not hear in time of the epoch of another
		s.cut("auth-req frames from every node to every node take a quarter of a node timeout longer")
	}
	if s.has[slowClock] && !s.can[takesTurns] { // one tick would swallow the random delays, so they collide for ever
		s.set(fastClock, "every node")
	}
	s.need(canKill, canRestart)
	s.do("nodes %s are killed together", list(names))
	s.round.extra = lostElection * len(names)
	for i, shard := range s.round.failing {
		s.undo("node %s is restarted", names[i])
		s.demandTimelyFailover(shard, s.replica(event{shard: shard, chance: e.chance}))
	}
	s.demand("every audited client is served")
}

// loseElection kills the primary of an event, and returns when the one replica that may has asked for votes in vain.
func (s *script) loseElection(e event) (replica string) {
	replica = s.replica(e)
	for _, sibling := range s.replicasOf(e.shard) {
		if sibling != replica {
			s.fail(sibling, killed)
		}
	}
	if s.maybe(e, "requests arrive") {
		s.cut("auth-ack frames from every node to node %s are lost", replica)
	} else {
		s.cut("auth-req frames from node %s to every node are lost", replica)
	}
	s.fail(s.primary[e.shard], killed)
	s.await("node %s has held an election since the last audit", replica)
	return replica
}

func (s *script) votesLost(e event) {
	replica := s.loseElection(e)
	s.wait(1)
	s.do("all network faults are removed")
	s.demandFailover(e.shard, replica)
}

func (s *script) overtakenElection(e event) {
	e.without = append(slices.Clone(e.without), "requests arrive") // after a vote, the voters would pause
	replica, rival := s.loseElection(e), s.replica(event{shard: e.other, chance: e.chance})
	s.do(`a client sends "CLUSTER FAILOVER" to node %s`, rival)
	s.primary[e.other] = rival
	s.do("all network faults are removed")
	s.demandTimelyFailover(e.shard, replica)
}

func (s *script) staleReplica(e event) {
	primary := s.primary[e.shard]
	s.cut("all frames from node %s to %s are lost", primary, named(s.replicasOf(e.shard)))
	s.do(`a client sends "CLUSTER BUMPEPOCH" to node %s`, primary)
	s.wait(1)
	s.fail(primary, killed)
	s.demandFailover(e.shard, s.replica(e))
	s.because("a replica that has missed the last epoch of its primary takes over")
}

// failovers raises the node timeout to its default, for which the pauses of voters and candidates outlast a failover.
func (s *script) failovers(e event) {
	const times, enough = 3, 4 // node timeouts of the scenario: less than the five seconds that a replica tries
	s.set(patientOption, "every node")
	next := s.replica(e)
	if s.canWatchBus() && s.can[announcesRoles] && s.maybe(e, "no pings") {
		others := slices.DeleteFunc(s.shape().Names(), func(name string) bool { return name[0] == next[0] })
		s.cut("ping frames from %s to %s are lost", named(s.nodesOf(e.shard)), named(others))
		s.cut("ping frames from %s to %s are lost", named(others), named(s.nodesOf(e.shard)))
		s.undo("the cluster recovers") // before the short timeout is back
	}
	s.undo(`"%s" has its first value again on every node`, patientOption.name)
	for range times {
		before := s.primary[e.shard]
		s.do(`a client sends "CLUSTER FAILOVER" to node %s`, next)
		s.add(demand, "within %d node timeouts every node lists %s as a replica of %s", enough, before, next)
		s.because("CLUSTER FAILOVER succeeds in a healthy cluster, however soon after the last one")
		s.primary[e.shard], next = next, before
	}
}

// minoritySuspects makes its primary without slots of a replica, which takes its old place again when the round ends.
func (s *script) minoritySuspects(e event) {
	spare, suspect := event{shard: e.other, chance: e.chance, without: e.without}, s.primary[e.shard]
	s.replicaRejoins(spare)
	s.add(demand, "the cluster recovers")
	s.cut("all frames from node %s to nodes %s, %s are lost", suspect, s.primary[e.other], s.replica(spare))
	s.add(demand, `for 3 node timeouts every node does not flag node %s as "fail"`, suspect)
	s.because("a primary without slots has no say in the failure of another")
}

func (s *script) primaryLosesDisk(e event) {
	primary := s.primary[e.shard]
	s.need(canKill, canWipe, canRestart)
	s.do("node %s is killed", primary)
	s.do("the folder of node %s is deleted", primary)
	s.do("node %s is restarted", primary)
	s.demandFailover(e.shard, s.replica(e))
	s.because("a primary at whose address another node answers is replaced")
	s.wait(1) // until no replica follows it
	s.do("the other nodes forget node %s", primary)
	s.do("node %s meets node %s", primary, s.witness())
}

// falseAlarm leaves it to the lookout to see how long the primary stays marked.
func (s *script) falseAlarm(e event) {
	primary := s.primary[e.shard]
	s.cut("auth-req frames from %s to every node are lost", named(s.replicasOf(e.shard)))
	s.need(canPause)
	s.do("node %s is paused", primary)
	s.await(`node %s marks node %s as "fail"`, s.witness(), primary)
	s.wait(1)
	s.do("node %s is resumed", primary)
	s.last(2)
}
