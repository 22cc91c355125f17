package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/sample"
)

// against is a report of one case with verdicts for the reference, two real servers and one under test; "" omits a
// target.
func against(verdicts ...result.Verdict) *runView {
	r := &result.Report{Cases: []result.Case{{ID: "a/1", Title: "t"}}}
	for i, t := range []result.Target{
		{Name: "reference", Kind: "reference", Spec: "reference"},
		{Name: "old", Kind: "exec", Spec: "exec:/usr/bin/redis-server --save ''"},
		{Name: "new", Kind: "docker", Spec: "docker:valkey/valkey:8"},
		{Name: "mine", Kind: "exec", Spec: "exec:./my-redis-server --port {port}"},
	} {
		if verdicts[i] == "" {
			continue
		}
		t.Joined = true
		r.Targets = append(r.Targets, t)
		r.Results = append(r.Results, result.Result{Case: "a/1", Target: t.Name, Verdict: verdicts[i], Checks: 1})
	}
	return newRunPage(r, nil)
}

// TestDifferences: real servers are right except for their known bugs, and the reference may be wrong.
func TestDifferences(t *testing.T) {
	for _, test := range []struct {
		verdicts []result.Verdict
		want     string
	}{
		{[]result.Verdict{result.Pass, result.Pass, result.Pass, result.Pass}, ""},
		{[]result.Verdict{result.Pass, result.Pass, result.Pass, result.Fail}, "mine deviates"},
		{[]result.Verdict{result.Fail, result.Pass, result.Pass, result.Pass}, "the reference deviates"},
		{[]result.Verdict{result.Pass, result.Fail, result.Fail, result.Pass}, "the reference deviates"},
		{[]result.Verdict{result.Pass, result.Pass, result.Fail, result.Pass}, "real servers differ"},
		{[]result.Verdict{result.Fail, result.Fail, result.Fail, result.Fail}, "the scenario may be wrong"},
		{[]result.Verdict{"", result.Fail, "", result.Pass}, "the scenario may be wrong"},
		{[]result.Verdict{result.Pass, "", "", result.Deviation}, "mine deviates"},
		{[]result.Verdict{"", "", "", result.Fail}, ""}, // nothing to compare with
		{[]result.Verdict{result.Pass, result.Unsupported, result.Unsupported, result.Pass}, ""},
		{[]result.Verdict{result.Fail, result.Pass, result.Pass, result.Fail}, "the reference deviates, mine deviates"},
	} {
		var got []string
		for _, p := range against(test.verdicts...).Cases[0].Differences {
			got = append(got, p.Short)
		}
		if text := strings.Join(got, ", "); text != test.want {
			t.Errorf("%v: %q, want %q", test.verdicts, text, test.want)
		}
	}
}

// TestPart: the role does not depend on what a server calls itself, nor on a similar program name.
func TestRoleOf(t *testing.T) {
	for spec, want := range map[string]role{
		"redis-server": realServer, "exec:/opt/7.2/redis-server --port {port}": realServer,
		"docker:redis:7.4": realServer, "docker:registry.example:5000/valkey/valkey@sha256:1": candidate,
		"docker:valkey/valkey:8": realServer, "docker:packed": realServer, "docker:acme/kv": candidate,
		"exec:./my-redis-server": candidate, "addr:127.0.0.1:7000": candidate,
	} {
		if got := roleOf(result.Target{Spec: spec}); got != want {
			t.Errorf("%s: %d, want %d", spec, got, want)
		}
	}
}

// TestCauses: results that differ only in names, numbers and addresses have one cause.
func TestCauses(t *testing.T) {
	r := &result.Report{Targets: []result.Target{{Name: "x", Joined: true}}}
	add := func(v result.Verdict, f result.Failure) {
		id := fmt.Sprint("a/", len(r.Cases))
		r.Cases = append(r.Cases, result.Case{ID: id})
		r.Results = append(r.Results,
			result.Result{Case: id, Target: "x", Verdict: v, Checks: 1, Failure: &f, Reason: f.Message})
	}
	moved := func(slot, port int) result.Failure {
		return result.Failure{Step: fmt.Sprint("Then step ", slot), Message: "m",
			Expected: []string{fmt.Sprintf(`error "MOVED %d 127.0.0.1:%d"`, slot, port)},
			Got:      fmt.Sprintf(`error "MOVED %d 127.0.0.1"`, slot)}
	}
	integer := func(request string) result.Failure {
		return result.Failure{Step: "s", Message: "m", Expected: []string{"integer 3"}, Got: "integer 4",
			Exchanges: []result.Exchange{{Request: request}}}
	}
	add(result.Fail, integer(`"PTTL hello"`))
	add(result.Fail, moved(866, 13281))
	add(result.Fail, result.Failure{Message: "node A: invariant: slot 7 is owned by A and B"})
	add(result.Fail, integer(`"DBSIZE"`))
	add(result.Fail, moved(12182, 20199))
	add(result.Fail, result.Failure{Message: "node C: invariant: slot 9311 is owned by A and B"})
	add(result.Fail, moved(1, 2))
	add(result.HarnessError, result.Failure{Message: "no port within 10s"})
	add(result.Pass, result.Failure{})
	var got []string
	for _, c := range causesOf(newRunPage(r, nil).Cases) {
		got = append(got, fmt.Sprint(c.Verdict, " ", c.Cells, " ", c.Members[0].Case.ID))
	}
	want := "fail 3 a/1, fail 2 a/2, fail 1 a/0, fail 1 a/3, harness-error 1 a/7"
	if text := strings.Join(got, ", "); text != want {
		t.Errorf("%s, want %s", text, want)
	}
}

