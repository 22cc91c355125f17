package steps

import (
	"crypto/sha256"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/target/remote"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

// TestSharedCluster runs the suite on a cluster of 5 primaries, one of them without a replica, while others write to
// it. Their keys must not change, nor any option or epoch.
func TestSharedCluster(t *testing.T) {
	needs.Program(t, "redis-server")
	server, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	const primaries = 5
	c, err := server.Start(ctx,
		target.Topology{Nodes: 2*primaries - 1,
			Options: map[string]string{target.NodeTimeoutOption: "2000", "repl-diskless-sync-delay": "0"}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	nodes := c.Nodes()
	do := func(n target.Node, args ...string) wire.Value {
		t.Helper()
		reply, err := target.Ask(ctx, n.Addr(), args...)
		if err != nil || reply.IsError() {
			t.Fatalf("%q: %s, %v", args, reply, err)
		}
		return reply
	}
	for i, n := range nodes {
		do(n, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if i < primaries {
			do(n, "CLUSTER", "ADDSLOTSRANGE", strconv.Itoa(i*wire.Slots/primaries),
				strconv.Itoa((i+1)*wire.Slots/primaries-1))
		}
		host, port, _ := net.SplitHostPort(n.Addr())
		do(nodes[0], "CLUSTER", "MEET", host, port)
	}
	await := func(what string, holds func(target.Node) bool) {
		t.Helper()
		began := time.Now()
		for slices.ContainsFunc(nodes, func(n target.Node) bool { return !holds(n) }) {
			time.Sleep(50 * time.Millisecond)
			if time.Since(began) > time.Minute {
				t.Fatal(what)
			}
		}
	}
	await("the nodes do not know each other", func(n target.Node) bool {
		text := do(n, "CLUSTER", "NODES").Text
		return strings.Count(text, " connected") == len(nodes) && !strings.Contains(text, "handshake")
	})
	for i, n := range nodes[primaries:] {
		do(n, "CLUSTER", "REPLICATE", do(nodes[i], "CLUSTER", "MYID").Text)
	}
	await("the replicas have no link", func(n target.Node) bool {
		return !strings.Contains(do(n, "INFO", "replication").Text, "link_status:down") &&
			strings.Contains(do(n, "CLUSTER", "INFO").Text, "state:ok") &&
			strings.Count(do(n, "CLUSTER", "NODES").Text, "slave") == primaries-1
	})

	theirs := workload.NewClusterClient(ctx, nodes[0].Addr(), nil)
	write := func() bool {
		for i := range 3000 {
			if err := theirs.Set(fmt.Sprintf("user:%d", i), "v"+strconv.Itoa(i)); err != nil {
				t.Error(err)
				return false
			}
		}
		return true
	}
	write()
	digest := func() string {
		sum := sha256.New()
		for i := range 3000 {
			value, err := theirs.Get(fmt.Sprintf("user:%d", i))
			fmt.Fprintln(sum, value, err)
		}
		for _, n := range nodes {
			options := do(n, "CONFIG", "GET", "*")
			var lines []string
			for i := 0; i < len(options.Items); i += 2 {
				lines = append(lines, options.Items[i].Text+" "+options.Items[i+1].Text)
			}
			slices.Sort(lines)
			said, err := wire.ParseNodes(do(n, "CLUSTER", "NODES").Text)
			for _, l := range said {
				lines = append(lines, fmt.Sprint(l.ID, l.PrimaryID, l.ConfigEpoch, l.Slots, l.Open))
			}
			slices.Sort(lines)
			info := wire.ParseInfo(do(n, "CLUSTER", "INFO").Text)
			fmt.Fprintln(sum, lines, err, info["cluster_current_epoch"], info["cluster_my_epoch"])
		}
		return fmt.Sprintf("%x", sum.Sum(nil))
	}
	before := digest()
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for write() {
			select {
			case <-stop:
				return
			default:
			}
		}
	}()
	judged := func(own bool) int {
		running, err := remote.New("addr:"+nodes[3].Addr(), nodes[3].Addr())
		if err != nil {
			t.Fatal(err)
		}
		report, err := Run(ctx,
			Options{Targets: []target.Target{running}, Features: features.FS, OwnKeys: own, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		passed := 0
		for _, x := range report.Results {
			switch x.Verdict {
			case reports.Pass:
				passed++
			case reports.Unsupported:
			default:
				t.Errorf("%s: %s, %s %+v", x.Case, x.Verdict, x.Reason, x.Failure)
			}
		}
		return passed
	}
	looking, writing := judged(false), judged(true)
	close(stop)
	<-stopped
	t.Logf("%d scenarios by looking, %d with keys of their own", looking, writing)
	if looking < 60 || writing < 150 {
		t.Errorf("%d and %d scenarios were judged; 60 and 150 have to be", looking, writing)
	}
	if after := digest(); after != before {
		t.Error("the cluster is not what it was")
	}
	for _, n := range nodes[:primaries] {
		if left := do(n, "KEYS", cluster.SharedPrefix+"*"); len(left.Items) > 0 {
			t.Errorf("%s is left on %s", left, n.Addr())
		}
	}
}
