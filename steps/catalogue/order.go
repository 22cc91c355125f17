package catalogue

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"slices"
)

// Shuffled returns a random order that depends on the seed.
func (all Catalogue) Shuffled(seed uint64) Catalogue {
	order := slices.Clone(all)
	r := rand.New(rand.NewPCG(seed, 0))
	r.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return order
}

// LongestFirst returns the order in which a run ends soonest: a long scenario at the end would leave processors idle.
// Scenarios of equal length keep their order, since one can often reuse the cluster of the last.
func (all Catalogue) LongestFirst() Catalogue {
	order := slices.Clone(all)
	slices.SortStableFunc(order, func(a, b *Scenario) int { return cmp.Compare(b.waiting(), a.waiting()) })
	return order
}

// ByShape keeps the order of the files but groups scenarios that begin with the same cluster.
func (all Catalogue) ByShape() Catalogue {
	first := map[Shape]int{}
	for i, s := range all {
		if _, seen := first[s.Shape]; !seen {
			first[s.Shape] = i
		}
	}
	order := slices.Clone(all)
	slices.SortStableFunc(order, func(a, b *Scenario) int { return cmp.Compare(first[a.Shape], first[b.Shape]) })
	return order
}

// Cost estimates how long a scenario takes with its cluster, in tenths of a node timeout.
func (s *Scenario) Cost() int { return 2 + 2*s.Shape.Nodes() + s.waiting() }

// waitingTime matches how long a step waits.
var waitingTime = regexp.MustCompile(`\b(for|within) (\d+) node timeouts?`)

// waiting estimates how long a scenario waits, in tenths of a node timeout. Steps with "for" always wait for all of it,
// steps with "within" rarely.
func (s *Scenario) waiting() (tenths int) {
	if slices.Contains(s.Tags, "@slow") {
		tenths = 50
	}
	for _, step := range s.Steps {
		for _, m := range waitingTime.FindAllStringSubmatch(step, -1) {
			n := count(m[2])
			if m[1] == "for" {
				n *= 10
			}
			tenths += n
		}
	}
	return tenths
}
