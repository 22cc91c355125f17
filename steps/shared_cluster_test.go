package steps

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/target/remote"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// TestGuest runs the suite on a cluster of 5 primaries, one of them without a replica, while others write to it. Their
// keys must not change, nor any option or epoch.
func TestGuest(t *testing.T) {
	server, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	const primaries = 5
	c, err := server.Start(ctx,
		target.Topology{Nodes: 2*primaries - 1,
			Options: map[string]string{target.NodeTimeoutOption: "2000", "repl-diskless-sync-delay": "0"}})
	if err != nil {
		t.Fatal("this test needs redis-server on PATH: ", err)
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
		do(n, "CLUSTER", "SET-CONFIG-EPOCH", itoa(i+1))
		if i < primaries {
			do(n, "CLUSTER", "ADDSLOTSRANGE", itoa(i*wire.Slots/primaries), itoa((i+1)*wire.Slots/primaries-1))
		}
		host, port, _ := net.SplitHostPort(n.Addr())
		do(nodes[0], "CLUSTER", "MEET", host, port)
	}
	await := func(what string, holds func(target.Node) bool) {
		t.Helper()
		for slices.ContainsFunc(nodes, func(n target.Node) bool { return !holds(n) }) {
			if time.Sleep(50 * time.Millisecond); ctx.Err() != nil {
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

	theirs := newClusterClient(ctx, nodes[0].Addr(), nil)
	write := func() {
		for i := range 3000 {
			if err := theirs.set(fmt.Sprintf("user:%d", i), "v"+itoa(i)); err != nil {
				t.Error(err)
				return
			}
		}
	}
	write()
	digest := func() string {
		sum := sha256.New()
		for i := range 3000 {
			value, err := theirs.get(fmt.Sprintf("user:%d", i))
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
		for {
			select {
			case <-stop:
				return
			default:
				write()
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
	if t.Logf("%d scenarios by looking, %d with keys of their own", looking, writing); looking < 60 || writing < 150 {
		t.Errorf("%d and %d scenarios were judged; 60 and 150 have to be", looking, writing)
	}
	if after := digest(); after != before {
		t.Error("the cluster is not what it was")
	}
	for _, n := range nodes[:primaries] {
		if left := do(n, "KEYS", sharedPrefix+"*"); len(left.Items) > 0 {
			t.Errorf("%s is left on %s", left, n.Addr())
		}
	}
}

// TestGuestRequests checks which requests reach a cluster that others use, and that they use only the suite's keys.
func TestGuestRequests(t *testing.T) {
	g := &sharedCluster{c: &cluster{shape: catalogue.Shape{Primaries: 1}, members: []*member{{}}}, id: "abcdefgh",
		allowed: ownKeys, toReal: map[int]int{}, toScenario: map[int]int{}, written: map[string]bool{}}
	g.realSlots = [][]int{slotsIn([]wire.SlotRange{{From: 100, To: 200}})}
	for _, command := range []string{
		"FLUSHALL", "FLUSHDB", "CONFIG SET x y", "CLUSTER FAILOVER", "CLUSTER RESET", "CLUSTER FORGET x",
		"CLUSTER SETSLOT 1 STABLE", "SHUTDOWN", "DEBUG SLEEP 1", "REPLICAOF NO ONE", "MIGRATE a b",
		"SWAPDB 0 1", "SCRIPT FLUSH", "FUNCTION FLUSH", "KEYS *", "SORT a BY b_*",
		`EVAL "return redis.call('del','theirs')" 0`, `EVAL "return redis.call('del',KEYS[1],'theirs')" 1 a`,
		`EVAL "local f = redis.call return f('del','theirs')" 0`, "ACL SETUSER x", "HELLO 3 AUTH a b", "CLIENT KILL x",
	} {
		args, err := splitCommand(command)
		if err != nil {
			t.Fatal(err)
		}
		if sent, _, err := g.newTranslator().Request(args); err == nil {
			t.Errorf("%s is sent as %q", command, sent)
		}
	}
	for command, keys := range map[string]int{
		"SET a b": 1, "MSET a 1 b 2": 2, "ZUNIONSTORE a 2 b c": 3, "XREAD COUNT 1 STREAMS a b 0 0": 2,
		"EVAL \"return redis.call('get',KEYS[1])\" 1 a": 1, "SORT a LIMIT 0 1 STORE b": 2, "BITOP NOT a b": 2,
		"BLPOP a b 0": 2, "OBJECT ENCODING a": 1, "CLUSTER KEYSLOT a": 0, "GEORADIUS a 1 1 1 m STORE b": 2,
	} {
		args, _ := splitCommand(command)
		sent, _, err := g.newTranslator().Request(args)
		own := 0
		for _, word := range sent {
			if strings.HasPrefix(word, sharedPrefix+"abcdefgh:{") {
				own++
				if slot := wire.SlotOf(word); slot < 100 || slot > 200 {
					t.Errorf("%s is in slot %d", word, slot)
				}
			}
		}
		if err != nil || own != keys {
			t.Errorf("%s is sent as %q, %v", command, sent, err)
		}
	}
}
