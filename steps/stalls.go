package steps

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// If this machine stalls, nodes answer late and their peers suspect them. A failure that depends on time then says
// nothing about the server, so the scenario is repeated, and the report says so. A scenario that fails every time
// counts as failed. One that has missed a window of time is repeated too, and stays inconclusive if it always does.

// maxStallRetries limits how often a scenario is repeated after a stall.
const maxStallRetries = 2

// harmfulLateness defines a stall: timers are late by more than the node timeout divided by this.
const harmfulLateness = 8

// A machine that is slow all the time does the same harm as one stall: the lateness of this many measurements in a row
// is added up, and counts as a stall if it is twice the limit.
const slowMeasurements = 8

// stalls records when this machine stalled.
type stalls struct {
	limit     time.Duration
	lateness  func() time.Duration // nil: stalls are ignored
	forming   time.Duration        // how long before a scenario its cluster may start to form
	aftermath time.Duration        // how long after a stall nodes may still suspect each other

	mutex  sync.Mutex
	spans  []span
	recent []time.Duration // the last measurements
}

type span struct{ from, to time.Time }

// aftermathTimeouts is how many node timeouts a cluster needs to get over a stall: a primary stays marked as failed for
// two, and waits one more before it serves.
const aftermathTimeouts = 3

// watchStalls records the stalls that affect a target until ctx ends.
func watchStalls(ctx context.Context, c *candidate, o *Options) *stalls {
	s := &stalls{limit: c.nodeTimeout / harmfulLateness, lateness: o.lateness, forming: o.timeToForm(c.nodeTimeout),
		aftermath: aftermathTimeouts * c.nodeTimeout}
	if s.lateness == nil {
		s.lateness = latenessOf(c.target)
	}
	go s.watch(ctx)
	return s
}

// watch records stalls until ctx ends.
func (s *stalls) watch(ctx context.Context) {
	for ctx.Err() == nil {
		s.measure()
	}
}

func (s *stalls) measure() {
	if s.lateness == nil {
		return
	}
	late := s.lateness()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.recent = append(s.recent[max(0, len(s.recent)+1-slowMeasurements):], late)
	var sum time.Duration
	for _, d := range s.recent {
		sum += min(d, s.limit)
	}
	if late > s.limit || sum > 2*s.limit {
		// Each measurement takes its interval besides the lateness.
		lasted := max(late, sum) + slowMeasurements*latenessInterval
		s.spans = append(s.spans, span{time.Now().Add(-lasted), time.Now()})
	}
}

// between reports whether the machine has stalled in a span of time.
func (s *stalls) between(from, to time.Time) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.ContainsFunc(s.spans, func(stall span) bool { return stall.to.After(from) && stall.from.Before(to) })
}

// during reports whether the machine stalled while a scenario failed, or while its cluster failed to form.
func (s *stalls) during(r *reports.Result) bool {
	switch {
	case len(r.Steps) == 0:
		return false
	case r.Checks == 0 && (r.Verdict == reports.Fail || r.Verdict == reports.HarnessError):
		return s.between(r.Started.Add(-s.forming), endOf(r))
	}
	return r.Verdict == reports.Fail && s.between(r.Started.Add(-s.aftermath), endOf(r))
}

func endOf(r *reports.Result) time.Time {
	return r.Started.Add(time.Duration(r.DurationMillis+1) * time.Millisecond)
}

// mayHaveCaused reports whether a stall excuses a result.
func (s *stalls) mayHaveCaused(r *reports.Result) bool {
	return s.during(r) && judge.Decide(r, judge.Excuse{Kind: judge.Stall}).IsExcused()
}

// rerunStalled runs scenarios and returns the last result of each. It repeats those that failed while the machine
// stalled, or missed a window of time; again counts the repetitions.
func rerunStalled(
	chosen catalogue.Catalogue, stalls *stalls, run func(chosen catalogue.Catalogue, again int) []reports.Result,
) map[string]reports.Result {
	latest := map[string]reports.Result{}
	for again := 0; again <= maxStallRetries && len(chosen) > 0; again++ {
		results := run(chosen, again)
		stalls.measure() // the last scenario may have ended during a measurement
		doubtful := map[string]bool{}
		for _, r := range results {
			r.Stalled, r.StalledReason = again, latest[r.Case].Reason
			latest[r.Case] = r
			doubtful[r.Case] = r.Verdict == reports.Inconclusive || stalls.mayHaveCaused(&r)
		}
		chosen = slices.DeleteFunc(slices.Clone(chosen), func(s *catalogue.Scenario) bool { return !doubtful[s.ID] })
	}
	return latest
}
