package protocol

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/features"
)

// TestRequirementsAndScenarios expects that every requirement has scenarios, and every scenario proves one.
func TestRequirementsAndScenarios(t *testing.T) {
	requirements := read(t)
	scenarios := scenarioIDs(t)
	seen := make(map[string]bool)
	for _, r := range requirements {
		if seen[r.ID] {
			t.Errorf("%s is in the book twice", r.ID)
		}
		seen[r.ID] = true
		for _, id := range r.ProvedBy {
			if !slices.ContainsFunc(scenarios, func(s string) bool { return s == id || strings.HasPrefix(s, id+"/") }) {
				t.Errorf("%s: %s names the unknown scenario %s", r.Chapter, r.ID, id)
			}
		}
	}
	for _, scenario := range scenarios {
		if !slices.ContainsFunc(requirements, func(r Requirement) bool { return r.Proves(scenario) }) {
			t.Errorf("the scenario %s proves no requirement: name it in the chapter of docs/protocol that it belongs "+
				"to", scenario)
		}
	}
}

// TestEveryPageIsAChapter finds pages that the table of contents does not list.
func TestEveryPageIsAChapter(t *testing.T) {
	chapters, err := Chapters()
	if err != nil {
		t.Fatal(err)
	}
	files, err := fs.Glob(pages, "*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if !slices.ContainsFunc(chapters, func(c Chapter) bool { return c.File == file }) {
			t.Errorf("README.md does not list %s", file)
		}
	}
}

// TestLevels expects that a requirement has the level of its most binding scenario. Others may check details that are
// less binding.
func TestLevels(t *testing.T) {
	for _, r := range read(t) {
		highest := len(levels) - 1
		for _, s := range r.Scenarios() {
			highest = min(highest, slices.Index(levels, s.Level))
		}
		if levels[highest] != r.Level {
			t.Errorf("%s: %s is %s, but its most binding scenario is %s", r.Chapter, r.ID, r.Level, levels[highest])
		}
	}
}

func read(t *testing.T) []Requirement {
	t.Helper()
	requirements, err := Requirements()
	if err != nil {
		t.Fatal(err)
	}
	if len(requirements) < 100 {
		t.Fatalf("%d requirements were found: the book was not read", len(requirements))
	}
	return requirements
}

func scenarioIDs(t *testing.T) []string {
	t.Helper()
	files, err := fs.Glob(features.FS, "*/*.feature")
	if err != nil {
		t.Fatal(err)
	}
	id := regexp.MustCompile(`@id:(\S+)`)
	var all []string
	for _, file := range files {
		text, err := fs.ReadFile(features.FS, file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range id.FindAllStringSubmatch(string(text), -1) {
			all = append(all, m[1])
		}
	}
	for _, s := range Scenarios("library") {
		all = append(all, s.ID)
	}
	if len(all) < 400 {
		t.Fatalf("%d scenarios were found", len(all))
	}
	return all
}
