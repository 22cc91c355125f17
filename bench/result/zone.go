package result

import (
	"fmt"
	"slices"
	"time"
)

// Zone is how clusters of one size recover when a third of their primaries die at once. Each primary has one replica.
type Zone struct {
	Shards            int   `json:"shards"`
	Lost              int   `json:"lost"` // primaries that were killed
	NodeTimeoutMillis int64 `json:"nodeTimeoutMillis"`
	// LimitMillis is how long a trial waits for the recovery.
	LimitMillis int64 `json:"limitMillis"`
	// Largest means that the size was derived from the machine.
	Largest bool        `json:"largest,omitempty"`
	Parties []ZoneParty `json:"parties"` // one for each target
}

// ZoneParty has the trials of one target, each with a new cluster.
type ZoneParty struct {
	Name   string      `json:"name"`
	Trials []ZoneTrial `json:"trials"`
	// Troubles say why further trials did not get as far as the kill, or could not be measured.
	Troubles []string `json:"troubles,omitempty"`
}

// ZoneTrial is what happened from the kill until every slot was served, or until the limit.
type ZoneTrial struct {
	Recovered bool  `json:"recovered"`
	Millis    int64 `json:"millis"`
	// Replaced is the number of killed primaries whose replicas have taken over.
	Replaced  int `json:"replaced"`
	Elections int `json:"elections"`
	// BusBytes and CPUNanos are sums over the surviving nodes; 0: unknown.
	BusBytes uint64 `json:"busBytes,omitempty"`
	CPUNanos int64  `json:"cpuNanos,omitempty"`
}

// ZoneHead names the cells of Zone.Rows.
var ZoneHead = []string{"target", "recovered", "until every slot is served", "elections", "bytes on the bus",
	"processor time"}

// Title describes the cluster and its loss.
func (z *Zone) Title() string {
	title := fmt.Sprintf("%d of %d primaries die at once, node timeout %v", z.Lost, z.Shards,
		time.Duration(z.NodeTimeoutMillis)*time.Millisecond)
	if z.Largest {
		title += " (as many shards as this machine holds)"
	}
	return title
}

// Rows has the median and the range of each figure, for each target. A trial without a recovery counts as the slowest.
func (z *Zone) Rows() (rows [][]string) {
	limit := float64(z.LimitMillis) * 1e6
	took := func(nanos float64) string {
		if nanos > limit {
			return "over " + Format(limit, "ns")
		}
		return Format(nanos, "ns")
	}
	in := func(unit string) func(float64) string {
		return func(v float64) string {
			if v == 0 {
				return "-"
			}
			return Format(v, unit)
		}
	}
	for _, p := range z.Parties {
		var times, elections, bytes, cpu []float64
		recovered := 0
		for _, t := range p.Trials {
			nanos := limit + 1
			if t.Recovered {
				nanos, recovered = float64(t.Millis)*1e6, recovered+1
			}
			times, elections = append(times, nanos), append(elections, float64(t.Elections))
			bytes, cpu = append(bytes, float64(t.BusBytes)), append(cpu, float64(t.CPUNanos))
		}
		rows = append(rows, []string{p.Name, fmt.Sprintf("%d of %d", recovered, len(p.Trials)), spread(times, took),
			spread(elections, func(n float64) string { return fmt.Sprint(n) }), spread(bytes, in("bytes")),
			spread(cpu, in("ns"))})
	}
	return rows
}

// spread formats the median, which is the greater of two, and the range.
func spread(values []float64, format func(float64) string) string {
	if len(values) == 0 {
		return "-"
	}
	slices.Sort(values)
	median, least, most := format(values[len(values)/2]), format(values[0]), format(values[len(values)-1])
	if least == most {
		return median
	}
	return fmt.Sprintf("%s (%s to %s)", median, least, most)
}

// Notes describe the trials that did not recover, and those that could not be measured.
func (z *Zone) Notes() (notes []string) {
	for _, p := range z.Parties {
		for _, t := range p.Trials {
			if !t.Recovered {
				notes = append(notes, fmt.Sprintf("%s had not recovered after %v: %d of %d primaries were replaced.",
					p.Name, time.Duration(z.LimitMillis)*time.Millisecond, t.Replaced, z.Lost))
			}
		}
		for _, trouble := range p.Troubles {
			notes = append(notes, fmt.Sprintf("A trial of %s was not measured: %s.", p.Name, trouble))
		}
	}
	return notes
}
