package page

import (
	"html/template"

	"github.com/clusterspec/clusterspec/reports/result"
)

// viewLink is a tab of the page. N is the number after its name; Alarm highlights it.
type viewLink struct {
	ID, Title string
	N         int
	Alarm     bool
}

// Anchor is the tab's element id, and Link the URL fragment for it.
func (l viewLink) Anchor() string     { return "view=" + l.ID }
func (l viewLink) Link() template.URL { return template.URL("#view=" + l.ID) }

// declaredView is an entry of the declaration that applied to a case on a target.
type declaredView struct {
	*result.Declared
	Case    *caseView
	Column  *column
	Verdict result.Verdict
}

// arrangeViews prepares all tabs except the matrix, and lists those with content.
func (v *runView) arrangeViews(defects *result.DefectTable) {
	v.Show = v.initialFilter()
	v.Causes = causesOf(v.Cases)
	v.Declared, v.Stale = declaredOf(v.Cases), v.Report.StaleEntries()
	v.Climb = newLadderView(v.Report, v)
	v.Timing = newTiming(v.Cases, v.Columns)
	v.Coverage = newCoverage(v.Cases, v.Columns, defects)
	v.Views = []viewLink{{ID: "scenarios", Title: "Scenarios", N: len(v.Cases)}}
	add := func(there bool, l viewLink) {
		if there {
			v.Views = append(v.Views, l)
		}
	}
	add(len(v.Causes) > 0, viewLink{"causes", "Causes", len(v.Causes), true})
	add(len(v.Declared)+len(v.Stale) > 0,
		viewLink{"declared", "Declared", len(v.Declared) + len(v.Stale), v.staleEntries() > 0})
	if b := v.Report.Baseline; b != nil && b.Report != nil {
		v.Changes = newChangesView(b.Report, v)
		add(true, viewLink{"changes", "Changes", v.Changes.N, len(v.Changes.NewlyFailing) > 0})
	}
	v.Policies = v.Report.Policies()
	add(len(v.Policies.Rows) > 0, viewLink{ID: "policies", Title: "Policies"})
	add(v.Climb != nil, viewLink{ID: "ladder", Title: "Ladder"})
	add(v.Timing != nil, viewLink{ID: "waits", Title: "Waits"})
	add(len(v.Coverage.Rules) > 0, viewLink{ID: "coverage", Title: "Requirements", N: len(v.Coverage.Rules)})
	add(len(v.Coverage.Defects) > 0, viewLink{ID: "defects", Title: "Defects", N: len(v.Coverage.Defects)})
}

// staleEntries is the number of entries of the declaration that no longer fit.
func (v *runView) staleEntries() int {
	n := len(v.Stale)
	for _, d := range v.Declared {
		if d.Stale != "" {
			n++
		}
	}
	return n
}

// initialFilter shows the problems. A small run without any shows all of its cases.
func (v *runView) initialFilter() string {
	if v.Notable > 0 || len(v.Cases) > maxPlainCases {
		return "notable"
	}
	return "all"
}

func declaredOf(cases []*caseView) []declaredView {
	var list []declaredView
	for _, c := range cases {
		for _, o := range c.Outcomes {
			if o.Declared != nil {
				list = append(list, declaredView{o.Declared, c, o.Column, o.Verdict})
			}
		}
	}
	return list
}

// changesView shows the changes since an earlier run.
type changesView struct {
	result.Changes
	Sections []changeSection
	// N is the number of changed results.
	N            int
	Since, Suite string
}

type changeSection struct {
	Title, Note string
	Rows        []changeRow
}

// Short reports whether the section is expanded.
func (s changeSection) Short() bool { return len(s.Rows) <= maxOpenRows }

const maxOpenRows = 30

// changeRow is one changed result. A case that no longer exists has no page.
type changeRow struct {
	result.Change
	Page *caseView
	Key  int
	// Was and Is are verdicts; empty if the case did not exist.
	Was, Is result.Verdict
	Why     string
}

// changeNotes explain sections that could be misread.
var changeNotes = map[string]string{
	"Changed": "another verdict, or a failure at another step",
	"Added":   "scenarios that the earlier run did not have",
	"Gone":    "scenarios that this run does not have: not a regression, since the suite or the selection has changed",
}

func newChangesView(base *result.Report, v *runView) *changesView {
	view := &changesView{Changes: result.Diff(base, v.Report), Suite: base.Suite}
	if !base.Started.IsZero() {
		view.Since = base.Started.UTC().Format("2 January 2006, 15:04 UTC")
	}
	for _, g := range view.Groups() {
		section := changeSection{Title: g.Title, Note: changeNotes[g.Title]}
		for i := range g.Changes {
			section.Rows = append(section.Rows, v.changeRow(&g.Changes[i]))
		}
		view.N += len(g.Changes)
		if len(section.Rows) > 0 {
			view.Sections = append(view.Sections, section)
		}
	}
	return view
}

func (v *runView) changeRow(c *result.Change) changeRow {
	row := changeRow{Change: *c, Page: v.caseView(c.Case.ID)}
	for _, column := range v.Columns {
		if column.Name == c.Target {
			row.Key = column.Key
		}
	}
	if c.Before != nil {
		row.Was = c.Before.Verdict
	}
	if c.Now != nil {
		row.Is = c.Now.Verdict
		if row.Is != result.Pass {
			row.Why = c.Now.Summary()
		}
	}
	return row
}
