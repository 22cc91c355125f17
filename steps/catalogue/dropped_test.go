package catalogue

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/features"
)

const oneScenario = "Feature: keys\n  When a key is set, it is there.\n  Scenario: set\n" +
	"    Given a cluster of 1 primary\n"

// TestNoScenarioIsDropped expects that a second file next to a good one is read, or refused with its name and line.
func TestNoScenarioIsDropped(t *testing.T) {
	changed := func(old, new string) string { return strings.ReplaceAll(oneScenario, old, new) }
	for _, c := range []struct {
		name, text string
		scenarios  int
		err        string
	}{
		{"cr.feature", changed("\n", "\r"), 2, ""},
		{"crlf.feature", changed("\n", "\r\n"), 2, ""},
		{"._good.feature", "\x00\x05\x16\x07", 1, ""},
		{"lower.feature", changed("Scenario:", "scenario:"), 0, "lower.feature:3"},
		{"typo.feature", changed("Scenario:", "Senario:"), 0, "typo.feature:4"},
		{"step.feature", changed("Given", "given") + "    Then it is\n", 0, "step.feature:4"},
		{"rows.feature", changed("Scenario:", "Scenario Outline:") + "Examples:\n| a |\n", 0, "rows.feature:5"},
		{"a.feature.txt", oneScenario, 0, "a.feature.txt would not run"},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{"good.feature": oneScenario, c.name: c.text} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		ladder, err := ReadLadder(features.FS)
		if err != nil {
			t.Fatal(err)
		}
		all, err := Read(OwnFeatures(dir, features.FS), ladder)
		if len(all) != c.scenarios || (err != nil) != (c.err != "") ||
			err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: %d scenarios, %v", c.name, len(all), err)
		}
	}
}

func TestSuiteDropsNothing(t *testing.T) {
	names, err := fs.Glob(features.FS, "*/*.feature")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		text, err := fs.ReadFile(features.FS, name)
		if err == nil {
			err = checkNothingDropped(name, text)
		}
		if err != nil {
			t.Error(err)
		}
	}
}
