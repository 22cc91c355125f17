package serving

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/fake"
	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// Tests of the whole benchmark with servers whose behaviour is known.

func honestOptions(d time.Duration) Options {
	o := DefaultOptions()
	o.Duration, o.Workloads, o.Pipelines, o.Keys, o.Sweep = d, []string{"get"}, []int{1}, 100, false
	return o
}

// A real server that is paused for 50 ms in every second has this in its p99, because one in twenty requests is due
// during a pause. A benchmark that waits for replies before it sends would miss it (coordinated omission).
func TestPausesAreInTheP99(t *testing.T) {
	needs.Program(t, "redis-server")
	const (
		pause  = 50 * time.Millisecond
		period = time.Second
	)
	s, err := rig.StartNode(t.Context(), "redis-server", false)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	session, err := Open(t.Context(), honestOptions(6*time.Second), []*rig.Server{s})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := session.Measure(t.Context(), "get-p1"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var pausing sync.WaitGroup
	pausing.Go(func() { pauseAgainAndAgain(ctx, t, s.Cluster.Nodes()[0].(target.Pauser), period, pause) })
	series, _, err := session.Measure(t.Context(), "get-p1-open")
	cancel()
	pausing.Wait()
	if err != nil {
		t.Fatal(err)
	}
	// The base and its second measurement are the same server here. A pause begins in a slice of one of them, and is
	// longer than the rest of that slice.
	worst := max(series.Parties[0].Latency.P99, series.Parties[1].Latency.P99)
	if series.Loop != result.LoopOpen || time.Duration(worst) < pause*3/10 {
		t.Errorf("the p99 is %v of a server that stands still for %v of every %v", time.Duration(worst), pause, period)
	}
	for _, p := range series.Parties {
		if p.Generator.Lateness == nil || p.Generator.CPUShare <= 0 || p.Counts.Failed() > 0 {
			t.Errorf("%+v", p)
		}
	}
}

// pauseAgainAndAgain pauses and resumes the process periodically until ctx ends.
func pauseAgainAndAgain(ctx context.Context, t *testing.T, node target.Pauser, period, pause time.Duration) {
	for turns := time.NewTicker(period); ; {
		select {
		case <-ctx.Done():
			turns.Stop()
			return
		case <-turns.C:
			err := node.Pause(context.Background())
			time.Sleep(pause) // this is the pause, not a wait for something
			if resumed := node.Resume(context.Background()); err != nil || resumed != nil {
				t.Errorf("pausing: %v, %v", err, resumed)
				return
			}
		}
	}
}

// A server that takes 10 % longer for each request is called slower, and one that takes the same time is not. Like a
// gate, the test measures until that is decided.
func TestTenPercentAreFound(t *testing.T) {
	needs.Time(t) // on a starved machine, the load generator is the limit, and the right verdict is "inconclusive"
	const (
		cost  = time.Millisecond
		turns = 6
	)
	servers := []*rig.Server{slowServer(t, "base", cost), slowServer(t, "equal", cost),
		slowServer(t, "slow", cost*11/10)}
	o := honestOptions(4 * time.Second)
	o.Connections = 16
	session, err := Open(t.Context(), o, servers)
	if err != nil {
		t.Fatal(err)
	}
	verdicts := make(map[string]stats.Verdict)
	words := ""
	right := func() bool {
		equal := verdicts["equal"]
		return verdicts["slow"] == stats.Slower && equal != stats.Slower && equal != stats.Faster
	}
	for turn := 0; turn < turns && !right(); turn++ {
		s, _, err := session.Measure(t.Context(), "get-p1")
		if err != nil {
			t.Fatal(err)
		}
		words = ""
		for _, c := range s.Comparisons {
			if c.Metric == "throughput" {
				verdicts[c.Other] = c.Verdict
				words += fmt.Sprintf("%s: %s\n", c.Other, c.Words)
			}
		}
	}
	if !right() {
		t.Error(words)
	}
}

// The generators on epoll and on package net put servers in the same order.
func TestGeneratorsRankAlike(t *testing.T) {
	servers := []*rig.Server{slowServer(t, "base", 4*time.Millisecond), slowServer(t, "fast", time.Millisecond),
		slowServer(t, "slow", 16*time.Millisecond)}
	for name, ctx := range map[string]context.Context{"epoll": t.Context(), "net": load.WithPortable(t.Context())} {
		o := honestOptions(3 * time.Second)
		o.Connections = 8
		session, err := Open(ctx, o, servers)
		if err != nil {
			t.Fatal(err)
		}
		s, _, err := session.Measure(ctx, "get-p1")
		if err != nil {
			t.Fatal(err)
		}
		if base, fast, slow := s.Parties[0], s.Parties[2], s.Parties[3]; fast.PerSecond <= base.PerSecond ||
			base.PerSecond <= slow.PerSecond || slow.PerSecond == 0 {
			t.Errorf("%s: %.0f, %.0f and %.0f requests a second", name, fast.PerSecond, base.PerSecond, slow.PerSecond)
		}
	}
}

// slowServer is a server that is not in cluster mode and handles one request at a time, each for the time of its cost.
// It works by a schedule and catches up when it wakes late, so that a busy machine does not make it slower.
func slowServer(t *testing.T, name string, cost time.Duration) *rig.Server {
	var (
		mutex sync.Mutex
		free  time.Time // when all accepted requests are done
	)
	work := func() {
		mutex.Lock()
		if now := time.Now(); free.Before(now) {
			free = now
		}
		free = free.Add(cost)
		done := free
		mutex.Unlock()
		time.Sleep(time.Until(done))
	}
	value := fake.Bulk(strings.Repeat("x", DefaultOptions().ValueBytes))
	addr := fake.Start(t, func(args []string) string {
		switch args[0] {
		case "GET":
			work()
			return value
		case "SET":
			return "+OK\r\n"
		}
		return fake.NoCluster
	})
	return &rig.Server{Target: result.Target{Name: name, Nodes: 1}, Addrs: []string{addr}}
}
