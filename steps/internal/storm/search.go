package storm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// Options say which histories a storm runs.
type Options struct {
	Seed uint64
	// First and Last are the numbers of the histories, from 1. Last may be 0: there is no last one.
	First, Last int
	// For is the time after which no further history starts, counted from when the target has been examined; 0:
	// unlimited. ShrinkFor limits the shrinking of each finding.
	For, ShrinkFor time.Duration
	Events         []string // kinds; none: all
	Control        bool
	StopAtFirst    bool // finding
	Parallel       int  // at least 1

	// Ended is called for each history, and Changed whenever more is known of a finding. Neither runs concurrently with
	// itself or the other, and neither may keep its arguments.
	Ended   func(*Summary, *Run)
	Changed func(*Summary, *Finding)
}

// Check returns an error for options that no target can run.
func (o *Options) Check() error {
	_, err := kindsNamed(o.Events)
	return err
}

const (
	confirmingTries = 3
	finalTries      = 4
	// hopeless is after how many histories a storm gives up if none could run.
	hopeless = 8
)

// search is a storm that runs.
type search struct {
	Options
	player   Player
	can      abilities
	probed   []probeResult
	allowed  []*kind
	places   chan struct{} // one for each scenario that runs, and more for a large one
	entering sync.Mutex
	began    time.Time // when the target had been examined
	// examining is held while a failure is confirmed and shrunk. No new history starts meanwhile.
	examining sync.Mutex

	mutex   sync.Mutex
	summary *Summary
	next    int
}

// Search runs a storm until its time is over, its histories have run, or ctx ends.
func Search(ctx context.Context, p Player, o Options) (*Summary, error) {
	allowed, err := kindsNamed(o.Events)
	if err != nil {
		return nil, err
	}
	s := &search{Options: o, player: p, allowed: allowed, places: make(chan struct{}, o.Parallel),
		summary: newSummary(p.Target(), &o), next: max(1, o.First)}
	if p.Target().Joined {
		s.can = s.examine(ctx)
		if o.Control && !s.can[canControl] {
			return nil, errors.New(p.Lacks(canControl))
		}
		s.summary.noteAbilities(s)
		s.began = time.Now()
		atOnce(make([]int, o.Parallel), func(int) bool { s.work(ctx); return true })
	}
	s.summary.Finished, s.summary.Interrupted = time.Now(), ctx.Err() != nil
	return s.summary, nil
}

// work runs one history after the other.
func (s *search) work(ctx context.Context) {
	for ctx.Err() == nil {
		number, more := s.take()
		h := draw(s.Seed, number, s.can, s.Control, s.allowed)
		if !more || len(h.rounds) == 0 {
			return
		}
		o := s.play(ctx, write(h, s.can), false)
		if o.verdict == reports.NotRun {
			return
		}
		s.update(func() { s.Ended(s.summary, s.summary.add(number, o)) })
		if o.verdict == reports.Fail {
			s.investigate(ctx, number, o)
		}
	}
}

// take returns the number of the next history, unless the storm is over.
func (s *search) take() (number int, more bool) {
	s.examining.Lock()
	defer s.examining.Unlock()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	over := s.Last > 0 && s.next > s.Last || s.For > 0 && time.Since(s.began) >= s.For ||
		s.StopAtFirst && s.summary.count(Confirmed) > 0 || len(s.summary.Runs) >= hopeless && s.summary.played() == 0
	s.next++
	return s.next - 1, !over
}

func (s *search) update(change func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change()
}

// enter waits until there is room for a cluster. The traffic on its bus grows with the square of its nodes.
func (s *search) enter(nodes int) (leave func()) {
	const nodesOfOnePlace = 10
	places := min(cap(s.places), max(1, nodes*nodes/(nodesOfOnePlace*nodesOfOnePlace)))
	s.entering.Lock()
	defer s.entering.Unlock()
	for range places {
		s.places <- struct{}{}
	}
	return func() {
		for range places {
			<-s.places
		}
	}
}

