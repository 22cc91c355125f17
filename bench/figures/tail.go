package figures

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
)

// tailSlice is the length of a slice: a p99.9 needs longer ones than a median.
const tailSlice = 500 * time.Millisecond

// tails compare the p99.9 in two situations: SETs over two million keys, which show the effects of memory management;
// and single requests at half of the base's maximal rate, which show rare pauses that a closed loop would hide.
var tails = []group{
	{
		name: "tail-set", optional: true, trials: 20, estimate: 15 * time.Second,
		figures: []result.Figure{{ID: "tail/set-p16", Title: "p99.9 of SET, pipeline 16, 2 million keys", Unit: "ns"}},
		own: func(ctx context.Context, o Options) ([]subject, error) {
			return openTails(ctx, o, tailLoad(0, 16, 2_000_000), false)
		},
	},
	{
		name: "tail-get", optional: true, trials: 20, estimate: 15 * time.Second,
		figures: []result.Figure{{ID: "tail/get-p1-open", Title: "p99.9 of GET at half the base's rate", Unit: "ns"}},
		own: func(ctx context.Context, o Options) ([]subject, error) {
			return openTails(ctx, o, tailLoad(1, 1, 100_000), true)
		},
	},
}

func tailLoad(reads float64, pipeline, keys int) load.Config {
	return load.Config{Connections: loadConnections, Pipeline: pipeline,
		Workload: load.Workload{ReadShare: reads, Keys: keys, ValueBytes: 64, Distribution: load.DistributionUniform}}
}

// tail is a node with its load generator.
type tail struct {
	server    *rig.Server
	generator *load.Generator
	arrivals  *arrivals // nil: a closed loop
	round     int
}

// openTails starts a node for each target, the base twice, and fills them with keys.
func openTails(ctx context.Context, o Options, config load.Config, isOpenLoop bool) (subjects []subject, err error) {
	var shared *arrivals
	for i, spec := range append([]string{o.Targets[0]}, o.Targets...) {
		s, err := rig.StartNode(ctx, spec, false)
		if err != nil {
			return subjects, err
		}
		t := &tail{server: s}
		subjects = append(subjects, t)
		if err := fill(s.Within(ctx), s.Addrs, config.Workload.Keys, config.Workload.ValueBytes); err != nil {
			return subjects, err
		}
		config.Addrs, config.Seed = s.Addrs, o.Seed+uint64(i)
		if t.generator, err = load.Open(s.Within(ctx), config); err != nil {
			return subjects, fmt.Errorf("loading %s: %w", s.Name, err)
		}
		if isOpenLoop && i == 0 {
			shared = &arrivals{base: t.generator, seed: o.Seed}
		}
		t.arrivals = shared
	}
	return subjects, nil
}

func (t *tail) name() string { return t.server.Name }

func (t *tail) close() (err error) {
	if t.generator != nil {
		err = t.generator.Close()
	}
	return errors.Join(err, t.server.Close())
}

func (t *tail) trial(ctx context.Context) ([]float64, error) {
	var pacer pace.Pacer
	if t.arrivals != nil {
		t.round++
		pacer = t.arrivals.in(ctx, t.round)
	}
	sample := load.NewSample()
	t.generator.Run(ctx, tailSlice, pacer, sample)
	if sample.Failed() > 0 {
		return nil, fmt.Errorf("%d requests failed: %v", sample.Failed(), sample.Errors)
	}
	return []float64{float64(sample.Latency.ValueAtQuantile(99.9))}, nil
}

// arrivals are the same for all servers in a round, at half the rate that the base has just reached in a closed loop.
type arrivals struct {
	base  *load.Generator
	seed  uint64
	round int
	pacer pace.Pacer
}

func (a *arrivals) in(ctx context.Context, round int) pace.Pacer {
	if round != a.round {
		sample := load.NewSample()
		a.base.Run(ctx, tailSlice, nil, sample)
		a.round, a.pacer = round, pace.Poisson{PerSecond: sample.Rate() / 2, Seed: a.seed + uint64(round)}
	}
	return a.pacer
}
