package control_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// BenchmarkAgainstLongPipelines moves slots to and fro, by turns with `redis-cli --cluster-pipeline 1000`
// and with the controller, while a client reads ten keys of one slot at a time. With a delay, every connection to a
// node's port for clients has a round trip of at least a millisecond.
//
//   - x-faster: the time that redis-cli takes, for the controller's; the median, the least and the most of all rounds
//   - %-tryagain: the reads that got TRYAGAIN, in all rounds together
//
// Run it with:
//
//	go test ./reference/control -run '^$' -bench AgainstLongPipelines -benchtime 5x
func BenchmarkAgainstLongPipelines(b *testing.B) {
	for _, size := range []struct{ slots, keys int }{{1024, 50}, {128, 1500}} {
		for _, delay := range []time.Duration{0, time.Millisecond} {
			b.Run(fmt.Sprintf("%d slots of %d keys, delay %v", size.slots, size.keys, delay), func(b *testing.B) {
				againstLongPipelines(b, size.slots, size.keys, delay)
			})
		}
	}
}

func againstLongPipelines(b *testing.B, slots, keys int, delay time.Duration) {
	cluster := startCluster(b, 3, 0)
	here, there := cluster[0], cluster[1]
	reads := fillSlots(b, here, slots, keys)
	for _, server := range cluster {
		if delay == 0 {
			break
		}
		port := delayed(b, server.Addr(), delay)
		server.Must("CONFIG SET cluster-announce-port %d cluster-announce-bus-port %d", port, server.BusPort)
		for _, other := range cluster {
			until(b, "all know the new port",
				func() bool { return strings.Contains(other.Must("CLUSTER NODES"), fmt.Sprintf(":%d@", port)) })
		}
	}
	own, _, _ := strings.Cut(strings.Fields(cluster[2].Must("CLUSTER NODES"))[1], "@")
	c := startControllerAt(b, own)
	var counts [2]struct{ all, refused atomic.Int64 } // of redis-cli and of the controller
	var turn atomic.Int64
	ctx, stop := context.WithCancel(b.Context())
	defer stop()
	go readSlots(ctx, here, reads, func(refused bool) {
		counts[turn.Load()].all.Add(1)
		if refused {
			counts[turn.Load()].refused.Add(1)
		}
	})
	var faster []float64
	for b.Loop() {
		turn.Store(0)
		began := time.Now()
		if out, err := exec.Command("redis-cli", "--cluster", "reshard", own, "--cluster-from", idOf(here),
			"--cluster-to", idOf(there), "--cluster-slots", fmt.Sprint(slots), "--cluster-pipeline", "1000",
			"--cluster-yes").CombinedOutput(); err != nil {
			b.Fatalf("redis-cli: %v\n%s", err, out[max(0, len(out)-500):])
		}
		cli := time.Since(began)
		turn.Store(1)
		began = time.Now()
		var op operation
		c.must("POST", "/cluster/migration/start", fmt.Sprintf(
			`{"moves": [{"slots": "0-%d", "to": %q}]}`, slots-1, idOf(here)), &op)
		if op = c.ended(op.ID); op.State != "completed" {
			b.Fatalf("%+v", op)
		}
		faster = append(faster, cli.Seconds()/time.Since(began).Seconds())
	}
	slices.Sort(faster)
	b.ReportMetric(faster[len(faster)/2], "x-faster")
	b.ReportMetric(faster[0], "x-faster-least")
	b.ReportMetric(faster[len(faster)-1], "x-faster-most")
	for i, name := range []string{"redis-cli", "controller"} {
		b.ReportMetric(100*float64(counts[i].refused.Load())/float64(counts[i].all.Load()), "%-tryagain-"+name)
	}
}

// fillSlots writes keys into the first slots, and returns ten of each.
func fillSlots(b *testing.B, node *oracle.Server, slots, keys int) (some [][]string) {
	client := redis.NewClient(&redis.Options{Addr: node.Addr()})
	defer client.Close()
	some = make([][]string, slots)
	for n, left := 0, slots; left > 0; n++ {
		tag := fmt.Sprintf("{%d}", n)
		at := int(slot.OfString(tag))
		if at >= slots || some[at] != nil {
			continue
		}
		var pairs []any
		for i := range keys {
			pairs = append(pairs, fmt.Sprint(tag, i), strings.Repeat("v", 32))
			if i%(keys/10) == 0 {
				some[at] = append(some[at], fmt.Sprint(tag, i))
			}
		}
		if err := client.MSet(b.Context(), pairs...).Err(); err != nil {
			b.Fatal(err)
		}
		left--
	}
	return some
}

// readSlots sends an MGET for one slot after the other, and tells whether each got TRYAGAIN. It does not repeat those.
func readSlots(ctx context.Context, first *oracle.Server, reads [][]string, count func(refused bool)) {
	clients := map[string]*redis.Client{}
	for i := 0; ctx.Err() == nil; i++ {
		address, before := first.Addr(), "PING"
		for range 4 {
			if clients[address] == nil {
				clients[address] = redis.NewClient(&redis.Options{Addr: address, MaxRetries: -1})
				defer clients[address].Close()
			}
			pipeline := clients[address].Pipeline()
			pipeline.Do(ctx, before)
			read := pipeline.MGet(ctx, reads[i*7%len(reads)]...)
			_, _ = pipeline.Exec(ctx) // the reply has the error
			words := strings.Fields(fmt.Sprint(read.Err()))
			if words[0] != "MOVED" && words[0] != "ASK" {
				count(words[0] == "TRYAGAIN")
				break
			}
			address, before = words[2], map[string]string{"MOVED": "PING", "ASK": "ASKING"}[words[0]]
		}
	}
}

// delayed returns a port that leads to an address. What is sent there is late, but not slower.
func delayed(b *testing.B, to string, delay time.Duration) (port int) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { listener.Close() })
	type part struct {
		data []byte
		due  time.Time
	}
	relay := func(near net.Conn) {
		defer near.Close()
		far, err := net.Dial("tcp", to)
		if err != nil {
			return
		}
		go io.Copy(near, far)
		parts := make(chan part, 1024)
		defer close(parts)
		go func() {
			defer far.Close()
			for p := range parts {
				time.Sleep(time.Until(p.due))
				_, _ = far.Write(p.data) // the client notices a failure
			}
		}()
		for buffer := make([]byte, 64<<10); ; {
			n, err := near.Read(buffer)
			if err != nil {
				return
			}
			parts <- part{slices.Clone(buffer[:n]), time.Now().Add(delay)}
		}
	}
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			go relay(near)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}
