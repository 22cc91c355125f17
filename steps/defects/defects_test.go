package defects

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
)

// withDefect returns the reference with a defect; "" for none.
func withDefect(name string) (target.Target, error) {
	spec := "reference"
	if name != "" {
		spec += ":defect=" + name
	}
	return catalog.Parse(spec, target.Env{})
}

// TestRun expects that a scenario catches a defect in what it tests, and no other.
func TestRun(t *testing.T) {
	told := 0
	table, err := Run(t.Context(), Options{
		Defects: []Defect{
			{Name: "hash-tag-ignored", Area: "distribution", Does: "hashes the whole key"},
			{Name: "never-votes", Area: "bus", Does: "does not vote"},
		},
		Target: withDefect, Features: features.FS, IDs: []string{"distribution/slot/3"}, NodeTimeout: time.Second,
		Parallel: 1, All: true, Oracle: Asked(nil),
		Progress: func(reports.DefectRow) { told++ },
	})
	if err != nil {
		t.Fatal(err)
	}
	caught, missed := table.Defects[0], table.Defects[1]
	if !slices.Equal(caught.CaughtBy, []string{"distribution/slot/3"}) ||
		!strings.Contains(caught.Symptom, "expected integer") {
		t.Errorf("a defect of hashing is caught by %q, symptom %q", caught.CaughtBy, caught.Symptom)
	}
	if missed.Caught() || !slices.Equal(table.Uncaught(), []string{"never-votes"}) {
		t.Errorf("a defect of voting is caught by %q", missed.CaughtBy)
	}
	if told != 2 || len(table.Silent) != 0 {
		t.Errorf("%d rows were told, silent are %q", told, table.Silent)
	}
}

