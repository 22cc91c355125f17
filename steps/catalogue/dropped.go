package catalogue

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	gherkin "github.com/cucumber/gherkin/go/v26"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/internal/pasted"
)

// Gherkin reads every line below a title that it does not understand as a description, and makes no case of an outline
// without rows. Both drop scenarios silently, so this file turns them into errors.

var (
	// scenarioLike matches a line that is meant to begin a scenario.
	scenarioLike = regexp.MustCompile(`(?i)^scenario\s*(outline|template)?\s*:`)
	// stepLike matches a line that may be meant as a step, with its keyword and its text.
	stepLike = regexp.MustCompile(`(?i)^(given|when|then|and)\s+(.*)`)
)

// checkNothingDropped returns an error if a feature has scenarios or steps that would not run.
func checkNothingDropped(name string, text []byte) error {
	document, err := gherkin.ParseGherkinDocument(bytes.NewReader(text), (&messages.Incrementing{}).NewId)
	if err != nil {
		return fmt.Errorf("%s: %w%s", name, err, pasted.Hint(err.Error()))
	}
	if document.Feature == nil {
		return nil
	}
	f := featureCheck{name: name, lines: strings.Split(string(text), "\n")}
	f.description(document.Feature.Location, document.Feature.Description)
	for _, child := range document.Feature.Children {
		f.child(child.Background, child.Scenario)
		if child.Rule == nil {
			continue
		}
		f.description(child.Rule.Location, child.Rule.Description)
		for _, grandchild := range child.Rule.Children {
			f.child(grandchild.Background, grandchild.Scenario)
		}
	}
	return f.err
}

// featureCheck keeps the first mistake in a feature.
type featureCheck struct {
	name  string
	lines []string
	err   error
}

func (f *featureCheck) report(line int64, format string, args ...any) {
	if f.err == nil {
		f.err = fmt.Errorf("%s:%d: %s", f.name, line, fmt.Sprintf(format, args...))
	}
}

// child checks a background or a scenario; either may be nil.
func (f *featureCheck) child(background *messages.Background, s *messages.Scenario) {
	if background != nil {
		f.description(background.Location, background.Description)
	}
	if s == nil {
		return
	}
	f.description(s.Location, s.Description)
	if len(s.Steps) == 0 {
		f.report(s.Location.Line, "the scenario %q has no steps", s.Name)
	}
	for _, examples := range s.Examples {
		f.description(examples.Location, examples.Description)
		if len(examples.TableBody) == 0 {
			f.report(examples.Location.Line,
				"the examples of %q have no rows, so it would not run; add a row below the names of the columns", s.Name)
		}
	}
}

// description looks for scenarios and steps in the description below a title. Prose may begin with When, so a line
// counts as a step only if it starts a cluster, or is a Then that follows a Given or a When.
func (f *featureCheck) description(title *messages.Location, text string) {
	at, afterStep := int(title.Line), false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		for at < len(f.lines) && strings.TrimSpace(f.lines[at]) != line {
			at++ // the description has no comments
		}
		at++
		isMistake := scenarioLike.MatchString(line)
		if m := stepLike.FindStringSubmatch(line); m != nil {
			_, startsCluster := ParseShape(m[2])
			isMistake = startsCluster || afterStep && m[1] == "Then"
			afterStep = afterStep || m[1] == "Given" || m[1] == "When"
		}
		if isMistake {
			f.report(int64(at), "%q is read as a description and would not run; a scenario begins with "+
				`"Scenario:" or "Scenario Outline:", and a step with Given, When, Then or And`, line)
		}
	}
}
