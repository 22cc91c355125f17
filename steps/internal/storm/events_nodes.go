package storm

import "slices"

// This file has the events of nodes and links.

// The ways in which a node fails.
const (
	killed  = "is killed"
	stopped = "is stopped"
	paused  = "is paused"
	cutOff  = "is cut off from the others"
	unheard = "is not heard"
	stalled = "stalls"
)

// wayNeeds has the ability for each of them.
var wayNeeds = map[string]string{
	killed: canKill, stopped: canStop, paused: canPause, cutOff: canProxy, unheard: canProxy, stalled: canProxy,
}

// way picks one of the ways that the target has. It must have one.
func (s *script) way(e event, ways ...string) string {
	return pick(e, "way", slices.DeleteFunc(ways, func(way string) bool { return !s.can[wayNeeds[way]] })...)
}

// fail makes a node fail until the end of the round.
func (s *script) fail(node, way string) {
	s.need(wayNeeds[way])
	s.round.disturbsBus = s.round.disturbsBus || way == unheard || way == cutOff
	if way == unheard {
		s.cut("all frames from node %s to every node are lost", node)
		return
	}
	s.do("node %s %s", node, way)
	switch way {
	case killed, stopped:
		s.need(canRestart)
		s.undo("node %s is restarted", node)
	case paused:
		s.undo("node %s is resumed", node)
	case cutOff:
		s.round.isCut = true
	}
}

// mayStall lets a replica fall behind, in some events.
func (s *script) mayStall(e event, replica string) bool {
	if !s.can[canProxy] || !s.maybe(e, "stall") {
		return false
	}
	s.cut("replication between node %s and node %s is stalled", s.primary[e.shard], replica)
	s.wait(1)
	return true
}

// demandFailover waits until a replica of a shard has taken over, and expects it to be this one from then on.
func (s *script) demandFailover(shard int, successor string) {
	if replicas := s.replicasOf(shard); len(replicas) > 1 {
		s.demand("exactly one of %s is a primary on node %s", list(replicas), s.witness())
	} else {
		s.demand("node %s lists %s as a primary", s.witness(), successor)
	}
	s.because(ruleTakesOver)
	s.primary[shard] = successor
}

func (s *script) primaryFails(e event) {
	primary, replica := s.primary[e.shard], s.replica(e)
	ways := []string{killed, killed, stopped, paused, cutOff, unheard}
	if s.mayStall(e, replica) && s.has[frequentPings] {
		// A primary that stops waits ten seconds for a stalled replica. By then, its data is too old for an election.
		ways = slices.DeleteFunc(ways, func(way string) bool { return way == stopped })
	}
	way := s.way(e, ways...)
	s.fail(primary, way)
	s.afterAllFaults(func() {
		if way == cutOff {
			s.demand(`node %s reports cluster_state "fail"`, primary)
		}
		s.demandTimelyFailover(e.shard, replica)
		s.demand("every audited client is served")
	})
}

func (s *script) primaryRestarts(e event) {
	primary := s.primary[e.shard]
	if s.maybe(e, "snapshot") {
		s.save(e, primary)
	}
	if s.prepareRestart(e, "node "+primary) {
		s.do("node %s is killed", primary)
	}
	s.do("node %s is restarted", primary)
}

func (s *script) allRestart(e event) {
	if s.maybe(e, "snapshot") {
		s.save(e, s.primary[e.shard])
	}
	if s.prepareRestart(e, "every node") {
		s.do("nodes %s are killed together", list(s.shape().Names()))
	}
	s.do("every node is restarted")
}

// prepareRestart makes sure that nodes will have files, and reports whether they are to be killed.
func (s *script) prepareRestart(e event, who string) (kill bool) {
	s.need(canRestart)
	if !s.appendOnly {
		s.set(saveOption, who)
		return false
	}
	if !s.can[canKill] || !s.maybe(e, "kill") {
		return false
	}
	s.need(canKill)
	if s.can[syncOption.String()] && e.number("fsync", 4) > 0 {
		s.set(syncOption, who)
	}
	return true
}

func (s *script) replicaFails(e event) {
	s.fail(s.replica(e), s.way(e, killed, stopped))
	s.last(e.number("long", 3))
}

func (s *script) replicaLags(e event) {
	if way := s.way(e, paused, cutOff, stalled); way == stalled {
		s.cut("replication between node %s and node %s is stalled", s.primary[e.shard], s.replica(e))
	} else {
		s.fail(s.replica(e), way)
	}
	s.last(1 + e.number("long", 3))
}

