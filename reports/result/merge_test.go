package result_test

import (
	"reflect"
	"strings"
	"testing"

	. "github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/sample"
)

// cutOut is the part of the sample for some targets and areas, as a run of its own.
func cutOut(targets, areas func(string) bool) *Report {
	r := sample.Report()
	all := *r
	r.Targets, r.Cases, r.Results = nil, nil, nil
	chosen := map[string]bool{}
	for _, t := range all.Targets {
		if targets(t.Name) {
			r.Targets = append(r.Targets, t)
		}
	}
	for _, c := range all.Cases {
		if areas(c.Area) {
			chosen[c.ID] = true
			r.Cases = append(r.Cases, c)
		}
	}
	for _, x := range all.Results {
		if targets(x.Target) && chosen[x.Case] {
			r.Results = append(r.Results, x)
		}
	}
	return r
}

// Merging four parts, split by targets and areas, gives the original run.
func TestMerge(t *testing.T) {
	want := sample.Report()
	any, none := func(string) bool { return true },
		func(in func(string) bool) func(string) bool { return func(s string) bool { return !in(s) } }
	acme := func(name string) bool { return name == sample.Acme }
	area := func(name string) bool { return name == want.Cases[0].Area }
	got, err := Merge(cutOut(none(acme), area), cutOut(acme, none(area)), cutOut(acme, area),
		cutOut(none(acme), none(area)))
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Results) != len(want.Results) || len(got.Targets) != len(want.Targets) ||
		!reflect.DeepEqual(got.Counts(), want.Counts()) {
		t.Errorf("%d results on %d targets, want %d on %d", len(got.Results), len(got.Targets), len(want.Results),
			len(want.Targets))
	}
	if !reflect.DeepEqual(got.Cases, want.Cases) {
		t.Error("the cases are others, or in another order")
	}
	if _, err := Merge(cutOut(acme, any), cutOut(acme, area)); err == nil ||
		!strings.Contains(err.Error(), "two results") {
		t.Errorf("a case ran twice on a target: %v", err)
	}
}

func TestMergeRefusesDifferentRuns(t *testing.T) {
	for want, change := range map[string]func(*Report){
		"of suite":                        func(r *Report) { r.Suite = "v0.0.1" },
		"different declarations":          func(r *Report) { r.Declaration = &Declaration{File: "other.yaml"} },
		"different targets with the name": func(r *Report) { r.Targets[0].Digest = "sha256:other" },
		"other steps in another":          func(r *Report) { r.Cases[0].Steps = []string{"Given another scenario"} },
		"there is nothing to merge":       nil,
	} {
		var err error
		if change == nil {
			_, err = Merge()
		} else {
			second := sample.Report()
			second.Results = nil
			change(second)
			_, err = Merge(sample.Report(), second)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
