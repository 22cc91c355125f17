package growth

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
)

// loadDuration is the measuring time for each number of connections.
const loadDuration = 1500 * time.Millisecond

// minConnectionsForMemory is the least number of connections whose memory can be measured.
const minConnectionsForMemory = 100

// byConnections measures the cost of a request for a growing number of busy connections.
func byConnections(sizes []int) sweep {
	return sweep{
		name: "connections", x: "connections", sizes: sizes,
		costs: []result.Growth{
			{ID: "connections/cpu", Title: "processor time of the server for a GET",
				Unit: "ns", Note: "closed loop, one request at a time on each connection"},
			{ID: "connections/p99", Title: "latency of a GET, p99", Unit: "ns"},
			{ID: "connections/memory", Title: "resident memory of a busy connection",
				Unit: "bytes", Note: "too small to measure with few connections"},
		},
		at: loadFrom,
	}
}

// loadFrom loads one node from a number of connections.
func loadFrom(ctx context.Context, s *subject, connections int) ([]float64, error) {
	const keys = 10_000
	fresh := s.server == nil
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	g, err := load.Open(ctx, load.Config{
		Addrs: s.server.Addrs, Connections: connections, Pipeline: 1, Seed: s.seed,
		Workload: load.Workload{ReadShare: 1, Keys: keys,
			ValueBytes: valueBytes, Distribution: load.DistributionUniform},
	})
	if err != nil {
		return nil, err
	}
	defer g.Close()
	if fresh { // keys would count as memory of the connections
		if err := g.Fill(ctx); err != nil {
			return nil, err
		}
		if s.bare, err = rig.Resident(s.server.PID(0)); err != nil {
			return nil, err
		}
	}
	before, err := s.server.CPU()()
	if err != nil {
		return nil, err
	}
	sample := load.NewSample()
	g.Run(ctx, loadDuration, nil, sample)
	after, err := s.server.CPU()()
	if err != nil {
		return nil, err
	}
	if sample.Failed() > 0 || sample.Answered() == 0 {
		return nil, fmt.Errorf("%d of %d requests failed", sample.Failed(), sample.Sent)
	}
	full, err := rig.Resident(s.server.PID(0))
	memory := math.NaN()
	if grown := full - s.bare; grown > 0 && connections >= minConnectionsForMemory {
		memory = float64(grown) / float64(connections)
	}
	return []float64{float64(after-before) / float64(sample.Answered()), float64(sample.Latency.ValueAtQuantile(99)),
		memory}, err
}
