package steps

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// ledger collects the results of all scenarios on one target and decides their verdicts. godog reports the steps (see
// formatter.go), the World its checks. Nothing passes by default: a scenario without an entry is not run, and one
// without a check is a harness error.
type ledger struct {
	profile      *catalogue.Profile // has known bugs to excuse; nil: none
	target       string
	judgesClient bool // and not the target
	order        catalogue.Catalogue
	pickles      map[string]*catalogue.Scenario // those that run, by their id in godog
	progress     *progress
	// isInterrupted reports whether the run has been interrupted; nil: never.
	isInterrupted func() bool

	mutex   sync.Mutex
	entries map[string]*entry // by scenario id
}

// entry is the state of one scenario.
type entry struct {
	scenario *catalogue.Scenario
	result   reports.Result
	steps    map[string]int // pickle step id to its place in result.Steps
	settled  int            // steps that godog has reported
	failed   error          // what ended the scenario
	crash    string         // of a node, as Cluster.Crash describes it
	left     error          // what its cluster left behind
	wire     []reports.Exchange
	done     bool
}

func newLedger(target string, chosen catalogue.Catalogue, p *progress) *ledger {
	return &ledger{target: target, order: chosen, progress: p, entries: map[string]*entry{}}
}

// begin adds a scenario with its steps and their ids.
func (l *ledger) begin(s *catalogue.Scenario, steps []reports.Step, ids []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := &entry{scenario: s, steps: map[string]int{}}
	e.result = reports.Result{Case: s.ID, Target: l.target, Started: time.Now(), Steps: steps}
	for i, id := range ids {
		e.steps[id] = i
		e.result.Steps[i].Verdict = reports.NotRun
	}
	l.entries[s.ID] = e
}

// stepTook records the duration of a step.
func (l *ledger) stepTook(s *catalogue.Scenario, step string, d time.Duration) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := l.entries[s.ID]
	e.result.Steps[e.steps[step]].DurationMillis = d.Milliseconds()
}

// endScenario records the World's checks, waits and timeline when its scenario ends, and an invariant that it found
// broken. It relies on godog calling the After hook before it reports the last step, since settle then closes the
// entry.
func (l *ledger) endScenario(w *world.World, views []reports.NodeView, broken error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := l.entries[w.Scenario.ID]
	e.result.Checks, e.result.Waits, e.result.Nodes, e.result.Writes = w.Checks, w.Waits, views, w.Writes
	e.result.Policies = w.Policies
	if len(views) > 0 {
		e.crash = w.Cluster.Crash()
	}
	e.wire, _ = w.Trace.Since(e.result.Started)
	e.wire = e.wire[max(0, len(e.wire)-failureExchanges):]
	e.result.Timeline = w.Timeline(e.result.Started)
	if broken != nil {
		e.failed = broken
		step := &reports.Step{Keyword: "After", Text: "the scenario"}
		if e.result.Wording = broken == error(w.Wording); e.result.Wording {
			step = &e.result.Steps[w.WordingStep]
		}
		e.result.Failure = e.evidence(step, broken)
	}
}

// settle records the result of a step. A nil error with another verdict than pass means that the step was not reached.
func (l *ledger) settle(s *catalogue.Scenario, step string, verdict reports.Verdict, err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := l.entries[s.ID]
	if e == nil || e.done {
		return
	}
	at := &e.result.Steps[e.steps[step]]
	at.Verdict = verdict
	if err != nil {
		at.Error = err.Error()
		if e.failed == nil {
			e.failed = err
			e.result.Failure = e.evidence(at, err)
		}
	}
	e.settled++
	if e.settled == len(e.result.Steps) {
		l.close(e)
	}
}

// decide records the verdict of a scenario that never started or was cut short.
func (l *ledger) decide(s *catalogue.Scenario, verdict reports.Verdict, reason string, lack *reports.Lack) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := &entry{scenario: s,
		result: reports.Result{Case: s.ID, Target: l.target, Started: time.Now(), Verdict: verdict, Reason: reason}}
	if verdict == reports.Unsupported {
		e.result.Lacking = lack
	}
	if verdict == reports.Fail {
		e.result.Failure = &reports.Failure{Step: "before the first step", Message: reason}
	}
	l.entries[s.ID] = e
	e.done = true
	l.progress.report(e)
}

