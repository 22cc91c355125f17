//go:build unix

package server

import (
	"context"
	"maps"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
)

// forecast holds the rule to its predictions: from a cluster at rest until the next failure, a node only changes its
// role or drops a key after the rule has said that it may.
type forecast struct {
	turn         chan struct{} // guards the other fields, also while nodes are asked in virtual time
	start        state         // nil while the cluster may change by itself
	roles, drops set           // ids
}

// withForecast returns the context for a controller whose predictions are checked.
func (p *play) withForecast(ctx context.Context) context.Context {
	f := &p.forecast
	f.turn, f.roles, f.drops = make(chan struct{}, 1), set{}, set{}
	return context.WithValue(ctx, reactionWatcher{}, func(reaction rule.Reaction) {
		defer f.lock()()
		roles, drops := setOf(reaction.Roles), setOf(reaction.Drops)
		if len(roles.without(f.roles))+len(drops.without(f.drops)) > 0 {
			p.checkForecast()
			p.note("the rule expects that %v may change roles, and %v may drop keys", reaction.Roles, reaction.Drops)
			maps.Copy(f.roles, roles)
			maps.Copy(f.drops, drops)
		}
	})
}

func (f *forecast) lock() (unlock func()) {
	f.turn <- struct{}{}
	return func() { <-f.turn }
}

func setOf(list []string) set {
	s := set{}
	for _, item := range list {
		s[item] = true
	}
	return s
}

// beginForecast takes the cluster's present state as the start. The steps of a running operation may yet take effect.
func (p *play) beginForecast() {
	f := &p.forecast
	defer f.lock()()
	p.checkForecast()
	if f.start = p.observe(); !p.wasBusy {
		f.roles, f.drops = set{}, set{}
	}
}

func (p *play) endForecast() {
	defer p.forecast.lock()()
	p.checkForecast()
	p.forecast.start = nil
}

func (p *play) checkForecast() {
	f := &p.forecast
	if f.start == nil {
		return
	}
	for name, now := range p.observe() {
		before := f.start[name]
		if before == nil {
			continue
		}
		if now.Primary != before.Primary && !f.roles[now.ID] {
			p.fault("the rule has not foreseen that the primary of %s changes from %q to %q", name, before.primary,
				now.primary)
		}
		if dropped := before.keys.without(now.keys); len(dropped) > 0 && !f.drops[now.ID] {
			p.fault("the rule has not foreseen that %s drops %d keys", name, len(dropped))
		}
	}
}
