package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/gate"
	"github.com/clusterspec/clusterspec/bench/measure"
)

// --goals measures everything that the project's goals need, and --only narrows both measurements and goals.
func TestSelection(t *testing.T) {
	goals, err := gate.ParseGoals("gates.yaml", projectGates(t))
	if err != nil {
		t.Fatal(err)
	}
	both := []string{measure.PartServing, measure.PartFigures}
	for _, c := range []struct {
		selection
		parts, series, groups []string
		gates                 int
	}{
		{selection{}, measure.Parts(), nil, figures.Groups(), 0},
		{selection{only: "^get-p1-open|work"}, both, []string{"get-p1-open"}, []string{"work"}, 0},
		{selection{goals: true}, both, []string{"get-p1", "get-p16", "get-p100", "set-p1", "set-p16", "set-p100"},
			append([]string{"migration", "footprint"}, figures.MoreGroups()...), len(goals)},
		{selection{goals: true, only: "^set-p16$"}, both[:1], []string{"set-p16"}, nil, 2},
		{selection{goals: true, only: "moved|incr"}, both[1:], nil, []string{"command/incr-p16", "moved-replies"}, 1},
	} {
		o := measure.DefaultOptions()
		o.Targets = goalTargets
		err := c.apply(&o, projectGates(t), false)
		if err != nil || !slices.Equal(o.Parts, c.parts) || !slices.Equal(o.Serving.Only, c.series) ||
			!slices.Equal(o.Figures.Groups, c.groups) || len(o.Gates) != c.gates {
			t.Errorf("%+v: %v, parts %q, series %q, groups %q, %d gates", c.selection, err, o.Parts, o.Serving.Only,
				o.Figures.Groups, len(o.Gates))
		}
	}
}

// A goal with a misspelt measurement is an error, and is not skipped.
func TestGoalOfUnknownMeasurement(t *testing.T) {
	for goal, want := range map[string]string{
		"series: get-q1, metric: p99": "unknown series", "figure: footprint/keys": "unknown figure",
	} {
		s := selection{goals: true, file: filepath.Join(t.TempDir(), "gates.yaml")}
		if err := os.WriteFile(s.file, []byte("goals:\n- {name: a, "+goal+", ratio: at most 1}\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		o := measure.DefaultOptions()
		if err := s.apply(&o, nil, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", goal, err, want)
		}
	}
}
