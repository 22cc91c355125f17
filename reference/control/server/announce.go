package server

import (
	"context"
	"maps"
	"time"
)

// announcement is a connection to the target of a move, whose name has the id of the operation.
type announcement struct{ address, operation string }

// announce shows in CLIENT LIST of the targets which operations are running, so that clusterspec check and people can
// tell their open slots from abandoned ones. The connections end with the operation, or with this controller.
func (c *Controller) announce(ctx context.Context) {
	const refresh = time.Second // a target may restart or fail over
	open := map[announcement]*named{}
	for shown := (time.Time{}); ctx.Err() == nil; {
		wanted, changed := c.announcements()
		maps.DeleteFunc(open, func(a announcement, conn *named) bool {
			if !wanted[a] {
				conn.close(ctx)
			}
			return !wanted[a]
		})
		due := time.Since(shown) >= refresh
		for a := range wanted {
			if open[a] != nil && !due {
				continue
			}
			if open[a] == nil {
				open[a] = c.nodes.newNamed(endpoint{address: a.address}, "clusterspec-control:"+a.operation)
			}
			// the operation does not depend on it, so neither on the permission
			_ = open[a].show(ctx)
		}
		if due {
			shown = time.Now()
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
	for _, conn := range open {
		conn.close(ctx)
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
			if target := op.Target(seen, move); target != nil {
				wanted[announcement{target.Address, op.ID}] = true
			}
		}
	}
	return wanted, changed
}