func (s *search) play(ctx context.Context, script *script, recorded bool) *outcome {
	leave := s.enter(script.shape().Nodes())
	played, err := s.player.Play(ctx, script.feature(script.title()), recorded)
	leave()
	switch {
	case ctx.Err() != nil:
		return &outcome{script: script, verdict: reports.NotRun}
	case err != nil:
		return &outcome{script: script, verdict: reports.HarnessError, reason: err.Error()}
	}
	return outcomeOf(script, played)
}

// investigate adds a failure to the finding with its cause. Unless that is settled, it repeats the history, and shrinks
// it if it fails again.
func (s *search) investigate(ctx context.Context, number int, failed *outcome) {
	h := failed.script.clone()
	h.rounds = h.rounds[:failed.round]
	script := write(h, s.can)
	var f *Finding
	s.update(func() { f = s.note(number, script, failed) })
	s.examining.Lock()
	defer s.examining.Unlock()
	if f.examined || f.Known != nil {
		return
	}
	s.repeat(ctx, f, script, failed, confirmingTries)
	s.update(func() { f.examined = f.Status == Confirmed })
	if !f.examined {
		return
	}
	shrinking, cancel := context.WithTimeout(ctx, s.ShrinkFor)
	defer cancel()
	start, smallest := *failed, failed
	start.script = script
	s.shrink(shrinking, &start, func(o *outcome) {
		smallest = o
		s.update(func() {
			f.show(o.script, o)
			s.Changed(s.summary, f)
		})
	})
	if smallest != failed {
		s.repeat(ctx, f, smallest.script, smallest, finalTries)
	}
}

// note adds a failure of a history to the finding with its cause. The caller holds the mutex.
func (s *search) note(number int, script *script, failed *outcome) *Finding {
	f := s.summary.findingFor(failed)
	if !slices.Contains(f.Histories, number) {
		f.Histories = append(f.Histories, number)
	}
	f.witness(failed)
	if f.script == nil {
		f.show(script, failed)
		s.Changed(s.summary, f)
	}
	return f
}

// repeat runs a script that has failed once, and makes it that of the finding.
func (s *search) repeat(ctx context.Context, f *Finding, script *script, failed *outcome, tries int) {
	outcomes := atOnce(slices.Repeat([]int{0}, tries), func(int) *outcome { return s.play(ctx, script, true) })
	s.update(func() {
		f.show(script, failed)
		for _, o := range outcomes {
			if o.verdict != reports.NotRun {
				f.Tries++
			}
			if o.fails(f.Cause) {
				f.Failures++
				f.witness(o)
				f.evidence(o)
			} else if o.counts() && o.known == nil && (!failed.counts() || judge.IsSevere(o.played.Result())) {
				s.note(f.Histories[len(f.Histories)-1], script, o) // it must not make the first failure look harmless
			}
		}
		f.certain = f.certain || f.Failures == tries && s.summary.runs(reports.Pass) > s.summary.runs(reports.Fail)
		f.decide()
		s.Changed(s.summary, f)
	})
}

// atOnce calls do for all items concurrently, and returns the results in their order.
func atOnce[T, R any](items []T, do func(T) R) []R {
	results := make([]R, len(items))
	var running sync.WaitGroup
	for i, item := range items {
		running.Go(func() { results[i] = do(item) })
	}
	running.Wait()
	return results
}

// whyNever says why no history of this storm can have a kind of event, or returns "".
func (s *search) whyNever(k *kind) string {
	if reason := k.whyOperatedOtherwise(s.can); reason != "" {
		return reason
	}
	if s.can[failsAlways(k)] {
		return "the release is known to fail it, as it does scenario " + k.knownAs + "; --events draws it anyway"
	}
	for _, need := range k.needs {
		if reason := s.player.Lacks(need); reason != "" {
			return reason
		} else if !s.can[need] {
			return fmt.Sprintf("not every node has %q", need)
		}
	}
	return ""
}
