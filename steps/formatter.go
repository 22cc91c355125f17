package steps

import (
	"io"
	"sync"

	"github.com/cucumber/godog"
	"github.com/cucumber/godog/formatters"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/internal/pasted"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// godog passes only the suite's name to a formatter, and keeps its formatters in a global list. So this one is
// registered once, and finds the ledger of a run by the name of the suite.
const formatterName = "clusterspec-ledger"

var (
	ledgers           sync.Map // suite name to *ledger
	registerFormatter = sync.OnceFunc(func() {
		godog.Format(formatterName, "Tells the end of each step to a ledger.", newFormatter)
	})
)

// formatter passes the result of each step to the ledger. It writes no output.
type formatter struct {
	ledger *ledger
}

var _ formatters.Formatter = (*formatter)(nil)

func newFormatter(suite string, _ io.Writer) formatters.Formatter {
	l, _ := ledgers.Load(suite)
	return &formatter{l.(*ledger)}
}

// Passed records a step that succeeded.
func (f *formatter) Passed(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition) {
	f.ledger.settleStep(p, s, reports.Pass, nil)
}

// Failed records a step that returned an error. The type of the error decides the verdict.
func (f *formatter) Failed(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition, err error) {
	f.ledger.settleStep(p, s, verdict.Of(err), err)
}

// Skipped records a step that was not reached.
func (f *formatter) Skipped(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition) {
	f.ledger.settleStep(p, s, reports.NotRun, nil)
}

// Undefined records a step that no expression matches.
func (f *formatter) Undefined(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition) {
	f.ledger.settleStep(p, s, reports.HarnessError,
		verdict.InvalidStep("nothing matches %q%s", s.Text, pasted.Hint(s.Text)))
}

// Pending records a step that is declared but not implemented.
func (f *formatter) Pending(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition) {
	f.ledger.settleStep(p, s, reports.HarnessError, verdict.InvalidStep("%q is not written yet", s.Text))
}

// Ambiguous records a step that several expressions match.
func (f *formatter) Ambiguous(p *messages.Pickle, s *messages.PickleStep, _ *formatters.StepDefinition, err error) {
	f.ledger.settleStep(p, s, reports.HarnessError, verdict.InvalidStep("%v", err))
}

// TestRunStarted, Feature, Pickle, Defined and Summary complete the interface; the ledger needs none of them.
func (f *formatter) TestRunStarted()                                                            {}
func (f *formatter) Feature(*messages.GherkinDocument, string, []byte)                          {}
func (f *formatter) Pickle(*messages.Pickle)                                                    {}
func (f *formatter) Defined(*messages.Pickle, *messages.PickleStep, *formatters.StepDefinition) {}
func (f *formatter) Summary()                                                                   {}

// beginPickle adds a scenario with the steps that godog will run.
func (l *ledger) beginPickle(s *catalogue.Scenario, p *messages.Pickle) {
	var steps []reports.Step
	var ids []string
	for _, step := range p.Steps {
		steps = append(steps, reports.Step{Keyword: catalogue.StepKeyword(step), Text: catalogue.StepText(step)})
		ids = append(ids, step.Id)
	}
	l.begin(s, steps, ids)
}

// settleStep records the result of a step that godog reports.
func (l *ledger) settleStep(p *messages.Pickle, step *messages.PickleStep, verdict reports.Verdict, err error) {
	if s := l.pickles[p.Id]; s != nil {
		l.settle(s, step.Id, verdict, err)
	}
}
