package rig

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// secured starts redis-server with TLS and a password.
func secured(t *testing.T) (context.Context, *Server) {
	t.Helper()
	needs.Program(t, "redis-server")
	ctx, done, err := Reaching(t.Context(), Ways{Secure: secure.Means{TLS: true, Auth: true}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { done() })
	s, err := StartNode(ctx, "redis-server", false)
	if err != nil {
		t.Fatalf("redis-server with TLS has to be installed: %v", err)
	}
	t.Cleanup(func() { s.Close() })
	return s.Within(ctx), s
}

// The load generator works with TLS, also for data that exceeds a TLS record or the kernel's buffer.
func TestLoadOnSecuredServers(t *testing.T) {
	ctx, s := secured(t)
	for _, c := range []struct{ valueBytes, pipeline int }{{64, 1}, {64, 100}, {100_000, 1}, {100_000, 100}} {
		valueBytes, pipeline := c.valueBytes, c.pipeline
		for _, ctx := range []context.Context{ctx, load.WithPortable(ctx)} {
			g, err := load.Open(ctx, load.Config{
				Addrs: s.Addrs, Connections: 3, Pipeline: pipeline, Seed: 1, Timeout: time.Minute,
				Workload: load.Workload{ReadShare: 0.5, Keys: 100,
					ValueBytes: valueBytes, Distribution: load.DistributionUniform},
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := g.Fill(ctx); err != nil {
				t.Error(err)
			}
			sample := load.NewSample()
			g.Run(ctx, 300*time.Millisecond, nil, sample)
			if sample.Failed() > 0 || sample.OK < uint64(pipeline) {
				t.Errorf("%d requests at a time, %d bytes: %d answered, %s", pipeline, valueBytes, sample.OK,
					sample.FailedInWords())
			}
			if err := g.Close(); err != nil {
				t.Error(err)
			}
		}
	}
	way := access.Of(ctx)
	way.Password = "wrong"
	_, err := load.Open(access.With(ctx, way),
		load.Config{Addrs: s.Addrs, Connections: 1, Pipeline: 1,
			Workload: load.Workload{Keys: 1, ValueBytes: 1, Distribution: load.DistributionUniform}})
	if err == nil || !strings.Contains(err.Error(), "WRONGPASS") {
		t.Errorf("with a wrong password: %v", err)
	}
}

// A running cluster is reached as its URL or the flags say, also next to servers that are started differently.
func TestAccessToRunningClusters(t *testing.T) {
	ctx, s := secured(t)
	way := access.Of(ctx)
	other, done, err := Reaching(t.Context(), Ways{Running: access.Access{TLS: way.TLS}})
	if err != nil {
		t.Fatal(err)
	}
	defer done()
	running, err := StartNode(other, "addr:rediss://:"+string(way.Password)+"@"+s.Addrs[0], true)
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()
	if strings.Contains(running.Spec+running.Name, string(way.Password)) {
		t.Error("the password is in the name of the target")
	}
	if _, err := Text(running.Within(other), running.Addrs[0], "PING"); err != nil {
		t.Error(err)
	}
	plain, err := StartNode(other, "redis-server", false)
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	if _, err := Text(plain.Within(other), plain.Addrs[0], "PING"); err != nil {
		t.Error(err)
	}
}
