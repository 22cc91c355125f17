package control_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// Failures that operators of other controllers have reported, on real servers.

// TestServerKilledDuringMigration kills one end of a migration, which restarts with its files. Its open slots are still
// open, and no acknowledged write is lost.
func TestServerKilledDuringMigration(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for end, name := range []string{"source", "target"} {
		t.Run(name, func(t *testing.T) {
			cluster := startCluster(t, 3, 0, "--appendonly", "yes")
			fill(t, cluster[0], 20000)
			c := startController(t, cluster[0])
			load := startLoad(t, cluster[2])
			op := c.underway(idOf(cluster[0]), idOf(cluster[1]), 3000)
			cluster[end].Kill()
			if err := cluster[end].Restart(); err != nil {
				t.Fatal(err)
			}
			if op = c.ended(op.ID); op.State != "completed" {
				t.Errorf("%+v", op)
			}
			until(t, "the server that was killed serves its slots again", func() bool {
				return strings.Contains(cluster[end].Must("CLUSTER INFO"), "cluster_state:ok")
			})
			written := load.check(t)
			if keys, want := keysOf(t, cluster...), 20000+written; keys != want {
				t.Errorf("the cluster has %d keys instead of %d", keys, want)
			}
			for _, server := range cluster {
				if nodes := server.Must("CLUSTER NODES"); strings.Contains(nodes, "[") {
					t.Errorf("slots are left open: %s", nodes)
				}
			}
		})
	}
}

// TestServerReturnsWithNewID deletes a server's data folder, so that it restarts with a new id at its old address. It
// can join, and its old id can be removed.
func TestServerReturnsWithNewID(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 3, 1)
	fill(t, cluster[0], 1000)
	c := startController(t, cluster[0])
	lost, before := cluster[3], idOf(cluster[3])
	startEmpty(t, lost)
	after := idOf(lost)
	var gone struct{ Trouble string }
	until(t, "the controller says that a node is gone", func() bool {
		c.must("GET", "/cluster/nodes/"+before, "", &gone)
		return strings.Contains(gone.Trouble, "another one answers")
	})
	var op operation
	c.must("POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q, "replica_of": %q}`, lost.Addr(), cluster[0].Addr()),
		&op)
	if op = c.ended(op.ID); op.State != "completed" {
		t.Fatalf("joining: %+v", op)
	}
	c.must("DELETE", "/cluster/nodes/"+before, "", &op)
	if op = c.ended(op.ID); op.State != "completed" {
		t.Fatalf("removing what it was: %+v", op)
	}
	for _, server := range cluster {
		if nodes := server.Must("CLUSTER NODES"); strings.Contains(nodes, before) || !strings.Contains(nodes, after) {
			t.Errorf("%s knows others: %s", server.Addr(), nodes)
		}
	}
	if role := lost.Must("ROLE"); !strings.Contains(role, "slave") {
		t.Errorf("it is no replica: %s", role)
	}
	if status, metrics := c.ask("GET", "/metrics", ""); status != http.StatusOK {
		t.Errorf("the metrics: %d %s", status, metrics)
	}
}

// TestPrimaryLostWithItsKeys deletes the data folder of a primary without replicas. Its slots are given up only when a
// user says so; then the cluster serves again.
func TestPrimaryLostWithItsKeys(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 3, 0)
	fill(t, cluster[0], 3000)
	c := startController(t, cluster[1])
	lost, left := cluster[0], keysOf(t, cluster[1:]...)
	before := idOf(lost)
	startEmpty(t, lost)
	until(t, "the controller sees that the primary is gone", func() bool {
		status, answer := c.answer("DELETE", "/cluster/nodes/"+before+"?drain=true", "")
		return status == http.StatusConflict && strings.Contains(string(answer), "lost=true")
	})
	do := func(method, path, body string) {
		t.Helper()
		var op operation
		c.must(method, path, body, &op)
		if op = c.ended(op.ID); op.State != "completed" {
			t.Fatalf("%s %s: %+v", method, path, op)
		}
	}
	do("DELETE", "/cluster/nodes/"+before+"?lost=true", "")
	do("POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q}`, lost.Addr()))
	do("POST", "/cluster/slots/assign", fmt.Sprintf(`{"slots": "0-5460", "to": %q}`, lost.Addr()))
	for _, server := range cluster {
		until(t, "the cluster is ok",
			func() bool { return strings.Contains(server.Must("CLUSTER INFO"), "cluster_state:ok") })
	}
	if keys := keysOf(t, cluster...); keys != left {
		t.Errorf("there are %d keys instead of the %d of the others", keys, left)
	}
}

