package control_test

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"sort"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference/oracle"
)

// BenchmarkAgainstRedisCLI moves a thousand slots to and fro, by turns with `redis-cli --cluster reshard` and with the
// controller, on the same redis-servers and while clients write. Each figure is the controller's for redis-cli's of the
// same round: the median, the least and the most of all rounds.
//
//   - x-faster: the time that redis-cli takes, for the controller's
//   - x-p99: what one request in a hundred waits longer than, while the slots move; the controller takes less time, so
//     more slots move in each second of it
//   - x-slow-requests: how many requests wait longer than redis-cli's p99, until all thousand slots have moved
//
// The log says how many requests a node sent on to another, since slots had moved, and how many of the slowest.
//
//	go test ./reference/control -run '^$' -bench AgainstRedisCLI -benchtime 7x
func BenchmarkAgainstRedisCLI(b *testing.B) {
	cluster := startCluster(b, 3, 0)
	fill(b, cluster[0], 100_000)
	c := startController(b, cluster[0])
	ctx, stop := context.WithCancel(b.Context())
	client := connect(cluster[0])
	defer client.Close()
	busy := &clients{}
	var all sync.WaitGroup
	for number := range 2 {
		all.Go(func() { busy.work(ctx, client, number) })
	}
	defer all.Wait()
	defer stop()

	here, there := cluster[0], cluster[1]
	var faster, p99, slow []float64
	for b.Loop() {
		busy.since()
		began := time.Now()
		byRedisCLI(b, here, there)
		cli, cliWaits := time.Since(began), busy.since()
		began = time.Now()
		var op operation
		c.must("POST", "/cluster/migration/start", fmt.Sprintf(`{"moves": [{"slots": "0-999", "to": %q}]}`, idOf(here)),
			&op)
		if op = c.ended(op.ID); op.State != "completed" || op.SlotsMoved != 1000 {
			b.Fatalf("%+v", op)
		}
		own, ownWaits := time.Since(began), busy.since()
		faster = append(faster, cli.Seconds()/own.Seconds())
		p99 = append(p99, ownWaits.p99().Seconds()/cliWaits.p99().Seconds())
		slow = append(slow, float64(ownWaits.slower(cliWaits.p99()))/float64(max(1, cliWaits.slower(cliWaits.p99()))))
		b.Logf("redis-cli %v: %v", cli, cliWaits)
		b.Logf("controller %v: %v", own, ownWaits)
	}
	for _, figure := range []struct {
		name   string
		values []float64
	}{{"x-faster", faster}, {"x-p99", p99}, {"x-slow-requests", slow}} {
		slices.Sort(figure.values)
		b.ReportMetric(figure.values[len(figure.values)/2], figure.name)
		b.ReportMetric(figure.values[0], figure.name+"-least")
		b.ReportMetric(figure.values[len(figure.values)-1], figure.name+"-most")
	}
}

// byRedisCLI moves the first thousand slots with redis-cli.
func byRedisCLI(b *testing.B, from, to *oracle.Server) {
	b.Helper()
	output, err := exec.Command("redis-cli", "--cluster", "reshard", from.Addr(), "--cluster-from", idOf(from),
		"--cluster-to", idOf(to), "--cluster-slots", "1000", "--cluster-yes").CombinedOutput()
	if err != nil {
		b.Fatalf("redis-cli: %v\n%s", err, output[max(0, len(output)-500):])
	}
}

// clients write, and record for each request how long it took and whether it was redirected.
type clients struct {
	mu   sync.Mutex
	done []request
}

type request struct {
	took   time.Duration
	sentOn bool
}

// connect returns a client that records which requests were redirected by MOVED or ASK.
func connect(node *oracle.Server) *redis.ClusterClient {
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{node.Addr()}})
	client.OnNewNode(func(node *redis.Client) { node.AddHook(redirections{}) })
	return client
}

// redirections is a redis.Hook that marks the request in its context.
type redirections struct{}

func (redirections) DialHook(next redis.DialHook) redis.DialHook { return next }

func (redirections) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (redirections) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		err := next(ctx, command)
		if of, ok := ctx.Value(redirections{}).(*request); ok && err != nil {
			of.sentOn = of.sentOn || strings.HasPrefix(err.Error(), "MOVED") || strings.HasPrefix(err.Error(), "ASK")
		}
		return err
	}
}

func (c *clients) work(ctx context.Context, client *redis.ClusterClient, number int) {
	for i := 0; ctx.Err() == nil; i++ {
		one := &request{}
		noted, key := context.WithValue(ctx, redirections{}, one), fmt.Sprintf("bench:%d:%d", number, i%5000)
		began := time.Now()
		err := client.Set(noted, key, i, 0).Err()
		one.took = time.Since(began)
		if err == nil {
			c.mu.Lock()
			c.done = append(c.done, *one)
			c.mu.Unlock()
		}
	}
}

// since returns the requests answered since the last call, the fastest first.
func (c *clients) since() waits {
	c.mu.Lock()
	defer c.mu.Unlock()
	done := c.done
	c.done = nil
	slices.SortFunc(done, func(a, b request) int { return int(a.took - b.took) })
	return done
}

// waits is a list of requests, the fastest first.
type waits []request

// p99 is the 99th percentile of the times.
func (w waits) p99() time.Duration {
	if len(w) == 0 {
		return 1
	}
	return w[len(w)*99/100].took
}

// slower counts the requests that took longer than a limit.
func (w waits) slower(than time.Duration) int {
	return len(w) - sort.Search(len(w), func(i int) bool { return w[i].took > than })
}

func (w waits) String() string {
	sentOn := func(some waits) float64 {
		count := 0
		for _, one := range some {
			if one.sentOn {
				count++
			}
		}
		return 100 * float64(count) / float64(max(1, len(some)))
	}
	return fmt.Sprintf("%d requests, p99 %v; sent on %.1f %%, of the slowest hundredth %.0f %%", len(w), w.p99(),
		sentOn(w), sentOn(w[len(w)*99/100:]))
}
