package page

import (
	"slices"

	"github.com/clusterspec/clusterspec/reports/result"
)

// ladderView is the ladder with a column for each target.
type ladderView struct {
	Targets []ladderTarget
	Rungs   []rungRow
}

// ladderTarget is a target's position on the ladder.
type ladderTarget struct {
	*column
	result.Climb
	// Todo is the case that holds it up; nil at the top.
	Todo *caseView
	// Suites says how many cases of each part of the suite it has passed.
	Suites string
}

type rungRow struct {
	result.Rung
	Cells []rungCell
}

// rungCell is a target's result on a rung: how many of the must-cases that ran have passed. State is reached, next,
// ahead or unasked.
type rungCell struct {
	State       string
	Passed, Ran int
	Faults      int // known bugs of the release, which do not hold it up
	Percent     int
	unseen      int
}

// newLadderView prepares the ladder; nil if no target is on it.
func newLadderView(r *result.Report, v *runView) *ladderView {
	view := &ladderView{}
	for i := range v.Columns {
		c, climbed := r.Climb(v.Columns[i].Name)
		if !climbed {
			continue
		}
		up := ladderTarget{column: &v.Columns[i], Climb: c, Suites: r.SuiteWords(v.Columns[i].Name)}
		if c.First != nil {
			up.Todo = v.caseView(c.First.ID)
		}
		view.Targets = append(view.Targets, up)
	}
	if len(view.Targets) == 0 {
		return nil
	}
	for _, rung := range r.Ladder {
		row := rungRow{Rung: rung}
		for _, up := range view.Targets {
			row.Cells = append(row.Cells, up.on(r, rung))
		}
		if slices.ContainsFunc(row.Cells, func(c rungCell) bool { return c.Ran+c.unseen > 0 }) {
			view.Rungs = append(view.Rungs, row)
		}
	}
	return view
}

func (up *ladderTarget) on(r *result.Report, rung result.Rung) rungCell {
	at := r.OnRung(rung, r.ResultsOn(up.Name))
	c := rungCell{State: "ahead", Passed: at.Passed - at.Faults, Ran: at.Cases, Faults: at.Faults,
		unseen: at.Unseen}
	if at.Cases > 0 {
		c.Percent = 100 * at.Passed / at.Cases
	}
	switch {
	case at.Cases == 0:
		c.State = "unasked"
	case rung.Number <= up.Reached.Number:
		c.State = "reached"
	case up.Todo != nil && rung.Number == up.Next.Number:
		c.State = "next"
	}
	return c
}

// caseView returns the case with this id.
func (v *runView) caseView(id string) *caseView {
	for _, c := range v.Cases {
		if c.ID == id {
			return c
		}
	}
	return nil
}