func TestTheTopTellsTheMainCauseAndWhatWasJudged(t *testing.T) {
	r := &result.Report{Targets: []result.Target{{Name: "x", Joined: true, Client: &result.Client{Library: "x"}}}}
	for i, message := range []string{"B and C differ", "C and B differ", "other", "A, B and C1 differ"} {
		id := fmt.Sprint("a/", i)
		r.Cases = append(r.Cases, result.Case{ID: id})
		r.Results = append(r.Results, result.Result{Case: id, Target: "x", Verdict: result.Fail, Checks: 1,
			Failure: &result.Failure{Message: message}, Reason: message})
		var page strings.Builder
		if err := Write(&page, r, nil); err != nil || !strings.Contains(page.String(), "judged client libraries") {
			t.Fatal("the page does not say what was judged:", err)
		}
		if told := strings.Contains(page.String(), "3 results have one cause</a>: B and C differ"); told != (i == 3) {
			t.Errorf("with %d failures, the main cause is told: %t", i+1, told)
		}
	}
}

// TestComparisons: the accepted reply, those of other targets and the actual one are aligned, with their first
// difference.
func TestComparisons(t *testing.T) {
	compared := newRunPage(sample.Report(), nil).caseView("redirect/moved/3").Compared[0]
	var got []string
	for _, l := range compared.Lines {
		got = append(got, l.Kind+" "+l.Label+": "+marked(l.Spans))
	}
	want := `want expected: error "MOVED 866 127.0.0.1:[21003]"
other reference and redis-server 7.0.15: error "MOVED 866 127.0.0.1:31003"
got acme-kv 0.9.2: error "MOVED 866 127.0.0.1:[21002]"`
	if text := strings.Join(got, "\n"); text != want || compared.Parts != 25 {
		t.Errorf("parting at byte %d:\n%s\nwant 25:\n%s", compared.Parts, text, want)
	}
}

func TestFirstDifference(t *testing.T) {
	for _, test := range []struct {
		expected, got string
		want          int
	}{
		{`error "MOVED 1 a:1"`, `error "MOVED 1 a"`, 10}, {`bulk "a\r\nb"`, `bulk "a\r\nc"`, 4},
		{`simple "OK"`, `bulk "OK"`, 0}, {`integer 3`, `integer 4`, 0}, {`bulk "a"`, `bulk "a"`, 0},
		{"null", "null", 0},
	} {
		if got := firstDifference(test.expected, test.got); got != test.want {
			t.Errorf("%s, %s: byte %d, want %d", test.expected, test.got, got, test.want)
		}
	}
}

func TestTiming(t *testing.T) {
	r := &result.Report{Targets: []result.Target{{Name: "x", Joined: true}}, Cases: []result.Case{{ID: "a/1"}}}
	x := result.Result{Case: "a/1", Target: "x", Verdict: result.Pass, Checks: 1}
	for used := int64(0); used < 40; used++ {
		x.Waits = append(x.Waits, result.Wait{What: fmt.Sprint("wait ", used), UsedMillis: used, AllowedMillis: 100})
	}
	x.Waits = append(x.Waits,
		result.Wait{What: "several", UsedMillis: 90, AllowedMillis: 100, RunsMillis: []int64{10, 90, 20}},
		result.Wait{What: "late", UsedMillis: 130, AllowedMillis: 100})
	r.Results = []result.Result{x}
	got := newRunPage(r, nil).Timing
	if c := got.Columns[0]; c.N != 44 || c.Median.String() != "0.20" || c.P95.String() != "0.39" ||
		c.Most.String() != "1.00" {
		t.Errorf("%d waits, median %s, p95 %s, most %s", c.N, c.Median, c.P95, c.Most)
	}
	if len(got.Tightest) != maxTight || got.More != 42-maxTight || got.Tightest[0].What != "late" ||
		!got.Tightest[0].Over || fmt.Sprint(got.Tightest[1].Marks) != "[10 90 20]" {
		t.Errorf("%d listed, %d more, %+v", len(got.Tightest), got.More, got.Tightest[:2])
	}
	if bars := got.Columns[0].Bars; strings.Count(bars, "M") != 10 {
		t.Errorf("bars in %d of 10 twentieths: %s", strings.Count(bars, "M"), bars)
	}
}

