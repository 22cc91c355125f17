package page

import (
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// clause says which targets did what, as part of a sentence.
type clause struct {
	Who []name
	// Did follows the names: "passed", "could not run it".
	Did string
	summary
}

// name is a target's name and its separator: ", ", " and " or nothing.
type name struct{ Text, Then string }

// summary is the summary of an outcome. Node, Request, Got and Expected are set for an unexpected reply, and Why
// otherwise.
type summary struct {
	Verdict                      result.Verdict
	Node, Request, Got, Expected string
	Why                          string
}

// summarize groups outcomes with the same summary, those that need attention first.
func summarize(outcomes []*outcome) []clause {
	var clauses []clause
	for _, v := range []result.Verdict{result.Fail, result.HarnessError, result.Flaky, result.Inconclusive,
		result.Deviation, result.Pass, result.Unsupported, result.NotRun} {
		var accounts []summary
		who := map[summary][]string{}
		for _, o := range outcomes {
			if o.Verdict != v {
				continue
			}
			a := summaryOf(o)
			if who[a] == nil {
				accounts = append(accounts, a)
			}
			who[a] = append(who[a], o.Column.Name)
		}
		for _, a := range accounts {
			clauses = append(clauses, clause{Who: nameList(who[a]), Did: verbOf(v, len(who[a]) > 1), summary: a})
		}
	}
	return clauses
}

// nameList joins names like text.List, but for markup.
func nameList(texts []string) []name {
	list := make([]name, len(texts))
	for i, text := range texts {
		list[i] = name{Text: text, Then: ", "}
		switch len(texts) - i {
		case 2:
			list[i].Then = " and "
		case 1:
			list[i].Then = ""
		}
	}
	return list
}

// maxQuotedRunes limits a reply that is quoted in a sentence. For longer ones the message of the check is used.
const maxQuotedRunes = 90

func summaryOf(o *outcome) summary {
	a := summary{Verdict: o.Verdict}
	if o.Verdict == result.Pass {
		return a
	}
	f := o.Failure
	if f != nil && o.Verdict == result.Fail && f.Got != "" && len(f.Expected) == 1 && quotable(f.Got) &&
		quotable(f.Expected[0]) {
		a.Node, a.Request, a.Got, a.Expected = f.Node, unquote(f.Request), f.Got, f.Expected[0]
		return a
	}
	a.Why = sentence(o.Summary())
	return a
}

func quotable(text string) bool {
	return len([]rune(text)) <= maxQuotedRunes && !strings.Contains(text, "\n")
}

func verbOf(v result.Verdict, several bool) string {
	was := "was"
	if several {
		was = "were"
	}
	switch v {
	case result.Pass:
		return "passed"
	case result.Fail:
		return "failed"
	case result.Deviation:
		return "failed, as declared"
	case result.Flaky:
		return "passed only in some runs"
	case result.Inconclusive:
		return was + " inconclusive"
	case result.HarnessError:
		return "could not be tested, because the harness broke"
	case result.Unsupported:
		return "could not run it"
	}
	return was + " not reached"
}

// sentence adds a full stop unless there is one.
func sentence(text string) string {
	text = strings.TrimRight(strings.TrimSpace(text), ".")
	if text == "" {
		return ""
	}
	return text + "."
}

// stepRow is one step of a scenario with its result on each target.
type stepRow struct {
	Keyword string
	// Text is the step's line; Below is its doc string or table.
	Text, Below string
	Cells       []stepCell
	// First is the verdict of the first step that did not pass on some target; empty for all other steps.
	First result.Verdict
}

type stepCell struct {
	Verdict result.Verdict
	// Title is the duration of the step.
	Title string
	// Error is shown below the step unless a comparison shows it already.
	Error string
	Who   string
}

// alignSteps combines the steps of all outcomes, beginning with the scenario's own. Outcomes without recorded steps
// have empty cells.
func alignSteps(c *result.Case, outcomes []*outcome) []stepRow {
	rows := make([]stepRow, len(c.Steps))
	for i, line := range c.Steps {
		rows[i].Keyword, rows[i].Text, _ = strings.Cut(line, " ")
	}
	for _, o := range outcomes {
		for i, s := range o.Steps {
			if i == len(rows) {
				rows = append(rows, stepRow{Keyword: s.Keyword, Text: s.Text})
			}
		}
	}
	found := false
	for i := range rows {
		rows[i].Text, rows[i].Below, _ = strings.Cut(rows[i].Text, "\n")
		rows[i].Below = alignTable(rows[i].Below)
		for _, o := range outcomes {
			var cell stepCell
			if i < len(o.Steps) {
				s := o.Steps[i]
				cell = stepCell{Verdict: s.Verdict, Title: text.Duration(s.DurationMillis)}
				if o.Failure == nil {
					cell.Error, cell.Who = s.Error, o.Column.Name
				}
				if !found && s.Verdict != result.Pass && s.Verdict.Reached() {
					rows[i].First, found = s.Verdict, true
				}
			}
			rows[i].Cells = append(rows[i].Cells, cell)
		}
	}
	return rows
}
