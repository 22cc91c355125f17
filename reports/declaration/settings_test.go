package declaration

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reports"
)

// A file has the same meaning in all encodings that editors and web pages produce.
func TestEncodings(t *testing.T) {
	const text = "deviations:\n  - id: a/1\n    reason: caf\u00e9\n"
	for form, changed := range map[string]string{
		"a byte-order mark":    "\ufeff" + text,
		"no-break spaces":      strings.ReplaceAll(text, " ", "\u00a0"),
		"line ends of Windows": strings.ReplaceAll(text, "\n", "\r\n"),
	} {
		f, err := Parse("f", []byte(changed))
		if err != nil || len(f.Deviations) != 1 || f.Deviations[0].ID != "a/1" ||
			f.Deviations[0].Reason != "caf\u00e9" {
			t.Errorf("%s: %+v, %v", form, f, err)
		}
	}
	for want, changed := range map[string]string{
		"line 3":                   strings.ReplaceAll(text, "\u00e9", "\xe9"),
		"line 2 begins with a tab": strings.ReplaceAll(text, "  -", "\t-"),
		"did you mean deviations?": "deviatons: []\n",
		"did you mean targets?":    "tarets: []\n",
	} {
		if _, err := Parse("f", []byte(changed)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestSettings(t *testing.T) {
	f, err := Parse("f", []byte("targets:\n  mine: 'exec:./a --port {port}'\nid: [a, b]\nlevel: must\nrequire: true\n"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range f.Settings {
		got = append(got, s.Flag()+" "+strings.Join(s.Values, ","))
	}
	want := []string{"target mine=exec:./a --port {port}", "id a,b", "level must", "require true"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	f, err = Parse("f", []byte("target: [reference, redis-server]\n"))
	if err != nil || len(f.Settings) != 1 || f.Target != "" {
		t.Errorf("a list of targets is not a valid pattern: %+v, %v", f, err)
	}
}

// A tool missing on this machine is never a stale entry. A missing command is one entry for all scenarios that need it.
func TestLacks(t *testing.T) {
	f, err := Parse("f", []byte("unsupported:\n- ability: redis-cli\n  reason: not on this runner\n"+
		"- command: cluster-meet\n  reason: the nodes are told by a file\n"))
	if err != nil {
		t.Fatal(err)
	}
	cases := []reports.Case{
		{ID: "tools/1", Needs: []string{"redis-cli"}, Tags: []string{"@needs:redis-cli"}}, {ID: "a/1"}, {ID: "a/2"},
	}
	reason, lack := reports.NotThere("CLUSTER MEET", "unknown command"),
		&reports.Lack{Of: reports.LackServer, Name: "CLUSTER MEET"}
	report := &reports.Report{
		Targets: []reports.Target{{Name: "t", Joined: true, Named: true}},
		Cases:   cases,
		Results: []reports.Result{
			{Case: "tools/1", Target: "t", Verdict: reports.Pass, Checks: 1},
			{Case: "a/1", Target: "t", Verdict: reports.Unsupported, Reason: reason, Lacking: lack},
			{Case: "a/2", Target: "t", Verdict: reports.Fail,
				Reason: reason, Steps: []reports.Step{{Verdict: reports.Fail}}},
		},
	}
	if report.Exit() != reports.ExitUnexpected {
		t.Errorf("without a declaration: exit %d, %s", report.Exit(), report.Headline())
	}
	fresh, err := Parse("fresh", nil)
	if err != nil {
		t.Fatal(err)
	}
	fresh.Apply(report, cases, time.Now())
	if update, err := fresh.Update(report); err != nil ||
		!slices.Equal(update.Added, []string{"command cluster-meet"}) {
		t.Errorf("%+v, %v", update, err)
	}
	f.Apply(report, cases, time.Now())
	if report.Exit() != reports.ExitExpected || len(report.Declaration.Stale) > 0 {
		t.Errorf("declared: exit %d, %s, %+v", report.Exit(), report.Headline(), report.Declaration.Stale)
	}
}
