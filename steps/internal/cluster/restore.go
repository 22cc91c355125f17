package cluster

import (
	"context"
	"errors"

	"github.com/clusterspec/clusterspec/compose/faults"
)

// restore empties the cluster and checks that its configuration is unchanged.
func (c *Cluster) restore(ctx context.Context) error {
	restore := c.restoreSeveralNodes
	if c.Shape.Nodes() == 1 {
		restore = c.restoreSingleNode
	}
	if err := restore(ctx); err != nil || c.Has(KeyCounts) {
		return err
	}
	return c.flushUncounted(ctx)
}

func (c *Cluster) restoreSeveralNodes(ctx context.Context) error {
	if c.Faults != nil {
		c.Faults.Change((*faults.Rules).Heal)
		c.Faults.Log.Clear()
	}
	if len(c.Running()) != len(c.Members) {
		return errors.New("nodes are down")
	}
	if err := c.isHealthy(ctx); err != nil {
		return err
	}
	agreed, err := c.agreedConfig(ctx)
	if err != nil || agreed != c.formedConfig {
		return errors.Join(err, errors.New("the configuration has changed"))
	}
	for _, m := range c.Members[:c.Shape.Primaries] {
		if err := m.ExpectOK(ctx, "FLUSHALL"); err != nil {
			return err
		}
	}
	for _, m := range c.Members {
		m.WasDown = false
	}
	return c.await(ctx, c.isEmpty)
}

func (c *Cluster) isEmpty(ctx context.Context) error {
	for _, m := range c.Members {
		if err := m.isEmpty(ctx); err != nil {
			return err
		}
	}
	return nil
}
