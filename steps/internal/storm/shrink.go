package storm

import (
	"cmp"
	"context"
	"slices"
)

// shrink looks for smaller histories that fail for the same cause, until it finds none or ctx ends. The smallest
// candidates are tried first, several at once. The finding is confirmed, so a stall no longer excuses a failure.
func (s *search) shrink(ctx context.Context, failed *outcome, smaller func(*outcome)) {
	tried := map[string]bool{}
	for {
		candidates := slices.DeleteFunc(candidatesFor(failed.script),
			func(c *script) bool { return tried[c.feature("")] })
		if len(candidates) == 0 || ctx.Err() != nil {
			return
		}
		candidates = candidates[:min(len(candidates), s.Parallel)]
		outcomes := atOnce(candidates, func(c *script) *outcome { return s.play(ctx, c, false) })
		found := slices.IndexFunc(outcomes, func(o *outcome) bool { return o.fails(failed.cause) })
		for _, c := range candidates {
			tried[c.feature("")] = true
		}
		if found >= 0 {
			failed = outcomes[found]
			smaller(failed)
		}
	}
}

// size orders scripts: by steps, then by nodes, keys and what else they need.
func (s *script) size() []int {
	return []int{len(s.lines), s.shape().Nodes(), s.slots * s.keys, len(s.needs) + s.controllers, len(s.with())}
}

// candidatesFor returns the different scripts that are smaller than s, the smallest first.
func candidatesFor(s *script) (all []*script) {
	seen := map[string]bool{}
	for _, h := range slices.Concat(withFewerEvents(s.history), simplified(s)) {
		h.rounds = slices.DeleteFunc(h.rounds, func(round []event) bool { return len(h.compatible(round, s.can)) == 0 })
		c := write(h, s.can)
		if text := c.feature(""); len(h.rounds) > 0 && !seen[text] && slices.Compare(c.size(), s.size()) < 0 {
			seen[text], all = true, append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b *script) int { return slices.Compare(a.size(), b.size()) })
	return all
}

// withFewerEvents returns histories without one event or round, and those with only one event of the last round, alone
// or after one other.
func withFewerEvents(h history) (all []history) {
	with := func(rounds ...[]event) {
		c := h
		c.rounds = rounds
		all = append(all, c.clone())
	}
	last := len(h.rounds) - 1
	for _, e := range h.rounds[last] {
		with([]event{e})
		for _, earlier := range slices.Concat(h.rounds[:last]...) {
			with([]event{earlier}, []event{e})
		}
	}
	for i, round := range h.rounds {
		with(slices.Delete(h.clone().rounds, i, i+1)...)
		for j := range round {
			rounds := h.clone().rounds
			rounds[i] = slices.Delete(rounds[i], j, j+1)
			with(rounds...)
		}
	}
	return all
}

// simplified returns histories with the same events, and a simpler cluster, load or detail.
func simplified(s *script) (all []history) {
	without := func(details ...string) func(*history) {
		return func(h *history) {
			for _, round := range h.rounds {
				for i := range round {
					round[i].without = slices.Concat(round[i].without, details)
				}
			}
		}
	}
	usual := []func(*history){
		func(h *history) { h.options = nil },
		func(h *history) { h.primaries = 3 },
		func(h *history) { h.replicas = min(h.replicas, 1) },
		func(h *history) { h.controllers = min(h.controllers, 1) },
		func(h *history) { h.slots = 1 },
		func(h *history) { h.keys = 1 },
		func(h *history) { h.load = nil },
		func(h *history) { h.twoDatabases = false },
		func(h *history) { h.threads = false },
		func(h *history) { h.secured = false },
		without(s.details...),
	}
	changes := append(slices.Clone(usual),
		func(h *history) { // most often, none of them matters
			for _, change := range usual {
				change(h)
			}
		},
		func(h *history) { h.primaries = min(h.primaries, 5) },
		func(h *history) { h.watched = false },
		func(h *history) { h.replicas = 0 },
		func(h *history) { h.appendOnly = false },
		func(h *history) { h.controllers = 0 },
		func(h *history) { h.keys = cmp.Or(h.keys/2, 1) },
	)
	changes = append(changes, lighterLoads(s.load)...)
	for _, detail := range s.details {
		changes = append(changes, without(detail))
	}
	for i := range s.options {
		changes = append(changes, func(h *history) { h.options = slices.Delete(h.options, i, i+1) })
	}
	for _, change := range changes {
		h := s.clone()
		change(&h)
		all = append(all, h)
	}
	return all
}
