// Package catalogue reads the suite: its scenarios with their tags, the cluster that each begins with (shape.go), the
// ladder, and the profiles of servers. It selects and orders scenarios; package steps runs them.
package catalogue

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/cucumber/godog"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/reports"
)

// Scenario is one case of the suite with what the runner needs.
type Scenario struct {
	reports.Case
	Pickle string // its id in godog if that parses all files; see ByPickle
	Shape  Shape  // the cluster it begins with
	Since  string // the Redis version that introduced the behaviour; "" for all versions

	formerRung int // in the first release, if that was another one
}

// Catalogue is a list of scenarios, initially the whole suite in the order of the files.
type Catalogue []*Scenario

// builtIn caches the scenarios of embedded features by their embed.FS: commands need them more than once, and they
// never change.
var builtIn sync.Map

// Read reads all feature files and assigns the scenarios to the rungs of the ladder.
func Read(files fs.FS, rungs *Ladder) (Catalogue, error) {
	if _, is := files.(embed.FS); !is {
		return read(files, rungs)
	}
	if all, known := builtIn.Load(files); known {
		return slices.Clone(all.(Catalogue)), nil
	}
	all, err := read(files, rungs)
	if err == nil {
		builtIn.Store(files, slices.Clone(all))
	}
	return all, err
}

func read(files fs.FS, rungs *Ladder) (Catalogue, error) {
	own, isOwn := files.(*ownFeatures)
	if isOwn && own.err != nil {
		return nil, own.err
	}
	all, err := readScenarios(files, rungs, isOwn)
	if err != nil && isOwn {
		err = &UsageError{err.Error()}
	}
	return all, err
}

func readScenarios(files fs.FS, rungs *Ladder, isOwn bool) (Catalogue, error) {
	parsed, err := godog.TestSuite{Options: &godog.Options{FS: files, Paths: []string{"."}}}.RetrieveFeatures()
	if err != nil {
		return nil, fmt.Errorf("reading the features: %w", err)
	}
	var all Catalogue
	for _, f := range parsed {
		index := indexFeature(f.GherkinDocument)
		numbers := map[string]int{} // of the scenarios in a user's own file
		for _, p := range f.Pickles {
			if isOwn && numbers[p.AstNodeIds[0]] == 0 {
				numbers[p.AstNodeIds[0]] = len(numbers) + 1
			}
			s, err := newScenario(f.GherkinDocument, index, p, numbers[p.AstNodeIds[0]])
			if err != nil {
				return nil, fmt.Errorf("%s: %q: %w", f.Uri, p.Name, err)
			}
			if err := rungs.place(s); err != nil {
				return nil, err
			}
			all = append(all, s)
		}
	}
	return all, all.validate()
}

// validate reports duplicate ids.
func (all Catalogue) validate() error {
	lines := map[string]string{}
	var errs []error
	for _, s := range all {
		at := fmt.Sprintf("%s:%d", s.Feature, s.Line)
		if before, used := lines[s.ID]; used {
			errs = append(errs, fmt.Errorf("id %s is used at %s and at %s", s.ID, before, at))
		}
		lines[s.ID] = at
	}
	return errors.Join(errs...)
}

// placed is the position of a scenario in its document, which pickles do not have.
type placed struct {
	rule string
	line int64
	rows map[string]row // the examples of an outline by node id
}

type row struct {
	number int // from 1, over all tables of the outline
	line   int64
}

// lineOf returns the line of a pickle: that of its scenario, or of its row in an outline.
func (at placed) lineOf(p *messages.Pickle) int {
	if len(p.AstNodeIds) > 1 {
		return int(at.rows[p.AstNodeIds[1]].line)
	}
	return int(at.line)
}

// indexFeature returns the position of each scenario by node id.
func indexFeature(document *messages.GherkinDocument) map[string]placed {
	index := map[string]placed{}
	for _, child := range document.Feature.Children {
		if child.Scenario != nil {
			index[child.Scenario.Id] = place("", child.Scenario)
		}
		if child.Rule == nil {
			continue
		}
		for _, grandchild := range child.Rule.Children {
			if grandchild.Scenario != nil {
				index[grandchild.Scenario.Id] = place(child.Rule.Name, grandchild.Scenario)
			}
		}
	}
	return index
}

func place(rule string, s *messages.Scenario) placed {
	p := placed{rule: rule, line: s.Location.Line, rows: map[string]row{}}
	for _, examples := range s.Examples {
		for _, r := range examples.TableBody {
			p.rows[r.Id] = row{number: len(p.rows) + 1, line: r.Location.Line}
		}
	}
	return p
}

