// Package invariant checks what must hold after every scenario, whatever it is about.
package invariant

import (
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// invariants has what must hold, and the function that checks it.
var invariants = []struct {
	rule  string
	holds func(*world.World) error
}{
	{"no node crashes", NoCrash},
	{"a node votes once in an epoch", noDoubleVote},
	{"the nodes agree with each other and with their nodes.conf", nodesAgree},
	{ruleAnswers, answersAgree},
	{"epochs never decrease", epochsNeverDecrease},
	{"no acknowledged write is lost", noLostWrites},
	{"each key is on the owner of its slot, and the same on its replicas", dataAgrees},
}

// Check returns the first broken invariant.
func Check(w *world.World) error {
	if w.Cluster == nil {
		return nil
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
func breaking(rule string, err error) error {
	if broken := (*verdict.Violation)(nil); errors.As(err, &broken) {
		broken.Rule = rule
	}
	return err
}

// NoCrash checks that no node has logged a crash.
func NoCrash(w *world.World) error {
	for _, m := range w.Cluster.Members {
		reader, ok := m.Node.(target.LogReader)
		if !ok {
			continue
		}
		text, err := reader.Log()
		if err != nil {
			return fmt.Errorf("reading the log of node %s: %w", m.Name, err)
		}
		if crash := cluster.CrashIn(strings.TrimPrefix(text, m.ExcusedLog)); crash != nil {
			return verdict.Violated(m.Name, "node %s logged %q", m.Name, crash.Cause)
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
