package storm

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// The states that a storm counts.
const (
	unplannedFailover = "unplanned failover"
	plannedFailover   = "planned failover"
	openSlotFailover  = "failover with an open slot"
	primaryRestarted  = "restart of a primary from its files"
	tornWrite         = "kill in the middle of a write to disk"
	slotMoved         = "slot moved under load"
	asked             = "client redirected by ASK"
	clusterDown       = "client refused by CLUSTERDOWN"
	trapped           = "kill at an observed moment"
	severalFail       = "failure of several shards at once"
	allowedLoss       = "loss that the protocol allows"
)

// States returns the states of Result.Reached, in the order of reports.
func States() []string {
	return []string{unplannedFailover, plannedFailover, openSlotFailover, primaryRestarted, tornWrite, slotMoved, asked,
		clusterDown, allowedLoss, trapped, severalFail}
}

// round has what has happened since the last audit. At its beginning, all writes are on every replica and disk.
type round struct {
	shards     [][]*machine // each with its primary first
	owners     map[int]*machine
	burstUntil time.Duration
	isOver     bool // the clients pause
	reached    map[string]bool

	successor *machine                   // of a planned failover
	deposed   map[*machine]int           // how often the shard of a node had an unplanned failover
	unsynced  map[*machine]time.Duration // a node may have lost what it acknowledged after this time
	// unguarded is a slot whose move was disturbed, or -1. Its keys are new to the target, whatever their age.
	unguarded int
	trap      *trap    // nil: none is set
	newcomer  *machine // has been reset
}

func (r *round) shardOf(m *machine) []*machine {
	return r.shards[slices.IndexFunc(r.shards, func(s []*machine) bool { return slices.Contains(s, m) })]
}

// reach counts a state, once in a round.
func (w *world) reach(state string) {
	if !w.round.reached[state] {
		w.round.reached[state] = true
		w.result.Reached[state]++
	}
}

// promoted records that a replica has become a primary.
func (w *world) promoted(m *machine) {
	w.note("node %s takes over", m.name)
	if w.round.unguarded >= 0 {
		w.reach(openSlotFailover)
	}
	if m == w.round.successor {
		w.round.successor = nil
		w.reach(plannedFailover)
		return
	}
	w.reach(unplannedFailover)
	for _, member := range w.round.shardOf(m) {
		w.round.deposed[member]++
	}
}

// beginRound reads the roles of a healthy cluster, and lets the clients write.
func (w *world) beginRound() {
	r := round{owners: map[int]*machine{}, reached: map[string]bool{}, deposed: map[*machine]int{},
		unsynced: map[*machine]time.Duration{}, unguarded: -1}
	lines := w.view(w.machines[0])
	for _, primary := range w.machines {
		if primary.isReplica {
			continue
		}
		shard := []*machine{primary}
		for _, l := range lines {
			if l.primary == primary.id {
				shard = append(shard, w.withID(l.id))
			}
			for _, c := range w.clients {
				if l.id == primary.id && l.owns(c.slot) {
					r.owners[c.slot] = primary
				}
			}
		}
		r.shards = append(r.shards, shard)
	}
	w.round = r
	for _, c := range w.clients {
		c.plan()
	}
}

// demandService waits until every client has a write acknowledged.
func (w *world) demandService() {
	since := w.Now
	w.demand("every slot is served", func() string {
		if i := slices.IndexFunc(w.clients, func(c *client) bool { return c.servedAt < since }); i >= 0 {
			return fmt.Sprint("no write to slot ", w.clients[i].slot, " has been acknowledged")
		}
		return ""
	})
}

// startAll starts the nodes that are down.
func (w *world) startAll() {
	for _, m := range w.machines {
		if !m.Up {
			w.note("node %s starts", m.name)
			m.start()
		}
	}
}

