package steps

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

func TestRepeatedPoliciesShowTheirRange(t *testing.T) {
	for want, outcomes := range map[string][]string{
		"ok":                          {"ok", "ok"},
		"error or ok":                 {"ok", "error", "ok"},
		"9.5 to 47 s":                 {"47 s", "9.5 s", "12 s"},
		"30 to 66":                    {"66", "30"},
		"0.3 s or not in 70 s":        {"not in 70 s", "0.3 s", "not in 70 s"},
		"1 to 5 of 10 fail or ok":     {"5 of 10 fail", "ok", "1 of 10 fail"},
		"listens again, 0.1 to 0.4 s": {"listens again, 0.4 s", "listens again, 0.1 s"},
	} {
		runs := []reports.Result{{Verdict: reports.Fail}} // it has ended before the measurement
		for _, outcome := range outcomes {
			runs = append(runs, reports.Result{Policies: []reports.Policy{{What: "it", Outcome: outcome}}})
		}
		if got := mergeRuns(runs).Policies; !slices.Equal(got, []reports.Policy{{What: "it", Outcome: want}}) {
			t.Errorf("%q: %q, want %q", outcomes, got, want)
		}
	}
}
