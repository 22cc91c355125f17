package steps

import (
	"slices"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// ending is what was found when a scenario had ended.
type ending struct {
	broken error   // an invariant, if all steps have passed
	severe []error // crashes, hangs and lost writes, however the steps have ended
	views  []reports.NodeView
}

// end records the scenario and releases what it had.
func (s *suite) end(w *world.World, err error) {
	end := s.examineEnd(w, err)
	if s.options.OrderlyShutdown && w.Cluster != nil {
		shutDown(w, &end)
	}
	// A failure may leave damage that no check sees. After CONFIG REWRITE, a restart would read the scenario's options.
	hasFailed := end.broken != nil || len(end.severe) > 0 || verdict.Of(err) == reports.Fail
	if hasFailed || slices.Contains(w.Scenario.Needs, "config-file") {
		w.Reusable = false
	}
	s.ledger.endScenario(w, end)
	if s.options.observe != nil {
		s.options.observe(w.Observed)
	}
	if s.options.Record != nil {
		s.options.Record(w.Recording(err != nil))
	}
	w.Close()
}

// examineEnd checks the invariants if all steps have passed, and otherwise only that no write is lost. In both cases
// it looks for nodes that have crashed or hang.
func (s *suite) examineEnd(w *world.World, err error) (end ending) {
	hasEndedEarly := err != nil && w.Cluster != nil && w.Ctx.Err() == nil
	note := func(lost error) {
		if d := verdict.DetailOf(lost); d != nil && d.Class.IsSevere() {
			end.severe = append(end.severe, lost)
		}
	}
	if hasEndedEarly {
		end.severe = w.Breakdowns(err)
	}
	if hasEndedEarly && w.Auditor != nil && len(end.severe) == 0 { // it needs an answer of every node
		note(w.Auditor.Review())
	}
	w.EndSteps()
	if hasEndedEarly {
		note(invariant.LostWrites(w))
	}
	if err == nil && s.library == nil {
		if end.broken = invariant.Check(w); end.broken == nil && w.Wording != nil {
			end.broken = w.Wording
		}
	}
	end.severe = append(end.severe, w.Breakdowns(err)...)
	if w.Cluster != nil && (err != nil || end.broken != nil || len(end.severe) > 0) {
		end.views = w.Cluster.Evidence()
	}
	return end
}

// shutDown stops the nodes of a scenario, and adds what they report when they exit.
func shutDown(w *world.World, end *ending) {
	found := w.Cluster.ShutDown(w.Ctx)
	if len(found) > 0 && end.views == nil {
		end.views = w.Cluster.Evidence()
	}
	end.severe, w.Reusable = append(end.severe, found...), false
}
