package steps

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reports"
)

// mergeRuns merges a scenario's results of several runs into one. Equal verdicts stay; a scenario that both passed and
// failed is flaky, and the reason says how often it passed. The evidence is that of the first run that did not pass;
// the waits are those of all runs.
func mergeRuns(runs []reports.Result) reports.Result {
	one, passed := runs[0], 0
	for _, r := range runs {
		if r.Verdict == reports.Pass {
			passed++
		} else if one.Verdict == reports.Pass {
			one = r
		}
	}
	if len(runs) == 1 {
		return one
	}
	one.Runs, one.Passed = len(runs), passed
	one.Waits = mergeWaits(runs)
	if passed > 0 && passed < len(runs) {
		one.Reason = fmt.Sprintf("passed %d of %d times; otherwise %s: %s", passed, len(runs), one.Verdict, one.Reason)
		one.Verdict = reports.Flaky
	}
	return one
}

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
