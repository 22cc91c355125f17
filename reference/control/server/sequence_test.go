//go:build unix

package server

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var (
	pairsOneIn  = flag.Uint("pairs-one-in", 100, "TestSequencePairs tries one in so many pairs")
	firstSeed   = flag.Uint64("seed", 1, "the first seed of TestSequenceRandom")
	searchFor   = flag.Duration("for", 0, "how long TestSequenceRandom searches; 0: a few sequences")
	program     = flag.String("server", "", "a server program for the sequences; empty: the reference in virtual time")
	showStories = flag.Bool("stories", false, "log what happens in each sequence, also if it passes")
)

var (
	bareShard = shape{slots: 1, replicas: [4]int{0, 2, 1, 0}, files: true, elections: true,
		migration: true, eager: true}
	twoReplicas = shape{slots: 3, replicas: [4]int{2, 1, 1, 0}, elections: true, migration: true}
	noElections = shape{slots: 1, replicas: [4]int{1, 2, 1, 0}, files: true, migration: true, eager: true}
	noReplica   = shape{slots: 1, replicas: [4]int{0, 1, 0, 0}, files: true, eager: true}
	oneReplica  = shape{slots: 1, replicas: [4]int{1, 0, 1, 0}, files: true, migration: true}
	noReactions = shape{slots: 1, replicas: [4]int{1, 1, 0, 1}}
)

// TestSequencePairs tries every pair of operations and failures on four shapes. docs/control.md says what is checked.
func TestSequencePairs(t *testing.T) {
	oneIn := uint32(max(1, *pairsOneIn))
	if testing.Short() {
		oneIn *= 10
	}
	x := newExplorer(t, *program)
	for i, s := range []shape{bareShard, twoReplicas, noElections, noReactions} {
		fitting := s.fitting(actions)
		for _, first := range fitting {
			t.Run(fmt.Sprint(i, "/", first.name), func(t *testing.T) {
				t.Parallel()
				for _, second := range fitting {
					q := sequence{shape: s, seed: 1, events: []event{{action: first}, {action: second}}}
					// After a refused request, the second event meets the cluster as if it were the first.
					if hash(q.String())%oneIn == 0 {
						t.Run(second.name, func(t *testing.T) {
							if x.outcomeOf(t, q.upTo(1)).changed {
								x.judge(t, q)
							}
						})
					}
				}
			})
		}
	}
}

// TestSequenceRandom tries three to five events on any shape. Some come before the cluster is at rest.
func TestSequenceRandom(t *testing.T) {
	const few = 10
	x, end := newExplorer(t, *program), time.Now().Add(*searchFor)
	var tried atomic.Uint64
	var workers sync.WaitGroup
	for range flag.Lookup("test.parallel").Value.(flag.Getter).Get().(int) {
		workers.Go(func() {
			for n := tried.Add(1); n <= few || time.Now().Before(end); n = tried.Add(1) {
				seed := *firstSeed + n - 1
				t.Run(fmt.Sprint(seed), func(t *testing.T) { x.judge(t, randomSequence(seed)) })
			}
		})
	}
	workers.Wait()
}

// hazards are sequences in which an operation can lose keys, or a repair can get stuck. None has to lose any.
var hazards = map[string]sequence{
	"rollback of a failed move":      bareShard.with("fail to move slots of B to E", "rollback"),
	"last slot of an importing node": noElections.with("hold a slot of B at A", "move A's slots to B"),
	"swap of a last slot":            noElections.with("swap slots of A and B"),
	"replica for a dead primary":     bareShard.with("A dies", "give B1 to A"),
	"primary dies before the sync":   bareShard.with("A and B delay synchronizations", "give B1 to A", "A dies"),
	"failover to foreign keys":       noReplica.with("B1 joins A, which dies first", "force failover of B1"),
	"advice for foreign keys":        noElections.with("B1 joins A, which dies first", "follow check"),
	"election of foreign keys":       noReplica.with("B1 joins A, which dies first", "allow elections"),
	"restart loses the memory limit": twoReplicas.with("the memory limit is raised at run time only", "restart"),
	"restart loses the user":         twoReplicas.with("the user exists at run time only", "restart"),
	"failover to little memory":      twoReplicas.with("A1 has little memory", "planned failover of A1"),
	"force beside a serving primary": twoReplicas.with("A shuts the controller out", "force failover of A1"),
	"replica of a target moves on": noElections.with("hold a slot of B at A", "give A1 to B",
		"B dies", "force failover of A1"),
	"serving node given up":       bareShard.with("A shuts the controller out", "give up A, and assign its slots"),
	"new replica of a target":     bareShard.with("fail to move slots of B to A", "give B1 to A", "A dies"),
	"target dies while it holds":  twoReplicas.with("hold a slot of B at A", "A dies"),
	"forced failover of a target": noElections.with("hold a slot of B at A", "A dies", "force failover of A1"),
	"replica of a drained primary": oneReplica.with("A and B delay synchronizations", "move A's slots to B",
		"B dies", "takeover failover of A1", "follow check"),
	"replica of a replica":         noReactions.with("give E to A", "move A's slots to B"),
	"replica of a removed primary": oneReplica.with("A dies", "A1 dies", "give up A, and assign its slots"),
	"late forced failover":         twoReplicas.with("planned failover of A1", "force failover of A1"),
	"dead target without slots":    bareShard.with("hold A's slots at E", "E dies", "cancel", "cancel", "remove E"),
	"two replicas without files":   twoReplicas.with("A1 and B1 lose their files"),
	"promise without elections":    noElections.with("A dies"),
}

func TestSequenceHazards(t *testing.T) {
	x := newExplorer(t, *program)
	for name, q := range hazards {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x.expectNoLoss(t, q)
		})
	}
}

func (s shape) fitting(all []*action) []*action {
	return slices.DeleteFunc(slices.Clone(all), func(a *action) bool { return !a.fits(s) })
}

func (s shape) with(names ...string) sequence {
	q := sequence{shape: s, seed: 1}
	for _, name := range names {
		at := slices.IndexFunc(actions, func(a *action) bool { return a.name == name })
		q.events = append(q.events, event{action: actions[at]})
	}
	return q
}

func randomSequence(seed uint64) sequence {
	r := rand.New(rand.NewPCG(seed, 0))
	q := sequence{seed: seed, shape: shape{slots: 1 + 2*r.IntN(2),
		replicas: [4]int{r.IntN(3), 1 + r.IntN(2), r.IntN(2), r.IntN(4) / 3},
		files:    r.IntN(3) > 0, elections: r.IntN(2) > 0, migration: r.IntN(4) > 0, eager: r.IntN(3) == 0}}
	for i := range 3 + r.IntN(3) {
		groups := [][]*action{moves, outages, harms, changes, changes}
		if i == 0 {
			groups = [][]*action{moves, moves, outages, harms, changes}
		} else if slices.Contains(moves, q.events[0].action) {
			groups = append(groups, steering, steering, outages)
		} else if q.events[i-1].kind == requested {
			groups = append(groups, steering)
		}
		fitting := q.fitting(groups[r.IntN(len(groups))])
		e := event{action: fitting[r.IntN(len(fitting))]}
		if r.IntN(3) == 0 {
			e.haste = time.Millisecond << r.IntN(13)
		}
		q.events = append(q.events, e)
	}
	return q
}
