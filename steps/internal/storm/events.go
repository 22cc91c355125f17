package storm

import (
	"fmt"
	"slices"
	"strings"
)

// kind is a kind of event.
type kind struct {
	name, does string
	class      class
	weight     int // how often it is drawn, compared with others
	twoShards  bool
	primaries  int      // the least number
	replicas   int      // the least number that each primary must have
	needs      []string // abilities
	by         actor
	knownAs    string // the scenario for a fault of some releases with which it fails every time
	spares     work   // that it gives its shards no reason for
	write      func(s *script, e event)
}

// actor says who makes a change.
type actor int

const (
	anybody actor = iota
	operator
	controller
	adapter
)

// work is what a cluster must not do without a reason.
type work int

const (
	elections work = 1 << iota
	fullSyncs
	everything = elections | fullSyncs
)

// class says what else may happen during an event without taking away what the event demands.
type class int

const (
	harmless class = iota // nobody has to wait for it
	delay                 // it holds up replication or the bus
	outage                // a primary is gone for a while, and the cluster has to serve again meanwhile
	standoff              // a majority may be missing
	move                  // it needs every primary
	whole                 // it needs or affects every node
	final                 // it leaves a cluster that does not recover
)

func (c class) goesWith(other class) bool {
	low, high := min(c, other), max(c, other)
	return high <= outage || high == standoff && low <= delay || high == move && low == harmless
}

var allRestart = &kind{name: "all-restart", does: "all nodes restart from their files", class: whole, weight: 1,
	needs: []string{canRestart, saveOption.String()}, write: (*script).allRestart}

var kinds = append([]*kind{
	{name: "primary-fails", does: "a primary is killed, stopped, paused or cut off, and a replica has to take over",
		class: outage, weight: 4, replicas: 1, needs: []string{canKill, canRestart, canElect},
		write: (*script).primaryFails},
	{name: "primary-restarts", does: "a primary restarts from its files, after a shutdown or without one",
		class: outage, weight: 3, needs: []string{canRestart, saveOption.String()}, write: (*script).primaryRestarts},
	allRestart,
	{name: "replica-fails", does: "a replica is killed or stopped", class: harmless, weight: 1, replicas: 1,
		needs: []string{canKill, canRestart}, spares: elections, write: (*script).replicaFails},
	{name: "replica-lags", does: "a replica is paused or cut off, or its replication stalls", class: delay, weight: 1,
		replicas: 1, needs: []string{canPause}, spares: elections, write: (*script).replicaLags},
	{name: "replicas-fail", does: "all replicas of a primary are killed, so that another may migrate to it",
		class: whole, weight: 1, replicas: 2, needs: []string{canKill, canRestart}, write: (*script).replicasFail},
	{name: "replica-rejoins", does: "a replica loses its disk or is reset, is forgotten, and joins as a new node",
		class: whole, weight: 1, replicas: 1, write: (*script).replicaRejoins},
	{name: "replica-moves", does: "a replica follows the primary of another shard", class: delay, weight: 1,
		twoShards: true, replicas: 1, spares: elections, write: (*script).replicaMoves},
	{name: "snapshot", does: "a node saves a snapshot or rewrites its append-only file", class: harmless, weight: 1,
		spares: everything, write: (*script).snapshot},
	{name: "links-break", does: "the links between a primary and its replica break", class: delay, weight: 1,
		replicas: 1, needs: []string{canProxy}, spares: everything, write: (*script).linksBreak},
	{name: "slow-links", does: "the bus messages of a primary are late", class: delay, weight: 1,
		needs: []string{canProxy}, spares: everything, write: (*script).slowLinks},
	{name: "partition", does: "a shard is cut off, or two primaries from each other, one way or both", class: standoff,
		weight: 1, twoShards: true, needs: []string{canProxy}, write: (*script).partition},
	{name: "failover", does: "CLUSTER FAILOVER, also to a replica that lags", class: delay, weight: 3, replicas: 1,
		by: operator, spares: fullSyncs, write: (*script).failover},
	{name: "forced-failover", does: "CLUSTER FAILOVER FORCE or TAKEOVER", class: outage, weight: 2, replicas: 1,
		by: operator, write: (*script).forcedFailover},
	{name: "move", does: "slots move key by key", class: move, weight: 3, twoShards: true, by: operator,
		spares: everything, write: (*script).move},
	{name: "interrupted-move", does: "an end of a move is killed or fails over when a third of the keys have moved",
		class: move, weight: 2, twoShards: true, replicas: 1, by: operator, write: (*script).interruptedMove},
	{name: "primary-joins", does: "a new primary joins, gets a slot, gives it back and leaves", class: whole,
		weight: 1, twoShards: true, replicas: 1, by: operator, write: (*script).primaryJoins},
	{name: "atomic-move", does: "slots move atomically, in each way that the server has", class: move, weight: 4,
		twoShards: true, needs: []string{canMoveAtOnce}, by: operator, spares: everything, write: (*script).atomicMove},
	{name: "aborted-atomic-move", does: "a slow atomic move is cancelled, or loses an end", class: move,
		weight: 2, twoShards: true, needs: []string{canMoveAtOnce, slowOption.String()}, by: operator,
		write: (*script).abortedAtomicMove},
	{name: "managed-failover", does: "the controller makes a replica the primary", class: move, weight: 4,
		replicas: 1, by: controller, spares: fullSyncs, write: (*script).managedFailover},
	{name: "managed-move", does: "the controller moves slots, and may be killed meanwhile", class: move, weight: 6,
		twoShards: true, by: controller, spares: everything, write: (*script).managedMove},
	{name: "interrupted-managed-move", does: "an end of the controller's move is killed while a slot is open",
		class: move, weight: 6, twoShards: true, replicas: 1, needs: []string{canKill, canRestart, canElect},
		by: controller, write: (*script).interruptedManagedMove},
}, slices.Concat(electionKinds, momentKinds, adminKinds, damagedKinds(), adapterKinds)...)

func (k *kind) isPossible(h *history, can abilities) bool {
	if slices.Contains(k.needs, canMoveAtOnce) && (h.twoDatabases && !can[canMoveDatabases] ||
		slices.Contains(h.options, noPreamble) && !can[rewritesImports]) {
		return false
	}
	return h.primaries >= k.primaries && h.replicas >= k.replicas && can.all(k.needs...) &&
		k.whyOperatedOtherwise(can) == "" && !can[failsAlways(k)] &&
		(k.by == anybody || (k.by == controller) == (h.controllers > 0))
}

// failsAlways stands among the abilities for a kind that would end every history with a known bug, and hide others.
func failsAlways(k *kind) string { return "known bug in " + k.name }

// Kinds returns the name of each kind of event, and what happens in it.
func Kinds() (all [][2]string) {
	for _, k := range kinds {
		all = append(all, [2]string{k.name, k.does})
	}
	return all
}

// kindsNamed returns the kinds with these names, or all if there are no names.
func kindsNamed(names []string) ([]*kind, error) {
	var named []*kind
	var known []string
	for _, k := range kinds {
		known = append(known, k.name)
		if len(names) == 0 || slices.Contains(names, k.name) {
			named = append(named, k)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("there is no event %q; events are %s", name, strings.Join(known, ", "))
		}
	}
	return named, nil
}
