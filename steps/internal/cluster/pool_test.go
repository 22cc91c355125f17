package cluster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// countingTarget counts the clusters that are started.
type countingTarget struct {
	target.Target
	started atomic.Int32
}

func (c *countingTarget) Start(ctx context.Context, t target.Topology) (target.Cluster, error) {
	c.started.Add(1)
	return c.Target.Start(ctx, t)
}

// TestPoolSharesClusters expects that short scenarios wait for the clusters of others, and that one that is interrupted
// takes none with it.
func TestPoolSharesClusters(t *testing.T) {
	const scenarios = 60
	shape := catalogue.Shape{Primaries: 1, Alone: true}
	var all catalogue.Catalogue
	for range scenarios {
		all = append(all, &catalogue.Scenario{Shape: shape})
	}
	of := &countingTarget{Target: embedded.New()}
	// The time between two starts is a part of the node timeout. It is long, so that a slow machine starts no more.
	p := NewPool(PoolOptions{Target: of, NodeTimeout: time.Minute, FormLimit: time.Minute}, all)
	defer p.Close()

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := p.Take(interrupted, shape); !errors.Is(err, verdict.ErrInterrupted) {
		t.Errorf("got %v, want %v", err, verdict.ErrInterrupted)
	}
	var running sync.WaitGroup
	for range scenarios - 1 {
		running.Go(func() {
			c, err := p.Take(t.Context(), shape)
			if err != nil {
				t.Error(err)
				return
			}
			p.GiveBack(c, true, nil)
		})
	}
	running.Wait()
	if n := of.started.Load(); n >= scenarios/2 {
		t.Errorf("%d clusters were started for %d scenarios", n, scenarios)
	}
}

// TestPoolGivesUpLargerShapes expects that no cluster is tried that includes one that does not form.
func TestPoolGivesUpLargerShapes(t *testing.T) {
	p := NewPool(PoolOptions{}, nil)
	p.count(catalogue.Shape{Primaries: 3}, nil)
	for range maxFailures {
		p.count(catalogue.Shape{Primaries: 1, Replicas: 1}, &verdict.FormError{Err: errors.New("no replica")})
	}
	for s, want := range map[catalogue.Shape]bool{
		{Primaries: 3, Replicas: 1, Demands: catalogue.Demands{Managed: true}}: true,
		{Primaries: 1, Replicas: 2}: true, {Primaries: 4}: false, {Strangers: 2}: false,
	} {
		if err := p.whyHopeless(s); (err != nil) != want {
			t.Errorf("%+v: %v", s, err)
		}
	}
}

func TestFormingIsStuckOnlyWithoutChange(t *testing.T) {
	for problem, want := range map[string]bool{"A does not know B": true, "B does not know A": false} {
		p := formProgress{patience: time.Minute, problem: "A does not know B", since: time.Now().Add(-time.Hour)}
		if got := p.note(errors.New(problem)); got != want {
			t.Errorf("%s: stuck is %t", problem, got)
		}
	}
}
