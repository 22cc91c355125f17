package protocol

import (
	"bytes"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	gherkin "github.com/cucumber/gherkin/go/v26"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/features"
)

// Scenario is a scenario of the built-in suite. Each row of an outline is one.
type Scenario struct {
	ID    string // "bus/claims/13"
	Title string
	Level string // "MUST", "SHOULD", "MAY"
	File  string // "features/bus/claims.feature"
	Line  int
}

// Scenarios returns the scenarios with this id or below it, in the order of the features. "" selects all.
func Scenarios(id string) []Scenario {
	return slices.DeleteFunc(slices.Clone(suite()), func(s Scenario) bool { return id != "" && !selects(id, s.ID) })
}

// Scenarios returns the scenarios that prove the requirement, in the order in which it names them.
func (r Requirement) Scenarios() []Scenario {
	var found []Scenario
	for _, id := range r.ProvedBy {
		for _, s := range suite() {
			if selects(id, s.ID) && !slices.Contains(found, s) {
				found = append(found, s)
			}
		}
	}
	return found
}

// selects reports whether id is that of the scenario, or a part of it up to a slash.
func selects(id, scenario string) bool {
	rest, isPrefix := strings.CutPrefix(scenario, id)
	return isPrefix && (rest == "" || rest[0] == '/')
}

// suite reads the features once. It cannot use package catalogue, which depends on this one; a test compares the two.
var suite = sync.OnceValue(func() (all []Scenario) {
	return slices.Concat(readAll(features.FS, "*/*.feature"), readAll(features.Libraries, "*/*/*.feature"))
})

func readAll(from fs.FS, pattern string) (all []Scenario) {
	files, _ := fs.Glob(from, pattern)
	for _, file := range files {
		scenarios, err := readScenarios(from, file)
		if err != nil {
			panic(fmt.Errorf("features/%s: %w", file, err)) // a test reads them too
		}
		all = append(all, scenarios...)
	}
	return all
}

func readScenarios(from fs.FS, file string) ([]Scenario, error) {
	text, err := fs.ReadFile(from, file)
	if err != nil {
		return nil, err
	}
	newID := (&messages.Incrementing{}).NewId
	document, err := gherkin.ParseGherkinDocument(bytes.NewReader(text), newID)
	if err != nil {
		return nil, err
	}
	lines := linesOf(document.Feature)
	rows := map[string]int{} // of each outline so far
	var all []Scenario
	for _, p := range gherkin.Pickles(*document, file, newID) {
		s := Scenario{Title: p.Name, File: "features/" + file, Line: lines[p.AstNodeIds[len(p.AstNodeIds)-1]]}
		for _, tag := range p.Tags {
			if id, isID := strings.CutPrefix(tag.Name, "@id:"); isID {
				s.ID = id
			} else if level := strings.ToUpper(tag.Name[1:]); slices.Contains(levels, level) {
				s.Level = level
			}
		}
		if len(p.AstNodeIds) > 1 {
			rows[s.ID]++
			s.ID = fmt.Sprintf("%s/%d", s.ID, rows[s.ID])
		}
		all = append(all, s)
	}
	return all, nil
}

// linesOf returns the line of each scenario and of each row of an outline, by node id.
func linesOf(feature *messages.Feature) map[string]int {
	lines := map[string]int{}
	add := func(s *messages.Scenario) {
		if s == nil {
			return
		}
		lines[s.Id] = int(s.Location.Line)
		for _, examples := range s.Examples {
			for _, row := range examples.TableBody {
				lines[row.Id] = int(row.Location.Line)
			}
		}
	}
	for _, child := range feature.Children {
		add(child.Scenario)
		if child.Rule != nil {
			for _, inRule := range child.Rule.Children {
				add(inRule.Scenario)
			}
		}
	}
	return lines
}
