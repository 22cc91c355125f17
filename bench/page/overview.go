package page

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// overviewRow shows the throughput of all targets in one closed loop.
type overviewRow struct {
	Name    string
	Cells   []overviewCell // one for each target
	Fastest *target        // nil: the run cannot decide
}

type overviewCell struct {
	Target *target
	Value  string
	Ratio  string // to the base, in parentheses if inconclusive
	Bar    px     // percent of the highest throughput in the row
}

// overview returns a row for each series with a comparison of throughputs.
func (v *view) overview(closedLoops []*result.Series) (rows []overviewRow) {
	for _, s := range closedLoops {
		compared := make(map[string]*duet.Comparison)
		for i := range s.Comparisons {
			if c := &s.Comparisons[i]; c.Metric == duet.Throughput && !v.target(c.Other).Twin {
				compared[c.Other] = c
			}
		}
		if len(compared) > 0 {
			rows = append(rows, v.overviewRow(s, compared))
		}
	}
	return rows
}

func (v *view) overviewRow(s *result.Series, compared map[string]*duet.Comparison) overviewRow {
	rates, highest := make(map[string]float64), 1.0
	for _, p := range s.Parties {
		if !v.target(p.Name).Twin {
			rates[p.Name], highest = p.PerSecond, max(highest, p.PerSecond)
		}
	}
	row := overviewRow{Name: fmt.Sprintf("%s, pipeline %d", s.Operation, s.Pipeline)}
	for _, t := range v.Targets {
		cell := overviewCell{Target: t, Value: valueOf(s, t.Name, duet.Throughput),
			Bar: px(100 * rates[t.Name] / highest)}
		if c := compared[t.Name]; c != nil {
			cell.Ratio = fmt.Sprintf("%.2f×", c.Ratio)
			if c.Verdict == stats.Inconclusive {
				cell.Ratio = "(" + cell.Ratio + ")"
			}
		}
		row.Cells = append(row.Cells, cell)
		if !slices.ContainsFunc(v.Targets, func(o *target) bool { return o != t && !beats(s, compared, t, o) }) {
			row.Fastest = t
		}
	}
	return row
}

// beats reports whether a has a significantly higher throughput than b. If neither is the base, their intervals must be
// further apart than the tolerance and the noise floor.
func beats(s *result.Series, compared map[string]*duet.Comparison, a, b *target) bool {
	first, second := compared[a.Name], compared[b.Name]
	switch {
	case a.Base:
		return second != nil && second.Verdict == stats.Slower
	case b.Base:
		return first != nil && first.Verdict == stats.Faster
	case first == nil || second == nil || s.Spoilt(first) != "" || s.Spoilt(second) != "":
		return false
	}
	return first.Low > second.High*(1+max(stats.Tolerance, first.Floor))
}
