package gate

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// Beyond these limits, gates on times are always inconclusive.
const (
	// MaxSteal is the largest fraction of processor time that a hypervisor may have taken away.
	MaxSteal = 0.05
	// MaxNoise is the largest half-width of the interval of the base's ratio to itself.
	MaxNoise = 0.05
)

// finding is the result for a gate and one target.
type finding struct {
	target     string
	low, high  float64
	text       string // in words
	unreliable string // why it is not reliable
	isTiming   bool
}

// Judge applies gates to a result. If the result lacks what a gate needs, the gate is inconclusive: it never passes
// without a measurement.
func Judge(gates []Gate, r *result.Result) (outcomes []result.Gate) {
	for _, g := range gates {
		outcomes = append(outcomes, g.judge(r)...)
	}
	return outcomes
}

func (g Gate) judge(r *result.Result) (outcomes []result.Gate) {
	all, missing := g.find(r)
	if len(all) == 0 {
		return []result.Gate{{Name: g.Name, Measurement: g.Measurement(), Verdict: result.GateInconclusive,
			Words: "inconclusive: " + missing}}
	}
	for _, f := range all {
		outcomes = append(outcomes, g.evaluate(f, r))
	}
	return outcomes
}

// evaluate judges one finding.
func (g Gate) evaluate(f finding, r *result.Result) result.Gate {
	o := result.Gate{Name: g.Name, Measurement: g.Measurement(), Target: f.target, Verdict: result.GateInconclusive}
	if steal := r.Environment.StealShare; f.unreliable == "" && f.isTiming && steal > MaxSteal {
		f.unreliable = fmt.Sprintf(
			"the hypervisor took away %.1f %% of the processor time; timings are unreliable above %.0f %%",
			100*steal, 100*MaxSteal)
	}
	if f.unreliable != "" {
		o.Words = "inconclusive: " + f.unreliable
		return o
	}
	widened := slack
	if !g.IsRatio {
		widened = 0
	}
	o.Verdict = g.Bound.judge(f.low, f.high, widened)
	required := g.Bound.String()
	if g.IsRatio {
		required += fmt.Sprintf(" (with a tolerance of %.0f %%)", 100*slack)
	}
	o.Words = fmt.Sprintf("%s: %s; required: %s", o.Verdict, f.text, required)
	if g.Aim != (Bound{}) {
		reached := "not reached"
		if g.Aim.judge(f.low, f.high, widened) == result.GatePassed {
			reached = "reached"
		}
		o.Words += fmt.Sprintf("; the aim, %s, is %s", g.Aim, reached)
	}
	return o
}

// find looks up the quantity in a result, for each target that the gate judges, or says why there is none.
func (g Gate) find(r *result.Result) (all []finding, missing string) {
	if g.Figure != "" {
		for i := range r.Figures {
			if r.Figures[i].ID == g.Figure {
				return g.inFigure(r, &r.Figures[i]), "the figure has no value for the gate's targets"
			}
		}
		return nil, "the result has no figure " + g.Figure
	}
	for i := range r.Series {
		if r.Series[i].ID == g.Series {
			return g.inSeries(r, &r.Series[i]), "the series has no value for the gate's targets"
		}
	}
	return nil, "the result has no series " + g.Series
}

// refersTo reports whether a gate names this target, by its text form or by the name that the user gave it.
func refersTo(of string, t result.Target) bool { return of == t.Spec || of == t.Name }

// targets returns the names of the targets that the gate judges.
func (g Gate) targets(r *result.Result) (names []string) {
	for i, t := range r.Targets {
		if g.Of != "" && refersTo(g.Of, t) || g.Of == "" && !(g.IsRatio && i == 0) {
			names = append(names, t.Name)
		}
	}
	return names
}

