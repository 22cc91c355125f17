package steps

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// This file forms a cluster as an administrator does: assign epochs and slots, MEET, REPLICATE, and wait until all
// nodes agree.

// formingTimeouts is how many node timeouts a cluster may take to form, and formingFloor the least time it gets.
// Whatever the node timeout, Redis delays a primary's first service by two seconds and may take seconds to start the
// first snapshot.
const (
	formingTimeouts = 15
	formingFloor    = 30 * time.Second
)

// timeToForm returns how long a cluster may take to form.
func (o *Options) timeToForm(nodeTimeout time.Duration) time.Duration {
	return cmp.Or(o.formLimit, max(formingFloor, formingTimeouts*nodeTimeout))
}

// form makes one healthy cluster from nodes that know only themselves.
func (c *cluster) form(ctx context.Context) error {
	if target.IsGiven(c.Cluster) {
		return c.awaitStatic(ctx)
	}
	if c.shape.Alone {
		return c.formSingleNode(ctx)
	}
	for _, step := range []func(context.Context) error{c.setEpochs, c.assignSlots, c.meet, c.replicate} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if err := c.settle(ctx); err != nil {
		return err
	}
	return c.awaitShards(ctx)
}

// disableSyncDelay makes primaries start snapshots for replicas at once. Servers without this option are used as they
// are.
func (c *cluster) disableSyncDelay(ctx context.Context) error {
	for _, m := range c.members {
		if _, err := m.askWithin(ctx, setupLimit, "CONFIG", "SET", "repl-diskless-sync-delay", "0"); err != nil {
			return err
		}
	}
	return nil
}

// setEpochs gives every node its own config epoch, as redis-cli does, so that there are no collisions to resolve. A
// server without the command resolves them itself, or has no epochs.
func (c *cluster) setEpochs(ctx context.Context) error {
	for i, m := range c.members {
		err := m.expectOK(ctx, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if isMissingCommand(err) {
			c.noEpochs = true
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) assignSlots(ctx context.Context) error {
	for i, m := range c.members[:c.shape.Primaries] {
		own := c.shape.Slots(i)
		request := append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(own.From, own.To)...)
		if err := m.expectOK(ctx, request...); err != nil {
			return err
		}
	}
	return nil
}

// meetRetry is how long nodes may take to know each other before CLUSTER MEET is repeated. On a busy machine a
// handshake can time out, and nodes do not retry it.
const meetRetry = 5 * time.Second

// meet introduces every node to every other, which is faster than gossip.
func (c *cluster) meet(ctx context.Context) error {
	for {
		if err := c.introduce(ctx); err != nil {
			return err
		}
		bounded, cancel := context.WithTimeout(ctx, meetRetry)
		err := c.await(bounded, func(ctx context.Context) error { return c.eachView(ctx, (*view).problem) })
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// introduce sends CLUSTER MEET for each pair of nodes of which one does not list the other. The node that lacks the
// other must send the MEET: after a handshake that timed out on one side only, the other side knows its peer already
// and would do nothing.
func (c *cluster) introduce(ctx context.Context) error {
	views := make([]*view, len(c.members))
	for i, m := range c.members {
		var err error
		if views[i], err = c.view(ctx, m); err != nil {
			return err
		}
	}
	for i, a := range c.members {
		for j, b := range c.members[:i] {
			var err error
			switch {
			case views[i].state(b.name) == "unknown":
				err = a.expectOK(ctx, b.meetArgs()...)
			case views[j].state(a.name) == "unknown":
				err = b.expectOK(ctx, a.meetArgs()...)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *cluster) replicate(ctx context.Context) error {
	for _, m := range c.members {
		if primary := c.member(c.shape.PrimaryOf(m.name)); primary != nil {
			if err := m.expectOK(ctx, "CLUSTER", "REPLICATE", primary.id); err != nil {
				return err
			}
		}
	}
	return nil
}

// settle waits until all nodes are healthy and agree, and saves their configuration.
func (c *cluster) settle(ctx context.Context) error {
	return c.await(ctx, func(ctx context.Context) (err error) {
		if err = c.isHealthy(ctx); err == nil {
			c.formedConfig, err = c.agreedConfig(ctx)
		}
		return err
	})
}

// shardsLimit is how long to wait for replicas to appear in the shards of their primaries.
const shardsLimit = 5 * time.Second

// awaitShards waits until every node shows each replica in the shard of its primary. Redis since 7.2 and Valkey need a
// round of pings for that, and a node that is killed earlier refuses to load its own nodes.conf (docs/versions.md). If
// it never happens, the scenarios report it.
func (c *cluster) awaitShards(ctx context.Context) error {
	if c.shape.Replicas == 0 {
		return nil
	}
	bounded, cancel := context.WithTimeout(ctx, shardsLimit)
	defer cancel()
	_ = c.await(bounded, func(ctx context.Context) error {
		for _, m := range c.members {
			shards, err := m.ask(ctx, "CLUSTER", "SHARDS")
			if err != nil {
				return err
			}
			if len(shards.Items) > c.shape.Primaries+c.shape.Spares {
				return fmt.Errorf("%s tells of %d shards", m.name, len(shards.Items))
			}
		}
		return nil
	})
	return ctx.Err()
}

// await polls until holds returns nil. If ctx ends first, it returns the last error.
func (c *cluster) await(ctx context.Context, holds func(context.Context) error) error {
	for began := time.Now(); ; {
		err := holds(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the cluster did not form in time: %w", err)
		case <-time.After(nextPoll(time.Since(began))):
		}
	}
}

// slotArgs lists each slot, since servers before 7.0 do not accept ranges.
func slotArgs(from, to int) []string {
	args := make([]string, 0, max(0, to-from+1))
	for slot := from; slot <= to; slot++ {
		args = append(args, strconv.Itoa(slot))
	}
	return args
}
