// Package invariant checks what must hold after every scenario, whatever it is about.
package invariant

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Check returns the first broken invariant.
func Check(w *world.World) error {
	if w.Cluster == nil {
		return nil
	}
	for _, holds := range []func(*world.World) error{NoCrash, noDoubleVote, nodesAgree, answersAgree,
		epochsNeverDecrease, noLostWrites, dataAgrees} {
		if err := holds(w); err != nil {
			return err
		}
	}
	return nil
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
		if line := cluster.CrashIn(strings.TrimPrefix(text, m.ExcusedLog)); line != "" {
			return verdict.Violated(m.Name, "node %s logged %q", m.Name, strings.TrimSpace(line))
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
