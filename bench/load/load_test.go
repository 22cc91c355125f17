package load

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/needs"
)

func reads(f *fake) Config {
	return Config{
		Addrs: []string{f.addr}, Connections: 4, Pipeline: 3, Seed: 1, Timeout: 2 * time.Second,
		Workload: Workload{ReadShare: 1, Keys: 100, ValueBytes: fakeValueBytes, Distribution: DistributionUniform},
	}
}

func open(t *testing.T, config Config) *Generator {
	t.Helper()
	ctx := t.Context()
	if strings.HasPrefix(t.Name(), "TestPortable/") {
		ctx = WithPortable(ctx)
	}
	g, err := Open(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { g.Close() })
	return g
}

// measure runs the generator and checks what always holds: each request is counted once, and has a latency if it
// should.
func measure(t *testing.T, g *Generator, d time.Duration, p pace.Pacer) *Sample {
	t.Helper()
	s := NewSample()
	g.Run(t.Context(), d, p, s)
	if sum := s.Answered() + s.Failed(); sum != s.Sent || s.Sent == 0 {
		t.Errorf("%d were sent, %d are accounted for: %+v", s.Sent, sum, s.Counts)
	}
	if got, want := s.Latency.TotalCount(), s.Answered()+s.Timeouts+s.Unanswered; got != int64(want) {
		t.Errorf("%d latencies for %d requests: %+v", got, want, s.Counts)
	}
	return s
}

func TestClosedLoop(t *testing.T) {
	for _, share := range []float64{0, 0.5, 1} {
		f := newFake(t, honest)
		config := reads(f)
		config.Workload.ReadShare = share
		g := open(t, config)
		s := measure(t, g, 50*time.Millisecond, nil)
		if s.OK != s.Sent || s.Latency.Max() == 0 || s.Lateness.TotalCount() != 0 || s.Elapsed < 50*time.Millisecond ||
			s.OwnCPU <= 0 {
			t.Errorf("reading %v: %+v in %v for %v of processor time", share, s.Counts, s.Elapsed, s.OwnCPU)
		}
		if again := measure(t, g, 20*time.Millisecond, nil); again.OK != again.Sent {
			t.Errorf("a second run: %+v", again.Counts)
		}
	}
}

func TestFillWritesEachKeyOnce(t *testing.T) {
	one := newFake(t, honest)
	config := reads(one)
	config.Workload.Keys = 1001
	if err := open(t, config).Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	keys := one.asked()
	for i := range config.Workload.Keys {
		if got := keys[fmt.Sprintf("key:%012d", i)]; got != 1 {
			t.Fatalf("key %d was written %d times", i, got)
		}
	}
	if len(keys) != config.Workload.Keys {
		t.Errorf("%d keys were written", len(keys))
	}
}

func TestFillFailsWhenAWriteIsRefused(t *testing.T) {
	f := newFake(t, func(s *session, args []string) string {
		if args[0] == "SET" && args[1] == "key:000000000050" {
			return "-OOM command not allowed\r\n"
		}
		return honest(s, args)
	})
	if err := open(t, reads(f)).Fill(t.Context()); err == nil ||
		!strings.Contains(err.Error(), `1 failed with OOM; first error "OOM command not allowed"`) {
		t.Errorf("got %v", err)
	}
}

