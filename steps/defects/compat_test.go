package defects

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

func TestCompatCatchesWhatClientsCanSee(t *testing.T) {
	needs.Time(t)
	list, err := os.ReadFile("testdata/compat.txt")
	if err != nil {
		t.Fatal(err)
	}
	compat, err := steps.List(steps.Options{Features: features.FS, Part: reports.SuiteCompat})
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Target: withDefect, Features: features.FS, NodeTimeout: time.Second, Parallel: 6, Oracle: Asked(nil),
		Known: &reports.DefectTable{}, Progress: func(reports.DefectRow) {}}
	for line := range strings.Lines(string(list)) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		if !slices.Contains(ids(compat), words[0]) {
			t.Fatalf("%s is no case of compat", words[0])
		}
		for _, name := range words[1:] {
			o.Defects = append(o.Defects, Defect{Name: name, Scenarios: words[:1]})
			o.Known.Defects = append(o.Known.Defects, reports.DefectRow{Name: name, CaughtBy: words[:1]})
		}
	}
	table, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if uncaught := table.Uncaught(); len(uncaught) > 0 || len(table.Defects) == 0 {
		t.Errorf("of %d, not caught: %v", len(table.Defects), uncaught)
	}
}
