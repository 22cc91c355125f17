package server

import (
	"context"
	"maps"
	"time"

	"github.com/redis/go-redis/v9"
)

// announcement is a connection to the target of a move, whose name has the id of the operation.
type announcement struct{ address, operation string }

// announce shows in CLIENT LIST of the targets which operations are running, so that clusterspec check and people can
// tell their open slots from abandoned ones. The connections end with the operation, or with this controller.
func (c *Controller) announce(ctx context.Context) {
	const refresh = time.Second // a target may restart or fail over
	open := map[announcement]*redis.Client{}
	for named := (time.Time{}); ctx.Err() == nil; {
		wanted, changed := c.announcements()
		maps.DeleteFunc(open, func(a announcement, client *redis.Client) bool {
			if !wanted[a] {
				client.Close()
			}
			return !wanted[a]
		})
		due := time.Since(named) >= refresh
		for a := range wanted {
			if open[a] != nil && !due {
				continue
			}
			if open[a] == nil {
				options := *c.nodes.client(endpoint{address: a.address}).Options()
				options.PoolSize, options.ReadTimeout = 1, lookTimeout
				open[a] = redis.NewClient(&options)
			}
			// the operation does not depend on it, so neither on the permission
			_ = open[a].Do(ctx, "CLIENT", "SETNAME", "clusterspec-control:"+a.operation).Err()
		}
		if due {
			named = time.Now()
		}
		var again <-chan time.Time // nil: wait for the journal to change
		if len(wanted) > 0 {
			again = time.After(refresh)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-again:
		}
	}
	for _, client := range open {
		client.Close()
	}
}

// announcements returns those that are due while this controller is the leader, and a channel that is closed at the
// next change.
func (c *Controller) announcements() (map[announcement]bool, <-chan struct{}) {
	operations, changed := c.agreement.operations()
	wanted, seen := map[announcement]bool{}, c.nodes.last()
	if id, _ := memberID(c.config.ID); c.agreement.leader.Load() != id {
		return wanted, changed
	}
	for _, op := range operations {
		if !op.State.Active() {
			continue
		}
		for _, move := range op.Moves {
			if target := seen.Acting(move.Shard); target != nil {
				wanted[announcement{target.Address, op.ID}] = true
			}
		}
	}
	return wanted, changed
}
