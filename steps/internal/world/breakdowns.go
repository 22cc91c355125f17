package world

import (
	"errors"
	"regexp"
	"slices"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// shutdownCommand matches a step that sends SHUTDOWN, in whichever form.
var shutdownCommand = regexp.MustCompile(`(?i)("|\| |\\n)shutdown[ "\\]`)

// allowShutdown lets the nodes exit if the scenario or its controller may tell them to.
func (w *World) allowShutdown() {
	isTold := slices.Contains(w.Scenario.Needs, "controller") ||
		slices.ContainsFunc(w.Scenario.Steps, shutdownCommand.MatchString)
	for _, m := range w.Cluster.Members {
		m.Allowed.Shutdown = isTold
	}
}

// Breakdowns returns the crashes and hangs of nodes when the scenario has ended, perhaps with an error.
func (w *World) Breakdowns(ended error) []error {
	if w.Cluster == nil {
		return verdict.BreakdownsIn(ended)
	}
	for _, m := range w.Cluster.Members {
		m.Allowed.Silence = m.Allowed.Silence || w.Trace.IsPaused(m.Name)
	}
	suspect := ""
	if f, is := errors.AsType[*verdict.Failure](ended); is && f.RuleID == judge.RuleAnswers {
		suspect = f.Node
	}
	return w.Cluster.Breakdowns(w.Ctx, suspect)
}
