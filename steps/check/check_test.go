package check

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/access/accesstest"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// testCluster is a real cluster in which tests cause problems.
type testCluster struct {
	t     *testing.T
	ctx   context.Context
	nodes []target.Node
	ids   []string
	seen  map[string]bool // ids of findings that a test has caused
}

const nodeTimeout = 1000 // ms

func startTestCluster(t *testing.T, spec string, nodes int) *testCluster {
	t.Helper()
	server, err := catalog.Parse(spec, target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	c, err := server.Start(ctx,
		target.Topology{Nodes: nodes, Options: map[string]string{target.NodeTimeoutOption: fmt.Sprint(nodeTimeout)}})
	if err != nil {
		t.Fatal("this test needs redis-server on PATH: ", err)
	}
	t.Cleanup(func() { c.Close() })
	r := &testCluster{t: t, ctx: ctx, nodes: slices.Clone(c.Nodes()), seen: map[string]bool{}}
	for i := range r.nodes {
		r.ids = append(r.ids, r.do(i, "CLUSTER", "MYID").Text)
	}
	return r
}

// do sends a command that must succeed.
func (r *testCluster) do(node int, args ...string) wire.Value {
	r.t.Helper()
	reply, err := target.Ask(r.ctx, r.nodes[node].Addr(), args...)
	if err != nil || reply.IsError() {
		r.t.Fatalf("%q on node %d: %s, %v", args, node, reply, err)
	}
	return reply
}

func (r *testCluster) all(args ...string) {
	r.t.Helper()
	for i := range r.nodes {
		r.do(i, args...)
	}
}

func (r *testCluster) check(o Options) *Report {
	r.t.Helper()
	report, err := Check(r.ctx, []string{r.nodes[0].Addr()}, time.Second, o)
	if err != nil {
		r.t.Fatal(err)
	}
	return report
}

func ids(report *Report) (all []string) {
	for _, f := range report.Findings {
		if !slices.Contains(all, f.ID) {
			all = append(all, f.ID)
		}
	}
	slices.Sort(all)
	return all
}

// await checks the cluster until it has exactly the wanted findings, given as ids with spaces between them. Those with
// a + are optional.
func (r *testCluster) await(o Options, want string) *Report {
	r.t.Helper()
	var must, may []string
	for _, id := range strings.Fields(want) {
		if other, is := strings.CutPrefix(id, "+"); is {
			may = append(may, other)
		} else {
			must = append(must, id)
		}
	}
	for deadline := time.Now().Add(12 * time.Second); ; {
		report := r.check(o)
		got := ids(report)
		if !slices.ContainsFunc(must, func(id string) bool { return !slices.Contains(got, id) }) &&
			!slices.ContainsFunc(got,
				func(id string) bool { return !slices.Contains(must, id) && !slices.Contains(may, id) }) {
			for _, id := range must {
				r.seen[id] = true
			}
			return report
		}
		if time.Now().After(deadline) {
			var text strings.Builder
			report.WriteText(&text, false)
			r.t.Errorf("found %q, want %q\n%s", got, want, text.String())
			return report
		}
	}
}

// form forms three primaries and their replicas on three hosts.
func (r *testCluster) form() {
	r.t.Helper()
	for i := range r.nodes {
		r.do(i, "CONFIG", "SET", "cluster-announce-ip", fmt.Sprintf("127.0.0.%d", []int{1, 2, 3, 2, 3, 1, 1}[i]))
		r.do(i, "CLUSTER", "SET-CONFIG-EPOCH", fmt.Sprint(i+1))
	}
	for i, slots := range [][]string{{"0", "5460"}, {"5461", "10922"}, {"10923", "16383"}} {
		r.do(i, "CLUSTER", "ADDSLOTSRANGE", slots[0], slots[1])
	}
	for i := 1; i < len(r.nodes); i++ {
		r.meet(0, i)
	}
	r.await(Options{}, "no-replica full-coverage no-slots")
	for i := 3; i < 6; i++ {
		r.do(i, "CLUSTER", "REPLICATE", r.ids[i-3])
	}
	r.await(Options{}, "no-slots") // the seventh node
	r.do(6, "CLUSTER", "REPLICATE", r.ids[1])
	r.await(Options{}, "")
}

func (r *testCluster) meet(a, b int) {
	host, port, _ := net.SplitHostPort(r.nodes[b].Addr())
	r.do(a, "CLUSTER", "MEET", host, port, fmt.Sprint(r.nodes[b].BusPort()))
}

// server is redis-server with default settings on three addresses of this machine.
const server = "exec:redis-server --port {port} --bind 127.0.0.1 127.0.0.2 127.0.0.3 --cluster-enabled yes " +
	"--cluster-node-timeout {timeout} --dir {dir} " +
	"--repl-diskless-sync-delay 0 --key-load-delay 200 --loading-process-events-interval-bytes 1024 " +
	"--cluster-allow-replica-migration no " +
	// no failovers on a busy machine: each finding depends on the current primaries
	"--cluster-replica-no-failover yes"

// TestCommandsWork runs the commands that findings suggest for all nodes, with connection options.
func TestCommandsWork(t *testing.T) {
	r := startTestCluster(t, "redis-server", 1)
	p := &clusterView{Facts: &Facts{Asked: r.nodes[0].Addr()}, options: Options{CLI: "--user default --pass any"}}
	r.do(0, "ACL", "SETUSER", "default", "on", ">any")
	for command, answer := range map[string]string{
		p.call("CONFIG SET %s %d", "cluster-node-timeout", 2345): ": OK\n",
		p.manager("check"): "0 keys in 1 masters",
	} {
		// the check fails: there are no slots
		out, _ := exec.CommandContext(r.ctx, "sh", "-c", command).CombinedOutput()
		if !strings.Contains(string(out), answer) {
			t.Errorf("%s\n%s", command, out)
		}
	}
}

// TestFindings causes each finding on a real cluster and expects no other. In between, the healthy cluster must have
// none.
func TestFindings(t *testing.T) {
	pauses = []time.Duration{200 * time.Millisecond, 300 * time.Millisecond}
	r := startTestCluster(t, server, 7)
	if r.ids[0] > r.ids[3] { // loseNodes wants a replica with a greater id than its primary's
		r.ids[0], r.ids[3] = r.ids[3], r.ids[0]
		r.nodes[0], r.nodes[3] = r.nodes[3], r.nodes[0]
	}
	r.form()
	set := func(name, value, back string) func() func() {
		return func() func() {
			r.all("CONFIG", "SET", name, value)
			return func() { r.all("CONFIG", "SET", name, back) }
		}
	}
	zones := Options{Zones: map[string]string{r.nodes[0].Addr(): "a", "127.0.0.1": "a", "127.0.0.2": "a",
		"127.0.0.3": "b"}}
	strict := DefaultLimits()
	strict.MemoryShare = 1e-9
	lagging := DefaultLimits()
	lagging.ReplicaLag = 2
	for _, test := range []struct {
		name    string
		want    string
		options Options
		cause   func() (undo func())
	}{
		{"a slot has no owner", "slots-unserved state-fail", Options{}, func() func() {
			r.do(0, "CLUSTER", "DELSLOTS", "5")
			return func() { r.do(0, "CLUSTER", "ADDSLOTS", "5") }
		}},
		// https://github.com/redis/redis/issues/3776: a migration was interrupted between its last steps. Each of the
		// two nodes takes the other one for the owner.
		{"two nodes redirect to each other", "slots-unserved", Options{}, func() func() {
			r.do(1, "CLUSTER", "SETSLOT", "5461", "NODE", r.ids[0])
			return func() { r.do(1, "CLUSTER", "SETSLOT", "5461", "NODE", r.ids[1]) }
		}},
		// https://github.com/redis/redis/issues/1616: MIGRATE ran into its timeout.
		{"a slot is open on both sides", "slots-open", Options{}, func() func() {
			r.do(0, "CLUSTER", "SETSLOT", "3068", "MIGRATING", r.ids[1])
			r.do(1, "CLUSTER", "SETSLOT", "3068", "IMPORTING", r.ids[0])
			return func() {
				r.do(0, "CLUSTER", "SETSLOT", "3068", "STABLE")
				r.do(1, "CLUSTER", "SETSLOT", "3068", "STABLE")
			}
		}},
		// https://github.com/redis/redis/issues/11304: importing, without a migrating source.
		{"a slot is open on one side", "slots-open", Options{}, func() func() {
			r.do(1, "CLUSTER", "SETSLOT", "7", "IMPORTING", r.ids[0])
			return func() { r.do(1, "CLUSTER", "SETSLOT", "7", "STABLE") }
		}},
		{"a node announces a port that is not its own", "node-unreachable", Options{}, func() func() {
			r.do(6, "CONFIG", "SET", "cluster-announce-port", "1")
			return func() { r.do(6, "CONFIG", "SET", "cluster-announce-port", "0") }
		}},
		{"a replica may not log in", "replica-cut-off", Options{}, func() func() {
			r.all("CONFIG", "SET", "masterauth", "wrong")
			r.do(0, "CLIENT", "KILL", "TYPE", "replica")
			return func() { r.all("CONFIG", "SET", "masterauth", "") }
		}},
		{"a shard has lost its replica to another", "no-replica full-coverage", Options{}, func() func() {
			r.do(3, "CLUSTER", "REPLICATE", r.ids[1])
			return func() { r.do(3, "CLUSTER", "REPLICATE", r.ids[0]) }
		}},
		{"a replica stalls", "replica-behind node-unreachable", Options{Limits: lagging}, func() func() {
			r.all("CONFIG", "SET", "cluster-node-timeout", "60000")
			r.pause(6)
			return func() { r.resume(6); r.all("CONFIG", "SET", "cluster-node-timeout", fmt.Sprint(nodeTimeout)) }
		}},
		{"a shard is on one host", "same-host", Options{}, func() func() {
			r.do(3, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.1")
			return func() { r.do(3, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.2") }
		}},
		{"two primaries are on one host", "majority-host", Options{}, func() func() {
			r.do(1, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.1")
			return func() { r.do(1, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.2") }
		}},
		{"one zone has nearly everything", "same-zone majority-zone", zones, func() func() { return func() {} }},
		{"snapshots are off", "no-persistence", Options{}, set("save", "", "3600 1 300 100 60 10000")},
		{"a snapshot cannot be written", "save-failed", Options{}, func() func() {
			dir, _ := r.do(0, "CONFIG", "GET", "dir").Get("dir")
			file := filepath.Join(dir.Text, "dump.rdb")
			os.Remove(file)
			if err := os.Mkdir(file, 0o755); err != nil {
				t.Fatal(err)
			}
			r.do(0, "BGSAVE")
			return func() { os.Remove(file); r.do(0, "BGSAVE") }
		}},
		{"replicas have less room than the backlog", "replica-buffer", Options{},
			set("client-output-buffer-limit", "replica 100000 0 0", "replica 256mb 64mb 60")},
		{"memory is nearly used up", "memory-full", Options{}, set("maxmemory", "2200000", "0")},
		{"memory has no limit", "memory-unlimited", Options{Limits: strict}, func() func() { return func() {} }},
		{"there are many clients", "clients-full", Options{}, func() func() {
			r.all("CONFIG", "SET", "maxclients", "100")
			var conns []*wire.Conn
			for range 80 {
				conn, err := wire.Dial(r.ctx, r.nodes[0].Addr())
				if err != nil {
					t.Fatal(err)
				}
				conns = append(conns, conn)
			}
			return func() {
				for _, conn := range conns {
					conn.Close()
				}
				r.all("CONFIG", "SET", "maxclients", "10000")
			}
		}},
		{"one node has another option", "options-differ", Options{}, func() func() {
			r.do(4, "CONFIG", "SET", "timeout", "300")
			return func() { r.do(4, "CONFIG", "SET", "timeout", "0") }
		}},
		{"a node answers late", "node-timeout-short", Options{}, func() func() {
			r.pause(6)
			time.AfterFunc(700*time.Millisecond, func() { r.resume(6) })
			return func() {}
		}},
		{"a cache cannot evict", "memory-no-policy", Options{}, func() func() {
			r.all("CONFIG", "SET", "maxmemory", "100mb")
			r.do(0, "SET", "{06S}", "v", "EX", "1000") // slot 0
			return func() { r.all("CONFIG", "SET", "maxmemory", "0"); r.do(0, "DEL", "{06S}") }
		}},
		// https://github.com/redis/redis/issues/11534: a backlog that holds a moment of the writes.
		{"many writes go to one slot", "backlog-short uneven", Options{}, func() func() {
			r.all("CONFIG", "SET", "repl-backlog-size", "16384")
			for batch := range 12 {
				args := []string{"MSET"}
				for i := range 1000 {
					args = append(args, fmt.Sprintf("{06S}%d-%d", batch, i), strings.Repeat("v", 200))
				}
				r.do(0, args...)
			}
			return func() { r.all("CONFIG", "SET", "repl-backlog-size", "1048576") }
		}},
		{"a node loads its data", "node-loading",
			Options{Accept: []string{"uneven", "backlog-short", "no-replica", "full-coverage", "state-fail",
				"replica-cut-off", "bus-link-down"}}, func() func() {
				r.do(5, "CLUSTER", "REPLICATE", r.ids[0]) // gets the 12,000 keys, which load slowly
				for range 200 {
					reply, err := target.Ask(r.ctx, r.nodes[5].Addr(), "DBSIZE")
					if err != nil || reply.Text == "12000" {
						break
					}
					time.Sleep(50 * time.Millisecond)
				}
				done := make(chan error, 1)
				go func() { done <- r.nodes[5].(target.Restarter).Restart(r.ctx) }()
				return func() {
					if err := <-done; err != nil {
						t.Fatal(err)
					}
					r.do(0, "FLUSHALL")
					r.do(5, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.1")
					r.do(5, "CLUSTER", "REPLICATE", r.ids[2])
				}
			}},
		{"a node's bus port refuses connections", "bus-link-down",
			Options{Accept: []string{"backlog-short"}}, func() func() {
				r.all("CONFIG", "SET", "cluster-node-timeout", "60000")
				r.do(6, "CONFIG", "SET", "cluster-announce-bus-port", "1")
				return func() {
					r.do(6, "CONFIG", "SET", "cluster-announce-bus-port", "0")
					r.all("CONFIG", "SET", "cluster-node-timeout", fmt.Sprint(nodeTimeout))
				}
			}},
	} {
		began := time.Now()
		undo := test.cause()
		report := r.await(test.options, test.want)
		undo()
		r.await(Options{Accept: []string{"backlog-short", "uneven"}}, "") // the writes still count
		t.Logf("%-55s %v", test.name, time.Since(began).Round(time.Millisecond))
		for _, f := range report.Findings {
			if f.What == "" || f.Why == "" || len(f.Do) == 0 || !strings.HasSuffix(f.Link, "#"+f.ID) {
				t.Errorf("%s says too little: %+v", test.name, f)
			}
		}
	}
	r.loseNodes()
	r.others()
	for _, id := range Rules() {
		if !r.seen[id] {
			t.Errorf("%s was caused by no test", id)
		}
	}
}

func (r *testCluster) pause(node int) {
	if err := r.nodes[node].(target.Pauser).Pause(r.ctx); err != nil {
		r.t.Error(err)
	}
}

func (r *testCluster) resume(node int) {
	if err := r.nodes[node].(target.Pauser).Resume(r.ctx); err != nil {
		r.t.Error(err)
	}
}

// loseNodes causes the findings about lost nodes. It does not restore the cluster.
func (r *testCluster) loseNodes() {
	mild := Options{Accept: []string{"backlog-short"}}
	r.pause(1)
	r.pause(2) // without a majority, no node is marked as failed
	r.await(mild, "node-suspected slots-down state-fail +no-replica +full-coverage +replica-cut-off +nodes-disagree "+
		"+bus-link-down +replica-behind +node-unreachable")
	r.resume(1)
	r.resume(2)
	r.await(mild, "")
	if err := r.nodes[6].(target.Killer).Kill(r.ctx); err != nil {
		r.t.Fatal(err)
	}
	r.await(mild, "node-failed")
	// A primary forgets all others, and its replica takes over without the primary learning of it. Both then take the
	// next epoch after the last one that all know. To resolve the collision, the node with the lesser id would have to
	// change its epoch, but that node is cut off.
	const old, heir = 0, 3
	r.do(1, "CLUSTER", "BUMPEPOCH")
	for range 200 {
		if r.epoch(old) == r.epoch(1) && r.epoch(heir) == r.epoch(1) {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	for i, id := range r.ids {
		if i != old {
			r.do(old, "CLUSTER", "FORGET", id)
		}
	}
	r.do(heir, "CLUSTER", "FAILOVER", "TAKEOVER")
	r.do(old, "CLUSTER", "BUMPEPOCH")
	report, err := Check(r.ctx, []string{r.nodes[1].Addr()}, time.Second, mild)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, id := range []string{"slots-contested", "epochs-collide", "nodes-disagree"} {
		if r.seen[id] = true; !slices.Contains(ids(report), id) {
			r.t.Errorf("a node that was replaced and does not know it: %s is not in %q", id, ids(report))
		}
	}
}

func (r *testCluster) epoch(node int) string {
	return wire.ParseInfo(r.do(node, "CLUSTER", "INFO").Text)["cluster_current_epoch"]
}

// others causes the findings of other kinds of clusters: mixed versions, slot statistics, certificates.
func (r *testCluster) others() {
	mixed := startTestCluster(r.t, "mix:reference+redis-server", 2)
	mixed.do(0, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")
	mixed.meet(0, 1)
	mixed.await(Options{}, "few-primaries versions-differ no-replica no-slots +options-differ")
	limits := DefaultLimits()
	limits.SlotCPU = 1e-9
	mixed.do(0, "CONFIG", "SET", "cluster-slot-stats-enabled", "yes")
	for range 100 {
		mixed.do(0, "SET", "key", "v")
	}
	mixed.await(Options{Limits: limits}, "few-primaries versions-differ slot-hot no-replica no-slots +options-differ")
	for id := range mixed.seen {
		r.seen[id] = true
	}
	ca := accesstest.NewAuthority(r.t)
	cert, key := ca.Issue("server", time.Now().Add(10*24*time.Hour))
	var flags access.Access
	flags.TLS = accesstest.Trusting(r.t, ca)
	secured, err := catalog.Parse(fmt.Sprintf(
		"exec:redis-server --port 0 --tls-port {port} --cluster-port {busport} --cluster-enabled yes --dir {dir} "+
			"--tls-auth-clients no "+
			"--tls-cert-file %s --tls-key-file %s --tls-ca-cert-file %s", cert, key, ca.File), target.Env{})
	if err != nil {
		r.t.Fatal(err)
	}
	ctx := access.With(r.ctx, flags)
	c, err := secured.Start(ctx, target.Topology{Nodes: 1})
	if err != nil {
		r.t.Fatal(err)
	}
	defer c.Close()
	report, err := Check(ctx, []string{c.Nodes()[0].Addr()}, time.Second, Options{})
	if err != nil || !slices.Contains(ids(report), "certificate-ends") {
		r.t.Errorf("%v, %v", report, err)
	}
	r.seen["certificate-ends"] = true
}

// TestExplained compares the ids of findings with their documentation.
func TestExplained(t *testing.T) {
	page, err := os.ReadFile("../../docs/check.md")
	if err != nil {
		t.Fatal(err)
	}
	var explained []string
	for line := range strings.Lines(string(page)) {
		if id, is := strings.CutPrefix(line, "### "); is {
			explained = append(explained, strings.TrimSpace(id))
		}
	}
	if !slices.Equal(explained, Rules()) {
		t.Errorf("docs/check.md explains %q, in this order there are %q", explained, Rules())
	}
}
