package engine

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// later advances the time.
func (b *bench) later(d clock.Millis) {
	b.Now = clock.Instant{Mono: b.Now.Mono + d, Wall: b.Now.Wall + d}
	b.BeginWork()
}

// limitTo sets maxmemory to this many bytes above the current use.
func (b *bench) limitTo(s *Session, more int) {
	b.t.Helper()
	b.want(s, "+OK\r\n", "CONFIG", "SET", "maxmemory", strconv.Itoa(b.Engine.memory().used()+more))
}

// TestEvictsWhatCanBeSpared writes twice as much data as fits, and checks that the policy has kept the right ones of
// the first keys.
func TestEvictsWhatCanBeSpared(t *testing.T) {
	const keys = 2000
	for policy, keep := range map[string]func(b *bench, s *Session, i int){
		"allkeys-lru": func(b *bench, s *Session, i int) { b.do(s, "GET", fmt.Sprint("key:", i)) },
		"allkeys-lfu": func(b *bench, s *Session, i int) {
			for range 20 {
				b.do(s, "GET", fmt.Sprint("key:", i))
			}
		},
		"allkeys-lrm": func(b *bench, s *Session, i int) {
			b.do(s, "GET", fmt.Sprint("key:", i+1))
			b.do(s, "APPEND", fmt.Sprint("key:", i), "")
		},
		"volatile-ttl": func(b *bench, s *Session, i int) { b.do(s, "EXPIRE", fmt.Sprint("key:", i), "100000") },
	} {
		t.Run(policy, func(t *testing.T) {
			b := newBench(t, testSetup{options: map[string]string{"maxmemory-policy": policy}})
			s := b.client()
			b.BeginWork()
			empty := b.Engine.memory().used()
			for i := range keys {
				b.do(s, "SET", fmt.Sprint("key:", i), "value", "EX", "1000")
			}
			full := b.Engine.memory().used()
			b.limitTo(s, 0)
			b.later(10_000)
			for i := 0; i < keys; i += 2 {
				keep(b, s, i)
			}
			b.later(10_000)
			for i := range keys / 2 {
				b.want(s, "+OK\r\n", "SET", fmt.Sprint("new:", i), "value", "EX", "10000")
				if used := b.Engine.memory().used(); used > full+(full-empty)/keys*4 {
					t.Fatalf("%d bytes are in use of %d", used, full)
				}
			}
			kept := [2]int{}
			for i := range keys {
				if b.exists(b.SlotOf(fmt.Append(nil, "key:", i)), fmt.Append(nil, "key:", i)) {
					kept[i%2]++
				}
			}
			if kept[0] < keys/2*85/100 || kept[0]-kept[1] < keys/4 {
				t.Errorf("%d keys to be kept are there, and %d others, of %d each", kept[0], kept[1], keys/2)
			}
			if info := b.do(s, "INFO", "stats"); !strings.Contains(info,
				fmt.Sprintf("\r\nevicted_keys:%d\r\n", b.stats.evicted)) || b.stats.evicted < keys/3 {
				t.Errorf("%d keys were evicted, and INFO says %s", b.stats.evicted, info)
			}
		})
	}
}

// TestEvictionGivesWay lowers the limit below the size of most keys: requests are still served, and keys are evicted in
// steps before and between them.
func TestEvictionGivesWay(t *testing.T) {
	b := newBench(t,
		testSetup{options: map[string]string{"maxmemory-policy": "allkeys-random", "maxmemory-eviction-tenacity": "1"}})
	s := b.client()
	empty := b.Engine.memory().used()
	for i := range 1000 {
		b.do(s, "SET", fmt.Sprint("key:", i), "value")
	}
	b.want(s, "+OK\r\n", "CONFIG", "SET", "maxmemory", strconv.Itoa(empty+5000))
	if b.DB.Len() != 1000 || b.Deadline() > b.Now.Mono {
		t.Errorf("%d keys are left at once, and the rest is due at %d, now is %d", b.DB.Len(), b.Deadline(), b.Now.Mono)
	}
	b.want(s, "+OK\r\n", "SET", "new", "value")
	if n := b.DB.Len(); n < 950 || n >= 1000 {
		t.Errorf("%d keys are left after one request", n)
	}
	for turns := 0; b.Deadline() <= b.Now.Mono; turns++ {
		b.Tick(b.Now)
		if turns > 100 {
			t.Fatal("there is no end")
		}
	}
	if n := b.DB.Len(); n == 0 || n > 200 || b.DB.Used() > empty+5000 {
		t.Errorf("%d keys are left in the end, %d bytes of %d", n, b.DB.Used(), empty+5000)
	}
}

// TestReplicasAreToldOfEvictedKeys: each eviction is propagated, and replicas evict nothing themselves.
func TestReplicasAreToldOfEvictedKeys(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"maxmemory-policy": "allkeys-lru"}})
	s := b.client()
	b.do(s, "MSET", "{k}1", "a", "{k}2", "b")
	b.Source.Open(replication.ID{1})
	b.do(s, "CONFIG", "SET", "maxmemory", "1")
	b.BecomeReplica()
	b.Tick(b.Now)
	if b.DB.Len() != 2 {
		t.Errorf("a replica has evicted keys: %d are left", b.DB.Len())
	}
	b.BecomePrimary()
	b.want(s, "-"+errOOM+"\r\n", "SET", "{k}3", "c")
	first, second := b.Source.Since(1)
	stream := string(first) + string(second)
	if strings.Count(stream, "DEL") != 2 || strings.Contains(stream, "MULTI") || b.DB.Len() != 0 {
		t.Errorf("%d keys are left, and replicas were sent %q", b.DB.Len(), stream)
	}
}

// TestFullCacheDoesNotAllocate: replacing keys by eviction creates no garbage.
func TestFullCacheDoesNotAllocate(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"maxmemory-policy": "allkeys-lru"}})
	s := b.client()
	requests := make([][][]byte, 5000)
	for i := range requests {
		requests[i] = words("SET", fmt.Sprint("key:", i), "value")
		if i < 2000 {
			b.Execute(s, requests[i])
		}
	}
	b.limitTo(s, 0)
	next := 2000
	allocs := testing.AllocsPerRun(2500, func() {
		s.Reply.Buf = s.Reply.Buf[:0]
		b.Execute(s, requests[next])
		next++
	})
	if allocs != 0 || b.stats.evicted < 2000 {
		t.Errorf("%v allocations a request, %d keys evicted", allocs, b.stats.evicted)
	}
}
