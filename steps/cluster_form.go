package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// This file forms a cluster as an administrator does: assign epochs and slots, MEET, REPLICATE, and wait until all
// nodes agree.

// pollInterval is the time between two attempts while the suite waits for something, at first.
const pollInterval = 25 * time.Millisecond

// nextPoll returns the time to the next attempt. What has taken long is asked for less often, since every answer costs
// the nodes processor time.
func nextPoll(waited time.Duration) time.Duration {
	const part, longest = 10, 4 * pollInterval
	return min(max(pollInterval, waited/part), longest)
}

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
		return c.awaitGiven(ctx)
	}
	if c.shape.Alone {
		return c.serveAlone(ctx)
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
		if _, err := m.askWithin(ctx, demandLimit, "CONFIG", "SET", "repl-diskless-sync-delay", "0"); err != nil {
			return err
		}
	}
	return nil
}

// setEpochs gives every node its own config epoch, as redis-cli does, so that there are no collisions to resolve. A
// server without the command resolves them itself, or has no epochs.
func (c *cluster) setEpochs(ctx context.Context) error {
	for i, m := range c.members {
		err := m.demand(ctx, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if isMissingCommand(err) {
			c.epochless = true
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
		if err := m.demand(ctx, append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(own.From, own.To)...)...); err != nil {
			return err
		}
	}
	return nil
}

// meetRetry is how long nodes may take to know each other before CLUSTER MEET is repeated. On a busy machine a
// handshake can time out, and nodes do not retry it.
const meetRetry = 5 * time.Second

// meet introduces every node to every other. Gossip would do the same, but slower.
func (c *cluster) meet(ctx context.Context) error {
	for {
		if err := c.introduce(ctx); err != nil {
			return err
		}
		patience, cancel := context.WithTimeout(ctx, meetRetry)
		err := c.await(patience, func(ctx context.Context) error { return c.eachView(ctx, (*view).problem) })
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
				err = a.demand(ctx, b.meetArgs()...)
			case views[j].state(a.name) == "unknown":
				err = b.demand(ctx, a.meetArgs()...)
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
			if err := m.demand(ctx, "CLUSTER", "REPLICATE", primary.id); err != nil {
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
			c.formed, err = c.agreedConfig(ctx)
		}
		return err
	})
}

// shardsLimit is how long replicas may appear in other shards than their primaries before the cluster is used
// anyway.
const shardsLimit = 5 * time.Second

// awaitShards waits until every node shows each replica in the shard of its primary. Redis since 7.2 and Valkey need a
// round of pings for that, and a node that is killed earlier refuses to load its own nodes.conf (docs/versions.md). If
// it never happens, the scenarios report it.
func (c *cluster) awaitShards(ctx context.Context) error {
	if c.shape.Replicas == 0 {
		return nil
	}
	patience, cancel := context.WithTimeout(ctx, shardsLimit)
	defer cancel()
	_ = c.await(patience, func(ctx context.Context) error {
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

// isHealthy returns the first problem of the cluster.
func (c *cluster) isHealthy(ctx context.Context) error {
	if c.shape.Alone || c.keysOnly {
		return c.servesKeys(ctx)
	}
	if err := c.eachView(ctx, (*view).problem); err != nil {
		return err
	}
	if err := c.eachView(ctx, c.shapeProblem); err != nil {
		return err
	}
	for _, m := range c.members {
		if err := m.isServing(ctx); err != nil {
			return err
		}
	}
	return nil
}

// shapeProblem says where a view differs from the requested shape, or returns "".
func (c *cluster) shapeProblem(v *view) string {
	for i, m := range c.members {
		role, slots := "primary", ""
		if i < c.shape.Primaries {
			slots = c.shape.Slots(i).String()
		}
		if primary := c.shape.PrimaryOf(m.name); primary != "" {
			role = "replica of " + primary
		}
		if v.role(m.name) != role || v.slotsOf(m.name) != slots {
			return fmt.Sprintf("%s says %s is a %s with slots %q, and it should be a %s with slots %q",
				v.of.name, m.name, v.role(m.name), v.slotsOf(m.name), role, slots)
		}
	}
	return ""
}

// hasOtherRoles reports whether replicas have taken over since the cluster was formed, which happens if the machine
// stalls while the cluster is idle.
func (c *cluster) hasOtherRoles(ctx context.Context, within time.Duration) bool {
	if c.shape.Alone || c.keysOnly || c.shape.Replicas == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return c.eachView(ctx, c.shapeProblem) != nil
}

// isServing returns why a node is not ready.
func (m *member) isServing(ctx context.Context) error {
	info, err := m.info(ctx, "CLUSTER", "INFO")
	if err != nil {
		return err
	}
	if info["cluster_state"] != "ok" {
		return fmt.Errorf("%s reports cluster_state %q", m.name, info["cluster_state"])
	}
	replication, err := m.info(ctx, "INFO", "replication")
	if err != nil && !isMissingCommand(err) {
		return err
	}
	if replication["role"] == "slave" && replication["master_link_status"] != "up" {
		return fmt.Errorf("%s is a replica whose link to its primary is %q", m.name, replication["master_link_status"])
	}
	return nil
}

// agreedConfig returns the configuration of all nodes, with epochs, or an error if they differ.
func (c *cluster) agreedConfig(ctx context.Context) (string, error) {
	agreed := ""
	if c.shape.Alone {
		return c.ownConfig(ctx), nil
	}
	err := c.eachView(ctx, func(v *view) string {
		own := v.configuration() + v.epochs()
		if agreed == "" {
			agreed = own
		}
		if own != agreed {
			return fmt.Sprintf("%s says\n%s\nand %s says\n%s", v.of.name, own, c.members[0].name, agreed)
		}
		return ""
	})
	if c.keysOnly {
		return "", nil
	}
	return agreed, err
}

// eachView returns the first problem in the view of any node.
func (c *cluster) eachView(ctx context.Context, trouble func(*view) string) error {
	for _, m := range c.members {
		v, err := c.view(ctx, m)
		if err != nil {
			return err
		}
		if text := trouble(v); text != "" {
			return errors.New(text)
		}
	}
	return nil
}

// await polls until holds returns nil or ctx ends; then it returns the last error.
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
