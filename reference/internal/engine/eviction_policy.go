package engine

import (
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// policy is maxmemory-policy. As in Redis it samples random keys and keeps the best candidates, instead of searching
// for the best key.
type policy struct {
	by         evictBy
	volatile   bool // only keys with an expiry (volatile-*)
	readsApart bool // reads do not count as use (lrm)
	samples    int  // sampled keys per evicted one
	candidates candidates
	turn       int // the next database, if any key can be evicted
}

// evictBy is the criterion of a policy.
type evictBy uint8

const (
	evictNone   evictBy = iota
	evictAny            // random
	evictIdle           // least recently used
	evictUnused         // least frequently used
	evictSoon           // shortest time to live
)

// policyNames are the criteria by the suffix of the policy.
var policyNames = map[string]evictBy{"random": evictAny, "lru": evictIdle, "lrm": evictIdle, "lfu": evictUnused,
	"ttl": evictSoon}

// policyOf parses a maxmemory-policy.
func policyOf(name string, samples int) policy {
	keys, by, _ := strings.Cut(name, "-")
	return policy{by: policyNames[by], volatile: keys == "volatile", readsApart: by == "lrm", samples: samples}
}

// evictTries limits the attempts when all sampled keys are being migrated.
const evictTries = 16

// keyToEvict chooses a key to evict; ok is false if there is none. The key is valid until the next call.
func (e *Engine) keyToEvict() (chosen candidate, ok bool) {
	p := &e.eviction.policy
	samples := p.samples
	if p.by == evictAny {
		samples = 1
	}
	for try := 0; try < evictTries && p.by != evictNone; try++ {
		e.sampleKeys(samples, func(at slot.Slot, key []byte, when clock.Millis) {
			p.candidates.offer(candidate{e.selected, at, key, e.evictScore(at, key, when)})
		})
		for p.candidates.n > 0 {
			best := p.candidates.take()
			// it may have been deleted since it was sampled
			v, there := e.database(best.database).keys.Get(best.slot, best.key)
			if there && (v.ExpireAt != 0 || !p.volatile) && !e.isMigrating(best.key) {
				return best, true
			}
		}
	}
	return candidate{}, false
}

// sampleKeys visits random keys of each database that the policy may evict. For random policies the databases take
// turns.
func (e *Engine) sampleKeys(n int, visit func(at slot.Slot, key []byte, when clock.Millis)) {
	p := &e.eviction.policy
	if p.by != evictAny {
		for range e.each {
			e.sampleSelected(n, visit)
		}
		return
	}
	for range e.databases {
		p.turn++
		found := false
		e.in(e.databases[p.turn%len(e.databases)].number, func() { found = e.sampleSelected(n, visit) })
		if found {
			return
		}
	}
}

// sampleSelected visits random keys of the selected database, or all of them if there are few, and reports whether
// there are any.
func (e *Engine) sampleSelected(n int, visit func(at slot.Slot, key []byte, when clock.Millis)) bool {
	if e.eviction.policy.volatile {
		e.DB.SampleExpiring(e.Rand, n, visit)
		return e.DB.LenExpiring() > 0
	}
	if e.DB.Len() <= n {
		e.DB.Each(func(at slot.Slot, key []byte, _ keyspace.Value) bool {
			visit(at, key, 0)
			return true
		})
		return e.DB.Len() > 0
	}
	for range n {
		key, _ := e.DB.RandomKey(e.Rand)
		visit(e.SlotOf(key), key, 0)
	}
	return e.DB.Len() > 0
}

// evictScore returns the priority for eviction.
func (e *Engine) evictScore(at slot.Slot, key []byte, when clock.Millis) uint64 {
	trace, _ := e.DB.Trace(at, key)
	switch e.eviction.policy.by {
	case evictIdle:
		return uint64(trace.Idle)
	case evictUnused:
		return math.MaxUint8 - uint64(trace.Uses)
	case evictSoon:
		if e.Defects.Has(defect.LongestTTLGoes) {
			return uint64(when)
		}
		return math.MaxUint64 - uint64(when)
	}
	return 0
}

// candidates is the eviction pool: the best of the sampled keys.
type candidates struct {
	all [16]candidate // the first n are in use, sorted, the best one last
	n   int
}

type candidate struct {
	database int
	slot     slot.Slot
	key      []byte
	score    uint64
}

// offer adds a copy of a key if it is better than one in the pool.
func (cs *candidates) offer(c candidate) {
	i := 0
	for i < cs.n && cs.all[i].score < c.score {
		i++
	}
	var replaced candidate // its memory is reused
	switch {
	case cs.n < len(cs.all):
		replaced = cs.all[cs.n]
		copy(cs.all[i+1:], cs.all[i:cs.n])
		cs.n++
	case i == 0:
		return
	default:
		i--
		replaced = cs.all[0]
		copy(cs.all[:i], cs.all[1:])
	}
	c.key = append(replaced.key[:0], c.key...)
	cs.all[i] = c
}

// take removes the best candidate. Its key is valid until the next offer.
func (cs *candidates) take() candidate {
	cs.n--
	return cs.all[cs.n]
}
