package cluster

import (
	"context"
	"time"
)

// This file handles static clusters: their nodes get the topology when they start, and not by commands.

// viewsLimit is how long the nodes of a static cluster may take to show their topology in CLUSTER NODES. After that,
// only the keys that they serve are checked.
const viewsLimit = 2 * time.Second

// awaitStatic waits until a static cluster serves its slots.
func (c *Cluster) awaitStatic(ctx context.Context) error {
	if err := c.await(ctx, c.servesKeys); err != nil {
		return err
	}
	if c.Shape.Alone {
		return c.settle(ctx)
	}
	bounded, cancel := context.WithTimeout(ctx, viewsLimit)
	defer cancel()
	if _, err := c.View(ctx, c.Members[0]); err == nil && c.settle(bounded) == nil {
		return nil
	}
	c.keysOnly = true
	return ctx.Err()
}
