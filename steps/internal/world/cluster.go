package world

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// giveBackCluster returns the cluster to the pool, which reuses it only if the scenario has left no trace on it.
func (w *World) giveBackCluster() {
	w.Pool.GiveBack(w.Cluster, w.Reusable && !w.Trace.HasLastingChange(), w.Scenario)
}

// TakeCluster gives the scenario a healthy cluster of the shape.
func (w *World) TakeCluster(s catalogue.Shape) (err error) {
	s.Demands = w.Scenario.Shape.Demands
	if w.Cluster != nil { // from the background of the feature
		w.giveBackCluster()
	}
	if w.Shares {
		return w.shareCluster(s)
	}
	w.Cluster, err = w.Pool.Take(w.Ctx, s)
	if err == nil {
		w.allowShutdown()
		w.Ctx = secure.With(w.Ctx, w.Cluster.Kit)
		err = w.requireAtomicOnAllNodes()
	}
	if err == nil {
		err = w.awaitSecret()
	}
	if forming := (*verdict.FormError)(nil); errors.As(err, &forming) {
		w.failedForming = forming.Recording
	}
	w.began = time.Now()
	if err == nil {
		w.startRecording()
	}
	return err
}

// shareCluster runs the scenario on a cluster that others use too.
func (w *World) shareCluster(s catalogue.Shape) (err error) {
	if w.Cluster, err = w.Pool.Share(w.Ctx, s, w.Scenario.Harmless()); err != nil {
		return err
	}
	w.began, w.Ctx = time.Now(), wire.Through(w.Ctx, w.Cluster.Shared.NewTranslator)
	w.startRecording()
	return nil
}

// requireAtomicOnAllNodes checks every node of a mixed cluster if a controller chooses the nodes of an atomic
// migration. Scenarios that name the two nodes check only those.
func (w *World) requireAtomicOnAllNodes() error {
	if w.Pool.Target.Kind() != "mix" || !slices.Contains(w.Scenario.Needs, cluster.AtomicMoves) ||
		!slices.Contains(w.Scenario.Needs, "controller") {
		return nil
	}
	for _, m := range w.Cluster.Members {
		if reason := cluster.AtomicMissing(w.Ctx, m.Node); reason != "" {
			return &verdict.LackError{Lack: reports.Lack{Of: reports.LackVersion, Name: cluster.AtomicSince},
				Err: &verdict.Unsupported{Reason: "node " + m.Name + ": " + reason}}
		}
	}
	return nil
}

// AtomicTimeouts is how many node timeouts an undisturbed atomic migration may take.
const AtomicTimeouts = 10

// awaitSecret waits until all nodes that have an internal secret have the same one. Nodes of Redis 8 use it to
// authenticate to each other, and agree on it over the bus shortly after the cluster has formed.
func (w *World) awaitSecret() error {
	if !slices.Contains(w.Scenario.Needs, cluster.AtomicMoves) {
		return nil
	}
	return w.Within(AtomicTimeouts, func() error {
		secrets := map[string]string{}
		for _, m := range w.Cluster.Members {
			if reply, err := m.Ask(w.Ctx, "DEBUG", "INTERNAL_SECRET"); err == nil && !reply.IsError() {
				secrets[reply.String()] = m.Name
			}
		}
		if len(secrets) > 1 {
			return &verdict.Failure{Got: fmt.Sprint(secrets), Want: []string{"the same internal secret on all nodes"}}
		}
		return nil
	})
}
