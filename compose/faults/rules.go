package faults

import (
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Rules decide what happens to traffic between nodes. The zero value forwards everything.
type Rules struct {
	cut     map[direction]bool
	stalled map[direction]bool // only on client ports
	syncs   map[string]int     // by node: the number of the request, from PSYNC on, at which a connection stalls
	pieces  int                // maximum size of the pieces that streams are cut into; 0: unchanged
	filters []Filter
}

// direction is the traffic from one node to another.
type direction struct{ from, to string }

// Filter drops or delays frames of the cluster bus.
type Filter struct {
	From, To []string   // names of nodes; none: all
	Types    []bus.Type // none: all
	Delay    time.Duration
	Drop     bool
}

func (f *Filter) matches(from, to string, t bus.Type) bool {
	return slices.Contains(f.From, from) && slices.Contains(f.To, to) &&
		(len(f.Types) == 0 || slices.Contains(f.Types, t))
}

// Cut separates each node of one group from each node of the other, in both directions: bus, replication and migration.
func (r *Rules) Cut(one, other []string) {
	if r.cut == nil {
		r.cut = map[direction]bool{}
	}
	for _, a := range one {
		for _, b := range other {
			if a != b {
				r.cut[direction{a, b}], r.cut[direction{b, a}] = true, true
			}
		}
	}
}

// Still stalls replication and MIGRATE connections between two nodes, but not the bus.
func (r *Rules) Still(a, b string) {
	if r.stalled == nil {
		r.stalled = map[direction]bool{}
	}
	r.stalled[direction{a, b}], r.stalled[direction{b, a}] = true, true
}

// StallSync stalls each connection to a node at its PSYNC, or at the request that follows it. Other connections of the
// same replica go on.
func (r *Rules) StallSync(node string, after bool) {
	if r.syncs == nil {
		r.syncs = map[string]int{}
	}
	r.syncs[node] = 1
	if after {
		r.syncs[node]++
	}
}

// holdsSync reports whether a connection to a node has to wait, given how many requests it has sent from PSYNC on.
func (r *Rules) holdsSync(node string, requests int) bool {
	return r.syncs[node] > 0 && requests >= r.syncs[node]
}

// Tear splits all traffic between nodes into pieces of a maximum size.
func (r *Rules) Tear(bytes int) { r.pieces = bytes }

// Add installs a filter. If several filters delay a frame, the longest delay applies.
func (r *Rules) Add(f Filter) { r.filters = append(r.filters, f) }

// Heal removes all rules.
func (r *Rules) Heal() { *r = Rules{} }

// Frame reports whether a bus frame is dropped, and otherwise how long it is delayed.
func (r *Rules) Frame(from, to string, t bus.Type) (drop bool, delay time.Duration) {
	for i := range r.filters {
		if f := &r.filters[i]; f.matches(from, to, t) {
			drop, delay = drop || f.Drop, max(delay, f.Delay)
		}
	}
	return drop, delay
}

// Holds reports whether everything from one node to another has to wait. Nothing is dropped, as on a real network,
// where TCP retransmits once a partition heals: a node that waits for a reply on an old link then gets it.
func (r *Rules) Holds(from, to string) bool { return r.cut[direction{from, to}] }

// HoldsStream reports whether a connection from one node to the client port of another has to wait, in addition to
// Holds.
func (r *Rules) HoldsStream(from, to string) bool { return r.stalled[direction{from, to}] }
