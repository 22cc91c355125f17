package result

import (
	"strings"
	"testing"
)

// coreRun has two cases of the core on rungs 1 and 2, and one of commands on rung 1, with these results.
func coreRun(first, second, command Result) *Report {
	core := []string{"@core"}
	r := &Report{CoreSize: 2, Targets: []Target{{Name: "acme", Joined: true}},
		Ladder: []Rung{{Number: 30, Name: "low", Position: 1}, {Number: 31, Name: "high", Position: 2}},
		Cases: []Case{{ID: "a", Phase: 30, Level: Must, Tags: core}, {ID: "b", Phase: 31, Level: Must, Tags: core},
			{ID: "c", Phase: 30, Level: Must}},
		Results: []Result{first, second, command}}
	for i := range r.Results {
		r.Results[i].Case, r.Results[i].Target = r.Cases[i].ID, "acme"
	}
	return r
}

func TestTheCoreLeads(t *testing.T) {
	pass := Result{Verdict: Pass}
	noLua := Result{Verdict: Unsupported, Reason: NotThere("EVAL", "unknown")}
	fault := Result{Verdict: Deviation, Declared: &Declared{Reason: "a bug", OfRelease: true}}
	declared := Result{Verdict: Deviation, Declared: &Declared{Reason: "later"}}
	for name, c := range map[string]struct {
		report           *Report
		reached          int
		headline, ladder string
	}{
		"without Lua": {coreRun(pass, pass, noLua), 2, "acme passes 2 of 2 required core cases; ",
			"core 2 of 2, commands 0 of 1"},
		"a command fails": {coreRun(pass, pass, Result{Verdict: Fail}), 2,
			"acme passes 2 of 2 required core cases; 1 unexp", "first failure: c"},
		"a fault of the release": {coreRun(fault, pass, pass), 2,
			"acme passes 1 of 2 required core cases (1 known bug)", "known bug in a: a bug"},
		"a declared failure": {coreRun(pass, declared, pass), 1, "acme passes 1 of 2 required core cases", "→  2 high"},
		"interrupted":        {coreRun(pass, Result{Verdict: NotRun}, pass), 1, "nothing failed, but", "unknown"},
	} {
		climb, _ := c.report.Climb("acme")
		headline, ladder := c.report.Headline(), c.report.LadderText("acme")
		if climb.Reached.Position != c.reached || !strings.HasPrefix(headline, c.headline) ||
			!strings.Contains(ladder, c.ladder) {
			t.Errorf("%s: on rung %d; %s\n%s", name, climb.Reached.Position, headline, ladder)
		}
	}
	part := coreRun(pass, pass, pass)
	part.CoreSize = 3
	if part.IsCorrect("acme") || strings.Contains(part.Headline(), "core cases") {
		t.Errorf("a part of the core says: %s", part.Headline())
	}
}
