package rig

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// A cluster that is already running is only written to if that is allowed, and never reconfigured.
func TestExistingClusters(t *testing.T) {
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
	if err := serveAllSlots(t.Context(), addr); err != nil {
		t.Fatal(err)
	}
	if err := serveAllSlots(t.Context(), addr); err == nil || !strings.Contains(err.Error(), "already busy") {
		t.Errorf("giving slots twice: %v", err)
	}
	if _, err := StartNode(t.Context(), "addr:"+addr, false); err == nil ||
		!strings.Contains(err.Error(), "--destructive") {
		t.Errorf("without leave: %v", err)
	}
	s, err := StartNode(t.Context(), "addr:"+addr, true)
	if err != nil {
		t.Fatal(err)
	}
	if s.Nodes != 1 || s.Server != "redis" && s.Server != "valkey" || s.CPU() != nil ||
		!strings.HasPrefix(s.Name, "addr:") {
		t.Errorf("%+v", s.Target)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if reply, err := target.Ask(t.Context(), addr, "DBSIZE"); err != nil || reply.Text != "0" {
		t.Errorf("the cluster has %v keys, %v", reply, err)
	}
}

// The reference runs as a process of its own, started from this program.
func TestReferenceIsAProcess(t *testing.T) {
	name, r, err := resolve(t.Context(), "ours=reference")
	if err != nil {
		t.Fatal(err)
	}
	if _, isProcess := r.(*process.Target); !isProcess || r.Spec() != "reference" || name != "ours" {
		t.Errorf("%T of %q, called %q", r, r.Spec(), name)
	}
}

// A cluster has the requested shape.
func TestCluster(t *testing.T) {
	needs.Program(t, "redis-server")
	s, err := StartCluster(t.Context(), "redis-server", Shape{Primaries: 2, Replicas: 1, NodeTimeout: 5 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if len(s.Addrs) != 4 || s.Nodes != 4 || s.CPU() != nil || s.PID(3) == 0 {
		t.Errorf("%+v", s.Target)
	}
	info, err := Info(t.Context(), s.Addrs[3], "INFO", "replication")
	if err != nil || info["role"] != "slave" || !strings.HasSuffix(s.Addrs[1], ":"+info["master_port"]) {
		t.Errorf("%v, %v", info, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	tries := 0
	err = s.Until(ctx, func(ctx context.Context, addr string) error {
		if tries++; tries == 2 {
			cancel() // cuts this attempt off, and the error is still the server's answer to the first
		}
		return Do(ctx, addr, "NOSUCHCOMMAND", "x")
	})
	if err == nil || !strings.Contains(err.Error(), "NOSUCHCOMMAND") || !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

// The name of a process may contain anything, including spaces and brackets.
func TestTimes(t *testing.T) {
	stat := "4846 (a (b) c) S 1 4846 4846 0 -1 4194304 1 0 0 0 12 34 0 0 20 0 4 0 100 0 0"
	if got := parseTimes([]byte(stat)); got != (Times{120 * time.Millisecond, 340 * time.Millisecond}) {
		t.Errorf("%+v", got)
	}
	if share := (Times{time.Second, 3 * time.Second}).SystemShare(); share != 0.75 {
		t.Errorf("the kernel's share is %v", share)
	}
	for _, broken := range []string{"", "1 (a) S", "1 (a) S 1 4846 4846 0 -1 4194304 1 0 0 0 x 34"} {
		if got := parseTimes([]byte(broken)); got != (Times{}) {
			t.Errorf("%q: %+v", broken, got)
		}
	}
}
