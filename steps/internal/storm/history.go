package storm

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
)

// history is a cluster, a load, and rounds of events. After each round the cluster has to recover, and is audited.
// Events name shards, not nodes, so that a history stays valid when shrinking removes a part of it.
type history struct {
	name                string
	primaries, replicas int
	appendOnly          bool
	twoDatabases        bool
	threads, secured    bool // nodes start with I/O threads, and with TLS and a password
	watched             bool // there is a proxy for the lookout, even if no event needs one
	options             []option
	controllers         int
	slots, keys         int      // of the load: slots of each shard, and keys of each slot
	load                []string // its parts
	rounds              [][]event
}

// event is one thing that happens to a shard, from the fault to its end.
type event struct {
	kind         *kind
	shard, other int      // other differs from shard, for events with two ends
	chance       uint64   // decides its details
	without      []string // details that shrinking has turned off
}

// number returns the event's random number for a detail. Details do not depend on each other.
func (e event) number(detail string, below int) int {
	hash := fnv.New64a()
	hash.Write([]byte(detail))
	return rand.New(rand.NewPCG(e.chance, hash.Sum64())).IntN(below)
}

// option is a setting of all nodes. It lasts until a node restarts, so no step depends on it.
type option struct{ name, value string }

func (o option) String() string { return o.name + " " + o.value }

func (o option) step(who string) string {
	return fmt.Sprintf("%q is set to %q on %s", o.name, o.value, who)
}

var (
	options = []option{
		smallBacklog, {"repl-diskless-sync", "no"}, {"repl-diskless-load", "swapdb"},
		{"cluster-allow-replica-migration", "no"}, {"cluster-require-full-coverage", "no"},
		{"cluster-allow-reads-when-down", "yes"}, {"maxmemory", "268435456"}, {"lazyfree-lazy-user-del", "yes"},
		slowClock, fastClock, channelOptions[0], {"repl-rdb-channel", "no"},
		frequentPings, {"cluster-announce-hostname", "localhost"},
		{"cluster-announce-human-nodename", "storm"}, {"cluster-slot-stats-enabled", "yes"},
		{"cluster-allow-pubsubshard-when-down", "no"}, {"cluster-link-sendbuf-limit", "1048576"},
	}
	smallBacklog  = option{"repl-backlog-size", "16384"}
	slowClock     = option{"hz", "1"}
	fastClock     = option{"hz", "100"}
	frequentPings = option{"repl-ping-replica-period", "1"}
	noPreamble    = option{"aof-use-rdb-preamble", "no"}
	// With these, a replica gets its snapshot on a second connection: in Valkey, and in Redis.
	channelOptions = []option{{"dual-channel-replication-enabled", "yes"}, {"repl-rdb-channel", "yes"}}
	appendOptions  = []option{noPreamble, {"auto-aof-rewrite-min-size", "4096"}}
	// Events set these themselves.
	saveOption    = option{"save", "3600 1"}
	syncOption    = option{"appendfsync", "always"}
	patientOption = option{"cluster-node-timeout", "15000"}
	slowOption    = option{"rdb-key-save-delay", "500000"}
)

// shapes has the numbers of primaries and of their replicas, each as often as it is to be drawn.
var shapes = [][2]int{{3, 0}, {3, 0}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1},
	{3, 1}, {3, 2}, {3, 2}, {3, 2}, {3, 2}, {4, 1}, {4, 1}, {5, 1}, {5, 1}, {7, 1}, {12, 1}}

const (
	mostRounds    = 5
	mostAtOnce    = 3 // events in a round
	mostKindsOn   = 4 // in a history: a few kinds meet each other more often than many would
	optionOneIn   = 8
	slotsPerShard = 2
	keysPerSlot   = 8
)

// draw returns a history that depends only on its arguments. Its events are of the allowed kinds. It has no rounds if
// none of these is possible.
func draw(seed uint64, number int, can abilities, control bool, allowed []*kind) history {
	const tries = 100 // to find a cluster for the allowed kinds
	r := rand.New(rand.NewPCG(seed, uint64(number)))
	opening := openingOf(seed, number, can, control, allowed)
	var h history
	for try := 0; try < tries && len(h.rounds) == 0; try++ {
		if h = drawCluster(r, can, control); opening != nil && !opening.isPossible(&h, h.limit(can)) {
			continue
		}
		h.drawRounds(r, h.limit(can), allowed, opening)
		h.drawFinal(r, h.limit(can), allowed)
	}
	h.name = fmt.Sprintf("%d-%d", seed, number)
	return h
}

// openingOf returns the kind of the first event of a history, or nil. The kinds take turns, so that a short storm
// leaves out none.
func openingOf(seed uint64, number int, can abilities, control bool, allowed []*kind) *kind {
	roomy := history{primaries: 5, replicas: 2}
	if control {
		roomy.controllers = 1
	}
	possible := slices.DeleteFunc(slices.Clone(allowed),
		func(k *kind) bool { return k.class == final || !k.isPossible(&roomy, can) })
	if len(possible) == 0 {
		return nil
	}
	return possible[rand.New(rand.NewPCG(seed, 0)).Perm(len(possible))[number%len(possible)]]
}

