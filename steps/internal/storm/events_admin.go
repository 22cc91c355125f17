package storm

import "fmt"

// This file has the events in which an administrator changes options, addresses, programs or slots, or changes nothing.

var adminKinds = []*kind{
	{name: "idle-commands", does: "commands that ask for what is so already, or that are refused, must cause nothing",
		class: whole, weight: 3, twoShards: true, by: operator, spares: everything, write: (*script).idleCommands},
	{name: "reconfigure", does: "an option changes on a running node", class: harmless, weight: 2,
		needs: []string{canConfigure}, spares: everything, write: (*script).reconfigure},
	{name: "slot-seized", does: "a primary takes a slot with keys from another, whose clients may be paused",
		class: move, weight: 2, twoShards: true, by: operator, needs: []string{canElect, canDropKeys},
		spares: everything, write: (*script).slotSeized},
	{name: "new-addresses", does: "a shard or every node gets other ports, and later its first ones again",
		class: whole, weight: 2, by: operator, needs: []string{canProxy, canElect, canSetTwo},
		write: (*script).newAddresses},
	{name: "upgrade", does: "the nodes of a shard restart one by one with the second program of a mix", class: whole,
		weight: 6, replicas: 1, by: operator, needs: []string{canRestart, canUpgrade, saveOption.String()},
		write: (*script).upgrade},
}

// idleCommands uses the last slot of the shard, which no event moves.
func (s *script) idleCommands(e event) {
	primary, other, slot := s.primary[e.shard], s.primary[e.other], s.shape().Slots(e.shard).To
	accepted := func(node, command string, args ...any) {
		if s.maybe(e, node+" takes "+command) {
			s.do(`"CLUSTER %s" sent to node %s gives simple "OK"`, fmt.Sprintf(command, args...), node)
		}
	}
	refused := func(node, command string, args ...any) {
		if s.maybe(e, "refused "+command) {
			s.do(`"CLUSTER %s" sent to node %s gives an error that begins with "ERR"`,
				fmt.Sprintf(command, args...), node)
		}
	}
	s.do("node %s meets node %s", primary, other)
	accepted(primary, "SETSLOT %d NODE <%s.id>", slot, primary)
	accepted(other, "SETSLOT %d NODE <%s.id>", slot, primary)
	accepted(primary, "SETSLOT %d STABLE", slot)
	accepted(primary, "SAVECONFIG")
	refused(other, "ADDSLOTS %d", slot)
	refused(primary, "SETSLOT %d IMPORTING <%s.id>", slot, other)
	refused(other, "SETSLOT %d MIGRATING <%s.id>", slot, primary)
	refused(primary, "REPLICATE <%s.id>", other)
	refused(primary, "FORGET <%s.id>", primary)
	refused(primary, "FAILOVER")
	for group, owner := range s.owner {
		if owner == e.shard && !s.doubtful[group] { // it has keys
			refused(primary, "RESET")
			break
		}
	}
	if s.replicas > 0 {
		replica := s.replica(e)
		s.do(`"CLUSTER REPLICATE <%s.id>" sent to node %s gives simple "OK"`, primary, replica)
		refused(replica, "SETSLOT %d NODE <%s.id>", slot, other)
		refused(replica, "FORGET <%s.id>", primary)
		refused(other, "REPLICATE <%s.id>", replica)
	}
	s.add(demand, "for 1 node timeout no role, slot, epoch or address has changed since the last audit")
	s.because("a command that changes nothing causes nothing")
}

func (s *script) reconfigure(e event) {
	var possible []option
	for _, o := range append([]option{noElections, noElections}, options...) {
		if s.can[o.String()] {
			possible = append(possible, o)
		}
	}
	if len(possible) == 0 {
		return
	}
	o, node := pick(e, "option", possible...), pick(e, "node", s.nodesOf(e.shard)...)
	s.set(o, "node "+node)
	s.last(2)
	if o == noElections || s.maybe(e, "back") {
		s.undo(`"%s" has its first value again on node %s`, o.name, node)
	}
}

// slotSeized takes a slot of its own in each round, which no audited client uses.
func (s *script) slotSeized(e event) {
	loser, taker := s.primary[e.shard], s.primary[e.other]
	slot := s.shape().Slots(e.shard).To - 1 - s.rounds
	s.do("a cluster client writes 5 keys of slots %d-%d", slot, slot)
	if s.can[canPauseWrites] && s.maybe(e, "pause") {
		s.do(`a client sends "CLIENT PAUSE 1500 WRITE" to node %s`, loser)
	}
	s.do(`a client sends "CLUSTER BUMPEPOCH" to node %s`, taker)
	s.do(`a client sends "CLUSTER SETSLOT %d NODE <%s.id>" to node %s`, slot, taker, taker)
	s.demand("every running node names %s as the owner of slot %d", taker, slot)
	s.because("the claim with the greater config epoch wins")
}

// newAddresses lets the nodes find each other by themselves while some keep their address.
func (s *script) newAddresses(e event) {
	s.need(canProxy, canConfigure)
	for range 2 {
		if nodes := s.nodesOf(e.shard); s.maybe(e, "every node") {
			s.do("every node moves to its other ports")
			s.do("node %s meets every other node at its present ports", s.primary[e.other])
		} else if len(nodes) > 1 {
			s.do("%s move to their other ports", named(nodes))
		} else {
			s.do("%s moves to its other ports", named(nodes))
		}
		s.demand("every running node describes the others as they describe themselves")
		s.because("nodes learn the new addresses of each other")
		s.add(demand, "the cluster recovers")
		s.demand("every audited client is served")
	}
}

// upgrade goes as operators do: the replicas, a failover, and the former primary. Node B is of the second kind.
func (s *script) upgrade(e event) {
	restart := func(node string) {
		s.prepareRestart(event{without: []string{"kill"}}, "node "+node)
		s.add(demand, "node %s is restarted with the program of node B", node)
		s.add(demand, "the cluster recovers, and nodes %s are made its primaries", list(s.primary))
	}
	for _, replica := range s.replicasOf(e.shard) {
		restart(replica)
	}
	primary := s.primary[e.shard]
	s.primary[e.shard] = s.replica(e)
	s.do("node %s is promoted", s.primary[e.shard])
	restart(primary)
}
