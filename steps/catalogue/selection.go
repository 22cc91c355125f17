package catalogue

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
)

// UsageError reports an invalid request, found before anything ran.
type UsageError struct{ Reason string }

func (e *UsageError) Error() string { return e.Reason }

// Selection says which scenarios of a suite to run.
type Selection struct {
	Tags   string
	Levels []reports.Level
	IDs    []string
	Suite  string // one of reports.Suites, or "all"; "": all
	// Rung and TopRung are ids of the only and of the highest rung; 0: all. Phase and UpTo are the same, but also
	// select what the first release had there.
	Rung, TopRung int
	Phase, UpTo   int
}

// Choose returns the selected scenarios. Unknown ids, tags and levels are errors.
func (sel Selection) Choose(all Catalogue) (Catalogue, error) {
	filter, err := parseTagFilter(sel.Tags)
	if err != nil {
		return nil, err
	}
	if err := filter.unknown(all); err != nil {
		return nil, err
	}
	known := []reports.Level{reports.Must, reports.Should, reports.May}
	for _, level := range sel.Levels {
		if !slices.Contains(known, level) {
			return nil, &UsageError{fmt.Sprintf("unknown level %q; use must, should or may", level) +
				suggestion(string(level), []string{string(reports.Must), string(reports.Should), string(reports.May)})}
		}
	}
	if suites := append(reports.Suites(), reports.SuiteCompat, "all"); sel.Suite != "" &&
		!slices.Contains(suites, sel.Suite) {
		return nil, &UsageError{fmt.Sprintf("unknown suite %q; use compat, core, commands, control or all", sel.Suite) +
			suggestion(sel.Suite, suites)}
	}
	if err := sel.UnknownIDs(all); err != nil {
		return nil, err
	}
	var chosen Catalogue
	for _, s := range all {
		hasLevel := len(sel.Levels) == 0 || slices.Contains(sel.Levels, s.Level)
		inSuite := sel.Suite == "" || sel.Suite == "all" || s.IsIn(sel.Suite)
		if hasLevel && inSuite && filter.matches(s.Tags) && sel.HasID(s.ID) && sel.hasRung(s) {
			chosen = append(chosen, s)
		}
	}
	return chosen, nil
}

// HasID reports whether the selection has the id or a part of it up to a slash ("redirection", "redirection/moved", an
// outline).
func (sel Selection) HasID(id string) bool {
	matches := func(asked string) bool {
		return id == asked || strings.HasPrefix(id, strings.TrimSuffix(asked, "/")+"/")
	}
	return len(sel.IDs) == 0 || slices.ContainsFunc(sel.IDs, matches)
}

func (sel Selection) hasRung(s *Scenario) bool {
	is := func(rung, only, top int) bool { return (only == 0 || rung == only) && (top == 0 || rung <= top) }
	return is(s.Phase, sel.Rung, sel.TopRung) &&
		(is(s.Phase, sel.Phase, sel.UpTo) || s.formerRung != 0 && is(s.formerRung, sel.Phase, sel.UpTo))
}

// UnknownIDs returns an error for selected ids that no scenario has.
func (sel Selection) UnknownIDs(all Catalogue) error {
	var errs []error
	for _, asked := range sel.IDs {
		one := Selection{IDs: []string{asked}}
		if !slices.ContainsFunc(all, func(s *Scenario) bool { return one.HasID(s.ID) }) {
			reason := fmt.Sprintf("no scenario has the id %q; `clusterspec list` shows all ids", asked)
			if first, _, _ := strings.Cut(asked, "/"); first == "library" &&
				!slices.Contains(all.idsAndPrefixes(), first) {
				reason = fmt.Sprintf("the scenarios of %q judge a client library: name one with --client", asked)
			}
			errs = append(errs, &UsageError{reason + suggestion(asked, all.idsAndPrefixes())})
		}
	}
	return errors.Join(errs...)
}

// suggestion returns a hint with the known word closest to a misspelt one, or "".
func suggestion(misspelt string, known []string) string {
	if closest := near.Word(misspelt, known); closest != "" {
		return "\nDid you mean: " + closest
	}
	return ""
}

// idsAndPrefixes returns all ids and their parts up to a slash.
func (all Catalogue) idsAndPrefixes() []string {
	var known []string
	for _, s := range all {
		for id := s.ID; id != "."; id = path.Dir(id) {
			if !slices.Contains(known, id) {
				known = append(known, id)
			}
		}
	}
	return known
}

// tagFilter is a conjunction of alternatives, in the syntax of godog: "@must && ~@needs:kill,@needs:pause".
type tagFilter [][]string

var tagForm = regexp.MustCompile(`^~?@[A-Za-z][A-Za-z0-9:/._-]*$`)

// tagsWithoutScenarios are valid even if no scenario of the suite has them.
var tagsWithoutScenarios = []string{"@must", "@should", "@may", "@core", "@compat", "@slow", "@harmless"}

// unknown returns an error for a tag that no scenario has: a mistyped tag would select nothing, or everything.
func (f tagFilter) unknown(all Catalogue) error {
	known := slices.Clone(tagsWithoutScenarios)
	for _, name := range Abilities {
		known = append(known, "@needs:"+name)
	}
	for _, s := range all {
		known = append(known, s.Tags...)
	}
	slices.Sort(known)
	known = slices.Compact(known)
	for _, tag := range slices.Concat(f...) {
		if name := strings.TrimPrefix(tag, "~"); !slices.Contains(known, name) {
			return &UsageError{fmt.Sprintf("no scenario has the tag %s", name) + suggestion(name, known)}
		}
	}
	return nil
}

func parseTagFilter(expression string) (tagFilter, error) {
	if strings.TrimSpace(expression) == "" {
		return nil, nil
	}
	var filter tagFilter
	for _, part := range strings.Split(expression, "&&") {
		var alternatives []string
		for _, tag := range strings.Split(part, ",") {
			tag = strings.TrimSpace(tag)
			if !tagForm.MatchString(tag) {
				reason := fmt.Sprintf("invalid tag %q in %q; example: @must && ~@needs:kill (a comma means or)",
					tag, expression)
				return nil, &UsageError{reason + suggestTag(tag)}
			}
			alternatives = append(alternatives, tag)
		}
		filter = append(filter, alternatives)
	}
	return filter, nil
}

// suggestTag suggests the tag with its missing @.
func suggestTag(tag string) string {
	if word := strings.TrimLeft(tag, "~!"); tagForm.MatchString("@" + word) {
		return "\nDid you mean: @" + word
	}
	return ""
}

func (f tagFilter) matches(tags []string) bool {
	for _, alternatives := range f {
		holds := func(tag string) bool {
			name, negated := strings.CutPrefix(tag, "~")
			return slices.Contains(tags, name) != negated
		}
		if !slices.ContainsFunc(alternatives, holds) {
			return false
		}
	}
	return true
}

// CompareVersions compares dotted versions number by number: 7.10 is later than 7.9. Parts that are not numbers count
// as 0.
func CompareVersions(a, b string) int { return knownbug.CompareVersions(a, b) }
