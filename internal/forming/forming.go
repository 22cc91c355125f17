// Package forming makes a cluster of new nodes, for benchmarks and for `cluster start --target`. Scenarios have their
// own way, which judges each reply.
package forming

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Form sets epochs and slots, introduces the nodes, and assigns replicas, as an administrator would. It returns when
// all nodes are ready. There is a part for each node.
func Form(ctx context.Context, c target.Cluster, parts []target.Part) error {
	f := former{c.Nodes(), parts}
	steps := []func(context.Context, int) error{f.prepare, f.meet, polled(f.knowsAll), f.replicate, polled(f.isReady)}
	if target.IsGiven(c) {
		steps = steps[len(steps)-1:]
	}
	for _, step := range steps {
		for i := range f.nodes {
			if err := step(ctx, i); err != nil {
				return err
			}
		}
	}
	return nil
}

// former has the steps of forming, each for the node at an index.
type former struct {
	nodes []target.Node
	parts []target.Part
}

func polled(check func(context.Context, int) error) func(context.Context, int) error {
	return func(ctx context.Context, i int) error {
		return Poll(ctx, func(ctx context.Context) error { return check(ctx, i) })
	}
}

func (f former) do(ctx context.Context, i int, args ...string) error {
	_, err := Text(ctx, f.nodes[i].Addr(), args...)
	return err
}

// SkipSyncDelay makes a node start snapshots for its replicas at once, if it has that option.
func SkipSyncDelay(ctx context.Context, n target.Node) {
	_, _ = target.Ask(ctx, n.Addr(), "CONFIG", "SET", "repl-diskless-sync-delay", "0")
}

// AddSlots returns the command ADDSLOTS, which every version knows.
func AddSlots(r wire.SlotRange) []string {
	args := []string{"CLUSTER", "ADDSLOTS"}
	for slot := r.From; slot <= r.To; slot++ {
		args = append(args, strconv.Itoa(slot))
	}
	return args
}

func (f former) prepare(ctx context.Context, i int) error {
	SkipSyncDelay(ctx, f.nodes[i])
	if err := f.do(ctx, i, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1)); err != nil {
		return err
	}
	for _, slots := range f.parts[i].Slots {
		if err := f.do(ctx, i, AddSlots(slots)...); err != nil {
			return err
		}
	}
	return nil
}

// meet introduces a node to those before it.
func (f former) meet(ctx context.Context, i int) error {
	for _, other := range f.nodes[:i] {
		if err := f.do(ctx, i, meetCommand(other)...); err != nil {
			return err
		}
	}
	return nil
}

func meetCommand(n target.Node) []string {
	host, port, _ := net.SplitHostPort(n.Addr())
	args := []string{"CLUSTER", "MEET", host, port}
	if port != strconv.Itoa(n.BusPort()-target.BusPortOffset) {
		args = append(args, strconv.Itoa(n.BusPort()))
	}
	return args
}

// knowsAll returns an error unless a node knows all others. On a busy machine a handshake can time out, and nodes do
// not try again, so it repeats the introduction when none is going on.
func (f former) knowsAll(ctx context.Context, i int) error {
	text, err := Text(ctx, f.nodes[i].Addr(), "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	lines, err := wire.Lenient.Nodes(text)
	if err != nil {
		return err
	}
	isMeeting := slices.ContainsFunc(lines, func(l wire.NodeLine) bool { return l.HasFlag("handshake") })
	if len(lines) == len(f.nodes) && !isMeeting {
		return nil
	}
	for _, other := range f.nodes {
		isIt := func(l wire.NodeLine) bool { return l.BusPort == other.BusPort() }
		if !isMeeting && other != f.nodes[i] && !slices.ContainsFunc(lines, isIt) {
			if err := f.do(ctx, i, meetCommand(other)...); err != nil {
				return err
			}
		}
	}
	return fmt.Errorf("%s does not know all %d nodes", f.nodes[i].Addr(), len(f.nodes))
}

func (f former) replicate(ctx context.Context, i int) error {
	primary := slices.IndexFunc(f.nodes, func(n target.Node) bool { return n.Name() == f.parts[i].ReplicaOf })
	if primary < 0 {
		return nil
	}
	id, err := Text(ctx, f.nodes[primary].Addr(), "CLUSTER", "MYID")
	if err != nil {
		return err
	}
	return f.do(ctx, i, "CLUSTER", "REPLICATE", id)
}

// isReady returns why a node is not ready.
func (f former) isReady(ctx context.Context, i int) error {
	primaries, replicas, addr := 0, 0, f.nodes[i].Addr()
	for _, p := range f.parts {
		if len(p.Slots) > 0 {
			primaries++
		} else if p.ReplicaOf == f.nodes[i].Name() {
			replicas++
		}
	}
	text, err := Text(ctx, addr, "CLUSTER", "INFO")
	if err != nil {
		return err
	}
	if info := wire.ParseInfo(text); info["cluster_state"] != "ok" || info["cluster_size"] != strconv.Itoa(primaries) {
		return fmt.Errorf("%s has cluster_state %q and cluster_size %q", addr, info["cluster_state"],
			info["cluster_size"])
	}
	if text, err = Text(ctx, addr, "INFO", "replication"); err != nil {
		return err
	}
	switch info := wire.ParseInfo(text); {
	case info["role"] == "slave" && info["master_link_status"] != "up":
		return fmt.Errorf("the replica %s has no link to its primary", addr)
	case info["role"] == "master" && info["connected_slaves"] != strconv.Itoa(replicas):
		return fmt.Errorf("the primary %s has %s replicas of %d", addr, info["connected_slaves"], replicas)
	}
	return nil
}