// audit ends all faults, waits for the cluster, and checks every key.
func (w *world) audit() {
	w.round.trap = nil
	w.heal()
	w.startAll()
	w.demand("the nodes agree", w.disagreement)
	w.demandService()
	w.round.isOver = true
	w.Pass(nodeTimeout + time.Second) // the last requests end, and append-only files are synced
	w.demand("the nodes agree", w.disagreement)
	w.demand("replicas have the keys of their primaries", w.lag)
	keys := 0
	for _, c := range w.clients {
		owner := w.ownerOf(c.slot)
		if !slices.Contains(w.round.shardOf(w.round.owners[c.slot]), owner) {
			w.reach(slotMoved)
		}
		for _, k := range c.keys {
			keys += w.auditKey(c, k, owner)
		}
	}
	for _, m := range w.machines {
		if !m.isReplica {
			keys -= w.insist(m, "DBSIZE").number()
		}
	}
	if keys != 0 {
		fail("primaries have only the keys of their slots", "they have %d keys more", -keys)
	}
	w.deleteKey()
}

// auditKey checks a list and its counter, and returns how many of the two exist.
func (w *world) auditKey(c *client, k *key, owner *machine) (exist int) {
	var got []int
	for _, item := range w.insist(owner, "LRANGE", k.name, "0", "-1").items {
		got = append(got, item.number())
	}
	if len(slices.Compact(slices.Sorted(slices.Values(got)))) != len(got) {
		fail("no write takes effect twice", "%s has %v", k.name, got)
	}
	// The second of two failovers may elect a node that has not caught up since the first.
	isSafe := c.slot != w.round.unguarded && w.round.deposed[w.round.owners[c.slot]] < 2
	w.compare(k, got, isSafe)
	k.before, k.writes, exist = got, nil, min(1, len(got))
	if k.counter == "" {
		return exist
	}
	counter := w.insist(owner, "GET", k.counter)
	if counter.number() != len(got) && isSafe {
		fail("a transaction takes effect as a whole", "%s has %d elements, and its counter is %q", k.name, len(got),
			counter.text)
	} else if counter.number() != len(got) {
		counter = w.insist(owner, "SET", k.counter, strconv.Itoa(len(got)))
	}
	return exist + min(1, len(counter.text))
}

// compare checks a list against the writes of the round.
func (w *world) compare(k *key, got []int, isSafe bool) {
	const kept = "an acknowledged write is lost only where the protocol allows it"
	var want []int
	expect := func(value int, mayLose bool, source string) {
		if slices.Contains(got, value) {
			want = append(want, value)
			return
		} else if isSafe && !mayLose {
			fail(kept, "%s lacks %d, %s", k.name, value, source)
		}
		w.result.Lost++
		w.reach(allowedLoss)
	}
	for _, value := range k.before {
		expect(value, false, "which the last audit has read")
	}
	rest := slices.Clone(got)
	for _, x := range k.writes {
		if x.by == nil { // it may have been executed after later ones
			rest = slices.DeleteFunc(rest, func(value int) bool { return value == x.value })
			continue
		}
		w.result.Acknowledged++
		since, hasLost := w.round.unsynced[x.by]
		expect(x.value, w.round.deposed[x.by] > 0 && !x.replicated || hasLost && x.at >= since,
			fmt.Sprintf("which node %s acknowledged at %.3f s", x.by.name, x.at.Seconds()))
	}
	if isSafe && !slices.Equal(rest, want) {
		fail("a list has its writes in order, and none that was refused or deleted", "%s has %v instead of %v", k.name,
			rest, want)
	}
}

// deleteKey deletes a list, so that a later audit can see it come back.
func (w *world) deleteKey() {
	c := w.clients[w.choice.IntN(len(w.clients))]
	k, owner := c.keys[w.choice.IntN(len(c.keys))], w.ownerOf(c.slot)
	w.insist(owner, "DEL", k.name)
	k.before = nil
	if k.counter != "" {
		w.insist(owner, "DEL", k.counter)
	}
	w.Pass(unsyncedFor)
	w.demand("replicas have the keys of their primaries", w.lag)
}
