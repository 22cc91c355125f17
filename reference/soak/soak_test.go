package soak

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/clusterspec/clusterspec/reference"
)

var (
	soakFor  = flag.Duration("soak", 0, "how long TestApplication goes on; 0: three rounds")
	soakSeed = flag.Uint64("soak-seed", 1, "what TestApplication draws its rounds from")
)

// the client's log about stopped nodes is not useful here
func init() { logging.Disable() }

// roundMax is the time limit for a round, enough for slow machines.
const roundMax = 3 * time.Minute

// TestApplication runs an application on a cluster with an event in each round.
func TestApplication(t *testing.T) {
	s := newStage(t)
	end := time.Now().Add(*soakFor)
	var heaps []uint64
	var rounds int
	for ; rounds < 3 || time.Now().Before(end); rounds++ {
		if rounds%len(events) == 0 {
			s.random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
		}
		what := events[rounds%len(events)]
		done, err := playRound(t, s, what)
		if err != nil {
			t.Fatalf("seed %d, round %d (%s): %v", *soakSeed, rounds+1, what.name, err)
		}
		heaps = append(heaps, heapInUse())
		t.Logf("round %d: %s; %s; %d MB", rounds+1, what.name, done, heaps[rounds]>>20)
	}
	judgeGrowth(t, heaps)
}

const primaries = 3

// newStage starts primaries with a replica each and appendfsync always.
func newStage(t *testing.T) stage {
	t.Helper()
	cluster := reference.StartCluster(t, reference.Options{Primaries: primaries, Replicas: 1, Config: map[string]string{
		"cluster-node-timeout": "1000", "appendonly": "yes", "appendfsync": "always",
	}})
	return stage{cluster, rand.New(rand.NewPCG(*soakSeed, 0))}
}

// heapInUse returns the heap size after a garbage collection.
func heapInUse() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// judgeGrowth compares the memory of the last quarter of the rounds with that of the second quarter. The cluster is
// empty after each round.
func judgeGrowth(t *testing.T, heaps []uint64) {
	t.Helper()
	quarter := len(heaps) / 4
	if quarter < len(events) { // too few rounds for every event to occur in each quarter
		return
	}
	const slack = 16 << 20 // for logs and reused buffers
	before, after := median(heaps[quarter:2*quarter]), median(heaps[3*quarter:])
	if after > before+before/2+slack {
		t.Errorf("memory grows: %d MB in the second quarter of the rounds, %d MB in the last", before>>20, after>>20)
	}
}

func median(values []uint64) uint64 {
	values = slices.Sorted(slices.Values(values))
	return values[len(values)/2]
}

// playRound runs all parts of the application until the event is over and the cluster is stable. Then it checks the
// data, and returns how much was done.
func playRound(t *testing.T, s stage, what event) (done string, err error) {
	ctx, cancel := context.WithTimeoutCause(t.Context(), roundMax, fmt.Errorf("no end after %s", roundMax))
	defer cancel()
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: s.Addrs(), MaxRedirects: 8})
	defer client.Close()
	app := &application{client: client}
	parts := newParts(ctx, app, s.random)

	stop := make(chan struct{})
	var workers sync.WaitGroup
	for _, p := range parts {
		for range p.workers() {
			workers.Go(func() { app.workUntil(ctx, stop, p) })
		}
	}
	app.waitForSteps(ctx, 200)
	app.split.Store(what.splits)
	if what.happen != nil {
		err = what.happen(ctx, s)
	}
	if err == nil {
		err = s.WaitAgreed(ctx)
	}
	app.split.Store(false)
	app.waitForSteps(ctx, 200)
	close(stop)
	workers.Wait()
	if what.afterWork != nil && err == nil {
		err = what.afterWork(ctx, s)
	}

	var counts []string
	for _, p := range parts {
		if err == nil {
			err = p.check(ctx)
		}
		counts = append(counts, p.String())
	}
	if err = errors.Join(app.problem(), err); err == nil {
		err = isEmpty(ctx, client)
	}
	if cause := context.Cause(ctx); err != nil && cause != nil {
		err = fmt.Errorf("%w (%w)", err, cause)
	}
	return strings.Join(counts, ", "), err
}

// isEmpty returns an error if the round has left any keys.
func isEmpty(ctx context.Context, client *redis.ClusterClient) error {
	return client.ForEachMaster(ctx, func(ctx context.Context, node *redis.Client) error {
		keys, err := node.Keys(ctx, "*").Result()
		if err == nil && len(keys) > 0 {
			err = fmt.Errorf("%d keys are there that nobody wrote, or that were deleted: %.200q", len(keys), keys)
		}
		return err
	})
}

// TestLossIsNoticed deletes an acknowledged write of each part in turn, which the check must detect.
func TestLossIsNoticed(t *testing.T) {
	s := newStage(t)
	for _, pattern := range []string{"*:done", "cache:*", "limit:*"} {
		lose := func(ctx context.Context, s stage) error { return s.loseOne(ctx, pattern) }
		_, err := playRound(t, s, event{afterWork: lose})
		if err == nil || strings.Contains(err.Error(), "no key") {
			t.Errorf("a key %s was lost, and what came of it is: %v", pattern, err)
		}
		if err := s.everywhere(t.Context(), func(ctx context.Context, node *redis.Client) error {
			return node.FlushAll(ctx).Err()
		}); err != nil {
			t.Fatal(err)
		}
	}
}

// loseOne deletes one key that matches a pattern.
func (s stage) loseOne(ctx context.Context, pattern string) error {
	var mu sync.Mutex
	lost := false
	err := s.everywhere(ctx, func(ctx context.Context, node *redis.Client) error {
		mu.Lock()
		defer mu.Unlock()
		keys, err := node.Keys(ctx, pattern).Result()
		if err != nil || lost || len(keys) == 0 {
			return err
		}
		lost = true
		return node.Del(ctx, keys[0]).Err()
	})
	if err == nil && !lost {
		err = fmt.Errorf("there is no key %s to lose", pattern)
	}
	return err
}

// everywhere runs a function on each primary.
func (s stage) everywhere(ctx context.Context, do func(context.Context, *redis.Client) error) error {
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: s.Addrs()})
	defer client.Close()
	return client.ForEachMaster(ctx, do)
}