// TestInterruptedHunt expects only finished defects in the table.
func TestInterruptedHunt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defects := []Defect{
		{Name: "hash-tag-ignored", Area: "distribution"}, {Name: "moved-without-port", Area: "redirection"},
	}
	table, err := Run(ctx, Options{
		Defects: defects, Target: withDefect, Features: features.FS, IDs: []string{"distribution/slot/3"},
		NodeTimeout: time.Second, Parallel: 1, Oracle: Asked(nil),
		Progress: func(reports.DefectRow) { interrupt() },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(table.Defects) != 1 || table.Defects[0].Name != "hash-tag-ignored" || !table.Defects[0].Caught() {
		t.Errorf("the table has %+v", table.Defects)
	}
}

// TestConfirm expects that scenarios which fail without a defect do not count.
func TestConfirm(t *testing.T) {
	real, err := Reported(&reports.Report{
		Targets: []reports.Target{{Name: "reference", Kind: "reference", Joined: true}, {Name: "absent", Kind: "exec"},
			{Name: "real", Kind: "exec", Joined: true}},
		Results: []reports.Result{
			{Case: "a/1", Target: "real", Verdict: reports.Pass}, {Case: "a/2", Target: "real", Verdict: reports.Fail},
			{Case: "a/3", Target: "real", Verdict: reports.Pass},
			{Case: "a/1", Target: "reference", Verdict: reports.Pass},
			{Case: "a/2", Target: "reference", Verdict: reports.Pass},
			{Case: "a/3", Target: "reference", Verdict: reports.Fail},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	table := &reports.DefectTable{Defects: []reports.DefectRow{{Name: "one", CaughtBy: []string{"a/1", "a/2", "a/3"}},
		{Name: "two", CaughtBy: []string{"a/2"}}}}
	if err := real.confirm(t.Context(), nil, features.FS, table); err != nil {
		t.Fatal(err)
	}
	if table.Oracle != "real" || !slices.Equal(table.Defects[0].CaughtBy, []string{"a/1"}) ||
		table.Defects[1].Caught() {
		t.Errorf("left: %+v", table)
	}
	if want := "noticed by a/2 alone, which real does not pass"; table.Defects[1].Symptom != want {
		t.Errorf("symptom %q, want %q", table.Defects[1].Symptom, want)
	}
	if _, err := Reported(&reports.Report{Targets: []reports.Target{{Name: "reference", Kind: "reference",
		Joined: true}}}); err == nil {
		t.Error("the reference was taken for a real server")
	}
}

// TestBatches expects that the scenarios of the defect's area run first.
func TestBatches(t *testing.T) {
	h := &hunter{
		options: &Options{Known: &reports.DefectTable{Defects: []reports.DefectRow{{Name: "d",
			CaughtBy: []string{"c/1", "gone/1"}}}}},
		cases: []reports.Case{{ID: "a/1", Feature: "a/x.feature"}, {ID: "b/1", Feature: "b/x.feature"},
			{ID: "c/1", Feature: "c/x.feature"}},
	}
	if got := slices.Concat(h.batches(Defect{Name: "d", Area: "b"})...); !slices.Equal(got,
		[]string{"b/1", "a/1", "c/1"}) {
		t.Errorf("order %q", got)
	}
	if got := h.knownCatchers("d"); !slices.Equal(got, []string{"c/1"}) {
		t.Errorf("known are %q", got)
	}
	h.options.All = true
	if got := h.batches(Defect{Name: "d", Area: "b"}); len(got) != 1 || len(got[0]) != 3 {
		t.Errorf("all: %q", got)
	}
}

func TestSymptomIsShort(t *testing.T) {
	got := symptomOf(&reports.Failure{Step: "Then x:\n| a |", Message: strings.Repeat("y", 10*maxSymptom)})
	if want := "Then x: " + strings.Repeat("y", maxSymptom-9) + "…"; got != want {
		t.Errorf("the symptom is %q", got)
	}
}

// TestNoticed expects that only failed checks count.
func TestNoticed(t *testing.T) {
	for _, c := range []struct {
		what string
		r    reports.Result
		want bool
	}{
		{"a check failed",
			reports.Result{Verdict: reports.Fail, Failure: &reports.Failure{Step: "Then x",
				Expected: []string{"1"}, Got: "2"}}, true},
		{"an invariant is broken",
			reports.Result{Verdict: reports.Fail,
				Failure: &reports.Failure{Step: "After the scenario", Rule: "a rule", Message: "invariant"}}, true},
		{"the cluster did not form",
			reports.Result{Verdict: reports.Fail,
				Failure: &reports.Failure{Step: "Given a cluster of 3 primaries", Message: "did not form"}}, false},
		{"the harness broke", reports.Result{Verdict: reports.HarnessError}, false},
		{"it passed", reports.Result{Verdict: reports.Pass}, false},
	} {
		if got := noticed(&c.r); got != c.want {
			t.Errorf("%s: noticed is %v", c.what, got)
		}
	}
}

// TestSilent expects that a group of defects that forms no cluster is divided until the one that prevents it is alone.
func TestSilent(t *testing.T) {
	var met []string
	silent, err := Silent(t.Context(), Options{
		Defects: []Defect{{Name: "hash-tag-ignored"}, {Name: "does-not-start"}, {Name: "never-votes"}},
		Target: func(names string) (target.Target, error) {
			if strings.Contains(names, "does-not-start") {
				return catalog.Parse("exec:false {port} {dir}", target.Env{})
			}
			return withDefect(names)
		},
		Features: features.FS, IDs: []string{"distribution/slot/3", "distribution/slot/4"},
		NodeTimeout: time.Second, Parallel: 2,
	}, 3, func(group []string, left int) { met = append(met, strings.Join(group, "+")) })
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(silent, []string{"distribution/slot/4"}) {
		t.Errorf("silent are %q", silent)
	}
	if want := []string{"hash-tag-ignored", "does-not-start", "never-votes"}; !slices.Equal(met, want) {
		t.Errorf("the groups were %q", met)
	}
}
