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
