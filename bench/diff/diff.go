// Package diff compares two benchmark results. Figures from two runs cannot be compared directly, because the machine
// may have been busier in one of them. But this affects all targets of a run alike, so the ratios to the run's base can
// be compared.
package diff

import (
	"fmt"
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// Diff is the difference between two results.
type Diff struct {
	Base     string   // base of both, in text form
	Warnings []string // what may make the results incomparable
	Changes  []Change
	Missing  []string // what only one of them has
}

// Change is a ratio to the base in both results.
type Change struct {
	What          string // "throughput of get-p16"
	Target        string // text form
	Before, After stats.Interval
	// Ratio is after/before. Its interval follows from those of the two, which are independent.
	Ratio   stats.Interval
	Verdict stats.Verdict
	Words   string
}

// ratio is one quantity of a target relative to the base.
type ratio struct {
	what, target string
	stats.Interval
	floor     float64 // noise floor
	direction stats.Direction
	doubt     string
	load      string // settings of a series
}

// key is equal for ratios that can be compared.
func (r ratio) key() string { return r.what + " of " + r.target }

// Compare compares two results. It is an error if their bases differ.
func Compare(before, after *result.Result) (*Diff, error) {
	if len(before.Targets) == 0 || len(after.Targets) == 0 {
		return nil, fmt.Errorf("one of the results has no targets")
	}
	d := &Diff{Base: before.Targets[0].Spec}
	if other := after.Targets[0].Spec; other != d.Base {
		return nil, fmt.Errorf(
			"the results have different bases, %s and %s: ratios to different bases cannot be compared", d.Base,
			other)
	}
	d.warn(before, after)
	old := make(map[string]ratio)
	for _, r := range ratios(before) {
		old[r.key()] = r
	}
	for _, r := range ratios(after) {
		was, known := old[r.key()]
		delete(old, r.key())
		if !known {
			d.Missing = append(d.Missing, r.key()+" is in the second only")
			continue
		}
		d.Changes = append(d.Changes, change(was, r))
	}
	for _, r := range ratios(before) {
		if _, left := old[r.key()]; left {
			d.Missing = append(d.Missing, r.key()+" is in the first only")
		}
	}
	return d, nil
}

// warn lists other differences between the runs.
func (d *Diff) warn(before, after *result.Result) {
	a, b := before.Environment, after.Environment
	for _, fact := range []struct{ name, before, after string }{
		{"the version of the base", before.Targets[0].Version, after.Targets[0].Version},
		{"the processor", a.CPU, b.CPU},
		{"the number of cores", fmt.Sprint(a.Cores), fmt.Sprint(b.Cores)},
		{"the kernel", a.Kernel, b.Kernel},
	} {
		if fact.before != fact.after {
			d.Warnings = append(d.Warnings,
				fmt.Sprintf("%s differs: %s, then %s; a ratio may have changed because of that", fact.name, fact.before,
					fact.after))
		}
	}
	for i, r := range []*result.Result{before, after} {
		if r.Interrupted {
			d.Warnings = append(d.Warnings, fmt.Sprintf("the %s run was interrupted", []string{"first", "second"}[i]))
		}
	}
}

// ratios returns everything that a result compares with its base.
func ratios(r *result.Result) (all []ratio) {
	specs := make(map[string]string)
	for _, t := range r.Targets[1:] {
		specs[t.Name] = t.Spec
	}
	for i := range r.Series {
		s := &r.Series[i]
		for k := range s.Comparisons {
			c := &s.Comparisons[k]
			if spec, known := specs[c.Other]; known {
				all = append(all,
					ratio{fmt.Sprintf("%s of %s", c.Metric, s.ID), spec, c.Interval, c.Floor, c.Metric.Direction(),
						s.Spoilt(c), s.Load()})
			}
		}
	}
	for i := range r.Figures {
		all = append(all, inFigure(&r.Figures[i], specs)...)
	}
	return append(append(all, inTimelines(r, specs)...), inGrowths(r, specs)...)
}

func inFigure(f *result.Figure, specs map[string]string) (all []ratio) {
	for i := range f.Parties {
		p := &f.Parties[i]
		spec, known := specs[p.Name]
		value := f.Ratio(p)
		if !known || value <= 0 || i == 0 { // the first party is the base of the figure
			continue
		}
		r := ratio{what: f.ID, target: spec, Interval: stats.Interval{Ratio: value, Low: value, High: value},
			direction: stats.Direction(f.MoreIsBetter)}
		if f.IsTiming() {
			r.doubt = "there are too few trials for an interval"
		}
		for _, c := range f.Comparisons {
			if c.Other == p.Name {
				r.Interval, r.floor, r.doubt = c.Interval, c.Floor, ""
			}
		}
		all = append(all, r)
	}
	return all
}

// change compares two ratios.
func change(before, after ratio) Change {
	c := Change{What: after.what, Target: after.target, Before: before.Interval, After: after.Interval,
		Ratio: quotient(before.Interval, after.Interval)}
	switch {
	case before.load != after.load:
		c.Verdict, c.Words = stats.Inconclusive,
			fmt.Sprintf("inconclusive: the load differs: %s, then %s", before.load, after.load)
	case before.doubt != "":
		c.Verdict, c.Words = stats.Inconclusive, "inconclusive: before, "+before.doubt
	case after.doubt != "":
		c.Verdict, c.Words = stats.Inconclusive, "inconclusive: now, "+after.doubt
	default:
		floor := max(before.floor, after.floor)
		c.Verdict, c.Words = stats.Judge(c.Ratio, floor, after.direction), stats.Words(c.Ratio, floor, after.direction)
	}
	return c
}

// quotient is after/before. On a logarithmic scale the distances to the bounds are independent errors, so their squares
// are added.
func quotient(before, after stats.Interval) stats.Interval {
	down := math.Hypot(math.Log(after.Ratio/after.Low), math.Log(before.High/before.Ratio))
	up := math.Hypot(math.Log(after.High/after.Ratio), math.Log(before.Ratio/before.Low))
	r := after.Ratio / before.Ratio
	return stats.Interval{Ratio: r, Low: r * math.Exp(-down), High: r * math.Exp(up),
		Pairs: min(before.Pairs, after.Pairs)}
}

// Cells formats a change as a table row: quantity, target, before, after, verdict.
func (c *Change) Cells() []string {
	what := c.What
	if metric, series, isSeries := strings.Cut(c.What, " of "); isSeries {
		what = series + " " + metric
	}
	return []string{what, c.Target, span(c.Before), span(c.After), fmt.Sprintf("%.3f", c.Ratio.Ratio), c.Words}
}

func span(i stats.Interval) string {
	if i.Low == i.High {
		return fmt.Sprintf("%.3f", i.Ratio)
	}
	return fmt.Sprintf("%.3f [%.3f, %.3f]", i.Ratio, i.Low, i.High)
}
