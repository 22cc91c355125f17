package engine

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// eviction implements maxmemory (evict.c). Before each request it deletes keys that the policy chooses
// (eviction_policy.go). If there are none, requests that may need memory are rejected.
type eviction struct {
	limit   int // in bytes; 0: none
	policy  policy
	turnMax int // keys to evict before other work gets its turn

	besides    int          // memory other than keys, when it was last counted
	besidesDue clock.Millis // when to count it again (mono)
	unfinished bool         // still above the limit after turnMax keys
	exhausted  bool         // nothing could be evicted when the running request started
}

// clientMemoryPeriod is the time between two counts of the memory of connections.
const clientMemoryPeriod = clock.Millis(100)

// limitMemory applies the options of eviction. name is the one that changed.
func (e *Engine) limitMemory(name string) {
	v := &e.eviction
	v.limit = int(e.Config.Int("maxmemory"))
	v.exhausted = v.exhausted && v.limit > 0
	v.turnMax = evictionTurn(int(e.Config.Int("maxmemory-eviction-tenacity")))
	v.policy = policyOf(e.Config.String("maxmemory-policy"), int(e.Config.Int("maxmemory-samples")))
	v.policy.volatile = v.policy.volatile && !e.Defects.Has(defect.VolatileEvictsAll)
	var counting *keyspace.Counting
	if v.policy.by == evictUnused {
		counting = &keyspace.Counting{Rand: e.Rand, LogFactor: int(e.Config.Int("lfu-log-factor")),
			DecayMinutes: int(e.Config.Int("lfu-decay-time"))}
	}
	for range e.each {
		e.DB.Count(counting)
	}
	if name == "maxmemory" && v.limit > 0 && e.memory().used() > v.limit {
		e.Host.Warn("the new value of maxmemory is less than the memory in use: keys will be evicted, or writes " +
			"refused, as maxmemory-policy has it")
		v.unfinished = true
	}
}

// evictionTurn returns how many keys to evict at once for a maxmemory-eviction-tenacity of 0 to 100. Redis has a time
// limit: 50 microseconds per step for the first ten, 15 % more for each further one, and none at 100. This is about the
// number of keys in that time.
func evictionTurn(tenacity int) int {
	const first, perStep = 10, 25
	switch {
	case tenacity <= first:
		return max(perStep*tenacity, 1)
	case tenacity < 100:
		return int(perStep * first * math.Pow(1.15, float64(tenacity-first)))
	}
	return math.MaxInt
}

// refusedForMemory evicts keys, and reports whether a request must be rejected with OOM (processCommand). Queueing
// commands needs memory too.
func (e *Engine) refusedForMemory(s *Session, cmd *Command, flags Flags) bool {
	caller := e.caller
	e.caller = nil // the client does not cause these deletions
	e.eviction.exhausted = e.evict()
	e.caller = caller
	if !e.eviction.exhausted || flags.Has(DenyOOM) {
		return e.eviction.exhausted
	}
	switch cmd.Name {
	case "exec", "discard", "quit", "reset":
		return false
	}
	return s.queue != nil && !e.Differs(release.QueuesReadsWhenFull)
}

// evict deletes keys until memory is within the limit or turnMax is reached. It reports whether memory is above the
// limit and nothing can be evicted (performEvictions).
func (e *Engine) evict() (exhausted bool) {
	v := &e.eviction
	v.unfinished = false
	if v.limit == 0 || e.importing || e.replica && !e.Defects.Has(defect.ReplicaEvicts) || e.loading != nil ||
		e.pauses.stopWrites() && !e.Defects.Has(defect.EvictsInHandover) {
		return false
	}
	if e.excess() <= 0 {
		return false
	}
	defer e.watchTime("eviction-cycle")()
	for n := 0; e.excess() > 0; n++ {
		if n == v.turnMax {
			v.unfinished = true
			return false
		}
		chosen, ok := e.keyToEvict()
		if !ok {
			return true
		}
		e.in(chosen.database, func() { e.evictKey(chosen.slot, chosen.key) })
		e.flushOutgoing()
	}
	return false
}

// excess returns the memory above the limit. Unsent data for replicas does not count, because evictions add to it.
func (e *Engine) excess() int {
	if e.Now.Mono >= e.eviction.besidesDue {
		e.memory()
	}
	return e.stored() + e.eviction.besides - e.eviction.limit
}

// evictKey deletes a key and propagates that.
func (e *Engine) evictKey(at slot.Slot, key []byte) {
	e.stats.evicted++
	e.DB.Delete(at, key)
	if !e.Defects.Has(defect.EvictionNotSignalled) {
		e.touch(key)
	}
	if e.notifications.events != 0 {
		e.Notify(config.EvictedEvents, "evicted", key)
	}
	if e.Propagates() && !e.Defects.Has(defect.EvictedStay) {
		e.propagate(WordDel, key)
	}
}

// evictionDeadline returns when to evict keys without a request (mono).
func (e *Engine) evictionDeadline() clock.Millis {
	if e.eviction.unfinished && !e.pauses.stopWrites() {
		return e.Now.Mono
	}
	return Never
}
