package steps

import (
	"context"
	"time"
)

// viewsLimit is how long nodes that were given their topology may take to show all of it in CLUSTER NODES. After
// that they are judged only by which keys they serve.
const viewsLimit = 2 * time.Second

// awaitGiven waits until a target that was given its topology has formed the cluster by itself.
func (c *cluster) awaitGiven(ctx context.Context) error {
	if err := c.await(ctx, c.servesKeys); err != nil {
		return err
	}
	if c.shape.Alone {
		return c.settle(ctx)
	}
	patience, cancel := context.WithTimeout(ctx, viewsLimit)
	defer cancel()
	if _, err := c.view(ctx, c.members[0]); err == nil && c.settle(patience) == nil {
		return nil
	}
	c.keysOnly = true
	return ctx.Err()
}
