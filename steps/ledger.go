package steps

import (
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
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

// endScenario records the World's checks, waits and timeline when its scenario ends. It relies on godog calling the
// After hook before it reports the last step, since settle then closes the entry.
func (l *ledger) endScenario(w *world.World, end ending) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	e := l.entries[w.Scenario.ID]
	e.result.Checks, e.result.Waits, e.result.Nodes, e.result.Writes = w.Checks, w.Waits, end.views, w.Writes
	e.result.Policies = w.Policies
	e.wire, _ = w.Trace.Since(e.result.Started)
	e.wire = e.wire[max(0, len(e.wire)-failureExchanges):]
	e.result.Timeline = w.Timeline(e.result.Started)
	e.severe = append(e.severe, end.severe...)
	if end.broken != nil {
		e.failed, e.failedAt = end.broken, &afterScenario
		if e.isWording = end.broken == error(w.Wording); e.isWording {
			e.failedAt = &e.result.Steps[w.WordingStep]
		}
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
			e.failed, e.failedAt = err, at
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

// leftBehind turns the verdict of a scenario into a harness error because its cluster could not be cleaned up.
func (l *ledger) leftBehind(s *catalogue.Scenario, err error) {
	l.amend(s, func(e *entry) { e.left = err })
}

// brokeDown fails a scenario because nodes have crashed or hung after it had given them back.
func (l *ledger) brokeDown(s *catalogue.Scenario, found []error) {
	l.amend(s, func(e *entry) { e.severe = append(e.severe, found...) })
}

// amend adds what was found when a cluster was closed to its last scenario. If none had the cluster, the first one that
// has started stands in. Only this may change a verdict after it was reported.
func (l *ledger) amend(s *catalogue.Scenario, change func(*entry)) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, candidate := range l.order {
		e := l.entries[candidate.ID]
		if e == nil || len(e.result.Steps) == 0 || (s != nil && s != candidate) {
			continue
		}
		change(e)
		if e.done {
			l.judge(e)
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
	l.judge(e)
	l.progress.report(e)
}

// judge sets the verdict of a scenario that has ended, and its evidence.
func (l *ledger) judge(e *entry) {
	x := &e.result
	x.Verdict, x.Reason = e.verdict()
	x.Failure, x.Declared, x.KnownBug, x.Lacking = e.failure(), nil, nil, nil
	x.Wording = e.isWording && len(e.severe) == 0
	switch {
	case x.Verdict == reports.Unsupported:
		x.Verdict = judge.Decide(x, judge.Excuse{Kind: judge.Unsupported}).Verdict
	case x.Verdict == reports.Inconclusive:
		x.Verdict = judge.Decide(x, judge.Excuse{Kind: judge.TooLate}).Verdict
	case x.Verdict == reports.Fail && l.judgesClient && !e.isOfClient():
		x.Verdict = judge.Decide(x, judge.Excuse{Kind: judge.NotOfClient}).Verdict
	case x.Failure != nil && (e.left == nil || len(e.severe) > 0):
		x.Verdict = reports.Fail
	}
	if x.Failure != nil && x.Verdict != reports.HarnessError {
		x.Reason = reasonOf(x.Failure)
		if l.judgesClient && !e.isOfClient() {
			x.Reason = "the cluster has failed, not the library: " + x.Reason
		}
	}
	if x.Verdict == reports.Unsupported {
		x.Lacking = lackIn(e.failed)
	}
	l.profile.Excuse(x)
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
