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
	// regrouped says that it has got or lost a replica, so that the count of WAIT may include another one.
	regrouped bool
	restarted bool // one of its nodes has
}

// round has what has happened since all keys were last read. It is pure.
type round struct {
	shards map[string]*shard // by node, as the round began
	// holders has the shards that have owned or imported each slot.
	holders   map[int][]*shard
	requests  map[string]bool // replicas that were asked to take over: whether by force
	suspected map[string]bool // nodes with a fault for which the others may replace them
	down      map[string]shutdown
	restarted map[string]bool      // nodes that have, and were not seen to catch up since
	disturbed map[string]bool      // nodes that had a fault as primaries, or were replaced
	crossings map[string]*crossing // by the name of a key
	faulty    bool                 // any node or link had a fault
}

// crossing is the way of a key from one shard to another.
type crossing struct {
	ends     []string // the nodes that have sent it or got it, or between which ASK has sent a client
	migrated bool     // a step has named it in MIGRATE
}

// shutdown says when a node went down, and with what.
type shutdown struct {
	at   time.Time
	kept durability
}

// newRound starts a round. primaries has the primary of each node, which may be the node itself.
func newRound(primaries map[string]string) *round {
	r := &round{shards: map[string]*shard{}, holders: map[int][]*shard{}, requests: map[string]bool{},
		suspected: map[string]bool{}, down: map[string]shutdown{}, restarted: map[string]bool{},
		disturbed: map[string]bool{}, crossings: map[string]*crossing{}}
	for name, primary := range primaries {
		r.shards[name] = r.shardOf(primary)
		if name != primary {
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

// cross records that a key, or a client that asks for it, is sent from one node to another.
func (r *round) cross(key, from, to string, migrated bool) {
	if r.crossings[key] == nil {
		r.crossings[key] = &crossing{}
	}
	c := r.crossings[key]
	c.migrated = c.migrated || migrated
	for _, end := range []string{from, to} {
		if !slices.Contains(c.ends, end) {
			c.ends = append(c.ends, end)
		}
	}
}

// fault records a fault of a node or of one of its links.
func (r *round) fault(kind, node string, isPrimary bool) {
	if kind == "heal" || kind == "resume" || kind == "tear" {
		return
	}
	r.faulty = true
	if kind == "meet" { // which may replace the links between two nodes
		return
	}
	if isPrimary {
		r.shardOf(node).disturbed, r.disturbed[node] = true, true
	}
	if kind != "hold" && kind != "break" { // the bus goes on
		r.suspected[node] = true
	}
}

// restart records that a node starts again. If it is still the primary, its replicas will copy what its files have.
func (r *round) restart(node string, isPrimary bool) {
	s, down := r.shardOf(node), r.down[node]
	delete(r.down, node)
	r.restarted[node], s.restarted = true, true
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
	s.disturbed, r.disturbed[primary] = true, true
	// Even a planned failover may end with a node that has restarted after its election.
	s.emptied = s.emptied || r.restarted[replica]
	if !planned {
		s.unplanned++
		// The second of two may elect a node that has not caught up since the first.
		s.emptied = s.emptied || s.unplanned > 1 || r.shardOf(replica) != s
	}
	return planned, forced
}

// isCalm reports whether nothing has happened to the primaries of a slot.
func (r *round) isCalm(slot int) bool {
	return !slices.ContainsFunc(r.holders[slot], func(s *shard) bool { return s.disturbed })
}

// isSteady reports whether a slot has stayed in one calm shard, whose replicas have stayed too.
func (r *round) isSteady(slot int) bool {
	holders := r.holders[slot]
	return len(holders) == 1 && !holders[0].disturbed && !holders[0].regrouped && !holders[0].restarted
}

// isQuiet reports whether a slot is steady, and no node has had a fault or has left the cluster.
func (r *round) isQuiet(slot int) bool {
	for _, s := range r.shards {
		if s.regrouped {
			return false
		}
	}
	return !r.faulty && r.isSteady(slot)
}

// hasCrossedSafely reports whether a key is known to have moved only between nodes to which nothing has happened.
func (r *round) hasCrossedSafely(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		c := r.crossings[name]
		return c == nil || !c.migrated || slices.ContainsFunc(c.ends, func(end string) bool { return r.disturbed[end] })
	})
}

// allowance says what a key may have lost. A key that moves is new to its target, whatever its age, and a replica need
// not know that a slot is open: so all of a key is at risk if its source or its target fails. One that has waited
// until their successors were in place is not.
func (r *round) allowance(k *key) allowance {
	holders, calm := r.holders[k.slot], r.isCalm(k.slot)
	return allowance{
		calm: calm,
		everything: len(holders) > 1 && !calm && !r.hasCrossedSafely(k.names()) ||
			slices.ContainsFunc(holders, func(s *shard) bool { return s.emptied }),
		mayLose: func(w *write) bool {
			s := r.shardOf(w.node)
			return s.unplanned > 0 && (!w.replicated || s.regrouped) || !s.unsynced.IsZero() && w.at.After(s.unsynced)
		},
	}
}
