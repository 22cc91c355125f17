package steps

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// mergeRuns merges a scenario's results of several runs into one. Equal verdicts stay; a scenario that both passed and
// failed is flaky, and the reason says how often it passed. The evidence is that of the first of the worst runs; the
// waits are those of all runs.
func mergeRuns(runs []reports.Result) reports.Result {
	one := slices.MaxFunc(runs, func(a, b reports.Result) int { return gravity(&a) - gravity(&b) })
	passed, stalled := 0, 0
	for _, r := range runs {
		stalled += r.Stalled
		if hasPassed(r) {
			passed++
		}
	}
	if len(runs) == 1 {
		return one
	}
	one.Runs, one.Passed, one.Stalled = len(runs), passed, stalled
	one.Unpassed = slices.DeleteFunc(slices.Clone(runs), hasPassed)
	one.Waits, one.Policies = mergeWaits(runs), mergePolicies(runs)
	if passed > 0 && passed < len(runs) {
		one.Reason = fmt.Sprintf("passed %d of %d times; otherwise %s: %s", passed, len(runs), one.Verdict, one.Reason)
		one.Verdict = reports.Flaky
	}
	return one
}

// gravity orders the results of a scenario, so that an excused run hides no other.
func gravity(r *reports.Result) int {
	order := []reports.Verdict{reports.Pass, reports.Unsupported, reports.Deviation, reports.NotRun,
		reports.Inconclusive, reports.HarnessError, reports.Fail}
	if r.Verdict == reports.Fail && judge.IsSevere(r) {
		return len(order)
	}
	return slices.Index(order, r.Verdict)
}

func hasPassed(r reports.Result) bool { return r.Verdict == reports.Pass }

// mergeWaits lists each wait once: the slowest one, with the times of all runs.
func mergeWaits(runs []reports.Result) []reports.Wait {
	var waits []reports.Wait
	for _, r := range runs {
		for i, w := range r.Waits {
			if i == len(waits) {
				waits = append(waits, w)
			}
			all := append(waits[i].RunsMillis, w.UsedMillis)
			if w.UsedMillis > waits[i].UsedMillis {
				waits[i] = w
			}
			waits[i].RunsMillis = all
		}
	}
	return waits
}

// runRepeatedly runs the scenarios on a target as often as requested, and then retries or rechecks some.
func runRepeatedly(
	ctx context.Context, c *candidate, chosen catalogue.Catalogue, p *progress, o *Options,
) []reports.Result {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	stalls := &stalls{}
	if !o.Once {
		stalls = watchStalls(watching, c, o)
	}
	runs := map[string][]reports.Result{}
	run := func(chosen catalogue.Catalogue) {
		settled := rerunStalled(chosen, stalls, func(chosen catalogue.Catalogue, again int) []reports.Result {
			if again > 0 {
				p.expect(len(chosen))
			}
			l := newLedger(c.report.Name, chosen, p)
			l.profile, l.judgesClient = c.profile, c.library != nil
			l.isInterrupted = func() bool { return errors.Is(ctx.Err(), context.Canceled) }
			runOnTarget(ctx, c, chosen, l, o)
			return l.results()
		})
		for id, r := range settled {
			if r.Verdict != reports.NotRun || len(runs[id]) == 0 { // an interrupted repetition changes nothing
				runs[id] = append(runs[id], r)
			}
		}
	}
	for range o.rounds() {
		run(chosen)
		if ctx.Err() != nil {
			break
		}
	}
	for range o.Retry {
		failed := slices.DeleteFunc(slices.Clone(chosen),
			func(s *catalogue.Scenario) bool { return !onlyFailed(runs[s.ID]) })
		if len(failed) == 0 || ctx.Err() != nil {
			break
		}
		p.expect(len(failed))
		run(failed)
	}
	for quiet, enough := 1, o.Recheck; quiet < enough && ctx.Err() == nil; quiet++ {
		unsure := slices.DeleteFunc(slices.Clone(chosen),
			func(s *catalogue.Scenario) bool { return !mayVary(s, runs[s.ID], o.Recheck) })
		if len(unsure) == 0 {
			break
		}
		before := countMixed(runs)
		p.expect(len(unsure))
		run(unsure)
		if countMixed(runs) > before {
			quiet, enough = -1, unsteadyFactor*o.Recheck // this run does not count
		}
	}
	var all []reports.Result
	for _, s := range chosen {
		if own := runs[s.ID]; len(own) > 0 {
			all = append(all, mergeRuns(own))
		}
	}
	return all
}

// onlyFailed reports whether a scenario has started and failed in every run. Scenarios that need a missing ability are
// not retried.
func onlyFailed(runs []reports.Result) bool {
	return len(runs) > 0 &&
		!slices.ContainsFunc(runs,
			func(r reports.Result) bool { return r.Verdict != reports.Fail || len(r.Steps) == 0 })
}

// unsteadyFactor lengthens the recheck of a server that has one flaky scenario, since it is likely to have rarer ones.
const unsteadyFactor = 3

// mayVary reports whether a scenario that has started may end otherwise next time: one of compat with clients whose
// timing and choice of nodes the harness does not control, or a failure that has not been repeated enough.
func mayVary(s *catalogue.Scenario, runs []reports.Result, enough int) bool {
	if len(runs) == 0 || len(runs[0].Steps) == 0 || !runs[0].Verdict.Ran() {
		return false
	}
	hasLibrary := slices.ContainsFunc(s.Steps,
		func(step string) bool { return strings.Contains(step, " an application with ") })
	hasRace := slices.Contains(s.Tags, "@"+reports.SuiteCompat) && (hasLibrary || runs[0].Writes != nil)
	return hasRace || !hasPassed(runs[0]) && len(runs) < enough
}

// countMixed counts the scenarios that have both passed and not passed.
func countMixed(runs map[string][]reports.Result) (count int) {
	for _, own := range runs {
		if slices.ContainsFunc(own, func(r reports.Result) bool { return hasPassed(r) != hasPassed(own[0]) }) {
			count++
		}
	}
	return count
}
