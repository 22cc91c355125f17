// Package result holds the result of a benchmark: the types of its JSON file, from which pages and summaries are made.
package result

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/reports/userfile"
)

// Schema is the version of the JSON format. It changes if the format does.
const Schema = "clusterspec.bench/1"

// Result is the result of a benchmark.
type Result struct {
	Schema      string      `json:"schema"`
	Suite       string      `json:"suite"`   // version of clusterspec
	Command     []string    `json:"command"` // to repeat the run
	Seed        uint64      `json:"seed"`
	Started     time.Time   `json:"started"`
	Finished    time.Time   `json:"finished"`
	Interrupted bool        `json:"interrupted,omitempty"` // ended early; contains what was measured until then
	Environment Environment `json:"environment"`
	Targets     []Target    `json:"targets"` // the first is the base
	// The measurements, by kind. Those that were not requested are empty.
	Series    []Series   `json:"series,omitempty"`    // workloads, in alternating slices
	Figures   []Figure   `json:"figures,omitempty"`   // single quantities, in alternating trials
	Timelines []Timeline `json:"timelines,omitempty"` // clients during changes of the cluster
	Zones     []Zone     `json:"zones,omitempty"`     // recovery from the loss of a third of the primaries
	Growths   []Growth   `json:"growths,omitempty"`   // costs by size
	// Gates are the verdicts on bounds, if there were any.
	Gates []Gate `json:"gates,omitempty"`
}

// IsEmpty reports whether nothing was measured.
func (r *Result) IsEmpty() bool {
	return len(r.Series)+len(r.Figures)+len(r.Timelines)+len(r.Zones)+len(r.Growths) == 0
}

// TwinSuffix is appended to the name of the base's second measurement.
const TwinSuffix = " (again)"

// Target is one of the measured servers.
type Target struct {
	Name    string `json:"name"` // "redis-server 7.0.15"
	Spec    string `json:"spec"` // as the user wrote it
	Kind    string `json:"kind"`
	Server  string `json:"server"`
	Version string `json:"version"`
	Digest  string `json:"digest,omitempty"` // of a container's image
	// Nodes is the number of nodes, in cluster mode.
	Nodes int `json:"nodes"`
}

// Series is one workload for all targets.
type Series struct {
	ID            string            `json:"id"`                      // "get-p16"
	Curve         string            `json:"curve,omitempty"`         // name of the sweep that it belongs to
	Operation     string            `json:"operation"`               // "GET", "SET", "90 % GET", "MGET of 10"
	Loop          string            `json:"loop"`                    // LoopClosed or LoopOpen
	Arrivals      string            `json:"arrivals,omitempty"`      // in the open loop: "poisson"
	RatePerSecond float64           `json:"ratePerSecond,omitempty"` // in the open loop: planned requests per second
	Pipeline      int               `json:"pipeline"`
	Connections   int               `json:"connections"`
	Keys          int               `json:"keys"`
	Distribution  string            `json:"distribution"`
	ValueBytes    int               `json:"valueBytes"`
	SliceMillis   int64             `json:"sliceMillis"`
	Rounds        int               `json:"rounds"` // slices of each party
	Parties       []Party           `json:"parties"`
	Comparisons   []duet.Comparison `json:"comparisons"`
	// Workers are the load generators, if there were several.
	Workers []Worker `json:"workers,omitempty"`
	// Trouble is why there are no comparisons.
	Trouble string `json:"trouble,omitempty"`
}

// Worker is one of several load generators with a common plan.
type Worker struct {
	Index     int     `json:"index"`
	Host      string  `json:"host"`
	Share     float64 `json:"share"`     // of the planned rate
	PerSecond float64 `json:"perSecond"` // requests answered
	// LateStart is how long after the planned start it began.
	LateStart time.Duration `json:"lateStartNanos"`
	Generator Generator     `json:"generator"`
	// StealShare is the fraction of processor time that a hypervisor took away.
	StealShare float64 `json:"stealShare"`
}

// Kinds of loops.
const (
	LoopClosed = "closed" // each batch follows the reply to the previous one; latency counts from when it is sent
	// batches are due by a schedule, whatever the server does; latency counts from then
	LoopOpen = "open"
)

// Party is what was measured for a target. The base has two.
type Party struct {
	Name   string      `json:"name"`
	Counts load.Counts `json:"counts"`
	// PerSecond and CPUNanos are medians over the slices: replies per second, and processor time of the server per
	// request. 0: unknown.
	PerSecond float64 `json:"perSecond"`
	CPUNanos  float64 `json:"cpuNanos,omitempty"`
	// SystemShare is the fraction of the server's processor time spent in the kernel; 0: unknown.
	SystemShare float64     `json:"systemShare,omitempty"`
	Latency     Percentiles `json:"latencyNanos"`
	Generator   Generator   `json:"generator"`
	// Files of the result: percentiles to plot, and histograms by second that can be merged without loss.
	PercentileFile string `json:"percentileFile"`
	IntervalFile   string `json:"intervalFile"`
}