// Wrong replies of every kind are detected.
func TestWrongAnswers(t *testing.T) {
	for _, c := range []struct {
		name, reply string
		count       func(*Sample) uint64
		all         bool // whether all requests count, as no reply makes the connection unusable
	}{
		{"another value of the right length", "$10\r\n0123456789\r\n", func(s *Sample) uint64 { return s.OK }, true},
		{"null", "$-1\r\n", func(s *Sample) uint64 { return s.Misses }, true},
		{"null of RESP3", "_\r\n", func(s *Sample) uint64 { return s.Misses }, true},
		{"a shorter value", "$9\r\nxxxxxxxxx\r\n", func(s *Sample) uint64 { return s.Wrong }, true},
		{"a longer value", "$11\r\nxxxxxxxxxxx\r\n", func(s *Sample) uint64 { return s.Wrong }, true},
		{"another type", "+OK\r\n", func(s *Sample) uint64 { return s.Wrong }, true},
		{"an array", "*2\r\n$1\r\nx\r\n:1\r\n", func(s *Sample) uint64 { return s.Wrong }, true},
		{"an error", "-LOADING wait\r\n", func(s *Sample) uint64 { return s.Errors["LOADING"] }, true},
		{"an error without words", "-\r\n", func(s *Sample) uint64 { return s.Errors["(empty error)"] }, true},
		{"a redirect that is none", "-MOVED somewhere\r\n", func(s *Sample) uint64 { return s.Errors["MOVED"] }, true},
		{"no RESP", "hello\r\n", func(s *Sample) uint64 { return s.Wrong + s.Lost }, true},
		{"a bulk that is longer than it says", "$10\r\nxxxxxxxxxxxx\r\n",
			func(s *Sample) uint64 { return s.Wrong + s.Lost }, true},
		{"two replies for one", "$10\r\nxxxxxxxxxx\r\n$10\r\nxxxxxxxxxx\r\n",
			func(s *Sample) uint64 { return s.Surplus }, false},
		{"a reply larger than any buffer", "$16000000\r\n" + strings.Repeat("x", 200_000),
			func(s *Sample) uint64 { return s.Wrong + s.Lost }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := measure(t, open(t, reads(newFake(t, instead(c.reply)))), 30*time.Millisecond, nil)
			if got := c.count(s); got == 0 || c.all && got != s.Sent {
				t.Errorf("%d of %+v", got, s.Counts)
			}
		})
	}
}

// Replies may arrive in pieces of any size.
func TestRepliesInPieces(t *testing.T) {
	var turn atomic.Int64
	f := newFake(t, func(s *session, args []string) string {
		if args[0] == "CLUSTER" {
			return honest(s, args)
		}
		whole := honest(s, args)
		if turn.Add(1)%7 == 0 {
			time.Sleep(time.Millisecond) // let the buffered data be sent, which is more than fits
		}
		return whole
	})
	config := reads(f)
	config.Pipeline, config.Workload.ReadShare = 1000, 0.5 // 1000 replies are larger than the fake's buffer of 4096
	if s := measure(t, open(t, config), 50*time.Millisecond, nil); s.OK != s.Sent {
		t.Errorf("%+v", s.Counts)
	}
}

func TestLargeValues(t *testing.T) {
	const size = 300_000
	f := newFake(t, instead("$300000\r\n"+strings.Repeat("x", size)+"\r\n"))
	for _, share := range []float64{0, 1} {
		config := reads(f)
		config.Workload.ReadShare, config.Workload.ValueBytes = share, size
		if s := measure(t, open(t, config), 50*time.Millisecond, nil); s.OK != s.Sent {
			t.Errorf("reading %v: %+v", share, s.Counts)
		}
	}
}

// This tests for coordinated omission, with a server that pauses for 50 ms in every 500. One in ten requests is due in
// a pause, so the p99 is nearly the whole pause. A closed loop sends nothing during a pause, and hardly notices it.
func TestOpenLoopShowsPauses(t *testing.T) {
	const (
		pause  = 50 * time.Millisecond
		second = 500 * time.Millisecond
		rate   = 2000
	)
	p := pauses{started: time.Now(), every: second, length: pause}
	f := newFake(t, func(s *session, args []string) string {
		p.wait()
		return honest(s, args)
	})
	config := reads(f)
	config.Pipeline, config.Connections = 1, 1
	g := open(t, config)
	for name, pacer := range map[string]pace.Pacer{"uniform": pace.Uniform{PerSecond: rate},
		"poisson": pace.Poisson{PerSecond: rate, Seed: 3}} {
		s := measure(t, g, 2*second, pacer)
		p50, p99 := time.Duration(s.Latency.ValueAtQuantile(50)), time.Duration(s.Latency.ValueAtQuantile(99))
		if p99 < pause*6/10 || p50 > pause/2 {
			t.Errorf("%s: p50 is %v and p99 is %v of a server that pauses for %v", name, p50, p99, pause)
		}
		if sent := float64(s.Sent) / (rate * 2 * second.Seconds()); sent < 0.85 || sent > 1.15 ||
			s.Lateness.TotalCount() != int64(s.Sent) {
			t.Errorf("%s: %.2f of the requests were sent, %d latenesses", name, sent, s.Lateness.TotalCount())
		}
	}
	closed := measure(t, g, 2*second, nil)
	if share := 1 - closed.shareBelow(pause/2); share > 0.02 {
		t.Errorf("the closed loop had %.1f %% of its requests in a pause: it is not closed", 100*share)
	}
}

