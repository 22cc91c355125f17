package page

import (
	"testing"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// A target is only called the fastest if it is significantly faster than each of the others.
func TestFastest(t *testing.T) {
	for _, c := range []struct {
		b, c float64 // ratios to a, each with an interval of 5 %
		want string
	}{{2, 3, "c"}, {2, 0.5, "b"}, {0.5, 0.8, "a"}, {2, 2.1, ""}, {1.01, 0.5, ""}} {
		r := &result.Result{Targets: []result.Target{{Name: "a"}, {Name: "b"}, {Name: "c"}}}
		s := result.Series{Loop: result.LoopClosed, Parties: []result.Party{{Name: "a", PerSecond: 100}}}
		for name, ratio := range map[string]float64{"b": c.b, "c": c.c} {
			i := stats.Interval{Ratio: ratio, Low: ratio / 1.05, High: ratio * 1.05}
			s.Parties = append(s.Parties, result.Party{Name: name, PerSecond: 100 * ratio})
			s.Comparisons = append(s.Comparisons, duet.Comparison{Base: "a", Other: name, Metric: duet.Throughput,
				Interval: i, Verdict: stats.Judge(i, 0, stats.MoreIsFaster)})
		}
		r.Series = []result.Series{s}
		row, got := newView(r, nil).Overview[0], ""
		if row.Fastest != nil {
			got = row.Fastest.Name
		}
		if want := px(100 / max(1, c.b, c.c)); got != c.want || row.Cells[0].Bar.String() != want.String() {
			t.Errorf("%v and %v: %q is fastest, want %q; the bar of a is %v, want %v", c.b, c.c, got, c.want,
				row.Cells[0].Bar, want)
		}
	}
}
