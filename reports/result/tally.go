package result

import (
	"slices"

	"github.com/clusterspec/clusterspec/reports/text"
)

// cell identifies a result by case and target.
type cell struct{ id, target string }

// Grid holds results by case and target.
type Grid map[cell]Result

// Of returns the result of a case on a target, if there is one.
func (g Grid) Of(id, target string) (Result, bool) {
	x, ok := g[cell{id, target}]
	return x, ok
}

// Grid returns the results by case and target. For targets that took part, cases without a result are included as
// not-run.
func (r *Report) Grid() Grid {
	grid := make(Grid, len(r.Cases)*len(r.Targets))
	for _, t := range r.Targets {
		if !t.Joined {
			continue
		}
		for _, c := range r.Cases {
			grid[cell{c.ID, t.Name}] = Result{Case: c.ID, Target: t.Name, Verdict: NotRun,
				Reason: "the run ended before it started"}
		}
	}
	for _, x := range r.Results {
		grid[cell{x.Case, x.Target}] = x
	}
	return grid
}

// Counts returns how many results have each verdict, over all targets.
func (r *Report) Counts() map[Verdict]int {
	counts := map[Verdict]int{}
	for _, x := range r.Grid() {
		counts[x.Verdict]++
	}
	return counts
}

// Unexpected returns the unexpected results in the order of the report: failures that are neither declared nor in the
// baseline, and declared deviations that do not occur.
func (r *Report) Unexpected() []Result { return r.Having((*Result).IsUnexpected) }

func (x *Result) IsUnexpected() bool {
	return x.Verdict == Fail && !x.failedBefore() || x.IsStale() || x.LacksCommand()
}

// IsStale reports whether the result's entry in the declaration no longer fits.
func (x *Result) IsStale() bool { return x.Declared != nil && x.Declared.Stale != "" }

// undecided reports whether the case is inconclusive, flaky or not run, unless it was so in the baseline too.
func (x *Result) undecided() bool {
	return (x.Verdict == Inconclusive || x.Verdict == Flaky || x.Verdict == NotRun) && !x.undecidedBefore()
}

// IsExcused reports whether the result failed in the baseline too.
func (x *Result) IsExcused() bool { return x.Verdict == Fail && !x.IsUnexpected() }

// Having returns the results that match a condition, in the order of the report.
func (r *Report) Having(what func(*Result) bool) []Result {
	var out []Result
	for i := range r.Results {
		if what(&r.Results[i]) {
			out = append(out, r.Results[i])
		}
	}
	return out
}

// countUndecided returns the number of undecided results, including missing ones.
func (r *Report) countUndecided() int {
	n := 0
	for _, x := range r.Grid() {
		if x.undecided() {
			n++
		}
	}
	return n
}

// StaleEntries returns the entries of the declaration that match no result.
func (r *Report) StaleEntries() []StaleEntry {
	if r.Declaration == nil {
		return nil
	}
	return r.Declaration.Stale
}

// Unsettled returns the results to repeat: those that neither passed nor were known before, including those that the
// run did not reach.
func (r *Report) Unsettled() []Result {
	grid := r.Grid()
	var out []Result
	for _, t := range r.Targets {
		for _, c := range r.Cases {
			x, ok := grid[cell{c.ID, t.Name}]
			if ok && (x.IsUnexpected() || x.Verdict != Pass && x.Verdict != Deviation && x.Verdict != Unsupported) {
				out = append(out, x)
			}
		}
	}
	return out
}

// Unjudged returns the named targets that did not take part, or on which too few cases ran.
func (r *Report) Unjudged() []Target { return append(r.absent(), r.BarelyJudged()...) }

// Knows reports whether a target took part, and enough cases ran on it.
func (r *Report) Knows(t Target) bool {
	return t.Joined && !slices.ContainsFunc(r.Unjudged(), func(u Target) bool { return u.Name == t.Name })
}

// WhyUnjudged says why such a target could not be tested.
func (r *Report) WhyUnjudged(t Target) string {
	if !t.Joined {
		return text.FirstLine(t.Reason)
	}
	return "only " + r.Coverage(t.Name).Words(t.Name)
}

// CaseOf returns the case with this id, or nil.
func (r *Report) CaseOf(id string) *Case {
	for i := range r.Cases {
		if r.Cases[i].ID == id {
			return &r.Cases[i]
		}
	}
	return nil
}

// Missing returns the required targets that did not join.
func (r *Report) Missing() []Target {
	var out []Target
	for _, t := range r.Targets {
		if t.Required && !t.Joined {
			out = append(out, t)
		}
	}
	return out
}

// broken returns the targets that failed to start or to answer.
func (r *Report) broken() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return !t.Broken })
}

// Exit returns the exit code of the run. A failure takes precedence over everything else, and a run without any
// executed case is never a success.
func (r *Report) Exit() int {
	counts := r.Counts()
	ran := 0
	for v, n := range counts {
		if v.Ran() {
			ran += n
		}
	}
	switch {
	case len(r.Unexpected()) > 0, len(r.StaleEntries()) > 0, len(r.Missing()) > 0, len(r.withFailedProbes()) > 0:
		return ExitUnexpected
	case counts[HarnessError] > 0 || len(r.broken()) > 0:
		return ExitHarness
	case ran == 0:
		return ExitNothing
	case len(r.absent()) > 0:
		return ExitHarness
	case r.countUndecided() > 0 || len(r.BarelyJudged()) > 0:
		return ExitInconclusive
	}
	return ExitExpected
}

// Tally is the table of counts: targets by the verdicts that occur.
type Tally struct {
	Verdicts []Verdict
	Rows     []TallyRow
}

type TallyRow struct {
	Target Target
	Counts map[Verdict]int
}

func (r *Report) Tally() Tally {
	counts := map[string]map[Verdict]int{}
	for at, x := range r.Grid() {
		if counts[at.target] == nil {
			counts[at.target] = map[Verdict]int{}
		}
		counts[at.target][x.Verdict]++
	}
	var out Tally
	for _, t := range r.Targets {
		if counts[t.Name] != nil {
			out.Rows = append(out.Rows, TallyRow{t, counts[t.Name]})
		}
	}
	total := r.Counts()
	for _, v := range verdicts {
		if total[v] > 0 {
			out.Verdicts = append(out.Verdicts, v)
		}
	}
	return out
}

// StalledWords says how many results come from a repetition after the machine had stalled, or "".
func (r *Report) StalledWords() string {
	again := r.Having(func(x *Result) bool { return x.Stalled > 0 })
	if len(again) == 0 {
		return ""
	}
	return text.Plural(len(again), "case") + " failed while this machine stalled, and ran again"
}