func (s *Sample) shareBelow(limit time.Duration) float64 {
	var transport int64
	for _, bar := range s.Latency.Distribution() {
		if bar.To <= int64(limit) {
			transport += bar.Count
		}
	}
	return float64(transport) / float64(s.Latency.TotalCount())
}

// If a server stops answering, unanswered requests count with their age; in an open loop, so does everything that was
// due.
func TestUnansweredRequests(t *testing.T) {
	const rate, d, timeout = 1000, 100 * time.Millisecond, 300 * time.Millisecond
	f := newFake(t, instead(""))
	config := reads(f)
	config.Timeout, config.Pipeline = timeout, 1
	g := open(t, config)
	s := measure(t, g, d, pace.Uniform{PerSecond: rate})
	if s.Unanswered+s.Timeouts != s.Sent || s.Sent != rate/10 {
		t.Errorf("open loop: %+v", s.Counts)
	}
	if youngest, oldest := time.Duration(s.Latency.Min()), time.Duration(s.Latency.Max()); youngest < timeout-d ||
		oldest < timeout {
		t.Errorf("open loop: ages from %v to %v", youngest, oldest)
	}
	s = measure(t, g, d, nil)
	if s.Unanswered+s.Timeouts != s.Sent || s.Sent != uint64(config.Connections) ||
		time.Duration(s.Latency.Min()) < timeout-5*time.Millisecond {
		t.Errorf("closed loop: %+v, youngest %v", s.Counts, time.Duration(s.Latency.Min()))
	}
}

// In a long run, unanswered requests time out, and their connection is replaced.
func TestTimeouts(t *testing.T) {
	f := newFake(t, func(s *session, args []string) string {
		if s.served%20 == 0 {
			time.Sleep(150 * time.Millisecond)
		}
		return honest(s, args)
	})
	config := reads(f)
	config.Timeout = 60 * time.Millisecond
	s := measure(t, open(t, config), 400*time.Millisecond, nil)
	if s.Timeouts == 0 || s.OK == 0 || time.Duration(s.Latency.Max()) < config.Timeout {
		t.Errorf("%+v, slowest %v", s.Counts, time.Duration(s.Latency.Max()))
	}
}

func TestReconnect(t *testing.T) {
	f := newFake(t, func(s *session, args []string) string {
		s.hangUp = s.served == 100
		return honest(s, args)
	})
	config := reads(f)
	s := measure(t, open(t, config), 300*time.Millisecond, nil)
	if s.Lost == 0 || s.OK <= 100*uint64(config.Connections) {
		t.Errorf("%+v", s.Counts)
	}
}

// While a node is down, requests to it must count as waiting, not as answered quickly.
func TestRequestsWaitForDeadNode(t *testing.T) {
	f := newFake(t, honest)
	config := reads(f)
	config.Timeout = 200 * time.Millisecond
	g := open(t, config)
	f.stop()
	s := measure(t, g, 100*time.Millisecond, pace.Uniform{PerSecond: 1000})
	if s.OK > 0 || s.Unanswered+s.Timeouts+s.Lost != s.Sent || s.Unanswered+s.Timeouts < s.Sent/2 {
		t.Errorf("%+v", s.Counts)
	}
}

func TestRunEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var requests atomic.Int64
	g := open(t, reads(newFake(t, func(s *session, args []string) string {
		if requests.Add(1) == 100 {
			cancel()
		}
		return honest(s, args)
	})))
	s := NewSample()
	g.Run(ctx, time.Hour, nil, s)
	if s.OK == 0 || s.OK != s.Sent {
		t.Errorf("%+v", s.Counts)
	}
}

