package knownbug

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/reports/result"
)

const sample = `
checked: {redis: [7.0.15, 7.2.6, 8.8.0]}
bugs:
  - bug: backported
    releases: [{server: redis, since: [7.0.13, 7.2.0], fixed: [7.2.4, 7.4.2]}]
    scenarios: [{ids: [a/1], step: it answers, class: wrong-reply, got: [no]}]
  - bug: open
    releases: [{server: redis}]
    scenarios:
      - {ids: [b], step: it answers, class: wrong-reply, got: [no]}
      - {ids: [c/1], step: it answers, class: wrong-reply, got: [no], sometimes: true}
`

func read(text string) (*List, error) { return Read(fstest.MapFS{File: {Data: []byte(text)}}) }

func sampleOf(t *testing.T, server, version string) Set {
	t.Helper()
	list, err := read(sample)
	if err != nil {
		t.Fatal(err)
	}
	return list.Of(server, version)
}

func TestVersionsCountWithTheirPatchLevel(t *testing.T) {
	for version, fixedIn := range map[string]string{
		"6.2.16": "", "7.0.12": "", "7.0.13": "7.2.4", "7.2.3": "7.2.4", "7.2.4": "", "7.2.10": "", "7.4.1": "7.4.2",
		"7.4.2": "", "8.0.0": "", Unreleased: "",
	} {
		k := sampleOf(t, "redis", version).In("a/1")
		if (k != nil) != (fixedIn != "") || (k != nil && k.InRelease.FixedIn != fixedIn) {
			t.Errorf("%s has %+v", version, k)
		}
	}
	if len(sampleOf(t, "acme", "7.0.15")) != 0 || len(sampleOf(t, "clusterspec+redis", "v1+dirty+7.0.15")) != 2 {
		t.Error("only the nodes of Redis have its bugs")
	}
}

func TestNotices(t *testing.T) {
	for _, c := range []struct {
		version, id, value string // no value: it passes
		verdict            result.Verdict
		notice             string
	}{
		{"7.0.15", "b/1", "no", result.Deviation, ""},
		{"7.0.16", "b/1", "no", result.Deviation, "newer than"},
		{"9.0.0", "b/1", "no", result.Deviation, "newer than"},
		{Unreleased, "b/1", "no", result.Deviation, "newer than"},
		{"9.0.0", "b/1", "never", result.Fail, ""},
		{"9.0.0", "a/1", "no", result.Fail, ""},
		{"7.0.15", "a/10", "no", result.Fail, ""},
		{"7.0.15", "b/1", "", result.Pass, "may have been fixed: b/1"},
		{"7.0.15", "c/1", "", result.Pass, ""},
	} {
		x := result.Result{Case: c.id, Verdict: result.Pass}
		if c.value != "" {
			x.Verdict = result.Fail
			x.Failure = &result.Failure{Step: "Then it answers", Class: result.ClassWrongReply, Value: c.value}
		}
		sampleOf(t, "redis", c.version).Apply(&x)
		report := result.Report{Targets: []result.Target{{}}, Results: []result.Result{x}}
		notice := strings.Join(report.KnownBugNotices(), "\n")
		if x.Verdict != c.verdict || (notice == "") != (c.notice == "") || !strings.Contains(notice, c.notice) {
			t.Errorf("%+v: %s, with the notice %q", c, x.Verdict, notice)
		}
	}
}

func TestABugNeedsItsSymptom(t *testing.T) {
	for _, part := range []string{"step: it answers, ", "class: wrong-reply, ", ", got: [no]"} {
		if _, err := read(strings.Replace(sample, part, "", 1)); err == nil {
			t.Errorf("a symptom without %q is accepted", part)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(sample)
	f.Add("bugs: [~]")
	f.Fuzz(func(t *testing.T, text string) {
		list, _ := read(text)
		x := result.Result{Case: "a/1", Verdict: result.Fail, Failure: &result.Failure{Class: result.ClassCrash}}
		if list.Of("redis", "7.0.15").Apply(&x); x.Verdict != result.Fail && !strings.Contains(text, "crash") {
			t.Errorf("a crash is excused by\n%s", text)
		}
	})
}
