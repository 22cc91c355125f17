package steps

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// TestCoreNeedsOnlyWhatItsRungsName keeps the core small, and its list of commands in docs/ladder.md true.
func TestCoreNeedsOnlyWhatItsRungsName(t *testing.T) {
	var rungs []struct {
		Rung  int
		Needs []string
	}
	text, err := fs.ReadFile(features.FS, "ladder.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &rungs)
	}
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]int{}
	for _, rung := range rungs {
		for _, command := range rung.Needs {
			named[command] = rung.Rung
		}
	}
	p, err := (&Options{Features: features.FS, Part: reports.SuiteCore}).plan()
	if err != nil || len(p.chosen) < 300 || len(p.chosen) > 500 {
		t.Fatalf("the core has %d cases, and should have 300 to 500: %v", len(p.chosen), err)
	}
	for _, s := range p.chosen {
		var needed []string
		for _, r := range requestsOf(s) {
			if r.revealsSupport() {
				needed = append(needed, show.CommandName(r.words))
			}
		}
		for _, tag := range s.Tags {
			if name, is := strings.CutPrefix(tag, "@cmd:"); is {
				needed = append(needed, taggedCommand(name))
			}
		}
		for _, command := range needed {
			if rung := named[command]; rung == 0 || rung > s.Phase {
				t.Errorf("%s on rung %d needs %s, which no rung up to there names", s.ID, s.Phase, command)
			}
		}
	}
}

func TestRungsAreFoundByPositionNameAndID(t *testing.T) {
	ids := func(o Options) (all []string) {
		o.Features = features.FS
		cases, err := List(o)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range cases {
			all = append(all, c.ID)
		}
		return all
	}
	rung := ids(Options{Rung: "6"})
	if len(rung) == 0 || !slices.Equal(rung, ids(Options{Rung: "Redirection"})) ||
		!slices.Equal(rung, ids(Options{Rung: "39"})) {
		t.Error("6, redirection and 39 are not the same rung")
	}
	// The first release had these on rung 39, and they have moved down and up.
	phase, upTo := ids(Options{Phase: 39}), ids(Options{TopRung: "39"})
	for _, id := range append(rung, "redirection/moved/1", "redirection/readonly/1") {
		if !slices.Contains(phase, id) || !slices.Contains(upTo, id) {
			t.Errorf("--phase 39 or --up-to 39 does not select %s", id)
		}
	}
	if slices.Contains(ids(Options{TopRung: "6"}), "redirection/readonly/1") {
		t.Error("--up-to 6 selects a scenario that needs replicas")
	}
}
