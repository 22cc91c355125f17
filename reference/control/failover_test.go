//go:build unix

package control_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// TestLeaderLostUnderLoad kills the leading controller while a thousand slots move and an application writes. Another
// one continues, and no write is lost.
func TestLeaderLostUnderLoad(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	t.Run("killed", func(t *testing.T) { loseLeader(t, (*controller).kill, (*controller).start) })
	t.Run("standing still until another has done its work", func(t *testing.T) {
		loseLeader(t, func(c *controller) { c.signal(syscall.SIGSTOP) },
			func(c *controller) { c.signal(syscall.SIGCONT) })
	})
	t.Run("cut off from the others, not from the nodes", func(t *testing.T) {
		loseLeader(t, func(c *controller) { c.alone.Store(true) }, func(c *controller) { c.alone.Store(false) })
	})
}

// TestLostFolder restarts a controller without its data folder. It has lost its votes, so it must say so and take no
// part, while the others continue.
func TestLostFolder(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 3, 0)
	group := startGroup(t, cluster[0])
	leader := leaderOf(t, group)
	lost, other := group[(leader+1)%3], group[(leader+2)%3]
	lost.kill()
	if err := os.RemoveAll(lost.args[slices.Index(lost.args, "--dir")+1]); err != nil {
		t.Fatal(err)
	}
	lost.launch()
	until(t, "the controller says what is the matter", func() bool {
		status, answer := lost.ask(http.MethodGet, "/readyz", "")
		return status == http.StatusServiceUnavailable && strings.Contains(string(answer), "another folder")
	})
	var op operation
	other.must(http.MethodPost, "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "0-9", "to": %q}]}`, idOf(cluster[1])), &op)
	if op = other.ended(op.ID); op.State != "completed" {
		t.Errorf("%+v", op)
	}
}

func (c *controller) signal(signal os.Signal) {
	if err := c.process.Process.Signal(signal); err != nil {
		c.t.Error(err)
	}
}

// loseLeader brings the leader back after the operation has ended, to check that it does nothing late.
func loseLeader(t *testing.T, lose, bringBack func(*controller)) {
	cluster := startCluster(t, 3, 0)
	fill(t, cluster[0], 20000)
	group := startGroup(t, cluster[0])
	leader := leaderOf(t, group)
	follower := group[(leader+1)%3]

	load := startLoad(t, cluster[0])
	op := follower.underway(idOf(cluster[0]), idOf(cluster[1]), 3000)
	lose(group[leader])
	op = follower.ended(op.ID)
	if op.State != "completed" || op.SlotsMoved != 1001 {
		t.Errorf("the operation is %s after %d slots: %s", op.State, op.SlotsMoved, op.LastError)
	}
	bringBack(group[leader])
	if late := group[leader].ended(op.ID); late != op {
		t.Errorf("the leader that came back says %+v, and another %+v", late, op)
	}
	written := load.check(t)
	for _, server := range cluster {
		if nodes := server.Must("CLUSTER NODES"); strings.Contains(nodes, "[") {
			t.Errorf("slots are left open: %s", nodes)
		}
	}
	if keys, want := keysOf(t, cluster...), 20000+written; keys != want {
		t.Errorf("the cluster has %d keys instead of %d", keys, want)
	}
}

// leaderOf returns the index of the controller that leads.
func leaderOf(t *testing.T, group []*controller) int {
	t.Helper()
	leader := -1
	until(t, "a controller leads", func() bool {
		var members []struct{ Leader bool }
		group[0].must(http.MethodGet, "/controllers", "", &members)
		leader = slices.IndexFunc(members, func(m struct{ Leader bool }) bool { return m.Leader })
		return leader >= 0
	})
	return leader
}

// TestSingleControllerRestarts kills the only controller, and restarts it with its journal.
func TestSingleControllerRestarts(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 3, 0)
	fill(t, cluster[0], 20000)
	alone := startController(t, cluster[0])
	op := alone.underway(idOf(cluster[0]), idOf(cluster[1]), 3000)
	alone.kill()
	alone.start()
	op = alone.ended(op.ID)
	if op.State != "completed" || op.SlotsMoved != 1001 {
		t.Errorf("the operation is %s after %d slots: %s", op.State, op.SlotsMoved, op.LastError)
	}
	if keys := keysOf(t, cluster...); keys != 20000 {
		t.Errorf("the cluster has %d keys instead of 20000", keys)
	}
}
