package storm

import (
	"fmt"
	"slices"
)

// This file has the events that hit a cluster while it changes: a node dies at an observed moment, or a replica is in
// the middle of its synchronization.

var momentKinds = []*kind{
	{name: "interrupted-join", does: "nodes are killed while a new replica joins, when they have saved a part of that",
		class: whole, weight: 3, replicas: 1, needs: []string{canKill, canRestart, canReadConf},
		write: (*script).interruptedJoin},
	{name: "interrupted-sync", does: "a primary is killed while its replicas synchronize in full", class: whole,
		weight: 3, replicas: 1, needs: []string{canKill, canRestart, canElect, canProxy, canDebug},
		write: (*script).interruptedSync},
	{name: "blank-replica", does: "a primary is killed before its only replica has got any data", class: whole,
		weight: 1, replicas: 1, needs: []string{canKill, canRestart, canElect, canProxy},
		write: (*script).blankReplica},
	{name: "interrupted-election", does: "a voter is killed at its vote, or a candidate at its request or victory",
		class: whole, weight: 2, twoShards: true, replicas: 1,
		needs: []string{canKill, canRestart, canElect, canProxy, canReadBus}, write: (*script).interruptedElection},
	{name: "interrupted-failover", does: "the primary or the replica is killed in the middle of CLUSTER FAILOVER",
		class: whole, weight: 2, replicas: 1, by: operator,
		needs: []string{canKill, canRestart, canElect, canProxy, canReadBus, canReadConf},
		write: (*script).interruptedFailover},
	{name: "interrupted-handover", does: "an end of a move is killed when the slot changes hands", class: whole,
		weight: 2, twoShards: true, by: operator,
		needs: []string{canKill, canRestart, canProxy, canReadBus, canReadConf}, write: (*script).interruptedHandover},
}

const atClaim = "it announces a new config epoch"

func atSave(e event) string {
	return "its nodes.conf has been written " + []string{"1 time", "2 times", "3 times"}[e.number("saves", 3)]
}

// doom has nodes killed at a moment that the next steps bring about.
func (s *script) doom(moment string, nodes ...string) {
	s.need(canKill, canRestart)
	s.do("%s will be killed as soon as %s", named(nodes), moment)
}

// awaitDoom waits for that kill, and restarts the nodes at once.
func (s *script) awaitDoom(timeouts int, nodes ...string) {
	s.do("that moment comes, or else the kill comes after %d node timeouts", timeouts)
	for _, node := range nodes {
		s.add(demand, "node %s is restarted", node)
	}
}

func (s *script) interruptedJoin(e event) {
	primary, replica := s.primary[e.shard], s.replica(e)
	host, doomed := pick(e, "host", primary, s.witness()), []string{primary}
	if s.maybe(e, "more nodes") {
		doomed = append(doomed, replica, s.witness())
	}
	s.forgetAndReset(e)
	s.need(canReadConf)
	if e.number("moment", 3) == 0 {
		doomed = slices.DeleteFunc(doomed, func(node string) bool { return node == replica }) // it takes the commands
		s.do("node %s meets node %s", replica, host)
		s.add(premise, "node %s is told to replicate node %s as soon as it knows it", replica, primary)
		s.doom(atSave(e), doomed...)
	} else {
		s.doom(fmt.Sprintf("its nodes.conf has node %s as a replica", replica), doomed...)
		s.do("node %s meets node %s", replica, host)
		s.do("node %s is told to replicate node %s as soon as it knows it", replica, primary)
	}
	s.awaitDoom(2, doomed...)
	// A handshake does not survive a restart.
	for _, node := range s.shape().Names() {
		if node != replica && slices.Contains(doomed, node) {
			s.do("node %s meets node %s", node, replica)
			s.do("node %s meets node %s", replica, node)
		}
	}
}

