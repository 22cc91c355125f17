package audit

import (
	"slices"
	"time"
)

// unsyncedFor is how long an append-only file may lack a write, unless appendfsync is always: Redis postpones writing
// for two seconds while an fsync is slow.
const unsyncedFor = 3 * time.Second

// durability is what a node that goes down will find in its files.
type durability int

const (
	keepsNothing durability = iota
	keepsOlder              // all but the writes of the last unsyncedFor
	keepsAll
)

// shard has what has happened to a primary and its replicas in a round.
type shard struct {
	replicas  int
	disturbed bool      // one of its primaries had a fault or was replaced
	unplanned int       // failovers that did not wait for the replica to catch up
	unsynced  time.Time // a primary has returned without the writes after this; zero: none has
	emptied   bool      // a node has led it that may have lost everything
}

// round has what has happened since all keys were last read. It is pure.
type round struct {
	shards map[string]*shard // by node, as the round began
	// holders has the shards that have owned or imported each slot.
	holders   map[int][]*shard
	requests  map[string]bool // replicas that were asked to take over: whether by force
	suspected map[string]bool // nodes with a fault for which the others may replace them
	down      map[string]shutdown
	restarted map[string]bool
}

// shutdown says when a node went down, and with what.
type shutdown struct {
	at   time.Time
	kept durability
}

// newRound starts a round. primaries has the primary of each node, which may be the node itself.
func newRound(primaries map[string]string) *round {
	r := &round{shards: map[string]*shard{}, holders: map[int][]*shard{}, requests: map[string]bool{},
		suspected: map[string]bool{}, down: map[string]shutdown{}, restarted: map[string]bool{}}
	for name, primary := range primaries {
		if r.shards[name] = r.shardOf(primary); name != primary {
			r.shards[name].replicas++
		}
	}
	return r
}

func (r *round) shardOf(node string) *shard {
	if r.shards[node] == nil {
		r.shards[node] = &shard{}
	}
	return r.shards[node]
}

// holds records that a node owns or imports a slot.
func (r *round) holds(node string, slot int) {
	if s := r.shardOf(node); !slices.Contains(r.holders[slot], s) {
		r.holders[slot] = append(r.holders[slot], s)
	}
}

// fault records a fault of a node or of one of its links.
func (r *round) fault(kind, node string, isPrimary bool) {
	if kind == "heal" || kind == "resume" || kind == "tear" {
		return
	}
	if isPrimary {
		r.shardOf(node).disturbed = true
	}
	if kind != "hold" && kind != "break" { // the bus goes on
		r.suspected[node] = true
	}
}

// restart records that a node starts again. If it is still the primary, its replicas will copy what its files have.
func (r *round) restart(node string, isPrimary bool) {
	s, down := r.shardOf(node), r.down[node]
	delete(r.down, node)
	r.restarted[node] = true
	switch since := down.at.Add(-unsyncedFor); {
	case !isPrimary:
	case down.kept == keepsNothing:
		s.emptied = true
	case down.kept == keepsOlder && (s.unsynced.IsZero() || since.Before(s.unsynced)):
		s.unsynced = since
	}
}

// promotion records that a replica has replaced its primary, and reports whether and how it was asked to.
func (r *round) promotion(replica, primary string) (planned, forced bool) {
	forced, requested := r.requests[replica]
	delete(r.requests, replica)
	planned = requested && !forced && !r.suspected[primary]
	s := r.shardOf(primary)
	if s.disturbed = true; !planned {
		s.unplanned++
		// The second of two may elect a node that has not caught up since the first.
		s.emptied = s.emptied || s.unplanned > 1 || r.restarted[replica] || r.shardOf(replica) != s
	}
	return planned, forced
}

// isCalm reports whether nothing has happened to the primaries of a slot.
func (r *round) isCalm(slot int) bool {
	return !slices.ContainsFunc(r.holders[slot], func(s *shard) bool { return s.disturbed })
}

// allowance says what the keys of a slot may have lost. A key that moves is new to its target, whatever its age, and
// a replica need not know that a slot is open: so nothing is safe in a slot that moves between disturbed shards.
func (r *round) allowance(slot int) allowance {
	holders := r.holders[slot]
	return allowance{
		everything: len(holders) > 1 && !r.isCalm(slot) ||
			slices.ContainsFunc(holders, func(s *shard) bool { return s.emptied }),
		mayLose: func(w *write) bool {
			s := r.shardOf(w.node)
			return s.unplanned > 0 && !w.replicated || !s.unsynced.IsZero() && w.at.After(s.unsynced)
		},
	}
}
