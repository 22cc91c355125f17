package catalogue

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/features"
)

// TestByPickle expects that godog's ids lead to the right scenarios and rows, although it parses only their files.
func TestByPickle(t *testing.T) {
	ladder, err := ReadLadder(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	all, err := Read(features.FS, ladder)
	if err != nil {
		t.Fatal(err)
	}
	chosen, err := Selection{IDs: []string{"setup/nodesconf/10/3", "interop/manual/2"}}.Choose(all)
	if err != nil {
		t.Fatal(err)
	}
	files := []string{"interop/failover.feature", "setup/restart.feature"}
	if !slices.Equal(chosen.Files(), files) {
		t.Fatalf("the files are %q", chosen.Files())
	}
	byPickle, err := chosen.ByPickle(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := godog.TestSuite{Options: &godog.Options{FS: features.FS, Paths: files}}.RetrieveFeatures()
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, f := range parsed {
		for _, p := range f.Pickles {
			if s := byPickle[p.Id]; s != nil && s.Title == p.Name && s.Feature == p.Uri {
				found++
			}
		}
	}
	if found != len(chosen) {
		t.Errorf("%d of %d scenarios have the id of their pickle", found, len(chosen))
	}

	changed := fstest.MapFS{files[0]: {Data: []byte("Feature: x")}, files[1]: {Data: []byte("Feature: x")}}
	if _, err := chosen.ByPickle(changed); err == nil || !strings.Contains(err.Error(), "changed during the run") {
		t.Errorf("changed files give %v", err)
	}
}