func drawCluster(r *rand.Rand, can abilities, control bool) history {
	shape := shapes[r.IntN(len(shapes))]
	h := history{primaries: shape[0], replicas: shape[1], slots: slotsPerShard, keys: keysPerSlot,
		appendOnly: r.IntN(2) == 0 && can[canAppend], load: drawLoad(r, can),
		twoDatabases: r.IntN(4) == 0 && can[canSelect],
		threads:      r.IntN(optionOneIn) == 0 && can[canThread],
		secured:      r.IntN(optionOneIn) == 0 && can[canSecure] && !control,
		watched:      r.IntN(4) > 0 && can.all(canProxy, canReadBus)}
	if h.isLarge() {
		h.slots, h.twoDatabases, h.threads, h.secured, h.watched = 1, false, false, false, false
	}
	can = h.limit(can)
	for _, o := range slices.Concat(options, appendOptions) {
		if r.IntN(optionOneIn) == 0 && can[o.String()] && (h.appendOnly || slices.Contains(options, o)) {
			h.options = append(h.options, o)
		}
	}
	if control {
		h.controllers = []int{1, 1, 3}[r.IntN(3)]
	}
	return h
}

// isLarge reports whether the bus alone keeps a core busy if it passes the proxy, or is encrypted.
func (h *history) isLarge() bool { return h.primaries > 7 }

// limit returns the abilities that the history may use.
func (h *history) limit(can abilities) abilities {
	can = maps.Clone(can)
	if h.isLarge() {
		can[canProxy] = false
	}
	if slices.Contains(h.load, withFieldExpiries) && !can[syncsFieldExpiries] {
		can[channelOptions[0].String()] = false
	}
	return can
}

func (h *history) drawRounds(r *rand.Rand, can abilities, allowed []*kind, opening *kind) {
	var possible []*kind
	for _, k := range allowed {
		if k.class != final && k.isPossible(h, can) {
			possible = append(possible, slices.Repeat([]*kind{k}, k.weight)...)
		}
	}
	if len(possible) == 0 {
		return
	}
	on := []*kind{opening}
	for range 1 + r.IntN(mostKindsOn-1) {
		on = append(on, possible[r.IntN(len(possible))])
	}
	if h.primaries > 5 && slices.Contains(possible, primariesFail) { // that is what so many nodes are for
		on = []*kind{on[0], primariesFail}
	}
	for range 2 + r.IntN(mostRounds-2) {
		var round []event
		for range 1 + r.IntN(mostAtOnce) {
			e := event{kind: on[r.IntN(len(on))], shard: r.IntN(h.primaries), chance: r.Uint64()}
			if len(h.rounds)+len(round) == 0 {
				e.kind = opening
			}
			e.other = (e.shard + 1 + r.IntN(h.primaries-1)) % h.primaries
			if before := h.rounds; len(before) > 0 && r.IntN(2) == 0 { // hit a shard that has just changed
				last := before[len(before)-1][0]
				e.shard, e.other = last.other, last.shard
				if !last.kind.twoShards {
					e.shard, e.other = e.other, e.shard
				}
			}
			round = append(round, e)
		}
		h.rounds = append(h.rounds, h.compatible(round, can))
	}
	// Only a restart shows what the events have left in the files, above all in an append-only file.
	if slices.Contains(possible, allRestart) && (h.appendOnly || r.IntN(4) == 0) {
		h.rounds = append(h.rounds, []event{{kind: allRestart, other: 1, without: []string{"kill", "snapshot"}}})
	}
}

// drawFinal adds a last event, if one is possible. Half of the time it is the only one, so that a storm tries many.
func (h *history) drawFinal(r *rand.Rand, can abilities, allowed []*kind) {
	possible := slices.DeleteFunc(slices.Clone(allowed),
		func(k *kind) bool { return k.class != final || !k.isPossible(h, can) })
	if len(possible) == 0 {
		return
	}
	e := event{kind: possible[r.IntN(len(possible))], shard: r.IntN(h.primaries), chance: r.Uint64()}
	e.other = (e.shard + 1 + r.IntN(h.primaries-1)) % h.primaries
	if r.IntN(2) == 0 {
		h.rounds = nil
	}
	h.rounds = append(h.rounds, []event{e})
}

// compatible returns the events of a round that can happen together. It prefers the earlier ones.
func (h *history) compatible(round []event, can abilities) (kept []event) {
	for _, e := range round {
		if e.shard %= h.primaries; e.other%h.primaries == e.shard {
			e.other = e.shard + 1
		}
		e.other %= h.primaries
		outages := 0
		fits := e.kind.isPossible(h, can)
		for _, earlier := range kept {
			fits = fits && e.kind.class.goesWith(earlier.kind.class) &&
				!slices.ContainsFunc(e.shards(), func(s int) bool { return slices.Contains(earlier.shards(), s) })
			if earlier.kind.class == outage {
				outages++
			}
		}
		if fits && (e.kind.class != outage || outages < (h.primaries-1)/2) { // a majority stays
			kept = append(kept, e)
		}
	}
	return kept
}

func (e event) shards() []int {
	if e.kind.twoShards {
		return []int{e.shard, e.other}
	}
	return []int{e.shard}
}

// clone returns a copy that can be changed.
func (h history) clone() history {
	h.options, h.rounds = slices.Clone(h.options), slices.Clone(h.rounds)
	for i := range h.rounds {
		h.rounds[i] = slices.Clone(h.rounds[i])
	}
	return h
}
