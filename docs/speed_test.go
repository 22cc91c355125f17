package docs_test

import (
	"fmt"
	"os"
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
	publishedPeers = "../reports/published/bench-peers/bench.json"
	publishedZone  = "../reports/published/bench-zone/bench.json"
)

// speedBegins is the line before each table of the published benchmarks.
const speedBegins = "<!-- made from the published benchmark by go test ./docs -run Speed -update -->\n"

// TestSpeed checks that the tables in README.md and speed.md match the published benchmarks.
func TestSpeed(t *testing.T) {
	peers := published(t, publishedPeers)
	short := head("requests per second", "one at a time", "pipeline of 16", "pipeline of 100")
	closed := head("", "pipeline", "fastest peer", "requests per second", "processor time per request", "p99")
	open := head("", "requests per second", "p50", "p99", "processor time per request")
	for _, operation := range []string{"GET", "SET"} {
		cells := []string{operation}
		for _, pipeline := range []int{1, 16, 100} {
			s := seriesOf(t, peers, fmt.Sprintf("%s-p%d", strings.ToLower(operation), pipeline))
			peer := fastestPeer(s)
			cell := fmt.Sprintf("%.1f times", ratioTo(s, peer, duet.Throughput).Ratio)
			if strings.HasSuffix(interval(s, peer, duet.Throughput), "†") {
				cell += " (inconclusive)"
			}
			cells = append(cells, cell)
			closed += row(operation, fmt.Sprint(pipeline), peer, interval(s, peer, duet.Throughput),
				interval(s, peer, duet.CPU), interval(s, peer, duet.P99))
		}
		short += row(cells...)
		s := seriesOf(t, peers, strings.ToLower(operation)+"-p1-open")
		base := s.Parties[0].Name
		open += row(operation, fmt.Sprintf("%.0f", s.RatePerSecond), interval(s, base, duet.P50),
			interval(s, base, duet.P99), interval(s, base, duet.CPU))
	}
	goldenParts(t, "../README.md", speedBegins, short)
	goldenParts(t, "speed.md", speedBegins, closed, open, serversTable(peers), runTable(peers))
}

// TestSpeedOfRecovery checks the table of speed.md about the loss of a zone.
func TestSpeedOfRecovery(t *testing.T) {
	text := "No run is published yet.\n"
	if _, err := os.Stat(publishedZone); err == nil {
		r := published(t, publishedZone)
		text = head(append([]string{"shards"}, result.ZoneHead...)...)
		for _, z := range r.Zones {
			for _, cells := range z.Rows() {
				text += row(append([]string{fmt.Sprint(z.Shards)}, cells...)...)
			}
		}
		text += fmt.Sprintf("\nThe node timeout is %d ms. [The run](../reports/published/bench-zone/summary.md):\n\n%s",
			r.Zones[0].NodeTimeoutMillis, runTable(r))
	}
	const begins = "<!-- made from the published loss of a zone by go test ./docs -run Speed -update -->\n"
	goldenParts(t, "speed.md", begins, text)
}

func published(t *testing.T, path string) *result.Result {
	t.Helper()
	r, err := result.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// runTable says when and where a result was measured.
func runTable(r *result.Result) string {
	e := &r.Environment
	return head("date", "processor", "cores", "system") +
		row(r.Started.Format(time.DateOnly), e.CPU, fmt.Sprint(e.Cores), e.OS+", kernel "+e.Kernel)
}

// serversTable has a row for each figure, and a column for each server with its ratio to the first one.
func serversTable(r *result.Result) string {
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

func seriesOf(t *testing.T, r *result.Result, id string) *result.Series {
	t.Helper()
	at := slices.IndexFunc(r.Series, func(s result.Series) bool { return s.ID == id })
	if at < 0 {
		t.Fatalf("the published benchmark has no series %s", id)
	}
	return &r.Series[at]
}

// fastestPeer is the base, unless another real server has a higher throughput.
func fastestPeer(s *result.Series) string {
	name, most := s.Parties[0].Name, 1.0
	for _, c := range s.Comparisons {
		isPeer := c.Other != "reference" && !strings.HasSuffix(c.Other, result.TwinSuffix)
		if isPeer && c.Metric == duet.Throughput && c.Ratio > most {
			name, most = c.Other, c.Ratio
		}
	}
	return name
}

// ratioTo compares the reference with a peer. If that is not the base, the interval spans those of both ratios to it.
func ratioTo(s *result.Series, peer string, m duet.Metric) stats.Interval {
	toBase := func(name string) stats.Interval {
		for _, c := range s.Comparisons {
			if c.Other == name && c.Metric == m {
				return c.Interval
			}
		}
		return stats.Interval{Ratio: 1, Low: 1, High: 1}
	}
	own, other := toBase("reference"), toBase(peer)
	return stats.Interval{Ratio: own.Ratio / other.Ratio, Low: own.Low / other.High, High: own.High / other.Low}
}

// interval formats ratioTo, and says if the generator or the tail of the latencies has spoilt it.
func interval(s *result.Series, peer string, m duet.Metric) string {
	c := ratioTo(s, peer, m)
	text := fmt.Sprintf("%.2f [%.2f, %.2f]", c.Ratio, c.Low, c.High)
	if s.Spoilt(&duet.Comparison{Base: peer, Other: "reference", Metric: m, Interval: c}) != "" {
		text += " †"
	}
	return text
}
