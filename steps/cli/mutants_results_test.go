package cli

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/mutants"
)

// TestEarlierResultsAreKept expects that a run on some mutants keeps what earlier runs found about others, but not
// about mutants that the code no longer has.
func TestEarlierResultsAreKept(t *testing.T) {
	dir := t.TempDir()
	all := []mutants.Mutant{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	first := mutantResults{dir: dir}
	if pending, err := first.recall(all, all[:1], false); err != nil || len(pending) != 1 {
		t.Fatalf("%v, %v", pending, err)
	}
	for _, name := range []string{"a", "gone"} {
		if err := first.add(reports.DefectRow{Name: name}); err != nil {
			t.Fatal(err)
		}
	}
	second := mutantResults{dir: dir}
	if pending, err := second.recall(all, all[1:], false); err != nil || len(pending) != 2 {
		t.Fatalf("%v, %v", pending, err)
	}
	if err := second.add(reports.DefectRow{Name: "b"}); err != nil {
		t.Fatal(err)
	}
	third := mutantResults{dir: dir}
	if pending, err := third.recall(all, all, false); err != nil || len(pending) != 1 || pending[0].Name != "c" {
		t.Fatalf("%v, %v", pending, err)
	}
	fourth := mutantResults{dir: dir}
	if pending, err := fourth.recall(all, all, true); err != nil || len(pending) != 3 {
		t.Errorf("the second time, %v, %v", pending, err)
	}
	var names []string
	for _, row := range third.all().Defects {
		names = append(names, row.Name)
	}
	slices.Sort(names)
	if !slices.Equal(names, []string{"a", "b"}) {
		t.Errorf("the results are about %q", names)
	}
}
