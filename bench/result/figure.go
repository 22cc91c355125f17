package result

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// Figure is one quantity, measured for all targets in alternating trials: keys moved per second, bytes per key, the
// time of CLUSTER SLOTS.
type Figure struct {
	ID    string `json:"id"`    // "migration/migrate-keys"
	Title string `json:"title"` // "keys a second, MIGRATE with 1000 keys"
	Unit  string `json:"unit"`  // "ns", "keys/s", "bytes", "1" for pure numbers
	// MoreIsBetter says which way is good.
	MoreIsBetter bool `json:"moreIsBetter"`
	// Floor is the minimum that a server should reach, in the same unit, and FloorSource is where it comes from; 0:
	// none.
	Floor       float64           `json:"floor,omitempty"`
	FloorSource string            `json:"floorSource,omitempty"`
	Parties     []Measured        `json:"parties"`
	Comparisons []duet.Comparison `json:"comparisons,omitempty"`
	// Trouble is why there are no comparisons, or why they are not reliable.
	Trouble string `json:"trouble,omitempty"`
}

// Measured is a figure's value for one party. The base has two if that is affordable.
type Measured struct {
	Name   string    `json:"name"`
	Trials []float64 `json:"trials,omitempty"`
	Median float64   `json:"median"`
	// Missing is why there is no value: the target does not support it, or it cannot be measured from outside.
	Missing string `json:"missing,omitempty"`
}

// notMeasurable is the default reason for a missing value.
const notMeasurable = "it is not a local process in /proc, does not support this, or the value is too small to measure"

// Add adds a trial. NaN means that nothing could be measured.
func (m *Measured) Add(v float64) {
	if math.IsNaN(v) {
		m.Missing = notMeasurable
		return
	}
	m.Trials = append(m.Trials, v)
}

// Conclude computes medians and comparisons with the first party. severalTrials means that there are enough for an
// interval. If the second party has the name of the first, it provides the noise floor. Quantities that do not vary are
// measured once, and only have a ratio.
func (f *Figure) Conclude(severalTrials bool, seed uint64) {
	direction := stats.Direction(f.MoreIsBetter)
	var played []duet.Series
	for i := range f.Parties {
		p := &f.Parties[i]
		p.Median = stats.Median(p.Trials)
		if p.Missing == "" {
			played = append(played, duet.Series{Name: p.Name, Rounds: map[duet.Metric][]float64{f.metric(): p.Trials}})
		}
	}
	if !severalTrials || len(played) < 2 || f.Parties[0].Missing != "" {
		return
	}
	var err error
	hasTwin := strings.HasSuffix(f.Parties[1].Name, TwinSuffix)
	if f.Comparisons, err = duet.CompareBy(played, f.metric(), direction, hasTwin, seed); err != nil {
		f.Trouble = err.Error()
	}
}

// Add adds the trials of another measurement of the same figure, and calls Conclude.
func (f *Figure) Add(more *Figure, seed uint64) {
	for i := range f.Parties {
		p, other := &f.Parties[i], &more.Parties[i]
		p.Trials = append(p.Trials, other.Trials...)
		p.Missing = cmp.Or(p.Missing, other.Missing)
	}
	f.Comparisons, f.Trouble = nil, ""
	f.Conclude(len(f.Parties[0].Trials) >= stats.MinPairs, seed)
}

// IsTiming reports whether the figure is a time or a rate, which depends on the machine and its load.
func (f *Figure) IsTiming() bool { return f.Unit == "ns" || strings.HasSuffix(f.Unit, "/s") }

// Ratio is a party's median relative to that of the base; 0 if there is none.
func (f *Figure) Ratio(m *Measured) float64 {
	if base := &f.Parties[0]; base.Median > 0 && m.Missing == "" {
		return m.Median / base.Median
	}
	return 0
}

func (f *Figure) metric() duet.Metric { return duet.Metric(f.Unit) }

// ReachesFloor reports whether a party reaches the minimum; true if there is none.
func (f *Figure) ReachesFloor(m *Measured) bool {
	switch {
	case f.Floor == 0 || m.Missing != "":
		return true
	case f.MoreIsBetter:
		return m.Median >= f.Floor
	}
	return m.Median <= f.Floor
}

// Format formats a value of the figure with its unit and about three digits.
func (f *Figure) Format(v float64) string { return Format(v, f.Unit) }

// Format formats a value with its unit.
func Format(v float64, unit string) string {
	switch unit {
	case "ns":
		for _, scale := range []struct {
			least, of float64
			name      string
		}{{1e9, 1e9, "s"}, {1e6, 1e6, "ms"}, {1e3, 1e3, "us"}} {
			if v >= scale.least {
				return digits(v/scale.of) + " " + scale.name
			}
		}
		return digits(v) + " ns"
	case "bytes":
		for _, scale := range []struct {
			of   float64
			name string
		}{{1 << 30, "GiB"}, {1 << 20, "MiB"}, {1 << 10, "KiB"}} {
			if v >= 10*scale.of {
				return digits(v/scale.of) + " " + scale.name
			}
		}
		return digits(v) + " B"
	case "1":
		return digits(v)
	}
	return digits(v) + " " + unit
}

func digits(v float64) string {
	switch {
	case v >= 100:
		return fmt.Sprintf("%.0f", v)
	case v >= 10:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.2f", v)
}
