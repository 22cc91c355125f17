package cluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file forms a cluster as an administrator does: assign epochs and slots, MEET, REPLICATE, and wait until all
// nodes agree.

// form makes one healthy cluster from nodes that know only themselves.
func (c *Cluster) form(ctx context.Context) error {
	if target.IsGiven(c.Cluster) {
		return c.awaitStatic(ctx)
	}
	if c.Shape.Alone {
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
func (c *Cluster) disableSyncDelay(ctx context.Context) error {
	for _, m := range c.Members {
		if _, err := m.AskWithin(ctx, SetupLimit, "CONFIG", "SET", "repl-diskless-sync-delay", "0"); err != nil {
			return err
		}
	}
	return nil
}

// setEpochs gives every node its own config epoch, as redis-cli does, so that there are no collisions to resolve. A
// server without the command resolves them itself, or has no epochs.
func (c *Cluster) setEpochs(ctx context.Context) error {
	for i, m := range c.Members {
		err := m.ExpectOK(ctx, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if verdict.IsMissingCommand(err) {
			c.NoEpochs = true
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) assignSlots(ctx context.Context) error {
	for i, m := range c.Members[:c.Shape.Primaries] {
		own := c.Shape.Slots(i)
		request := append([]string{"CLUSTER", "ADDSLOTS"}, SlotArgs(own.From, own.To)...)
		if err := m.ExpectOK(ctx, request...); err != nil {
			return err
		}
	}
	return nil
}

// meetRetry is how long nodes may take to know each other before CLUSTER MEET is repeated. On a busy machine a
// handshake can time out, and nodes do not retry it.
const meetRetry = 5 * time.Second

// meet introduces every node to every other, which is faster than gossip.
func (c *Cluster) meet(ctx context.Context) error {
	for {
		if err := c.introduce(ctx); err != nil {
			return err
		}
		bounded, cancel := context.WithTimeout(ctx, meetRetry)
		err := c.await(bounded, func(ctx context.Context) error { return c.eachView(ctx, (*View).problem) })
		cancel()
		if err == nil || ctx.Err() != nil || c.progress.isStuck() {
			return err
		}
	}
}

// introduce sends CLUSTER MEET for each pair of nodes of which one does not list the other. The node that lacks the
// other must send the MEET: after a handshake that timed out on one side only, the other side knows its peer already
// and would do nothing.
func (c *Cluster) introduce(ctx context.Context) error {
	views := make([]*View, len(c.Members))
	for i, m := range c.Members {
		var err error
		if views[i], err = c.View(ctx, m); err != nil {
			return err
		}
	}
	for i, a := range c.Members {
		for j, b := range c.Members[:i] {
			var err error
			switch {
			case views[i].State(b.Name) == "unknown":
				err = a.ExpectOK(ctx, b.MeetArgs()...)
			case views[j].State(a.Name) == "unknown":
				err = b.ExpectOK(ctx, a.MeetArgs()...)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Cluster) replicate(ctx context.Context) error {
	for _, m := range c.Members {
		if primary := c.Member(c.Shape.PrimaryOf(m.Name)); primary != nil {
			if err := m.ExpectOK(ctx, "CLUSTER", "REPLICATE", primary.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// settle waits until all nodes are healthy and agree, and saves their configuration.
func (c *Cluster) settle(ctx context.Context) error {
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
// round of pings for that, and a node that is killed earlier refuses to load its own nodes.conf
// (docs/generated/versions.md). If it never happens, the scenarios report it.
func (c *Cluster) awaitShards(ctx context.Context) error {
	if c.Shape.Replicas == 0 {
		return nil
	}
	bounded, cancel := context.WithTimeout(ctx, shardsLimit)
	defer cancel()
	_ = c.await(bounded, func(ctx context.Context) error {
		for _, m := range c.Members {
			shards, err := m.Ask(ctx, "CLUSTER", "SHARDS")
			if err != nil {
				return err
			}
			if len(shards.Items) > c.Shape.Primaries+c.Shape.Spares {
				return fmt.Errorf("%s lists %d shards", m.Name, len(shards.Items))
			}
		}
		return nil
	})
	return ctx.Err()
}

// await polls until holds returns nil. If ctx ends first, or nothing changes any more, it returns the last error.
func (c *Cluster) await(ctx context.Context, holds func(context.Context) error) error {
	for began := time.Now(); ; {
		err := holds(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil && c.progress.note(err) {
			return fmt.Errorf("%w, and nothing has changed for %s: %w", verdict.ErrNotFormed, c.progress.patience, err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w in time: %w", verdict.ErrNotFormed, err)
		case <-time.After(NextPoll(time.Since(began))):
		}
	}
}

// formProgress notices that a forming cluster has the same problem for a long time.
type formProgress struct {
	patience time.Duration // 0: unlimited
	problem  string
	since    time.Time
}

// note records the current problem, and reports whether the cluster is stuck. A late reply may be due to the machine.
func (p *formProgress) note(problem error) bool {
	if problem.Error() != p.problem || target.TimedOut(problem) {
		p.problem, p.since = problem.Error(), time.Now()
	}
	return p.isStuck()
}

func (p *formProgress) isStuck() bool {
	return p.patience > 0 && p.problem != "" && time.Since(p.since) > p.patience
}

// SlotArgs lists each slot, since servers before 7.0 do not accept ranges.
func SlotArgs(from, to int) []string {
	args := make([]string, 0, max(0, to-from+1))
	for slot := from; slot <= to; slot++ {
		args = append(args, strconv.Itoa(slot))
	}
	return args
}