func (s *script) replicasFail(e event) {
	for _, replica := range s.replicasOf(e.shard) {
		s.fail(replica, killed)
	}
	if s.has[noMigration] || !s.can[canElect] || s.can[lacksMeet] {
		s.last(2)
		return
	}
	primary := s.primary[e.shard]
	s.demand(`"CLUSTER REPLICAS <%s.id>" sent to node %s gives array of %d`, primary, primary, s.replicas+1)
	s.because("a spare replica migrates to a primary that has lost all of its own")
}

func (s *script) replicaRejoins(e event) {
	s.forgetAndReset(e)
	s.do("node %s meets node %s", s.replica(e), s.primary[e.shard])
}

// forgetAndReset makes the replica of an event a new node.
func (s *script) forgetAndReset(e event) {
	replica := s.replica(e)
	resetsAgain := s.appendOnly && !s.can[resetsOnce]
	if s.can.all(canKill, canWipe, canRestart) && (resetsAgain || s.maybe(e, "empty disk")) {
		s.need(canKill, canWipe, canRestart)
		s.do("node %s is killed", replica)
		s.do("the other nodes forget node %s", replica)
		s.do("the folder of node %s is deleted", replica)
		s.do("node %s is restarted", replica)
	} else {
		s.do("the other nodes forget node %s", replica)
		s.do(`"CLUSTER RESET HARD" sent to node %s gives simple "OK"`, replica)
	}
}

func (s *script) replicaMoves(e event) {
	s.do(`"CLUSTER REPLICATE <%s.id>" sent to node %s gives simple "OK"`, s.primary[e.other], s.replica(e))
	s.last(1)
}

func (s *script) snapshot(e event) { s.save(e, pick(e, "node", s.nodesOf(e.shard)...)) }

// save ignores the reply: a node refuses while it saves already.
func (s *script) save(e event, node string) {
	command := "BGSAVE"
	if s.appendOnly && e.number("file", 4) > 0 {
		command = "BGREWRITEAOF"
	}
	s.do("a client sends %q to node %s", command, node)
}

func (s *script) linksBreak(e event) {
	s.mayStall(e, s.replica(e))
	s.need(canProxy)
	s.do("every link between node %s and node %s breaks", s.primary[e.shard], s.replica(e))
}

func (s *script) slowLinks(e event) {
	s.round.disturbsBus = true
	s.cut("all frames from node %s to every node take a quarter of a node timeout longer", s.primary[e.shard])
	s.last(1)
}

func (s *script) partition(e event) {
	one, other := s.primary[e.shard], s.primary[e.other]
	switch e.number("how", 3) {
	case 0:
		s.cut("%s cut off from the others", subject(s.nodesOf(e.shard)))
		if !s.can[canElect] { // nobody has to notice it
			s.last(2)
			return
		}
		s.afterAllFaults(func() {
			s.demand(`node %s reports cluster_state "fail"`, one)
			s.demand(`node %s marks node %s as "fail"`, other, one)
		})
		return
	case 1:
		s.cut("node %s is cut off from node %s", one, other)
	case 2:
		s.cut("all frames from node %s to node %s are lost", one, other)
	}
	s.afterAllFaults(func() {
		s.wait(2)
		s.demand("every audited client is served")
	})
}

// failover demands nothing at once: voters may refuse for a while after an earlier election. The recovery repeats it.
// outwaitElections lets the elections of the round before expire, on releases that would count their votes again.
func (s *script) outwaitElections() {
	if s.rounds > 0 && !s.can[electsAnew] {
		s.wait(2)
	}
}

func (s *script) failover(e event) {
	replica := s.replica(e)
	s.outwaitElections()
	if s.mayStall(e, replica) {
		s.last(1)
	}
	s.do(`a client sends "CLUSTER FAILOVER" to node %s`, replica)
	s.primary[e.shard] = replica
}

func (s *script) forcedFailover(e event) {
	replica, mode := s.replica(e), pick(e, "mode", "FORCE", "TAKEOVER")
	s.mayStall(e, replica)
	s.do(`"CLUSTER FAILOVER %s" sent to node %s gives simple "OK"`, mode, replica)
	if mode == "TAKEOVER" {
		s.demand("node %s lists %s as a primary", replica, replica)
	}
	s.primary[e.shard] = replica
}
