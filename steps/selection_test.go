package steps

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// featureFile returns a suite of one file.
func featureFile(text string) fstest.MapFS {
	return fstest.MapFS{"a/f.feature": &fstest.MapFile{Data: []byte(text)}}
}

func selected(sel catalogue.Selection) (string, error) {
	all := catalogue.Catalogue{
		{Case: reports.Case{ID: "a/x/1", Level: reports.Must, Tags: []string{"@must", "@needs:kill"}}},
		{Case: reports.Case{ID: "a/x/10", Level: reports.Should, Tags: []string{"@should"}}},
		{Case: reports.Case{ID: "a/y/1/1", Level: reports.Must, Tags: []string{"@must", "@cmd:get"}}},
		{Case: reports.Case{ID: "a/y/1/2", Level: reports.May, Tags: []string{"@may", "@cmd:get"}}},
	}
	chosen, err := sel.Choose(all)
	var ids []string
	for _, s := range chosen {
		ids = append(ids, s.ID)
	}
	return strings.Join(ids, " "), err
}

func TestSelection(t *testing.T) {
	for _, c := range []struct {
		sel  catalogue.Selection
		want string
	}{
		{catalogue.Selection{}, "a/x/1 a/x/10 a/y/1/1 a/y/1/2"},
		{catalogue.Selection{IDs: []string{"a/x/1"}}, "a/x/1"},
		{catalogue.Selection{IDs: []string{"a/x"}}, "a/x/1 a/x/10"},
		{catalogue.Selection{IDs: []string{"a/y/1/2", "a/x/1"}}, "a/x/1 a/y/1/2"},
		{catalogue.Selection{Tags: "@cmd:get"}, "a/y/1/1 a/y/1/2"},
		{catalogue.Selection{Tags: "~@needs:kill && @must"}, "a/y/1/1"},
		{catalogue.Selection{Tags: "@needs:kill,@may"}, "a/x/1 a/y/1/2"},
		{catalogue.Selection{Levels: []reports.Level{"should", "may"}}, "a/x/10 a/y/1/2"},
		{catalogue.Selection{Levels: []reports.Level{"must"}, Tags: "@cmd:get", IDs: []string{"a"}}, "a/y/1/1"},
		{catalogue.Selection{Tags: "@must && @may"}, ""},
	} {
		if got, err := selected(c.sel); err != nil || got != c.want {
			t.Errorf("%+v: %q, %v; want %q", c.sel, got, err, c.want)
		}
	}
}

func TestSelectionRefuses(t *testing.T) {
	for _, sel := range []catalogue.Selection{
		{IDs: []string{"a/z"}}, {IDs: []string{"a/x/1", "a/"}[1:], Levels: []reports.Level{"shall"}}, {Tags: "must"},
		{Tags: "@a &&"}, {Tags: "@a,,@b"}, {Tags: "not @a"},
	} {
		_, err := selected(sel)
		if usage := (*catalogue.UsageError)(nil); !errors.As(err, &usage) {
			t.Errorf("%+v: %v, want a usage error", sel, err)
		}
	}
}

func TestCompareVersions(t *testing.T) {
	ordered := []string{"6.2.14", "7.0", "7.0.15", "7.2-rc1", "7.10", "8", "255.255.255"}
	for i, a := range ordered {
		for j, b := range ordered {
			if got, want := catalogue.CompareVersions(a, b), i-j; got*want < 0 || (got == 0) != (want == 0) {
				t.Errorf("%s against %s: %d", a, b, got)
			}
		}
	}
	if catalogue.CompareVersions("7.0", "7.0.0") != 0 || catalogue.CompareVersions("7", "7.0.0") != 0 {
		t.Error("a missing part is not 0")
	}
}

func TestCannotRun(t *testing.T) {
	e := &candidate{missing: map[string]string{"pause": "the target cannot pause a node"}}
	e.level = "7.0.15"
	kill := &catalogue.Scenario{Case: reports.Case{Needs: []string{"kill"}}, Since: "7.0"}
	pause := &catalogue.Scenario{Case: reports.Case{Needs: []string{"kill", "pause"}}}
	newer := &catalogue.Scenario{Since: "7.2"}
	for _, c := range []struct {
		s       *catalogue.Scenario
		o       Options
		exists  bool
		verdict reports.Verdict
	}{
		{kill, Options{}, false, ""},
		{pause, Options{}, false, reports.Unsupported},
		{pause, Options{Require: true}, false, reports.Fail},
		{newer, Options{}, false, reports.Unsupported},
		{newer, Options{Require: true}, false, reports.Unsupported}, // --require does not apply to versions
		{kill, Options{}, true, reports.Unsupported},
		{kill, Options{Destructive: true}, true, ""},
		{&catalogue.Scenario{Case: reports.Case{Tags: []string{"@harmless"}}}, Options{}, true, ""},
	} {
		e.exists = c.exists
		verdict, reason := e.cannotRun(c.s, &c.o)
		if verdict != c.verdict || (verdict == "") != (reason == "") {
			t.Errorf("%+v with %+v: %q, %q; want %q", c.s, c.o, verdict, reason, c.verdict)
		}
	}
}

func TestShapes(t *testing.T) {
	s, ok := catalogue.ParseShape(
		`a cluster of 3 primaries with 2 replicas each and 1 node without slots where "a" is "b"`)
	if !ok || s != (catalogue.Shape{Primaries: 3, Replicas: 2, Spares: 1}) || s.Nodes() != 10 {
		t.Fatalf("%+v, %v", s, ok)
	}
	if want := []string{"A", "B", "C", "A1", "B1", "C1", "A2", "B2", "C2", "D"}; !slices.Equal(s.Names(), want) {
		t.Errorf("names %v", s.Names())
	}
	if s.Slots(0).String() != "0-5460" || s.Slots(1).String() != "5461-10922" || s.Slots(2).String() != "10923-16383" {
		t.Errorf("slots %v %v %v", s.Slots(0), s.Slots(1), s.Slots(2))
	}
	if one, ok := catalogue.ParseShape("1 node that does not know any other"); !ok ||
		one != (catalogue.Shape{Strangers: 1}) {
		t.Errorf("%+v, %v", one, ok)
	}
	if _, ok := catalogue.ParseShape("a cluster of primaries"); ok {
		t.Error("a cluster without a number was understood")
	}
}

func TestConcurrency(t *testing.T) {
	one, two := make([]target.Target, 1), make([]target.Target, 2)
	if own, with := (&Options{Targets: one}).concurrency("exec"),
		(&Options{Targets: two}).concurrency("exec"); own.most < with.most || with.least < 2 {
		t.Errorf("one target %+v, two targets %+v", own, with)
	}
	if c := (&Options{Targets: one, Parallel: 1}).concurrency("reference"); c != (concurrency{1, 1}) {
		t.Errorf("with Parallel 1: %+v", c)
	}
	if n := (&Options{NodeTimeout: time.Minute}).nodeTimeout("reference"); n != time.Minute {
		t.Errorf("with a node timeout of a minute: %s", n)
	}
}
