package page

import (
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/reports/result"
)

// caseView is a case as a row of the matrix and as a page of its own.
type caseView struct {
	*result.Case
	// Anchor is the page's element id, and Link the URL fragment for it.
	Anchor string
	Link   template.URL
	// Notable means that it neither passed nor was unsupported somewhere; Differs, that the targets disagree.
	Notable, Differs bool
	// Verdicts are those in the row, for the filter; Search is the text to search in.
	Verdicts string
	Search   string
	// Outcomes are in the order of the columns.
	Outcomes []*outcome
	// Story describes what happened, and Differences which targets disagree.
	Story       []clause
	Differences []difference
	Steps       []stepRow
	// Diverges is the first step at which targets differ, or nil.
	Diverges *stepRow
	// Compared are the outcomes with an unexpected reply.
	Compared []comparison
	// OtherTags are the tags that are not shown elsewhere on the page.
	OtherTags []string
	// Requirements are the requirements of the protocol that the case proves.
	Requirements []protocol.Requirement
	// Versions are the versions that the rule applies to, and Rung is the case's rung of the ladder; empty if
	// unspecified.
	Versions, Rung string
}

// outcome is a result with its column and everything that its page shows.
type outcome struct {
	result.Result
	Column   *column
	Expected []diffText
	Got      []span
	Waits    []waitView
	Course   sequence
	Beliefs  result.Beliefs
	Rerun    string
	// Open means that the evidence is expanded.
	Open bool
	// Used is how much of the allowed time the longest wait took: "1.2 / 2" node timeouts.
	Used string
}

// waitView is a wait as a bar of the time it used.
type waitView struct {
	result.Wait
	// Percent is 0 to 100; Over means that the time ran out.
	Percent  int64
	Over     bool
	Timeouts string
}

// newCaseView prepares a case and its outcomes, one for each column.
func newCaseView(r *result.Report, c *result.Case, columns []column, grid result.Grid) *caseView {
	v := &caseView{Case: c, Anchor: "case=" + fragment(c.ID), Link: caseLink(c.ID)}
	var seen []string
	for i := range columns {
		x, _ := grid.Of(c.ID, columns[i].Name)
		v.Outcomes = append(v.Outcomes, newOutcome(r, x, &columns[i]))
		v.Notable = v.Notable || x.Verdict != result.Pass && x.Verdict != result.Unsupported || x.IsStale()
		v.Differs = v.Differs || x.Verdict != v.Outcomes[0].Verdict
		if !slices.Contains(seen, string(x.Verdict)) {
			seen = append(seen, string(x.Verdict))
		}
	}
	v.Verdicts = strings.Join(seen, " ")
	v.Story, v.Differences, v.Compared = summarize(v.Outcomes), differences(v.Outcomes), compareAll(v.Outcomes)
	v.Steps = alignSteps(c, v.Outcomes)
	for i := range v.Steps {
		if v.Steps[i].First != "" && v.Differs {
			v.Diverges = &v.Steps[i]
		}
	}
	v.Requirements = protocol.ProvedBy(c.ID)
	v.Search = searchText(v)
	v.Versions, v.Rung, v.OtherTags = versionsOf(c), rungOf(r, c), otherTags(c)
	return v
}

// searchText is the text to search in.
func searchText(v *caseView) string {
	words := []string{v.ID, v.Title, v.Rule, v.Source, strings.Join(v.Tags, " ")}
	for _, p := range v.Differences {
		words = append(words, p.Short)
	}
	for _, r := range v.Requirements {
		words = append(words, r.ID)
	}
	return strings.ToLower(strings.Join(words, " "))
}

// versionsOf describes the versions that a case applies to, from its tags.
func versionsOf(c *result.Case) string {
	var words []string
	for _, tag := range c.Tags {
		for _, kind := range []string{"since", "until"} {
			if version, ok := strings.CutPrefix(tag, "@"+kind+":"); ok {
				words = append(words, kind+" "+version)
			}
		}
	}
	return strings.Join(words, ", ")
}

// shownTags are the prefixes of tags that are shown elsewhere.
var shownTags = []string{
	"@id:", "@area:", "@needs:", "@since:", "@until:", "@rung:", "@phase:", "@must", "@should", "@may",
}

func otherTags(c *result.Case) []string {
	return slices.DeleteFunc(slices.Clone(c.Tags), func(tag string) bool {
		return slices.ContainsFunc(shownTags, func(shown string) bool { return strings.HasPrefix(tag, shown) })
	})
}

// rungOf names the case's rung of the ladder.
func rungOf(r *result.Report, c *result.Case) string {
	for _, rung := range r.Ladder {
		if rung.Number == c.Phase {
			return rung.String()
		}
	}
	return ""
}

func newOutcome(r *result.Report, x result.Result, c *column) *outcome {
	o := &outcome{Result: x, Column: c, Rerun: r.RerunOn(c.Target, x.Case), Beliefs: result.ReadBeliefs(x.Nodes)}
	o.Open = x.Verdict != result.Pass && x.Verdict.Reached()
	rows := maxRowsPassed
	if o.Open {
		rows = maxRowsOpen
	}
	o.Course = newSequence(x.Timeline, x.Failure, rows)
	if f := x.Failure; f != nil {
		if o.Reason == f.Message {
			o.Reason = "" // the failure has the same text, and its step
		}
		o.Expected, o.Got = compareTexts(f.Expected, f.Got)
	}
	tightest := -1.0
	for _, w := range x.Waits {
		o.Waits = append(o.Waits, newWaitView(w))
		if share := w.NodeTimeouts / w.Allowed; w.Allowed > 0 && share > tightest {
			tightest, o.Used = share, fmt.Sprintf("%.1f / %.4g", w.NodeTimeouts, w.Allowed)
		}
	}
	return o
}

func newWaitView(w result.Wait) waitView {
	v := waitView{Wait: w, Over: w.UsedMillis >= w.AllowedMillis}
	if w.AllowedMillis > 0 {
		v.Percent = max(0, min(100, 100*w.UsedMillis/w.AllowedMillis))
	}
	if w.Allowed > 0 {
		v.Timeouts = fmt.Sprintf("%.1f of %.4g node timeouts", w.NodeTimeouts, w.Allowed)
	}
	if n := len(w.RunsMillis); n > 1 {
		sorted := slices.Sorted(slices.Values(w.RunsMillis))
		v.Timeouts += fmt.Sprintf(", the slowest of %d runs; the median is %d ms, the fastest %d ms", n, sorted[n/2],
			sorted[0])
	}
	return v
}
