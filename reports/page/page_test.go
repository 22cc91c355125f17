package page

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/result"
)

// marked formats spans as text, with marked parts in brackets.
func marked(spans []span) string {
	var b strings.Builder
	for _, s := range spans {
		if s.Marked {
			b.WriteString("[" + s.Text + "]")
		} else {
			b.WriteString(s.Text)
		}
	}
	return b.String()
}

func TestCompareTexts(t *testing.T) {
	for _, test := range []struct{ expected, got, wantExpected, wantGot string }{
		{`error "MOVED 866 127.0.0.1:7001"`, `error "MOVED 866 127.0.0.1:7002"`, `error "MOVED 866 127.0.0.1:[7001]"`,
			`error "MOVED 866 127.0.0.1:[7002]"`},
		{`error "MOVED 1 x:1"`, `error "ASK 1 x:1"`, `error "[MOVED] 1 x:1"`, `error "[ASK] 1 x:1"`},
		{`integer 3`, `integer 3`, `integer 3`, `integer 3`},
		{`array [a b]`, `array [a b b]`, `array [a b]`, `array [a b[ b]]`},
		{`null`, `integer 3`, `null`, `integer 3`},
		{`x`, ``, `x`, ``},
		{"a\xff\xfe1", "a\xff\xfd1", "a\xff[\xfe]1", "a\xff[\xfd]1"},
	} {
		expected, got := compareTexts([]string{test.expected}, test.got)
		if len(expected) != 1 || marked(expected[0]) != test.wantExpected || marked(got) != test.wantGot {
			t.Errorf("%q against %q:\ngot  %q, %q\nwant %q, %q", test.expected, test.got, marked(expected[0]),
				marked(got), test.wantExpected, test.wantGot)
		}
	}
	expected, got := compareTexts([]string{"a 1", "a 2"}, "a 3")
	if marked(expected[0])+marked(expected[1])+marked(got) != "a 1a 2a 3" {
		t.Error("a text is marked against several alternatives")
	}
}

func TestFolded(t *testing.T) {
	for text, want := range map[string]string{
		`bulk "a\r\nb\r\n"`: "bulk \"a\\r\\n\nb\\r\\n\"",
		`bulk "a\\nb"`:      `bulk "a\\nb"`,
		`bulk "a\nb"`:       "bulk \"a\\n\nb\"",
		`plain`:             `plain`,
		`a\`:                `a\`,
		"a\x1b[2J":          `a\x1b[2J`,
	} {
		if got := folded(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// tellText formats a story as plain text.
func tellText(clauses []clause) string {
	var b strings.Builder
	for _, c := range clauses {
		for _, n := range c.Who {
			b.WriteString(n.Text + n.Then)
		}
		fmt.Fprintf(&b, " %s (%s|%s|%s|%s); ", c.Did, c.Node, c.Got, c.Expected, c.Why)
	}
	return b.String()
}

func TestSummarize(t *testing.T) {
	outcomeOf := func(name string, x result.Result) *outcome {
		return &outcome{Result: x, Column: &column{Target: result.Target{Name: name}}}
	}
	wrong := result.Result{Verdict: result.Fail, Reason: "wrong.", Failure: &result.Failure{Expected: []string{"a"},
		Got: "b", Node: "A"}}
	late := result.Result{Verdict: result.Fail, Failure: &result.Failure{Message: "too late"}}
	either := result.Result{Verdict: result.Fail, Reason: "neither", Failure: &result.Failure{Expected: []string{"a",
		"b"}, Got: "c"}}
	for want, outcomes := range map[string][]*outcome{
		"r, s and t passed (|||); ": {outcomeOf("r", result.Result{Verdict: result.Pass}),
			outcomeOf("s", result.Result{Verdict: result.Pass}), outcomeOf("t", result.Result{Verdict: result.Pass})},
		"s failed (A|b|a|); r passed (|||); ": {outcomeOf("r", result.Result{Verdict: result.Pass}),
			outcomeOf("s", wrong)},
		"r and s failed (A|b|a|); t failed (|||too late.); ": {outcomeOf("r", wrong), outcomeOf("s", wrong),
			outcomeOf("t", late)},
		"r failed (|||neither.); ": {outcomeOf("r", either)},
		"r and s could not run it (|||no kill.); ": {outcomeOf("r",
			result.Result{Verdict: result.Unsupported, Reason: "no kill"}),
			outcomeOf("s", result.Result{Verdict: result.Unsupported, Reason: "no kill"})},
		"r was not reached (|||); ": {outcomeOf("r", result.Result{Verdict: result.NotRun})},
	} {
		if got := tellText(summarize(outcomes)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestAlignSteps(t *testing.T) {
	c := &result.Case{Steps: []string{"Given a cluster", "When it is asked:\nGET x", "Then it answers"}}
	rows := alignSteps(c, []*outcome{
		{Column: &column{}, Result: result.Result{Verdict: result.Unsupported}},
		{Column: &column{},
			Result: result.Result{Verdict: result.Fail,
				Failure: &result.Failure{}, Steps: []result.Step{{Verdict: result.Pass}, {Verdict: result.Pass},
					{Verdict: result.Fail, Error: "shown by the comparison"}}}},
		{Column: &column{},
			Result: result.Result{Verdict: result.HarnessError,
				Steps: []result.Step{{Verdict: result.Pass}, {Verdict: result.HarnessError, Error: "broke"},
					{Verdict: result.NotRun},
					{Keyword: "And", Text: "more"}}}},
	})
	var got []string
	for _, r := range rows {
		line := r.Keyword + " " + r.Text + "/" + r.Below + " first=" + string(r.First)
		for _, cell := range r.Cells {
			line += " " + string(cell.Verdict) + "." + cell.Error
		}
		got = append(got, line)
	}
	want := []string{
		"Given a cluster/ first= . pass. pass.",
		"When it is asked:/GET x first=harness-error . pass. harness-error.broke",
		"Then it answers/ first= . fail. not-run.",
		"And more/ first= . . .",
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestWaitView(t *testing.T) {
	for _, test := range []struct {
		wait result.Wait
		want waitView
	}{
		{result.Wait{UsedMillis: 500, AllowedMillis: 2000, NodeTimeouts: 0.5, Allowed: 2},
			waitView{Percent: 25, Timeouts: "0.5 of 2 node timeouts"}},
		{result.Wait{UsedMillis: 2500, AllowedMillis: 2000}, waitView{Percent: 100, Over: true}},
		{result.Wait{}, waitView{Over: true}},
		{result.Wait{UsedMillis: 900, AllowedMillis: 1000, NodeTimeouts: 0.9, Allowed: 1, RunsMillis: []int64{100, 900,
			300}},
			waitView{Percent: 90,
				Timeouts: "0.9 of 1 node timeouts, the slowest of 3 runs; the median is 300 ms, the fastest 100 ms"}},
	} {
		test.want.Wait = test.wait
		if got := newWaitView(test.wait); !reflect.DeepEqual(got, test.want) {
			t.Errorf("got %+v, want %+v", got, test.want)
		}
	}
}
