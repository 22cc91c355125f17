package protocol_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reference/control"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// TestScenariosMatchTheCatalogue expects that the book reads the features as the runner does.
func TestScenariosMatchTheCatalogue(t *testing.T) {
	ladder, err := catalogue.ReadLadder(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	all, err := catalogue.Read(features.FS, ladder)
	if err != nil {
		t.Fatal(err)
	}
	ofLibraries, err := catalogue.Read(features.Libraries, &catalogue.Ladder{})
	if err != nil {
		t.Fatal(err)
	}
	all = append(all, ofLibraries...)
	read := protocol.Scenarios("")
	if len(read) != len(all) {
		t.Errorf("the book has %d scenarios, the catalogue %d", len(read), len(all))
	}
	for _, s := range all {
		want := protocol.Scenario{ID: s.ID, Title: s.Title, Level: strings.ToUpper(string(s.Level)),
			File: "features/" + s.Feature, Line: s.Line}
		if !slices.Contains(read, want) {
			t.Errorf("want %+v, got %+v", want, protocol.Scenarios(s.ID))
		}
	}
}

// TestEveryDefectBreaksARequirement also expects that the book shows no deliberate error that was removed.
func TestEveryDefectBreaksARequirement(t *testing.T) {
	const republish = "run clusterspec defects --out reports/published, " +
		"then go test ./docs/protocol -run Published -update"
	requirements, err := protocol.Requirements()
	if err != nil {
		t.Fatal(err)
	}
	shown := map[string]bool{}
	for _, r := range requirements {
		for _, d := range r.Evidence().Defects {
			shown[d.Name] = true
		}
	}
	names := defect.Names()
	for _, d := range control.Defects() {
		names = append(names, d.Name)
	}
	for _, name := range names {
		if !shown[name] {
			t.Errorf("no scenario of a requirement catches %s in the published table: %s", name, republish)
		}
	}
	for name := range shown {
		if !slices.Contains(names, name) {
			t.Errorf("the published table has %s, which no longer exists: %s", name, republish)
		}
	}
}
