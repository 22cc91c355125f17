package catalogue

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/cucumber/godog"
)

// This file selects scenarios in godog, which parses the features again for every run. Parsing all of them takes longer
// than most scenarios, so a run only names the files that it needs.

// Files returns the feature files that have the scenarios, sorted by name.
func (all Catalogue) Files() []string {
	var files []string
	for _, s := range all {
		files = append(files, s.Feature)
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// ByPickle returns the scenarios by the ids that godog gives them when it parses Files.
func (all Catalogue) ByPickle(files fs.FS) (map[string]*Scenario, error) {
	parsed, err := godog.TestSuite{Options: &godog.Options{FS: files, Paths: all.Files()}}.RetrieveFeatures()
	if err != nil {
		return nil, fmt.Errorf("reading the features: %w", err)
	}
	type position struct {
		file string
		line int
	}
	ids := map[position]string{}
	for _, f := range parsed {
		index := indexFeature(f.GherkinDocument)
		for _, p := range f.Pickles {
			ids[position{f.Uri, index[p.AstNodeIds[0]].lineOf(p)}] = p.Id
		}
	}
	byPickle := map[string]*Scenario{}
	for _, s := range all {
		id, found := ids[position{s.Feature, s.Line}]
		if !found {
			return nil, fmt.Errorf("%s has changed during the run: line %d has no scenario", s.Feature, s.Line)
		}
		byPickle[id] = s
	}
	return byPickle, nil
}

// Tags returns a tag expression for godog that selects the scenarios by id. It selects all rows of an outline; the
// runner skips those that are not in the catalogue.
func (all Catalogue) Tags() string {
	var ids []string
	for _, s := range all {
		if !slices.ContainsFunc(s.Tags, func(tag string) bool { return strings.HasPrefix(tag, "@id:") }) {
			return "" // all scenarios; the runner skips the others
		}
		for _, tag := range s.Tags {
			if strings.HasPrefix(tag, "@id:") {
				ids = append(ids, tag)
			}
		}
	}
	return strings.Join(ids, ",")
}
