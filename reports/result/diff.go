package result

import (
	"fmt"
	"slices"
)

// Changes are the differences between two runs of the suite, result by result. Only targets that took part in both are
// compared.
type Changes struct {
	// NewlyFailing failed only in the later run, and NewlyPassing passed only there. Changed have another verdict or
	// failed at another step.
	NewlyFailing []Change `json:"newlyFailing"`
	NewlyPassing []Change `json:"newlyPassing"`
	Changed      []Change `json:"changed"`
	// Added are results of new cases, and Gone those of cases that the later run does not have. The latter are no
	// regression, as the suite or the selection has changed.
	Added []Change `json:"added"`
	Gone  []Change `json:"gone"`
	// Drift says for each target whether it became slower.
	Drift []Drift `json:"drift"`
	// TargetsAdded and TargetsGone took part in only one of the runs.
	TargetsAdded []string `json:"targetsAdded,omitempty"`
	TargetsGone  []string `json:"targetsGone,omitempty"`
	// Unjudged are named targets that the later run could not test, with the reason.
	Unjudged []string `json:"unjudged,omitempty"`
	// Compared is the number of results that both runs have.
	Compared int `json:"compared"`
}

// Change is one result in two runs. Before is nil for a new case, and Now for one that is gone.
type Change struct {
	Case   Case    `json:"case"`
	Target string  `json:"target"`
	Before *Result `json:"before,omitempty"`
	Now    *Result `json:"now,omitempty"`
}

// Drift compares the durations of the cases that passed in both runs.
type Drift struct {
	Target string `json:"target"`
	// Cases is the number of these cases, and Ratio the median of new to old duration, which accounts for a faster or
	// slower machine; 0 if there were none.
	Cases int     `json:"cases"`
	Ratio float64 `json:"ratio"`
	// Slower and Faster are cases whose ratio is far from the median, by a noticeable time.
	Slower []Change `json:"slower,omitempty"`
	Faster []Change `json:"faster,omitempty"`
}

// A case is listed if its duration changed by this factor relative to the median, and by at least this time.
const (
	driftFactor = 2
	driftMillis = 1000
)

// Diff compares a run with an earlier one. It matches targets by name, or else by spec. Two runs with one target each
// are always compared, for example before and after an upgrade. The names in the result are those of the later run.
func Diff(base, now *Report) Changes {
	d := differ{base: base, now: now, before: base.Grid(), after: now.Grid()}
	var c Changes
	pairs, added, gone := pairTargets(base, now)
	c.TargetsAdded, c.TargetsGone = added, gone
	for _, p := range pairs {
		d.compare(&c, p)
	}
	for _, t := range now.Unjudged() {
		c.Unjudged = append(c.Unjudged, t.Name+": "+now.WhyUnjudged(t))
	}
	return c
}

// Lost returns the changed results that no longer run although neither the machine nor the server's version
// explains it.
func (c Changes) Lost() []Change {
	return slices.DeleteFunc(slices.Clone(c.Changed), func(change Change) bool {
		now := change.Now
		return !change.Before.Verdict.Ran() || now.Verdict.Ran() || now.Declared != nil || now.lacks(LackMachine) ||
			now.lacks(LackVersion)
	})
}

// Exit is the exit code of a comparison. New failures, targets that the later run could not test, and nothing to
// compare are all non-zero.
func (c Changes) Exit() int {
	switch {
	case len(c.NewlyFailing)+c.AddedFailing() > 0:
		return ExitUnexpected
	case len(c.Unjudged) > 0:
		return ExitHarness
	case c.Compared == 0 && len(c.Added) == 0:
		return ExitNothing
	case len(c.Lost()) > 0:
		return ExitInconclusive
	}
	return ExitExpected
}

// Empty reports whether nothing has changed except durations.
func (c Changes) Empty() bool {
	for _, g := range c.Groups() {
		if len(g.Changes) > 0 {
			return false
		}
	}
	return len(c.TargetsAdded)+len(c.TargetsGone)+len(c.Unjudged) == 0 && c.Compared > 0
}

// ChangeGroup is one kind of change with its title.
type ChangeGroup struct {
	Title   string
	Changes []Change
}

// Groups returns the changes by kind, the most important first, including empty groups.
func (c Changes) Groups() []ChangeGroup {
	return []ChangeGroup{
		{"Newly failing", c.NewlyFailing},
		{"Newly passing", c.NewlyPassing},
		{"Changed", c.Changed},
		{"Added", c.Added},
		{"Gone", c.Gone},
	}
}

// targetPair is one target under its two names.
type targetPair struct{ before, now string }

