package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestSortByAndGet compares SORT with patterns with a redis-server in standalone mode. In cluster mode, an engine that
// emulates a release with such patterns replies the same for keys in one slot.
func TestSortByAndGet(t *testing.T) {
	o := oracle.Start(t)
	conn := redistest.Connect(t, o)
	alone := newBench(t, testSetup{like: o})
	alone.Cluster = nil
	inSlot := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-8.8"}})
	clients := map[string]func(args ...string) string{}
	for name, b := range map[string]*bench{"standalone": alone, "cluster": inSlot} {
		s := b.client()
		clients[name] = func(args ...string) string { return b.do(s, args...) }
	}
	for request := range strings.SplitSeq(`RPUSH {s}list 3 1 2 10 4
SADD {s}set 3 1 2 10
MSET {s}w_1 30 {s}w_2 20 {s}w_3 10 {s}w_10 5 {s}v_1 one {s}v_2 two {s}v_10 ten {s}w_x x
HSET {s}h_1 f 9 g a
HSET {s}h_2 f 8 g b
HSET {s}h_3 f 7 g c
SORT {s}list BY {s}w_*
SORT {s}list BY {s}w_* DESC
SORT {s}list BY {s}w_* GET {s}v_* GET # GET {s}h_*->g GET {s}nothing GET {s}w_*->f
SORT {s}list BY {s}h_*->f GET # LIMIT 1 2
SORT {s}list BY {s}h_*->g ALPHA
SORT {s}list BY {s}h_*->g ALPHA DESC GET #
SORT {s}list BY {s}v_*
SORT {s}list BY {s}v_* ALPHA
SORT {s}list BY {s}w_* DESC LIMIT 1 3 STORE {s}to
LRANGE {s}to 0 -1
SORT {s}list BY nosort GET {s}v_*
SORT {s}list BY nosort DESC GET #
SORT {s}set BY nosort GET # STORE {s}to
LRANGE {s}to 0 -1
SORT {s}set BY {s}w_* GET {s}v_* STORE {s}to
LRANGE {s}to 0 -1
SORT_RO {s}list BY {s}w_* GET {s}v_*
SORT {s}list BY {s}h_*-> GET {s}h_*->
SORT {s}list GET
SORT {s}none BY {s}w_* GET #`, "\n") {
		want := string(conn.Do(strings.Fields(request)...))
		for name, do := range clients {
			if got := do(strings.Fields(request)...); got != want {
				t.Errorf("%s: %s\n here  %q\n redis %q", name, request, got, want)
			}
		}
	}
}