// startEmpty restarts a server without its data folder.
func startEmpty(t *testing.T, server *oracle.Server) {
	t.Helper()
	server.Kill()
	if err := os.RemoveAll(server.Dir); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(server.Dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := server.Restart(); err != nil {
		t.Fatal(err)
	}
}

// TestRemoveServerWhileLoading removes a primary that gave its last slot away: it has become a replica of the new owner
// and is loading keys. It must leave the cluster, not stay behind as a replica that nobody knows of.
func TestRemoveServerWhileLoading(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	cluster := startCluster(t, 3, 0, "--loading-process-events-interval-bytes", "1024", "--repl-diskless-sync-delay",
		"0")
	fill(t, cluster[0], 30000)
	c := startController(t, cluster[1])
	leaves := cluster[0]
	id := idOf(leaves)
	leaves.Must("CONFIG SET key-load-delay 400") // µs
	var op operation
	c.must("POST", "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "0-5460", "to": %q}]}`, idOf(cluster[1])), &op)
	if op = c.ended(op.ID); op.State != "completed" {
		t.Errorf("%+v", op)
	}
	until(t, "the server loads the keys of its new primary, or has them already", func() bool {
		answer, err := leaves.Do("PING")
		return err == nil && strings.HasPrefix(answer, "-LOADING") || strings.Contains(leaves.Must("ROLE"), "connected")
	})
	c.must("DELETE", "/cluster/nodes/"+id, "", &op)
	if op = c.ended(op.ID); op.State != "completed" {
		t.Errorf("%+v", op)
	}
	until(t, "the server serves again", func() bool {
		answer, err := leaves.Do("PING")
		return err == nil && answer == "+PONG"
	})
	if role, nodes := leaves.Must("ROLE"), leaves.Must("CLUSTER NODES"); !strings.HasPrefix(role, "master") ||
		strings.Count(nodes, "\n") != 1 {
		t.Errorf("the server that was removed is %s, and knows %s", role, nodes)
	}
	stay := slices.DeleteFunc(slices.Clone(cluster), func(s *oracle.Server) bool { return s == leaves })
	if keys := keysOf(t, stay...); keys != 30000 {
		t.Errorf("there are %d keys instead of 30000", keys)
	}
}

// TestFewBroadcastsDuringMigration migrates slots while a third server watches. Each broadcast of the target makes it
// check all slots and save nodes.conf while its clients wait, so there must be far fewer broadcasts than slots.
func TestFewBroadcastsDuringMigration(t *testing.T) {
	cluster := startCluster(t, 3, 0)
	c := startController(t, cluster[0])
	calls := func() (count int) {
		for line := range strings.Lines(cluster[2].Must("CLUSTER INFO")) {
			_, _ = fmt.Sscanf(line, "cluster_stats_messages_pong_received:%d", &count) // does not match other lines
		}
		return count
	}
	before := calls()
	var op operation
	c.must("POST", "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "0-2999", "to": %q}]}`, idOf(cluster[1])), &op)
	if op = c.ended(op.ID); op.State != "completed" || op.LastError != "" {
		t.Errorf("%+v", op)
	}
	if after := calls(); after == 0 || after-before > 1000 {
		t.Errorf("the third server was called %d times while 3000 slots moved", after-before)
	}
	for _, server := range cluster {
		if nodes := server.Must("CLUSTER NODES"); strings.Contains(nodes, "[") {
			t.Errorf("slots are left open: %s", nodes)
		}
	}
}
