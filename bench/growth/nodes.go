package growth

import (
	"context"
	"errors"
	"time"

	"github.com/clusterspec/clusterspec/bench/internal/usage"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
)

const (
	// nodesTimeout is cluster-node-timeout. A node pings every other one at least twice in this time.
	nodesTimeout = 5 * time.Second
	// idleDuration is how long each idle cluster is observed.
	idleDuration = 5 * time.Second
)

// byNodes measures the cost of the cluster bus for each node of an idle cluster of primaries.
func byNodes(sizes []int) sweep {
	return sweep{
		name: "nodes", x: "nodes", sizes: sizes,
		costs: []result.Growth{
			{ID: "nodes/bus-bytes", Title: "bytes per second that a node sends on the cluster bus", Unit: "bytes",
				Note: "an idle cluster of primaries, node timeout 5 s; payload, from the kernel's counters of the " +
					"bus connections"},
			{ID: "nodes/cpu", Title: "processor time per second of a node in an idle cluster", Unit: "ns",
				Note: "simulated nodes make no system calls, which take most of a real node's time"},
		},
		at: watchIdle,
	}
}

// watchIdle forms a cluster and observes it.
func watchIdle(ctx context.Context, s *subject, nodes int) (_ []float64, err error) {
	server, err := rig.StartCluster(ctx, s.spec, rig.Shape{Primaries: nodes, NodeTimeout: nodesTimeout})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	s.name = server.Name
	all := func(int) bool { return true }
	before, err := usage.Read(server, all)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case <-time.After(idleDuration):
	}
	after, err := usage.Read(server, all)
	if err != nil {
		return nil, err
	}
	nodeSeconds := time.Since(begun).Seconds() * float64(nodes)
	bytes, cpu := after.Since(before)
	return []float64{float64(bytes) / nodeSeconds, float64(cpu) / nodeSeconds}, nil
}
