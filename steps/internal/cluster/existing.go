package cluster

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file handles clusters that the harness did not start. They are used as they are or, with --destructive, reset
// and formed again.

// otherShape is the reason for scenarios whose shape does not match the cluster.
var otherShape = reports.Lack{Of: reports.LackShape}

// adopt names the nodes of a formed cluster A, B, C in the order of their slots, replicas after their primaries. It
// changes nothing. A cluster of another shape does not fit the scenario.
func adopt(ctx context.Context, started target.Cluster, s catalogue.Shape, lacks map[string]string) (*Cluster, error) {
	c := &Cluster{Cluster: started, Shape: s, Missing: lacks}
	byID := map[string]*Member{}
	for _, n := range started.Nodes() {
		m := &Member{Node: n, Name: n.Name(), Access: access.Of(ctx)}
		if err := m.identify(ctx, c.Reading()); err != nil {
			return nil, err
		}
		if m.ID == "" {
			if _, err := c.View(ctx, m); err != nil {
				return nil, err
			}
		}
		byID[m.ID] = m
		c.Members = append(c.Members, m)
	}
	v, err := c.View(ctx, c.Members[0])
	if err != nil {
		return nil, err
	}
	c.Members = nil
	for i, l := range inOrder(v.Lines, s) {
		if m := byID[l.ID]; m != nil && i < s.Nodes() {
			m.Name = s.Names()[i]
			c.Members = append(c.Members, m)
		}
	}
	if len(byID) != s.Nodes() || len(c.Members) != s.Nodes() {
		has := fmt.Sprintf("%d nodes", len(byID))
		if down := len(v.Lines) - len(byID); down > 0 {
			has += fmt.Sprintf(" and %d that cannot be used", down)
		}
		return nil, &verdict.LackError{Lack: otherShape,
			Err: &verdict.Unsupported{Reason: fmt.Sprintf("the cluster has %s, the scenario begins with %d", has,
				s.Nodes())}}
	}
	if err := c.isHealthy(ctx); err != nil {
		return nil, &verdict.LackError{Lack: otherShape,
			Err: &verdict.Unsupported{Reason: "the scenario needs another cluster: " + err.Error()}}
	}
	return c, nil
}

// inOrder sorts lines like Shape.Names: primaries by their slots, then the first replica of each, the second of each,
// and last the nodes without slots.
func inOrder(lines []wire.NodeLine, s catalogue.Shape) []wire.NodeLine {
	var primaries, spares []wire.NodeLine
	replicas := map[string][]wire.NodeLine{}
	for _, l := range lines {
		switch {
		case l.HasFlag("slave"):
			replicas[l.PrimaryID] = append(replicas[l.PrimaryID], l)
		case l.SlotCount() > 0:
			primaries = append(primaries, l)
		default:
			spares = append(spares, l)
		}
	}
	slices.SortFunc(primaries, func(a, b wire.NodeLine) int { return a.Slots[0].From - b.Slots[0].From })
	ordered := slices.Clone(primaries)
	for r := range s.Replicas {
		for _, p := range primaries {
			if r < len(replicas[p.ID]) {
				ordered = append(ordered, replicas[p.ID][r])
			}
		}
	}
	return append(ordered, spares...)
}

// reset turns a cluster into unconnected nodes. It sends FLUSHALL to all of them first, because a primary with keys
// refuses CLUSTER RESET.
func reset(ctx context.Context, started target.Cluster, nodeTimeout time.Duration) error {
	for _, hard := range []bool{false, true} {
		for _, n := range started.Nodes() {
			m := &Member{Node: n, Name: n.Name(), Access: access.Of(ctx)}
			defer m.Disconnect()
			if _, err := m.Ask(ctx, "CONFIG", "SET", target.NodeTimeoutOption,
				strconv.FormatInt(nodeTimeout.Milliseconds(), 10)); err != nil {
				return err
			}
			if _, err := m.Ask(ctx, "FLUSHALL"); err != nil { // replicas refuse it; the reset deletes their keys
				return err
			}
			if !hard {
				continue
			}
			if err := m.ExpectOK(ctx, "CLUSTER", "RESET", "HARD"); err != nil {
				return err
			}
			_, _ = m.Ask(ctx, "FUNCTION", "FLUSH") // a server without the command has no functions
		}
	}
	return nil
}

// NodeTimeoutOf returns the cluster-node-timeout of a running node, or unknown.
func NodeTimeoutOf(ctx context.Context, n target.Node, unknown time.Duration) time.Duration {
	reply, err := target.Ask(ctx, n.Addr(), "CONFIG", "GET", target.NodeTimeoutOption)
	if err != nil {
		return unknown
	}
	value, _ := reply.Get(target.NodeTimeoutOption)
	millis, err := strconv.Atoi(value.Text)
	if err != nil {
		return unknown
	}
	return time.Duration(millis) * time.Millisecond
}