// leftBehind turns the verdict of a scenario into a harness error because its cluster could not be cleaned up. If no
// scenario had the cluster, the first one that ended gets the error. This is the only verdict that may change after it
// was reported.
func (l *ledger) leftBehind(s *catalogue.Scenario, err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, candidate := range l.order {
		e := l.entries[candidate.ID]
		if e == nil || s == nil && !e.done || s != nil && s != candidate {
			continue
		}
		e.left = err
		if e.done {
			e.result.Verdict, e.result.Reason = e.verdict()
			e.result.Failure = nil
		}
		return
	}
}

// finish decides the remaining verdicts when godog has ended.
func (l *ledger) finish() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, e := range l.entries {
		if !e.done {
			l.close(e)
		}
	}
}

// close decides the verdict of a scenario.
func (l *ledger) close(e *entry) {
	e.done = true
	e.result.DurationMillis = time.Since(e.result.Started).Milliseconds()
	if e.failed != nil && l.isInterrupted != nil && l.isInterrupted() {
		e.interrupt()
	}
	e.result.Verdict, e.result.Reason = e.verdict()
	if f := (*verdict.Failure)(nil); l.judgesClient && e.result.Verdict == reports.Fail &&
		!(errors.As(e.failed, &f) && f.OfClient) {
		e.result.Verdict = reports.Inconclusive
		e.result.Reason = "the cluster has failed, not the library: " + e.result.Reason
	}
	if e.crash != "" && e.result.Verdict == reports.Fail {
		e.result.Failure.Crash = e.crash
		e.result.Reason = text.FirstLine(e.crash) + "; " + e.result.Reason
	}
	l.profile.Excuse(&e.result)
	if e.result.Verdict != reports.Fail {
		e.result.Failure = nil
	}
	if e.result.Verdict == reports.Unsupported {
		e.result.Lacking = lackIn(&e.result, e.failed)
	}
	l.progress.report(e)
}

// interrupt withdraws what ended the scenario. The signal cancels its requests and reaches its tools too, so the error
// says nothing about the server.
func (e *entry) interrupt() {
	e.failed = verdict.ErrInterrupted
	for i := range e.result.Steps {
		if step := &e.result.Steps[i]; step.Error != "" {
			step.Verdict, step.Error = reports.NotRun, e.failed.Error()
		}
	}
}

func (e *entry) verdict() (reports.Verdict, string) {
	if e.left != nil {
		return reports.HarnessError, e.left.Error()
	}
	if e.failed != nil {
		verdict := verdict.Of(e.failed)
		return verdict, e.failed.Error()
	}
	for _, step := range e.result.Steps {
		if step.Verdict != reports.Pass {
			return reports.HarnessError, fmt.Sprintf("the step %q has not run, and nothing says why", step.Text)
		}
	}
	if e.result.Checks == 0 {
		return reports.HarnessError, "the scenario checked nothing"
	}
	return reports.Pass, ""
}

// evidence describes a failed check for the report.
func (e *entry) evidence(step *reports.Step, err error) *reports.Failure {
	f := &reports.Failure{Step: step.Keyword + " " + step.Text, Message: err.Error(), Exchanges: e.wire}
	f.AtMillis = time.Since(e.result.Started).Milliseconds()
	var broken *verdict.Violation
	if errors.As(err, &broken) {
		f.Node, f.Rule = broken.Node, broken.Rule
	}
	var seen *verdict.Failure
	if errors.As(err, &seen) {
		f.Step, _, _ = strings.Cut(f.Step, "\n") // the failure names the row of the table
		f.Expected, f.Got, f.Node, f.Request = seen.Want, seen.ShownGot(), seen.Node, seen.Asked
		if !seen.At.IsZero() {
			f.AtMillis = seen.At.Sub(e.result.Started).Milliseconds()
		}
	}
	return f
}

// results returns the results in the order of the features.
func (l *ledger) results() []reports.Result {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var all []reports.Result
	for _, s := range l.order {
		if e := l.entries[s.ID]; e != nil {
			all = append(all, e.result)
		}
	}
	return all
}

// failureExchanges is how many of the last exchanges a failure shows.
const failureExchanges = 20