// TestCoverage: gaps come first. An incomplete defect table does not count as a gap.
func TestCoverage(t *testing.T) {
	r := &result.Report{Targets: []result.Target{{Name: "x", Joined: true}}}
	for i, v := range []result.Verdict{result.Pass, result.Pass, result.Unsupported, result.Fail} {
		c := result.Case{ID: fmt.Sprint("a/b/", i), Feature: "f",
			Rule: []string{"caught", "caught", "never asked", "catches nothing"}[i]}
		r.Cases = append(r.Cases, c)
		r.Results = append(r.Results, result.Result{Case: c.ID, Target: "x", Verdict: v, Checks: 1})
	}
	table := &result.DefectTable{All: true,
		Defects: []result.DefectRow{{Name: "d1", CaughtBy: []string{"a/b/1", "elsewhere"}}, {Name: "d2"}}}
	text := func() string {
		v := newRunPage(r, table).Coverage
		var got []string
		for _, rule := range v.Rules {
			got = append(got, fmt.Sprintf("%s (%d, %v) %s", rule.Rule, len(rule.Cases), rule.Defects, rule.Gap))
		}
		for _, d := range v.Defects {
			got = append(got, fmt.Sprintf("%s by %d and %d", d.Name, len(d.By), d.Others))
		}
		return strings.Join(got, "; ")
	}
	if got, want := text(),
		"never asked (1, []) ran on no target; catches nothing (1, []) catches no defect; caught (2, [d1]) ; d2 by 0 "+
			"and 0; d1 by 1 and 1"; got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	table.All = false
	if got := text(); strings.Contains(got, gapCaught) {
		t.Errorf("nobody knows what catches nothing, and yet: %s", got)
	}
}

// TestViews: only views with content are shown.
func TestViews(t *testing.T) {
	list := func(r *result.Report, defects *result.DefectTable) string {
		var ids []string
		for _, v := range newRunPage(r, defects).Views {
			ids = append(ids, fmt.Sprint(v.ID, " ", v.N))
		}
		return strings.Join(ids, ", ")
	}
	if got, want := list(&result.Report{}, nil), "scenarios 0"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	r := sample.Report()
	r.Baseline = &result.Baseline{Report: sample.Baseline()}
	if got, want := list(r, sample.Defects()),
		"scenarios 60, causes 9, declared 1, changes 5, ladder 0, waits 0, coverage 18, defects 3"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// TestStaleEntries: a declared case that passes is highlighted, and its page explains why the entry is stale.
func TestStaleEntries(t *testing.T) {
	r := sample.Report()
	sample.Change(r, "join/meet/2",
		func(x *result.Result) {
			x.Declared = &result.Declared{Reason: "any port is taken", Stale: "the case passes"}
		})
	v := newRunPage(r, nil)
	if c := v.caseView("join/meet/2"); !c.Notable || c.Differs {
		t.Errorf("notable %v, differs %v", c.Notable, c.Differs)
	}
	if n := v.staleEntries(); n != 1 {
		t.Errorf("%d stale entries", n)
	}
	page := htmlOf(t, r)
	for _, want := range []string{"Any port is taken", "Stale: the case passes",
		"Matches nothing: no scenario has this id"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
}

func TestAlignTable(t *testing.T) {
	for text, want := range map[string]string{
		"| a | reply |\n| GET x | ü |": "| a     | reply |\n| GET x | ü     |",
		"no | table":                   "no | table",
		"| a |\nand words":             "| a |\nand words",
		`| a \| b |`:                   `| a \| b |`,
		"":                             "",
	} {
		if got := alignTable(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// TestRequirementsByTarget: a requirement fails if one of its scenarios fails, passes if one passes, and is unknown if
// none ran.
func TestRequirementsByTarget(t *testing.T) {
	v := newRunPage(sample.Claims(), nil).Coverage
	if len(v.Rules) != 1 || v.Rules[0].Requirement.ID != "CLAIM-3" {
		t.Fatalf("%+v", v.Rules)
	}
	if got, want := fmt.Sprint(v.Rules[0].Kept), "[{pass 1 2} {fail 1 2} {unsupported 2 2}]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