func (s *script) interruptedSync(e event) {
	primary := s.primary[e.shard]
	for _, o := range channelOptions {
		if s.can[o.String()] && s.maybe(e, "second channel") {
			s.set(o, named(s.nodesOf(e.shard)))
		}
	}
	s.cut("each replica of node %s stalls %s its PSYNC", primary, pick(e, "moment", "at", "after", "after"))
	s.need(canDebug)
	s.do(`"DEBUG CHANGE-REPL-ID" sent to node %s gives simple "OK"`, primary)
	for _, replica := range s.replicasOf(e.shard) {
		s.do("every link between node %s and node %s breaks", primary, replica)
	}
	s.wait(2)
	s.fail(primary, killed)
	s.demandFailover(e.shard, s.replica(e))
	s.because("a replica with recent data takes over, also in the middle of a synchronization")
}

func (s *script) blankReplica(e event) {
	primary, replica := s.primary[e.shard], s.replica(e)
	s.replicaRejoins(e)
	s.add(demand, "the cluster recovers")
	for _, sibling := range s.replicasOf(e.shard) {
		if sibling != replica {
			s.fail(sibling, killed)
		}
	}
	s.cut("each replica of node %s stalls at its PSYNC", primary)
	s.do("node %s is told to replicate node %s as soon as it knows it", replica, primary)
	s.await("node %s lists %s as a replica of %s", s.witness(), replica, primary)
	s.fail(primary, killed)
	s.await(`node %s marks node %s as "fail"`, replica, primary)
	s.add(demand, "for 2 node timeouts node %s is a replica", replica)
	s.because("a replica that has never had the data of its primary does not take over")
}

func (s *script) interruptedElection(e event) {
	doomed, moment := s.replica(e), pick(e, "moment", "it sends an auth-req", "it is sent an auth-ack", atClaim)
	if e.number("voter", 2) == 0 {
		doomed, moment = s.primary[e.other], "it sends an auth-ack"
	}
	s.need(canProxy)
	s.doom(moment, doomed)
	s.fail(s.primary[e.shard], killed)
	s.awaitDoom(lostElection, doomed)
	if doomed == s.primary[e.other] {
		s.demandFailover(e.shard, s.replica(e))
	} else {
		s.last(1) // a replica that has restarted need not take over
	}
}

func (s *script) interruptedFailover(e event) {
	replica := s.replica(e)
	doomed, moment := replica, pick(e, "moment", "it sends an auth-req", atClaim, atSave(e))
	if e.number("primary", 2) == 0 {
		doomed = s.primary[e.shard]
		moment = pick(e, "moment", "it is sent an mfstart", "it sends an auth-ack", atSave(e))
	}
	s.need(canProxy, canReadConf)
	s.doom(moment, doomed)
	s.do(`a client sends "CLUSTER FAILOVER" to node %s`, replica)
	s.awaitDoom(2, doomed)
	s.primary[e.shard] = replica
}

// interruptedHandover restarts the node at once. A replica of the target would not claim a slot that it has not heard
// of.
func (s *script) interruptedHandover(e event) {
	t, possible := s.transfer(e)
	if !possible {
		return
	}
	doomed, moment := t.target, pick(e, "moment", atClaim, atSave(e))
	if e.number("source", 2) == 0 && s.can[canDropKeys] { // or an old snapshot would keep the slot open
		doomed, moment = t.source, atSave(e)
	}
	s.do("slot %d is migrating from node %s to node %s", t.first, t.source, t.target)
	s.do("node %s migrates all keys of slot %d to node %s, 10 at a time", t.source, t.first, t.target)
	s.need(canProxy, canReadConf)
	s.doom(moment, doomed)
	s.do(`another client sends "CLUSTER SETSLOT %d NODE <%s.id>" to node %s without waiting`, t.first, t.target,
		t.target)
	s.awaitDoom(2, doomed)
	s.wait(2) // a primary that has restarted waits before it serves
	for slot := t.first; slot <= t.last; slot++ {
		s.add(demand, "the interrupted move of slot %d to the shard of node %s is completed", slot, t.target)
	}
	s.owner[t.group] = t.to
}