// Percentiles are latencies over all slices, in nanoseconds.
type Percentiles struct {
	Count int64   `json:"count"`
	Mean  float64 `json:"mean"`
	P50   int64   `json:"p50"`
	P90   int64   `json:"p90"`
	P99   int64   `json:"p99"`
	P999  int64   `json:"p99.9"`
	P9999 int64   `json:"p99.99"`
	Max   int64   `json:"max"`
}

// Generator is the cost of the load generator.
type Generator struct {
	CPUShare        float64 `json:"cpuShare"`        // of one core
	NanosPerRequest float64 `json:"nanosPerRequest"` // processor time
	// Lateness is how long after their due times requests were sent. Open loop only.
	Lateness *Percentiles `json:"latenessNanos,omitempty"`
	// why the figures describe the generator more than the server
	Invalid string `json:"invalid,omitempty"`
}

// Spoilt says why two parties cannot be compared by a metric, or "". A busy generator does not affect the processor
// time of the server.
func (s *Series) Spoilt(c *duet.Comparison) string {
	for i := range s.Parties {
		p := &s.Parties[i]
		switch {
		case p.Name != c.Base && p.Name != c.Other:
		case p.Counts.Failed() > 0 || p.Counts.Surplus > 0:
			return fmt.Sprintf("%d of %d requests to %s failed", p.Counts.Failed(), p.Counts.Sent, p.Name)
		case p.Generator.Invalid != "" && c.Metric != duet.CPU:
			return "the generator was the bottleneck for " + p.Name
		}
	}
	if c.Metric == duet.P99 {
		return s.hiddenTail(c)
	}
	return ""
}

// hiddenTail reports a pause that a comparison does not show. Comparisons use medians over slices, so a pause in one of
// twenty slices has no effect on them, although it is the p99 of all requests.
func (s *Series) hiddenTail(c *duet.Comparison) string {
	const tolerated = 2 // factor by which the p99 of all requests and of slices may differ between equal servers
	base, other := s.party(c.Base), s.party(c.Other)
	if base == nil || other == nil || base.Latency.P99 <= 0 || other.Latency.P99 <= 0 {
		return ""
	}
	overall := float64(other.Latency.P99) / float64(base.Latency.P99)
	if overall <= tolerated*c.High && overall >= c.Low/tolerated {
		return ""
	}
	return fmt.Sprintf(
		"the p99 ratio is %.2f by slice but %.2f over all requests: one server has pauses "+
			"that affect few slices", c.Ratio, overall)
}

func (s *Series) party(name string) *Party {
	for i := range s.Parties {
		if s.Parties[i].Name == name {
			return &s.Parties[i]
		}
	}
	return nil
}

// PercentilesOf returns the percentiles of a histogram of nanoseconds.
func PercentilesOf(h *hdrhistogram.Histogram) Percentiles {
	return Percentiles{
		Count: h.TotalCount(), Mean: h.Mean(), Max: h.Max(),
		P50: h.ValueAtQuantile(50), P90: h.ValueAtQuantile(90), P99: h.ValueAtQuantile(99),
		P999: h.ValueAtQuantile(99.9), P9999: h.ValueAtQuantile(99.99),
	}
}

// GeneratorOf returns the generator's cost in a sample.
func GeneratorOf(s *load.Sample) Generator {
	g := Generator{CPUShare: s.OwnShare()}
	if n := s.Answered(); n > 0 {
		g.NanosPerRequest = float64(s.OwnCPU) / float64(n)
	}
	if s.Lateness.TotalCount() > 0 {
		lateness := PercentilesOf(s.Lateness)
		g.Lateness = &lateness
	}
	if err := s.Trust(); err != nil {
		g.Invalid = err.Error()
	}
	return g
}

// ReadJSON reads a result. An unknown schema is an error.
func ReadJSON(r io.Reader) (*Result, error) {
	var result Result
	if err := json.NewDecoder(r).Decode(&result); err != nil {
		return nil, fmt.Errorf("reading a benchmark result: %w", err)
	}
	if result.Schema != Schema {
		return nil, fmt.Errorf("reading a benchmark result: its schema is %q, this program reads %q", result.Schema,
			Schema)
	}
	return &result, nil
}

// ReadFile reads the result in a file.
func ReadFile(path string) (*Result, error) {
	text, err := userfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("reading a benchmark result: %w", err)
	}
	r, err := ReadJSON(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// WriteJSON writes a result.
func WriteJSON(w io.Writer, r *Result) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(r)
}
