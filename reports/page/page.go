package page

import (
	"html/template"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// runView is a report prepared for the templates, which contain no logic.
type runView struct {
	Report   *result.Report
	Headline string
	Started  string
	Took     string
	Command  string
	// Columns are the targets that took part; Absent are the others.
	Columns []column
	Absent  []result.Target
	Areas   []areaView
	Cases   []*caseView
	// Packed means that only PlainAreas and PlainCases stand in the page as HTML. Packs has the other cases.
	Packed     bool
	PlainAreas []areaView
	PlainCases []*caseView
	Packs      []casePack
	// Counts are the verdicts that occur, over the whole run.
	Counts []count
	// Notable and Differing are the numbers of cases that the two filters show.
	Notable, Differing int
	// Many means narrow columns: numbers for names, symbols for verdicts. Dense means no gaps between ticks.
	Many, Dense bool
	Schema      string
	// Show is the initial filter of the matrix: differ, notable or all.
	Show string
	// Views are the tabs of the page. The first is the matrix.
	Views    []viewLink
	Causes   []*cause
	Declared []declaredView
	Stale    []result.StaleEntry
	Changes  *changesView
	Policies result.PolicyTable
	Climb    *ladderView
	Timing   *timing
	Coverage *coverage
}

// Limits of a desktop page: columns with names, and ticks with gaps.
const (
	maxWideColumns = 5
	maxSpacedTicks = 120
)

// JudgesLibraries reports whether the columns are client libraries.
func (v *runView) JudgesLibraries() bool {
	return slices.ContainsFunc(v.Report.Targets, func(t result.Target) bool { return t.Client != nil })
}

// NothingNotable is the text of an empty matrix when only unexpected results are shown. An empty run must not look like
// a success.
func (v *runView) NothingNotable() string {
	if len(v.Cases) == 0 || len(v.Columns) == 0 {
		return "No scenario ran."
	}
	return "No problems: every scenario that could run has passed."
}

// count is how often a verdict occurs.
type count struct {
	Verdict result.Verdict
	N       int
}

// column is a target that took part.
type column struct {
	result.Target
	// Key is a number that replaces the name in narrow columns.
	Key      int
	Identity string
	Counts   []count
	// Ticks are its verdicts in the order of the cases, as an overview.
	Ticks []tick
}

type tick struct {
	Case    *caseView
	Verdict result.Verdict
}

// areaView is a group of rows, with the counts of each column.
type areaView struct {
	Name   string
	Cases  []*caseView
	Size   int // number of cases, with those that are packed
	Counts [][]count
}

// newRunPage prepares a report for the templates.
func newRunPage(r *result.Report, defects *result.DefectTable) *runView {
	v := &runView{
		Report:   r,
		Headline: capitalize(r.Headline()),
		Took:     text.Duration(r.Finished.Sub(r.Started).Milliseconds()),
		Command:  text.CommandLine(r.Command),
		Counts:   countList(r.Counts()),
		Dense:    len(r.Cases) > maxSpacedTicks,
		Schema:   result.Schema,
	}
	if !r.Started.IsZero() {
		v.Started = r.Started.UTC().Format("2 January 2006, 15:04 UTC")
	}
	for _, t := range r.Targets {
		if t.Joined {
			v.Columns = append(v.Columns, column{Target: t, Key: len(v.Columns) + 1, Identity: t.Identity()})
		} else {
			v.Absent = append(v.Absent, t)
		}
	}
	v.Many = len(v.Columns) > maxWideColumns
	grid := r.Grid()
	for i := range r.Cases {
		c := newCaseView(r, &r.Cases[i], v.Columns, grid)
		v.Cases = append(v.Cases, c)
		if c.Notable {
			v.Notable++
		}
		if c.Differs {
			v.Differing++
		}
	}
	for i := range v.Columns {
		counts := map[result.Verdict]int{}
		for _, c := range v.Cases {
			verdict := c.Outcomes[i].Verdict
			counts[verdict]++
			v.Columns[i].Ticks = append(v.Columns[i].Ticks, tick{c, verdict})
		}
		v.Columns[i].Counts = countList(counts)
	}
	v.Areas = groupByArea(v.Cases, len(v.Columns))
	v.arrangeViews(defects)
	v.pack()
	return v
}

// groupByArea groups cases by area, in the order of their first appearance.
func groupByArea(cases []*caseView, columns int) []areaView {
	var areas []areaView
	for _, c := range cases {
		at := slices.IndexFunc(areas, func(a areaView) bool { return a.Name == c.Area })
		if at < 0 {
			at = len(areas)
			areas = append(areas, areaView{Name: c.Area})
		}
		areas[at].Cases = append(areas[at].Cases, c)
		areas[at].Size++
	}
	for i := range areas {
		for column := range columns {
			counts := map[result.Verdict]int{}
			for _, c := range areas[i].Cases {
				counts[c.Outcomes[column].Verdict]++
			}
			areas[i].Counts = append(areas[i].Counts, countList(counts))
		}
	}
	return areas
}

func countList(counts map[result.Verdict]int) []count {
	var list []count
	for _, v := range result.Verdicts() {
		if counts[v] > 0 {
			list = append(list, count{v, counts[v]})
		}
	}
	return list
}

// caseLink is the URL fragment of a case's page.
func caseLink(id string) template.URL { return template.URL("#case=" + fragment(id)) }

// fragment escapes an id for a URL fragment, but keeps slashes readable.
func fragment(id string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:,"
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	for i := range len(id) {
		if strings.IndexByte(plain, id[i]) >= 0 {
			b.WriteByte(id[i])
		} else {
			b.Write([]byte{'%', hex[id[i]>>4], hex[id[i]&15]})
		}
	}
	return b.String()
}
