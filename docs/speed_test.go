package docs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// The published benchmarks are the source of all figures in the pages.
const (
	publishedBenchmark = "../reports/published/bench-redis-7.0/bench.json"
	publishedAtomic    = "../reports/published/bench-atomic/bench.json"
)

// speedBegins is the line before each table of the published benchmarks.
const speedBegins = "<!-- made from the published benchmark by go test ./docs -run Speed -update -->\n"

// TestSpeed checks that the tables in README.md and speed.md match the published benchmarks.
func TestSpeed(t *testing.T) {
	r, err := result.ReadFile(publishedBenchmark)
	if err != nil {
		t.Fatal(err)
	}
	short := head("requests per second", "one at a time", "pipeline of 16", "pipeline of 100")
	whole := head("", "pipeline", "requests per second", "processor time per request", "p99")
	for _, operation := range []string{"GET", "SET"} {
		cells := []string{operation}
		for _, pipeline := range []int{1, 16, 100} {
			id := fmt.Sprintf("%s-p%d", strings.ToLower(operation), pipeline)
			throughput := ratio(t, r, id, duet.Throughput)
			cells = append(cells, fmt.Sprintf("%.1f times", throughput.Ratio))
			line := []string{operation, fmt.Sprint(pipeline)}
			for _, m := range []duet.Metric{duet.Throughput, duet.CPU, duet.P99} {
				c := ratio(t, r, id, m)
				line = append(line, fmt.Sprintf("%.2f [%.2f, %.2f]", c.Ratio, c.Low, c.High))
			}
			whole += row(line...)
		}
		short += row(cells...)
	}
	goldenParts(t, "../README.md", speedBegins, short)
	atomic, err := result.ReadFile(publishedAtomic)
	if err != nil {
		t.Fatal(err)
	}
	goldenParts(t, "speed.md", speedBegins, whole, runTable(r), figuresTable(t, r), runTable(atomic),
		atomicTable(atomic))
}

// runTable says when and where a result was measured.
func runTable(r *result.Result) string {
	e := &r.Environment
	return head("date", "processor", "cores", "system") +
		row(r.Started.Format(time.DateOnly), e.CPU, fmt.Sprint(e.Cores), e.OS+", kernel "+e.Kernel)
}

// atomicTable has a row for each figure, and a column for each server with its ratio to the first one.
func atomicTable(r *result.Result) string {
	titles := []string{""}
	for _, target := range r.Targets {
		titles = append(titles, target.Name)
	}
	table := head(titles...)
	for i := range r.Figures {
		f := &r.Figures[i]
		cells := []string{f.Title}
		for _, p := range f.Parties {
			if !slices.Contains(titles, p.Name) {
				continue // the second measurement of the first server
			}
			cell := f.Format(p.Median)
			for _, c := range f.Comparisons {
				switch {
				case c.Other != p.Name:
				case c.Verdict == stats.Inconclusive:
					cell += " (inconclusive)"
				default:
					cell += fmt.Sprintf(" (%.2f [%.2f, %.2f])", c.Ratio, c.Low, c.High)
				}
			}
			cells = append(cells, cell)
		}
		table += row(cells...)
	}
	return table
}

// shownFigures lists the figures in speed.md, in order.
var shownFigures = []string{"footprint/key", "footprint/connection", "migration/reshard", "migration/migrate",
	"queries/slots-500-cpu", "queries/nodes-500-cpu", "queries/shards-500-cpu", "slot-lookup/key-16",
	"slot-lookup/tagged-64"}

// figuresTable has the medians of the base and the reference, and their ratio unless it is inconclusive.
func figuresTable(t *testing.T, r *result.Result) string {
	t.Helper()
	table := head("", "compared with", "reference", "ratio")
	for _, id := range shownFigures {
		at := slices.IndexFunc(r.Figures, func(f result.Figure) bool { return f.ID == id })
		if at < 0 {
			t.Fatalf("the published benchmark has no figure %s", id)
		}
		f := &r.Figures[at]
		own := slices.IndexFunc(f.Parties, func(p result.Measured) bool { return p.Name == "reference" })
		if own < 0 {
			t.Fatalf("the published benchmark has no %s of the reference", id)
		}
		ratio := fmt.Sprintf("%.2f", f.Ratio(&f.Parties[own])) // for figures without an interval
		for _, c := range f.Comparisons {
			switch {
			case c.Other != "reference":
			case c.Verdict == stats.Inconclusive:
				ratio = "inconclusive"
			default:
				ratio = fmt.Sprintf("%.2f [%.2f, %.2f]", c.Ratio, c.Low, c.High)
			}
		}
		base := &f.Parties[0]
		table += row(f.Title, f.Format(base.Median)+", "+base.Name, f.Format(f.Parties[own].Median), ratio)
	}
	return table
}

// ratio compares the reference with redis-server in a series.
func ratio(t *testing.T, r *result.Result, id string, m duet.Metric) duet.Comparison {
	t.Helper()
	for _, s := range r.Series {
		for _, c := range s.Comparisons {
			if s.ID == id && c.Other == "reference" && c.Metric == m {
				return c
			}
		}
	}
	t.Fatalf("the published benchmark does not compare the %s of %s", m, id)
	return duet.Comparison{}
}
