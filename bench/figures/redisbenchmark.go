package figures

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// benchmarks runs redis-benchmark, as the best-known tool. Without pipelining it is slower than any of the targets.
var benchmarks = []group{benchmarkAt(1, 100_000), benchmarkAt(16, 800_000), benchmarkAt(100, 1_500_000)}

// benchmarkAt runs redis-benchmark with a pipeline. The number of requests makes a run last at least a second.
func benchmarkAt(pipeline, requests int) group {
	g := group{
		name: fmt.Sprintf("redis-benchmark-p%d", pipeline), optional: true,
		trials: stats.MinPairs, estimate: stats.MinPairs * 3 * time.Second,
		open: func(ctx context.Context, spec string) (subject, error) {
			if _, err := exec.LookPath("redis-benchmark"); err != nil {
				return nil, &unsupportedError{spec, err.Error()}
			}
			s, err := rig.StartNode(ctx, spec, false)
			return &redisBenchmark{s, pipeline, requests}, err
		},
	}
	for _, operation := range []string{"get", "set"} {
		id := fmt.Sprintf("redis-benchmark/%s-p%d", operation, pipeline)
		title := fmt.Sprintf("redis-benchmark, %s, pipeline %d", strings.ToUpper(operation), pipeline)
		g.figures = append(g.figures,
			result.Figure{ID: id, Title: title + ", requests per second", Unit: "requests/s", MoreIsBetter: true},
			result.Figure{ID: id + "-p99", Title: title + ", p99", Unit: "ns"})
	}
	return g
}

// redisBenchmark is a node under redis-benchmark.
type redisBenchmark struct {
	server             *rig.Server
	pipeline, requests int
}

func (b *redisBenchmark) name() string { return b.server.Name }
func (b *redisBenchmark) close() error { return b.server.Close() }

func (b *redisBenchmark) trial(ctx context.Context) (values []float64, err error) {
	host, port, err := net.SplitHostPort(b.server.Addrs[0])
	if err != nil {
		return nil, err
	}
	out, err := exec.CommandContext(ctx, "redis-benchmark", "-h", host, "-p", port, "-c", strconv.Itoa(loadConnections),
		"-P", strconv.Itoa(b.pipeline), "-n", strconv.Itoa(b.requests), "-r", "100000", "-d", "64", "-t", "set,get",
		"--csv").Output()
	if err != nil {
		return nil, fmt.Errorf("redis-benchmark: %w", err)
	}
	return readBenchmark(string(out))
}

// readBenchmark reads requests per second and p99, first for GET and then for SET.
func readBenchmark(text string) (values []float64, err error) {
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 3 {
		return nil, fmt.Errorf("unexpected output of redis-benchmark: %q (%v)", text, err)
	}
	rate, p99 := slices.Index(rows[0], "rps"), slices.Index(rows[0], "p99_latency_ms")
	if rate < 0 || p99 < 0 {
		return nil, fmt.Errorf(
			"redis-benchmark has the columns %q, want rps and p99_latency_ms: version 6.2 or later is needed", rows[0])
	}
	for _, operation := range []string{"GET", "SET"} {
		at := slices.IndexFunc(rows, func(row []string) bool { return row[0] == operation })
		if at < 0 {
			return nil, fmt.Errorf("the output of redis-benchmark has no row for %s: %q", operation, text)
		}
		perSecond, err := strconv.ParseFloat(rows[at][rate], 64)
		millis, err2 := strconv.ParseFloat(rows[at][p99], 64)
		if err := errors.Join(err, err2); err != nil {
			return nil, fmt.Errorf("unexpected output of redis-benchmark: %q: %w", text, err)
		}
		values = append(values, perSecond, millis*float64(time.Millisecond))
	}
	return values, nil
}
