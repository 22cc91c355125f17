// Package invariant checks what must hold after every scenario, whatever it is about.
package invariant

import (
	"errors"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// rule is what must hold, with the id by which reports and known bugs refer to it.
type rule struct{ id, text string }

var ruleWrites = rule{"no-lost-write", "no acknowledged write is lost"}

// invariants has each rule, and the function that checks it.
var invariants = []struct {
	rule
	holds func(*world.World) error
}{
	{rule{"one-vote", "a node votes once in an epoch"}, certainly(noDoubleVote)},
	{rule{"nodes-agree", "the nodes agree with each other and with their nodes.conf"}, nodesAgree},
	{ruleAnswers, answersAgree},
	{rule{"epochs-rise", "epochs never decrease"}, certainly(epochsNeverDecrease)},
	{ruleWrites, noLostWrites},
	{rule{"data-agrees", "each key is on the owner of its slot, and the same on its replicas"}, dataAgrees},
}

// certainly marks the violations of a rule that holds however slow the machine is.
func certainly(holds func(*world.World) error) func(*world.World) error {
	return func(w *world.World) error { return verdict.With(verdict.Detail{Certain: true}, holds(w)) }
}

// Check returns the first broken invariant.
func Check(w *world.World) error {
	if w.Cluster == nil {
		return nil
	}
	if err := NoCrash(w); err != nil {
		return err
	}
	for _, i := range invariants {
		if err := i.holds(w); err != nil {
			return breaking(i.rule, err)
		}
	}
	if w.Lookout != nil {
		return w.Lookout.Review()
	}
	return nil
}

// breaking adds its rule to a violation.
func breaking(r rule, err error) error {
	if broken := (*verdict.Violation)(nil); errors.As(err, &broken) {
		broken.Rule, broken.RuleID = r.text, r.id
	}
	return err
}

// NoCrash checks that no node has logged a crash or has ended without a reason.
func NoCrash(w *world.World) error {
	for _, m := range w.Cluster.Members {
		if err := m.Crash(); err != nil {
			return err
		}
	}
	return nil
}

// noDoubleVote checks the votes that puppets and the proxy have seen.
func noDoubleVote(w *world.World) error {
	if !w.Cluster.Has(cluster.Elections) {
		return nil
	}
	logs := map[string]*bus.Log{}
	if w.Cluster.Faults != nil {
		logs["a node"] = &w.Cluster.Faults.Log
	}
	for name, p := range w.Puppets {
		logs["puppet "+name] = &p.Log
	}
	for to, log := range logs {
		if voter, epoch, found := log.DoubleVote(); found {
			name := w.Cluster.NameOf(voter)
			return verdict.Violated(name, "node %s voted more than once in epoch %d, seen on the way to %s", name,
				epoch, to)
		}
	}
	return nil
}
