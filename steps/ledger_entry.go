package steps

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// entry is the state of one scenario in a ledger.
type entry struct {
	scenario  *catalogue.Scenario
	result    reports.Result
	steps     map[string]int // pickle step id to its place in result.Steps
	settled   int            // steps that godog has reported
	failed    error          // what ended the scenario
	failedAt  *reports.Step
	isWording bool    // only the words of an error are wrong
	severe    []error // crashes, hangs and lost writes that were found afterwards
	left      error   // what its cluster left behind
	wire      []reports.Exchange
	done      bool
}

// afterScenario stands for the step of a failure that no step has found.
var afterScenario = reports.Step{Keyword: "After", Text: "the scenario"}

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

// verdict returns the verdict of the steps and invariants alone.
func (e *entry) verdict() (reports.Verdict, string) {
	if e.left != nil {
		return reports.HarnessError, e.left.Error()
	}
	if e.failed != nil {
		return verdict.Of(e.failed), e.failed.Error()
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

// isOfClient reports whether a client library has failed.
func (e *entry) isOfClient() bool {
	f, is := errors.AsType[*verdict.Failure](e.failed)
	return is && f.OfClient
}

// failure returns the first failure of the scenario, with the others in Also, or nil.
func (e *entry) failure() *reports.Failure {
	var first *reports.Failure
	if verdict.Of(e.failed) == reports.Fail {
		first = e.evidence(e.failedAt, e.failed)
		e.explain(first)
	}
	for _, err := range e.severe {
		next := e.evidence(&afterScenario, err)
		isRepeated := func(f reports.Failure) bool { return f.Class == next.Class && f.Value == next.Value }
		switch {
		case first == nil:
			first = next
		case !slices.ContainsFunc(first.All(), isRepeated):
			next.Exchanges = nil
			first.Also = append(first.Also, *next)
		}
		first.Crash = cmp.Or(first.Crash, next.Crash)
	}
	return first
}

// explain makes a request without a reply the crash or the hang of its node, if that has one.
func (e *entry) explain(f *reports.Failure) {
	for _, err := range e.severe {
		cause := verdict.Describe(err)
		isOfNode := cause.Class != reports.ClassWrongData && (f.Node == "" || f.Node == cause.Node)
		if f.RuleID == judge.RuleAnswers && isOfNode {
			f.Class, f.RuleID, f.Value, f.DependsOnTime = cause.Class, cause.RuleID, cause.Value, false
		}
	}
}

// evidence describes a failed check for the report.
func (e *entry) evidence(step *reports.Step, err error) *reports.Failure {
	f := verdict.Describe(err)
	f.Step, f.Exchanges, f.AtMillis = step.Keyword+" "+step.Text, e.wire, e.result.DurationMillis
	f.Facts = slices.Concat(f.Facts, cluster.FactsIn(e.result.Nodes))
	if seen, is := errors.AsType[*verdict.Failure](err); is {
		f.Step = text.FirstLine(f.Step) // the failure names the row of the table
		if !seen.At.IsZero() {
			f.AtMillis = seen.At.Sub(e.result.Started).Milliseconds()
		}
	}
	return &f
}

// reasonOf sums up a failure, beginning with what is severe.
func reasonOf(f *reports.Failure) string {
	var parts []string
	if f.Crash != "" {
		parts = append(parts, text.FirstLine(f.Crash))
	}
	if f.Class == reports.ClassHang && f.Rule == "" {
		parts = append(parts, "a node hangs")
	}
	for _, other := range f.Also {
		if other.Crash == "" || other.Crash != f.Crash {
			parts = append(parts, other.Message)
		}
	}
	return strings.Join(append(parts, f.Message), "; ")
}
