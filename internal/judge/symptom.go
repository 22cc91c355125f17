package judge

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Symptom is a Pattern over the data of a failure. An empty field matches anything, and * in a text any characters.
type Symptom struct {
	// Step is the step that fails, without its keyword and its table.
	Step string `yaml:"step"`
	// Occurrence says which of several steps with the same text fails, from 1.
	Occurrence int `yaml:"occurrence"`
	// Rule is the id of the rule that is broken.
	Rule string `yaml:"rule"`
	// Request is the request whose reply is wrong, if the step sends several.
	Request string       `yaml:"request"`
	Class   result.Class `yaml:"class"`
	// Got lists the actual values that match.
	Got []string `yaml:"got"`
	// When lists the facts that the failure must have.
	When []string `yaml:"when"`
	// Also lists the classes of severe failures that may follow from the same cause.
	Also []result.Class `yaml:"also"`
}

// Mismatch implements Pattern.
func (s *Symptom) Mismatch(x *result.Result) string {
	f := x.Failure
	if f == nil {
		return "no check has failed"
	}
	_, step, _ := strings.Cut(text.FirstLine(f.Step), " ")
	for _, field := range []struct{ name, got, want string }{
		{"class", string(f.Class), string(s.Class)},
		{"step", step, s.Step},
		{"rule", f.RuleID, s.Rule},
		{"request", strings.Trim(f.Request, `"`), s.Request},
	} {
		if field.want != "" && !Matches(field.want, field.got) {
			return fmt.Sprintf("the %s is '%s', not '%s'", field.name, field.got, field.want)
		}
	}
	if n := occurrence(x.Steps, step); s.Occurrence != 0 && n != s.Occurrence {
		return fmt.Sprintf("the step fails at occurrence %d, not %d", n, s.Occurrence)
	}
	if len(s.Got) > 0 && !slices.ContainsFunc(s.Got, func(got string) bool { return Matches(got, f.Value) }) {
		const longest = 200
		return fmt.Sprintf("the value is '%s', not '%s'", text.OneLine(f.Value, longest), strings.Join(s.Got, "' or '"))
	}
	for _, fact := range s.When {
		if !slices.Contains(f.Facts, fact) {
			return "the precondition " + fact + " does not hold"
		}
	}
	return ""
}

// Names implements Pattern.
func (s *Symptom) Names(f *result.Failure, isFirst bool) bool {
	if isFirst {
		return f.Class == s.Class
	}
	return slices.Contains(s.Also, f.Class)
}

// occurrence counts the steps with a text that were reached.
func occurrence(steps []result.Step, stepText string) (n int) {
	for _, s := range steps {
		if s.Verdict != result.NotRun && text.FirstLine(s.Text) == stepText {
			n++
		}
	}
	return n
}

// Matches reports whether all of a text matches a pattern in which * stands for any characters.
func Matches(pattern, s string) bool {
	expr := strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")
	matches, _ := regexp.MatchString("(?s)^"+expr+"$", s) // a pattern that is not UTF-8 matches nothing
	return matches
}