// pairTargets matches the targets of both runs.
func pairTargets(base, now *Report) (pairs []targetPair, added, gone []string) {
	before, after := joined(base), joined(now)
	match := func(same func(a, b Target) bool) {
		for i := 0; i < len(after); i++ {
			at := slices.IndexFunc(before, func(t Target) bool {
				return t.library() == after[i].library() && same(t, after[i])
			})
			if at < 0 {
				continue
			}
			pairs = append(pairs, targetPair{before[at].Name, after[i].Name})
			before, after = slices.Delete(before, at, at+1), slices.Delete(after, i, i+1)
			i--
		}
	}
	lone := len(before) == 1 && len(after) == 1
	match(func(a, b Target) bool { return a.Name == b.Name })
	match(func(a, b Target) bool { return a.Spec != "" && a.Spec == b.Spec })
	match(func(a, b Target) bool { return lone })
	slices.SortFunc(pairs, func(a, b targetPair) int { return now.column(a.now) - now.column(b.now) })
	for _, t := range after {
		added = append(added, t.Name)
	}
	for _, t := range before {
		gone = append(gone, t.Name)
	}
	return pairs, added, gone
}

func joined(r *Report) []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return !t.Joined })
}

// column is the index of a target.
func (r *Report) column(name string) int {
	return slices.IndexFunc(r.Targets, func(t Target) bool { return t.Name == name })
}

// differ compares two runs by their grids.
type differ struct {
	base, now     *Report
	before, after map[cell]Result
}

// compare adds the changes of one target.
func (d *differ) compare(c *Changes, p targetPair) {
	drift := driftOf{Drift: Drift{Target: p.now}}
	for _, scenario := range d.now.Cases {
		now := d.after[cell{scenario.ID, p.now}]
		change := Change{Case: scenario, Target: p.now, Now: &now}
		before, ok := d.before[cell{scenario.ID, p.before}]
		if !ok {
			c.Added = append(c.Added, change)
			continue
		}
		change.Before = &before
		if now.Verdict.Ran() || before.Verdict.Ran() {
			c.Compared++
		}
		switch {
		case now.fails() && !before.fails() && before.Verdict != Deviation, now.isWorseThan(&before):
			c.NewlyFailing = append(c.NewlyFailing, change)
		case now.Verdict == Pass && before.Verdict != Pass:
			c.NewlyPassing = append(c.NewlyPassing, change)
		case now.Verdict != before.Verdict, now.Verdict == Fail && now.failedStep() != before.failedStep():
			c.Changed = append(c.Changed, change)
		case now.Verdict == Pass && before.DurationMillis > 0 && now.DurationMillis > 0:
			drift.both = append(drift.both, change)
		}
	}
	for _, scenario := range d.base.Cases {
		if _, ok := d.after[cell{scenario.ID, p.now}]; !ok {
			before := d.before[cell{scenario.ID, p.before}]
			c.Gone = append(c.Gone, Change{Case: scenario, Target: p.now, Before: &before})
		}
	}
	c.Drift = append(c.Drift, drift.settle())
}

// fails reports whether the case failed, or could not run because of a missing command.
func (x *Result) fails() bool { return x.Verdict == Fail || x.LacksCommand() }

// failedStep is the step at which the result failed. It contains no ports or times that change between runs.
func (x *Result) failedStep() string {
	for _, s := range x.Steps {
		if s.Verdict == Fail {
			return s.Text
		}
	}
	if x.Failure != nil {
		return x.Failure.Step
	}
	return ""
}

// driftOf collects the cases that passed in both runs.
type driftOf struct {
	Drift
	both []Change
}

func (c Change) ratio() float64 {
	return float64(c.Now.DurationMillis) / float64(c.Before.DurationMillis)
}

func (d driftOf) settle() Drift {
	d.Cases = len(d.both)
	if d.Cases == 0 {
		return d.Drift
	}
	ratios := make([]float64, len(d.both))
	for i, c := range d.both {
		ratios[i] = c.ratio()
	}
	slices.Sort(ratios)
	d.Ratio = ratios[len(ratios)/2]
	for _, c := range d.both {
		expected := d.Ratio * float64(c.Before.DurationMillis)
		off := float64(c.Now.DurationMillis) - expected
		switch {
		case off >= driftMillis && c.ratio() >= driftFactor*d.Ratio:
			d.Slower = append(d.Slower, c)
		case off <= -driftMillis && c.ratio()*driftFactor <= d.Ratio:
			d.Faster = append(d.Faster, c)
		}
	}
	return d.Drift
}

// AddedFailing is the number of failures among the added results.
func (c Changes) AddedFailing() (n int) {
	for _, change := range c.Added {
		if change.Now.fails() {
			n++
		}
	}
	return n
}

// Pace describes how a target's durations compare with the earlier run.
func (d Drift) Pace() string {
	switch {
	case d.Cases == 0:
		return "no scenario passed both times"
	case d.Ratio > 0.95 && d.Ratio < 1.05:
		return "as fast as before"
	}
	return fmt.Sprintf("%.2f times as long as before", d.Ratio)
}
