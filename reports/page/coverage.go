package page

import (
	"cmp"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/reports/result"
)

// coverage shows the requirements of the protocol by target, with the scenarios that prove them and the defects that
// these catch. Gaps come first.
type coverage struct {
	Rules []*ruleView
	// Columns are the targets, as in the matrix.
	Columns []column
	// Gaps is the number of requirements with a gap.
	Gaps int
	// Table says which scenario catches which defect; nil if the report has none.
	Table   *result.DefectTable
	Defects []defectView
}

// ruleView is one requirement. A scenario that the protocol description does not mention, such as a user's own, is
// listed under the rule of its feature.
type ruleView struct {
	Requirement                 *protocol.Requirement
	Area, Feature, Rule, Source string
	Cases                       []*caseView
	// Kept is the result for each column.
	Kept []ruleResult
	// Defects are the names of the defects that its scenarios catch.
	Defects []string
	// Gap says what is missing: they ran on no target, or the scenarios catch no defect.
	Gap string
}

// ruleResult is the result of a requirement on one target: the most important verdict, and how many cases have it.
type ruleResult struct {
	Verdict result.Verdict
	N, Of   int
}

// defectView is a defect with the scenarios in this report that catch it, and the number of others.
type defectView struct {
	*result.DefectRow
	By     []*caseView
	Others int
}

const (
	gapNotRun = "ran on no target"
	gapCaught = "catches no defect"
)

func newCoverage(cases []*caseView, columns []column, table *result.DefectTable) *coverage {
	v := &coverage{Table: table, Columns: columns}
	caught := map[string][]string{}
	if table != nil {
		v.Defects = defectViews(table, cases)
		for i := range table.Defects {
			for _, id := range table.Defects[i].CaughtBy {
				caught[id] = append(caught[id], table.Defects[i].Name)
			}
		}
	}
	for _, c := range cases {
		for _, r := range v.rulesOf(c) {
			r.add(c, caught[c.ID])
		}
	}
	for _, r := range v.Rules {
		for i := range columns {
			r.Kept = append(r.Kept, r.resultOn(i))
		}
		switch {
		case !r.ran():
			r.Gap = gapNotRun
		case table != nil && table.All && len(r.Defects) == 0:
			r.Gap = gapCaught
		}
		if r.Gap != "" {
			v.Gaps++
		}
	}
	slices.SortStableFunc(v.Rules, func(a, b *ruleView) int {
		return cmp.Or(cmp.Compare(slices.Index(gapOrder, a.Gap), slices.Index(gapOrder, b.Gap)),
			cmp.Compare(a.place(), b.place()))
	})
	return v
}

var gapOrder = []string{gapNotRun, gapCaught, ""}

// rulesOf returns the requirements that a case proves, or the rule of its feature if there is none.
func (v *coverage) rulesOf(c *caseView) []*ruleView {
	var rules []*ruleView
	for _, requirement := range c.Requirements {
		at := slices.IndexFunc(v.Rules,
			func(r *ruleView) bool { return r.Requirement != nil && r.Requirement.ID == requirement.ID })
		if at < 0 {
			at = len(v.Rules)
			v.Rules = append(v.Rules, &ruleView{Requirement: &requirement, Area: c.Area, Rule: requirement.PlainText()})
		}
		rules = append(rules, v.Rules[at])
	}
	if rules == nil {
		rules = append(rules, v.rule(c))
	}
	return rules
}

// rule returns the rule of a case. A scenario without a rule gets an entry of its own.
func (v *coverage) rule(c *caseView) *ruleView {
	text := cmp.Or(c.Rule, c.Title)
	for _, r := range v.Rules {
		if r.Requirement == nil && r.Feature == c.Feature && r.Rule == text {
			return r
		}
	}
	r := &ruleView{Area: c.Area, Feature: c.Feature, Rule: text, Source: c.Source}
	v.Rules = append(v.Rules, r)
	return r
}

func (r *ruleView) add(c *caseView, defects []string) {
	r.Cases = append(r.Cases, c)
	for _, d := range defects {
		if !slices.Contains(r.Defects, d) {
			r.Defects = append(r.Defects, d)
		}
	}
}

// place is the position of the requirement in the protocol description. Rules of features come after all of them.
func (r *ruleView) place() int {
	if r.Requirement == nil {
		return math.MaxInt
	}
	return r.Requirement.Place
}

// ran reports whether one of the cases ran on some target.
func (r *ruleView) ran() bool {
	return slices.ContainsFunc(r.Cases, func(c *caseView) bool {
		return slices.ContainsFunc(c.Outcomes, func(o *outcome) bool { return o.Verdict.Ran() })
	})
}

// resultOn sums up the cases on one target. A failure outweighs passes, and a pass outweighs cases that could not run.
func (r *ruleView) resultOn(column int) ruleResult {
	count := map[result.Verdict]int{}
	for _, c := range r.Cases {
		count[c.Outcomes[column].Verdict]++
	}
	for _, v := range []result.Verdict{result.Fail, result.Deviation, result.Flaky, result.HarnessError,
		result.Inconclusive, result.Pass, result.Unsupported, result.NotRun} {
		if n := count[v]; n > 0 {
			return ruleResult{Verdict: v, N: n, Of: len(r.Cases)}
		}
	}
	return ruleResult{}
}

// defectViews lists the defects, uncaught ones first.
func defectViews(table *result.DefectTable, cases []*caseView) []defectView {
	byID := map[string]*caseView{}
	for _, c := range cases {
		byID[c.ID] = c
	}
	var list []defectView
	for i := range table.Defects {
		d := defectView{DefectRow: &table.Defects[i]}
		for _, id := range d.CaughtBy {
			if c := byID[id]; c != nil && len(d.By) < maxCatchers {
				d.By = append(d.By, c)
			} else {
				d.Others++
			}
		}
		list = append(list, d)
	}
	slices.SortStableFunc(list, func(a, b defectView) int {
		return cmp.Compare(min(1, len(a.CaughtBy)), min(1, len(b.CaughtBy)))
	})
	return list
}

// maxCatchers is how many of the scenarios that catch a defect are named.
const maxCatchers = 4
