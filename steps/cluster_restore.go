package steps

import (
	"context"
	"errors"

	"github.com/clusterspec/clusterspec/compose/faults"
)

// restore empties the cluster and checks that its configuration is unchanged.
func (c *cluster) restore(ctx context.Context) error {
	if c.shape.Nodes() == 1 {
		return c.restoreSingleNode(ctx)
	}
	if c.faults != nil {
		c.faults.Change((*faults.Rules).Heal)
		c.faults.Log.Clear()
	}
	if len(c.running()) != len(c.members) {
		return errors.New("nodes are down")
	}
	if err := c.isHealthy(ctx); err != nil {
		return err
	}
	agreed, err := c.agreedConfig(ctx)
	if err != nil || agreed != c.formedConfig {
		return errors.Join(err, errors.New("the configuration has changed"))
	}
	for _, m := range c.members[:c.shape.Primaries] {
		if err := m.expectOK(ctx, "FLUSHALL"); err != nil {
			return err
		}
	}
	for _, m := range c.members {
		m.wasDown = false
	}
	return c.await(ctx, c.isEmpty)
}

func (c *cluster) isEmpty(ctx context.Context) error {
	for _, m := range c.members {
		if err := m.isEmpty(ctx); err != nil {
			return err
		}
	}
	return nil
}
