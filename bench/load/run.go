package load

import (
	"context"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
)

// Run generates load for a duration, waits for the last replies, and adds the measurements to the sample. With a pacer
// it is an open loop, in which the pacer spaces batches of Config.Pipeline requests; without one a closed loop. If ctx
// ends, it stops as if the time were over.
func (g *Generator) Run(ctx context.Context, d time.Duration, p pace.Pacer, s *Sample) {
	if p != nil {
		g.schedule = pace.NewSchedule(p)
	}
	g.loop(ctx, d, s)
	g.schedule = nil
}

// RunIntervals is Run with a sample for each interval of the time. A request belongs to the interval in which it was
// due or sent. The elapsed times add up: waiting for the last replies belongs to the last interval, and processor time
// is divided evenly.
func (g *Generator) RunIntervals(ctx context.Context, d, every time.Duration, p pace.Pacer) []*Sample {
	g.every = every
	total := NewSample()
	g.Run(ctx, d, p, total)
	intervals := g.intervals
	g.every, g.intervals = 0, nil
	for i, s := range intervals {
		parts := time.Duration(len(intervals))
		s.Elapsed, s.OwnCPU, s.Busy = every, total.OwnCPU/parts, total.Busy/parts
		if i+1 == len(intervals) {
			s.Elapsed = max(0, total.Elapsed-time.Duration(i)*every)
		}
	}
	return intervals
}

// at is the sample for a request that was due or sent at a time on the generator's clock.
func (g *Generator) at(due int64) *Sample {
	if g.every == 0 {
		return g.sample
	}
	i := max(0, int((due-g.begun)/int64(g.every)))
	for len(g.intervals) <= i {
		g.intervals = append(g.intervals, NewSample())
	}
	return g.intervals[i]
}

// Fill writes every key once. It fails if any write was refused.
func (g *Generator) Fill(ctx context.Context) error {
	const limit = time.Hour // more than enough: it ends with the entries
	g.assign(g.config.Workload.drawFill(), true)
	pure := g.expect.pure
	g.expect.pure = true
	g.refusal = ""
	s := NewSample()
	g.loop(ctx, limit, s)
	g.expect.pure = pure
	g.assign(g.entries, false)
	if err := ctx.Err(); err != nil {
		return err
	}
	if s.OK != uint64(g.config.Workload.Keys) {
		err := fmt.Errorf("filling %d keys: %d were accepted: %s", g.config.Workload.Keys, s.OK, s.FailedInWords())
		if g.refusal != "" {
			err = fmt.Errorf("%w; first %s", err, g.refusal)
		}
		return err
	}
	return nil
}