func TestOpenRefuses(t *testing.T) {
	f := newFake(t, honest)
	nobody := newFake(t, func(*session, []string) string { return "*0\r\n" })
	for want, change := range map[string]func(*Config){
		"no address":               func(c *Config) { c.Addrs = nil },
		"0 connections":            func(c *Config) { c.Connections = 0 },
		"10001 connections":        func(c *Config) { c.Connections = 10001 },
		"pipeline of 0":            func(c *Config) { c.Pipeline = 0 },
		"negative":                 func(c *Config) { c.Timeout = -1 },
		"share of reads":           func(c *Config) { c.Workload.ReadShare = 1.1 },
		"0 keys":                   func(c *Config) { c.Workload.Keys = 0 },
		"values of -1 bytes":       func(c *Config) { c.Workload.ValueBytes = -1 },
		"unknown key distribution": func(c *Config) { c.Workload.Distribution = "normal" },
		"no assigned slots":        func(c *Config) { c.Addrs = []string{nobody.addr} },
		"getting the slot map":     func(c *Config) { c.Addrs = []string{"127.0.0.1:1"} },
	} {
		config := reads(f)
		change(&config)
		if g, err := Open(t.Context(), config); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, %v", want, g, err)
		}
	}
}

// With a real server there are no errors, and all replies are as expected.
func TestLiveServer(t *testing.T) {
	needs.Program(t, "redis-server")
	redis, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := redis.Start(t.Context(), target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	addr := cluster.Nodes()[0].Addr()
	if reply, err := target.Ask(t.Context(), addr, "CLUSTER", "ADDSLOTSRANGE", "0", "16383"); err != nil ||
		reply.IsError() {
		t.Fatal(reply, err)
	}
	for _, share := range []float64{0, 0.9, 1} {
		for _, size := range []int{0, 64, 100_000} {
			config := Config{
				Addrs: []string{addr}, Connections: 5, Pipeline: 10, Seed: 1,
				Workload: Workload{ReadShare: share, Keys: 500, ValueBytes: size, Distribution: DistributionZipfian},
			}
			g := open(t, config)
			deadline := time.Now().Add(5 * time.Second)
			for err = g.Fill(t.Context()); err != nil && strings.Contains(err.Error(), "CLUSTERDOWN") &&
				time.Now().Before(deadline); {
				time.Sleep(50 * time.Millisecond) // the node has only just been given its slots
				err = g.Fill(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			if s := measure(t, g, 30*time.Millisecond, nil); s.OK != s.Sent {
				t.Errorf("reading %v of %d bytes, closed loop: %+v", share, size, s.Counts)
			}
			if s := measure(t, g, 30*time.Millisecond, pace.Uniform{PerSecond: 500}); s.OK != s.Sent {
				t.Errorf("reading %v of %d bytes, open loop: %+v", share, size, s.Counts)
			}
		}
	}
}

func TestQueueKeepsOrderWhileItGrows(t *testing.T) {
	var q queue
	var want []int64
	for i := range int64(1000) {
		q.push(batch{at: i})
		want = append(want, i)
		if i%3 == 2 {
			q.drop()
			want = want[1:]
		}
	}
	var got []int64
	for i := range q.count {
		got = append(got, q.at(i).at)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCountsAdd(t *testing.T) {
	a := Counts{Sent: 1, OK: 2, Misses: 3, Wrong: 4, Lost: 5, Timeouts: 6, Unanswered: 7, Moved: 8, Ask: 9, Surplus: 10,
		Errors: map[string]uint64{"ERR": 1}}
	b := Counts{}
	b.add(&a)
	b.add(&a)
	sums := []uint64{b.Sent, b.OK, b.Misses, b.Wrong, b.Lost, b.Timeouts, b.Unanswered, b.Moved, b.Ask, b.Surplus,
		b.Errors["ERR"], b.Answered(), b.Failed()}
	if want := []uint64{2, 4, 6, 8, 10, 12, 14, 16, 18, 20, 2, 10, 46}; !slices.Equal(sums, want) {
		t.Errorf("%+v", b)
	}
}
