package load

import (
	"fmt"
	"net"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// BenchmarkAgainstRedisBenchmark compares how many requests the generator and redis-benchmark send per second of
// processor time. They load the same server in turn, with the same connections, pipeline, keys and values. The factor
// is the median over rounds; the other figures are nanoseconds of processor time per request.
//
//	go test -run '^$' -bench RedisBenchmark -benchtime 5x ./bench/load
func BenchmarkAgainstRedisBenchmark(b *testing.B) {
	needs.Program(b, "redis-server")
	needs.Program(b, "redis-benchmark")
	redis, err := process.New("redis-server", "redis-server")
	if err != nil {
		b.Fatal(err)
	}
	cluster, err := redis.Start(b.Context(),
		target.Topology{Nodes: 1, Options: map[string]string{"cluster-enabled": "no"}})
	if err != nil {
		b.Fatal(err)
	}
	defer cluster.Close()
	addr := cluster.Nodes()[0].Addr()
	for _, c := range []struct{ pipeline, requests int }{{1, 60_000}, {16, 600_000}, {100, 1_200_000}} {
		b.Run(fmt.Sprintf("P=%d", c.pipeline), func(b *testing.B) {
			g, err := Open(b.Context(), Config{
				Addrs: []string{addr}, Connections: 50, Pipeline: c.pipeline,
				Workload: Workload{ReadShare: 1, Keys: 100_000, ValueBytes: 64, Distribution: DistributionUniform},
			})
			if err != nil {
				b.Fatal(err)
			}
			defer g.Close()
			if err := g.Fill(b.Context()); err != nil {
				b.Fatal(err)
			}
			var ours, theirs, multiples []float64
			for range b.N {
				ours = append(ours, ownNanos(b, g))
				theirs = append(theirs, redisBenchmarkNanos(b, addr, c.pipeline, c.requests))
				multiples = append(multiples, theirs[len(theirs)-1]/ours[len(ours)-1])
			}
			b.ReportMetric(stats.Median(multiples), "multiple")
			b.ReportMetric(stats.Median(ours), "ns/request")
			b.ReportMetric(stats.Median(theirs), "redis-benchmark-ns/request")
			b.ReportMetric(0, "ns/op") // the time of a round has no meaning
		})
	}
}

func ownNanos(b *testing.B, g *Generator) float64 {
	s := NewSample()
	g.Run(b.Context(), time.Second, nil, s)
	if s.OK != s.Sent {
		b.Fatalf("%+v", s.Counts)
	}
	return float64(s.OwnCPU) / float64(s.OK)
}

// redisBenchmarkNanos measures the whole process, including its start, which is about a hundredth.
func redisBenchmarkNanos(b *testing.B, addr string, pipeline, requests int) float64 {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		b.Fatal(err)
	}
	cmd := exec.Command("redis-benchmark", "-h", host, "-p", port, "-t", "get", "-n", strconv.Itoa(requests), "-P",
		strconv.Itoa(pipeline),
		"-c", "50", "-d", "64", "-r", "100000", "-q")
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("redis-benchmark: %v\n%s", err, out)
	}
	return float64(cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()) / float64(requests)
}