func (g Gate) inSeries(r *result.Result, s *result.Series) (all []finding) {
	for _, name := range g.targets(r) {
		f := finding{target: name, isTiming: true, unreliable: "it was not compared"}
		if s.Trouble != "" {
			f.unreliable = s.Trouble
		}
		for i := range s.Comparisons {
			c := &s.Comparisons[i]
			if c.Other == name && c.Metric == g.Metric {
				f.low, f.high, f.text, f.unreliable = c.Low, c.High, times(c.Interval), s.Spoilt(c)
			}
		}
		if noise := halfWidth(baseRepeat(s.Comparisons, g.Metric)); f.unreliable == "" && noise > MaxNoise {
			f.unreliable = tooNoisy(noise)
		}
		all = append(all, f)
	}
	return all
}

func (g Gate) inFigure(r *result.Result, figure *result.Figure) (all []finding) {
	for _, name := range g.targets(r) {
		for i := range figure.Parties {
			p := &figure.Parties[i]
			if p.Name != name {
				continue
			}
			f := finding{target: name, isTiming: figure.IsTiming()}
			switch {
			case p.Missing != "":
				f.unreliable = p.Missing
			case len(p.Trials) == 0:
				f.unreliable = "it was not measured"
			case g.IsRatio && hasLaterBase(r, figure) && (g.To != "" || i == 0):
				f.unreliable = "the base of this figure is " + figure.Parties[0].Name
			case g.IsRatio:
				f.ratio(figure, p)
			default:
				f.low, f.high = slices.Min(p.Trials), slices.Max(p.Trials)
				f.text = figure.Format(f.low)
				if to := figure.Format(f.high); to != f.text {
					f.text += " to " + to
				}
			}
			all = append(all, f)
		}
	}
	return all
}

// hasLaterBase reports whether a figure leaves out the first target, so that a later one is its base.
func hasLaterBase(r *result.Result, figure *result.Figure) bool {
	return slices.IndexFunc(r.Targets, func(t result.Target) bool { return t.Name == figure.Parties[0].Name }) > 0
}

// ratio compares a party with the base. Counted figures need no interval.
func (f *finding) ratio(figure *result.Figure, p *result.Measured) {
	for _, c := range figure.Comparisons {
		if c.Other == p.Name {
			f.low, f.high, f.text = c.Low, c.High, times(c.Interval)
			if noise := halfWidth(baseRepeat(figure.Comparisons, c.Metric)); f.isTiming && noise > MaxNoise {
				f.unreliable = tooNoisy(noise)
			}
			return
		}
	}
	ratio := figure.Ratio(p)
	switch {
	case ratio <= 0:
		f.unreliable = "the base has no value"
	case f.isTiming && figure.Trouble != "":
		f.unreliable = figure.Trouble
	case f.isTiming:
		f.unreliable = "there are too few trials for an interval"
	}
	f.low, f.high, f.text = ratio, ratio, fmt.Sprintf("%.3f times", ratio)
}

func times(i stats.Interval) string {
	return fmt.Sprintf("%.3f times [%.3f, %.3f] in %d pairs", i.Ratio, i.Low, i.High, i.Pairs)
}

// baseRepeat is the comparison of the base with itself.
func baseRepeat(comparisons []duet.Comparison, m duet.Metric) stats.Interval {
	for _, c := range comparisons {
		if c.Metric == m && strings.HasSuffix(c.Other, result.TwinSuffix) {
			return c.Interval
		}
	}
	return stats.Interval{Low: 1, High: 1}
}

// halfWidth is half the width of an interval, as a fraction.
func halfWidth(i stats.Interval) float64 { return math.Sqrt(i.High/i.Low) - 1 }

func tooNoisy(noise float64) string {
	return fmt.Sprintf(
		"the base differs from itself by ±%.1f %%; more than ±%.0f %% is too noisy to compare timings",
		100*noise, 100*MaxNoise)
}

// Worst is the overall verdict. A failure outweighs inconclusive gates.
func Worst(outcomes []result.Gate) result.GateVerdict {
	worst := result.GatePassed
	for _, o := range outcomes {
		switch {
		case o.Verdict == result.GateFailed:
			return result.GateFailed
		case o.Verdict == result.GateInconclusive:
			worst = result.GateInconclusive
		}
	}
	return worst
}
