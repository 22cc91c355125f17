// Package change measures what clients notice while a cluster changes. Reads and writes arrive in an open loop while
// slots move, a primary is killed, its replica takes over, the old primary returns, and all nodes are restarted one by
// one. Latencies, errors and outages are recorded on the same clock as these events. It also measures how
// clusters recover from the loss of a zone.
package change

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
)

// Options configure a measurement.
type Options struct {
	Targets []string
	Seed    uint64
	// RatePerSecond is the request rate, with nine reads for each write.
	RatePerSecond float64
	// NodeTimeout is cluster-node-timeout, which determines how fast a failure is detected.
	NodeTimeout time.Duration
	// Steady is the pause between changes.
	Steady time.Duration
	// ZoneShards are the sizes of the clusters that lose a zone. 0 stands for as many shards as the machine holds.
	ZoneShards []int
	// ZoneTrials is the number of clusters of each size and target; 0: no zone is lost.
	ZoneTrials int
	// ZoneFor leaves out the rounds of trials that would end after this time, except the first of each size; 0: none.
	ZoneFor time.Duration
	// ZoneOnly leaves out the timeline.
	ZoneOnly bool
}

// DefaultOptions are a moderate load, since the topic is pauses, not throughput.
func DefaultOptions() Options {
	return Options{Seed: 1, RatePerSecond: 2000, NodeTimeout: 2 * time.Second, Steady: 3 * time.Second,
		ZoneShards: []int{6, 30, 0}, ZoneTrials: 3}
}

// Validate checks the options.
func (o Options) Validate() error {
	if _, err := pace.New("poisson", o.RatePerSecond, o.Seed); err != nil {
		return err
	}
	if o.NodeTimeout < minNodeTimeout || o.Steady < time.Second {
		return fmt.Errorf("node timeout %v, pause between changes %v: use at least %v and 1s", o.NodeTimeout,
			o.Steady, minNodeTimeout)
	}
	return o.validateZone()
}

const minNodeTimeout = 200 * time.Millisecond

// Estimate is the approximate duration.
func (o Options) Estimate() time.Duration {
	const forming, rolling = 6 * time.Second, 15 * time.Second
	each := o.estimateZone()
	if !o.ZoneOnly {
		each += forming + rolling + 7*o.Steady + 4*o.NodeTimeout
	}
	return time.Duration(len(o.Targets)) * each
}

const (
	primaries   = 3
	replicas    = 1
	keys        = 100_000
	valueBytes  = 64
	connections = 30
	interval    = 250 * time.Millisecond
	// more than enough: the load ends with the last phase
	untilStopped = 24 * time.Hour
)

// Measure runs all changes on one target after the other, and passes each timeline to done. If ctx ends, it passes on
// the unfinished timeline and returns no error.
func Measure(ctx context.Context, o Options, starting func(name string), done func(result.Timeline)) error {
	for _, spec := range o.Targets {
		if ctx.Err() != nil || o.ZoneOnly {
			return nil
		}
		starting("cluster changes on " + spec)
		t, err := measure(ctx, o, spec)
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("measuring cluster changes on %s: %w", spec, err)
		}
		if t != nil {
			done(*t)
		}
	}
	return nil
}

func measure(ctx context.Context, o Options, spec string) (_ *result.Timeline, err error) {
	s, err := rig.StartCluster(ctx, spec,
		rig.Shape{Primaries: primaries, Replicas: replicas, NodeTimeout: o.NodeTimeout})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	g, err := load.Open(ctx, load.Config{
		Addrs: s.Addrs, Connections: connections, Pipeline: 1, Seed: o.Seed,
		Workload: load.Workload{ReadShare: 0.9, Keys: keys,
			ValueBytes: valueBytes, Distribution: load.DistributionUniform},
	})
	if err != nil {
		return nil, err
	}
	defer g.Close()
	if err := g.Fill(ctx); err != nil {
		return nil, err
	}
	// Wait for replication to settle before the clock starts: a snapshot in progress would affect the steady phase.
	loading, stop := context.WithCancel(ctx)
	defer stop()
	begun := time.Now()
	outages := probe(loading, s, begun)
	samples := make(chan []*load.Sample, 1)
	go func() {
		samples <- g.RunIntervals(loading, untilStopped, interval,
			pace.Poisson{PerSecond: o.RatePerSecond, Seed: o.Seed})
	}()
	d := &director{server: s, options: o, begun: begun}
	trouble := d.play(ctx)
	stop()
	t := &result.Timeline{
		ID: "change", Target: s.Name, Primaries: primaries,
		Replicas: replicas, NodeTimeoutMillis: o.NodeTimeout.Milliseconds(),
		RatePerSecond: o.RatePerSecond, IntervalMillis: interval.Milliseconds(), Marks: d.marks, Phases: d.phases,
	}
	if trouble != nil {
		t.Trouble = trouble.Error()
	}
	fillIn(t, <-samples, outages())
	return t, nil
}

// fillIn assigns the samples to intervals, phases and outages.
func fillIn(t *result.Timeline, samples []*load.Sample, outages []result.Outage) {
	for _, s := range samples {
		t.Intervals = append(t.Intervals, result.Interval{
			Answered: s.Answered(), Failed: s.Failed(), Moved: s.Moved, Ask: s.Ask,
			P50: s.Latency.ValueAtQuantile(50), P99: s.Latency.ValueAtQuantile(99), Max: s.Latency.Max(),
		})
	}
	t.Outages = outages
	for i := range t.Phases {
		p := &t.Phases[i]
		total := load.NewSample()
		from := min(int(p.FromMillis/t.IntervalMillis), len(samples))
		to := max(from, min(int(p.ToMillis/t.IntervalMillis), len(samples)))
		for _, s := range samples[from:to] {
			total.Merge(s)
		}
		p.Latency, p.Counts = result.PercentilesOf(total.Latency), total.Counts
		if p.Counts.Sent > 0 {
			p.RedirectsPerRequest = float64(p.Counts.Moved+p.Counts.Ask) / float64(p.Counts.Sent)
		}
		p.WorstSecond = worstSecond(samples[from:to])
	}
}

// worstSecond is the highest p99 of any second.
func worstSecond(samples []*load.Sample) (worst int64) {
	const perSecond = int(time.Second / interval)
	for second := range slices.Chunk(samples, perSecond) {
		h := load.NewHistogram()
		for _, s := range second {
			h.Merge(s.Latency)
		}
		worst = max(worst, p99(h))
	}
	return worst
}

func p99(h *hdrhistogram.Histogram) int64 {
	if h.TotalCount() == 0 {
		return 0
	}
	return h.ValueAtQuantile(99)
}

// inTimeouts converts a duration to node timeouts, rounded to hundredths.
func inTimeouts(d, timeout time.Duration) float64 {
	return math.Round(100*float64(d)/float64(timeout)) / 100
}