// newScenario converts a pickle. number counts the scenarios of a user's own file from 1, and is 0 for the built-in
// suite.
func newScenario(
	document *messages.GherkinDocument, index map[string]placed, p *messages.Pickle, number int,
) (*Scenario, error) {
	at := index[p.AstNodeIds[0]]
	s := &Scenario{Pickle: p.Id}
	s.Case = reports.Case{
		Title: p.Name, Feature: document.Uri, Line: at.lineOf(p), Rule: at.rule,
		Source: sourceOf(document.Feature.Description),
	}
	if err := s.readTags(p.Tags, number > 0); err != nil {
		return nil, err
	}
	if number > 0 {
		s.complete(number)
	} else if err := s.isTagged(); err != nil {
		return nil, err
	}
	if len(p.AstNodeIds) > 1 {
		s.ID = fmt.Sprintf("%s/%d", s.ID, at.rows[p.AstNodeIds[1]].number)
	}
	if err := s.readSteps(p.Steps); err != nil {
		return nil, err
	}
	if s.Shape != (Shape{}) {
		s.Shape.Demands = demandsOf(s.Needs)
	}
	return s, nil
}

// sourceOf returns the source that a feature's description names.
func sourceOf(description string) string {
	_, source, _ := strings.Cut(description, "Source:")
	return strings.Join(strings.Fields(source), " ")
}

// knownTag matches all valid tags. Others are rejected, because a mistyped tag would select nothing.
var knownTag = regexp.MustCompile(`^@(must|should|may|core|compat|harmless|slow|` +
	`(id|area|cmd|quirk):[a-z0-9/_-]+|since:\d+\.\d+|(rung|phase):\d+|needs:[a-z-]+)$`)

func (s *Scenario) readTags(tags []*messages.PickleTag, areFree bool) error {
	for _, t := range tags {
		if !areFree && !knownTag.MatchString(t.Name) {
			return fmt.Errorf("unknown tag %s", t.Name)
		}
		s.Tags = append(s.Tags, t.Name)
		if err := s.readTag(t.Name); err != nil {
			return err
		}
	}
	return nil
}

// isTagged reports a missing tag that every scenario of the suite must have.
func (s *Scenario) isTagged() error {
	for what, value := range map[string]string{"@id:": s.ID, "@area:": s.Area, "level": string(s.Level)} {
		if value == "" {
			return fmt.Errorf("it has no %s tag", what)
		}
	}
	return nil
}

func (s *Scenario) readTag(tag string) error {
	name, value, _ := strings.Cut(strings.TrimPrefix(tag, "@"), ":")
	switch name {
	case "must", "should", "may":
		if s.Level != "" {
			return fmt.Errorf("it has the levels %s and %s", s.Level, name)
		}
		s.Level = reports.Level(name)
	case "id":
		s.ID = value
	case "area":
		s.Area = value
	case "since":
		s.Since = value
	case "rung", "phase":
		s.Phase = count(value)
	case "needs":
		if !slices.Contains(Abilities, value) {
			return fmt.Errorf("unknown ability in %s; known are %s", tag, strings.Join(Abilities, ", "))
		}
		s.Needs = append(s.Needs, value)
	}
	return nil
}

func (s *Scenario) readSteps(steps []*messages.PickleStep) error {
	for _, step := range steps {
		s.Steps = append(s.Steps, StepKeyword(step)+" "+StepText(step))
		if wanted, ok := ParseShape(step.Text); ok && s.Shape == (Shape{}) {
			s.Shape = wanted
		}
		s.needDebug(StepText(step))
		if err := s.needLibrary(step.Text); err != nil {
			return err
		}
	}
	return nil
}

// StepKeyword returns Given, When or Then. Pickles do not keep And.
func StepKeyword(step *messages.PickleStep) string {
	switch step.Type {
	case messages.PickleStepType_CONTEXT:
		return "Given"
	case messages.PickleStepType_ACTION:
		return "When"
	case messages.PickleStepType_OUTCOME:
		return "Then"
	}
	return "And"
}

// StepText returns the text of a step, followed by its table.
func StepText(step *messages.PickleStep) string {
	if step.Argument == nil || step.Argument.DataTable == nil {
		return step.Text
	}
	text := step.Text
	for _, r := range step.Argument.DataTable.Rows {
		var cells []string
		for _, c := range r.Cells {
			cells = append(cells, strings.ReplaceAll(c.Value, "|", `\|`))
		}
		text += "\n| " + strings.Join(cells, " | ") + " |"
	}
	return text
}

// Harmless reports whether the scenario may run on a cluster that the suite did not start, although its text looks as
// if it changed it.
func (s *Scenario) Harmless() bool { return slices.Contains(s.Tags, "@harmless") }

// Watched returns a copy of the scenario with a proxy in every link.
func (s *Scenario) Watched() *Scenario {
	own := *s
	if own.Shape != (Shape{}) {
		own.Shape.Proxied = true
	}
	return &own
}

// Cases returns the scenarios in the form for reports.
func (all Catalogue) Cases() []reports.Case {
	var cases []reports.Case
	for _, s := range all {
		cases = append(cases, s.Case)
	}
	return cases
}
