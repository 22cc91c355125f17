package check

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/access/accesstest"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// TestFindings causes each finding on a real cluster and expects no other, then follows its advice.
func TestFindings(t *testing.T) {
	needs.Program(t, program)
	needs.Program(t, "redis-cli")
	var all sync.WaitGroup // they mostly wait, so there may be more than -parallel allows
	for name, stories := range map[string]func(*testing.T){
		"options": optionStories, "replicas": replicaStories, "places": placeStories, "nodes": nodeStories,
		"unused": unusedStory, "majority": majorityStory, "foreign": foreignStory, "histories": historiesStory,
		"barred": barredStory, "silence": silenceStories, "endpoint": endpointStory,
		"restarts": restartStories, "split": splitStory, "mixed": mixedStory, "certificate": certificateStory,
		"slots":     func(t *testing.T) { slotStories(t, server("")) },
		"databases": func(t *testing.T) { slotStories(t, "reference:cluster-databases=2") },
	} {
		all.Go(func() { t.Run(name, stories) })
	}
	all.Wait()
	some := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	for _, id := range Rules() {
		if _, is := caused.Load(id); !is && !t.Failed() && !some {
			t.Errorf("%s was caused by no test", id)
		}
	}
}

const library = "#!lua name=shop\nredis.register_function('price', function() return %d end)"

func optionStories(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 4)
	c.form("no-replica", "full-coverage")
	set := func(name, value string) func() { return func() { c.all("CONFIG", "SET", name, value) } }
	fill := func(share float64) func() {
		return func() {
			for i := range 20 {
				c.set(place{"0", fmt.Sprint(second, "large", i)}, strings.Repeat("v", 200_000))
			}
			c.all("CONFIG", "SET", "maxmemory", fmt.Sprintf("%.0f", numberIn(c.info(1, "used_memory"))/share))
		}
	}
	var dump string
	var clients []*wire.Conn
	c.tell(
		story{name: "snapshots are off", cause: set("save", ""), want: "no-persistence", typed: true},
		story{name: "a snapshot cannot be written", want: "save-failed", typed: true,
			cause: func() {
				dir, _ := c.do(0, "CONFIG", "GET", "dir").Get("dir")
				dump = filepath.Join(dir.Text, "dump.rdb")
				os.Remove(dump)
				c.must(os.Mkdir(dump, 0o755))
				c.do(0, "BGSAVE", "SCHEDULE")
			},
			byHand: func() { c.must(os.Remove(dump)) }},
		story{name: "there are many clients", want: "clients-full", typed: true,
			cause: func() {
				set("maxclients", "100")()
				for range 85 {
					conn, err := wire.Dial(c.ctx, c.nodes[0].Addr())
					c.must(err)
					clients = append(clients, conn)
				}
			},
			restore: func() {
				for _, conn := range clients {
					conn.Close()
				}
			}},
		story{name: "one node has another option", want: "options-differ", says: `timeout is "300"`,
			cause: func() { c.do(3, "CONFIG", "SET", "timeout", "300") }, byHand: set("timeout", "0")},
		story{name: "one primary has other functions", want: "functions-differ", says: `"shop" is different`,
			cause: func() {
				for i := range 3 {
					c.do(i, "FUNCTION", "LOAD", fmt.Sprintf(library, i/2))
				}
			},
			byHand: func() { c.do(2, "FUNCTION", "LOAD", "REPLACE", fmt.Sprintf(library, 0)) }},
		story{name: "a replica lacks a user", want: "users-differ", says: `"shop" is missing on ` + c.nodes[3].Addr(),
			cause: func() {
				c.all("ACL", "SETUSER", "shop", "on", ">secret", "+get")
				c.do(3, "ACL", "DELUSER", "shop")
			},
			byHand: func() { c.do(3, "ACL", "SETUSER", "shop", "+get", "on", ">secret") }},
		story{name: "primaries wait for replicas", cause: set("min-replicas-to-write", "1"), want: "writes-refused",
			says: "NOREPLICAS", byHand: set("min-replicas-to-write", "0")},
		story{name: "a cache cannot evict", want: "memory-no-policy",
			cause: func() {
				set("maxmemory", "100mb")()
				c.do(2, "EVAL", "for i = 1, 500 do redis.call('SET', KEYS[1] .. i, 'v', 'EX', 9999) end",
					"1", third+"e")
			},
			byHand: set("maxmemory-policy", "volatile-lru"), restore: set("maxmemory", "0")},
		story{name: "memory has no limit", want: strings.TrimSpace(strings.Repeat("memory-unlimited ", 4)),
			cause:  func() { c.limit(func(l *Limits) { l.MemoryShare = 1e-9 }) },
			byHand: func() { c.options.Limits = Limits{} }},
		story{name: "a full primary refuses writes", cause: fill(1.2), want: "memory-full", says: "refuses writes",
			typed: true, restore: set("maxmemory", "0")},
		story{name: "a cache is nearly full", want: "memory-full", says: "normal for a cache", typed: true,
			cause: func() {
				c.limit(func(l *Limits) { l.MemoryShare = 0.6 })
				set("maxmemory-policy", "allkeys-lru")()
				fill(0.7)()
			},
			restore: set("maxmemory", "0")},
		story{name: "a node answers late", want: "node-timeout-short", typed: true,
			cause: func() {
				c.accept("node-unreachable", "node-failed", "node-suspected", "bus-link-down")
				c.ask = []int{3}
				c.before = func() {
					c.must(c.node(3).Pause(c.ctx))
					time.AfterFunc(700*time.Millisecond, func() { c.node(3).Resume(c.ctx) })
				}
			},
			byHand: func() { c.before = nil }},
	)
}

func replicaStories(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 7)
	c.form()
	set := func(name, value string) func() { return func() { c.all("CONFIG", "SET", name, value) } }
	write := func() { // 30 MB pass through the first shard, and 6 MB stay
		for i := range 150 {
			c.set(place{"0", fmt.Sprint(first, "large", i%30)}, strings.Repeat("v", 200_000))
		}
	}
	c.tell(
		story{name: "a replica may not log in", want: "replica-cut-off", byHand: set("masterauth", ""),
			cause: func() { set("masterauth", "wrong")(); c.do(1, "CLIENT", "KILL", "TYPE", "replica") }},
		story{name: "a shard has lost its replica to another", want: "no-replica full-coverage", typed: true,
			cause: func() { c.do(4, "CLUSTER", "REPLICATE", c.ids[0]) }},
		story{name: "a replica stalls", want: "replica-behind",
			cause: func() {
				c.accept("node-unreachable")
				c.limit(func(l *Limits) { l.ReplicaLag = 3 })
				set("cluster-node-timeout", "60000")()
				c.must(c.node(5).Pause(c.ctx))
			},
			byHand: func() { c.must(c.node(5).Resume(c.ctx)) }},
		// https://github.com/redis/redis/issues/11534
		story{name: "the backlog holds a moment of the writes, and has no room to grow", want: "backlog-short",
			says: "could evict keys",
			cause: func() {
				c.uptime = "30"
				set("repl-backlog-size", "16384")()
				set("maxmemory", "30mb")()
				write()
			},
			byHand: func() { c.accept("backlog-short") }, restore: set("maxmemory", "0")},
		story{name: "replicas have little room", want: "replica-buffer", typed: true,
			cause: func() {
				c.accept("backlog-short")
				write()
				set("client-output-buffer-limit", "replica 16384 0 0")()
			},
			restore: set("client-output-buffer-limit", "replica 256mb 64mb 60")},
		story{name: "the backlog has room to grow", cause: func() {}, want: "backlog-short", typed: true},
		story{name: "a limit below the backlog is ignored",
			cause: set("client-output-buffer-limit", "replica 1mb 0 0")},
		story{name: "an idle primary has inherited its offset", cause: func() {
			set("client-output-buffer-limit", "replica 256mb 64mb 60")()
			set("repl-backlog-size", "16384")()
			heir := 3
			for !strings.HasSuffix(c.nodes[0].Addr(), ":"+c.info(heir, "master_port")) {
				heir++
			}
			c.do(heir, "CLUSTER", "FAILOVER")
			c.until("it has taken over", func() bool { return c.info(heir, "role") == "master" })
			c.limit(func(l *Limits) { l.BacklogSeconds = 2 })
		}},
	)
}

func placeStories(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 6)
	host := func(node, number int) func() {
		return func() { c.do(node, "CONFIG", "SET", "cluster-announce-ip", fmt.Sprint("127.0.0.", number)) }
	}
	for node, number := range []int{1, 2, 3, 2, 3, 1} {
		host(node, number)()
	}
	c.form()
	c.tell(
		story{name: "a shard is on one host", cause: host(3, 1), want: "same-host", byHand: host(3, 2)},
		story{name: "one zone has nearly everything", want: "same-zone majority-zone", says: "at least three zones",
			cause: func() {
				c.options.Zones = map[string]string{"127.0.0.1": "a", "127.0.0.2": "a", "127.0.0.3": "b"}
			},
			byHand: func() { c.options.Zones["127.0.0.2"] = "c" }},
		story{name: "two primaries are on one host", cause: host(1, 1), want: "majority-host", typed: true},
		story{name: "a node announces a port that is not its own", want: "node-unreachable",
			cause:  func() { c.do(5, "CONFIG", "SET", "cluster-announce-port", "1") },
			byHand: func() { c.do(5, "CONFIG", "SET", "cluster-announce-port", "0") }},
		story{name: "a node's bus port refuses connections", want: "bus-link-down",
			cause: func() {
				c.all("CONFIG", "SET", "cluster-node-timeout", "8000")
				c.accept("node-failed", "node-suspected")
				c.do(5, "CONFIG", "SET", "cluster-announce-bus-port", "1")
			},
			byHand: func() { c.do(5, "CONFIG", "SET", "cluster-announce-bus-port", "0") }},
	)
}

// mixedStory has the reference and a real server with another set of commands.
func mixedStory(t *testing.T) {
	c := startCluster(t, t.Context(), "mix:reference+redis-server", 2)
	c.options.Accept = []string{"no-replica", "no-slots", "options-differ"}
	c.do(0, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")
	c.meet(0, 1)
	c.await("few-primaries versions-differ")
	c.limit(func(l *Limits) { l.SlotCPU = 1e-9 })
	c.do(0, "CONFIG", "SET", "cluster-slot-stats-enabled", "yes")
	for range 100 {
		c.do(0, "SET", "key", "v")
	}
	c.await("few-primaries slot-hot versions-differ")

	c = startCluster(t, t.Context(), server(""), 1)
	c.nodes = append(c.nodes, startCluster(t, t.Context(), server("--rename-command KEYS hidden"), 1).nodes...)
	c.options.Accept = []string{"no-replica", "no-slots", "few-primaries"}
	c.do(0, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")
	c.meet(0, 1)
	if what := c.await("commands-differ").Findings[0].What; !strings.Contains(what, `"KEYS" is missing`) {
		t.Error("a renamed command is not named: ", what)
	}
	for i := range 20 {
		c.set(place{"0", fmt.Sprint("key", i)}, fmt.Sprint(i))
	}
	c.tell(story{name: "a primary has no slots", want: "no-slots", typed: true,
		cause: func() {
			c.options.Accept = []string{"no-replica", "full-coverage", "few-primaries", "commands-differ", "uneven"}
		}})
}

func certificateStory(t *testing.T) {
	ca := accesstest.NewAuthority(t)
	cert, key := ca.Issue("server", time.Now().Add(10*time.Minute))
	way := access.Access{TLS: accesstest.Trusting(t, ca), Files: []string{"--cacert", ca.File}}
	c := startCluster(t, access.With(t.Context(), way), fmt.Sprintf(
		"exec:redis-server --port 0 --tls-port {port} --cluster-port {busport} --cluster-enabled yes --dir {dir} "+
			"--tls-cluster yes --tls-auth-clients no --tls-cert-file %s --tls-key-file %s --tls-ca-cert-file %s",
		cert, key, ca.File), 1)
	c.options.Accept = []string{"no-replica", "few-primaries"}
	c.tell(
		story{name: "a new node has no slots", cause: func() { c.accept("certificate-ends") }, want: "slots-unserved",
			byHand:  func() { c.do(0, "CLUSTER", "ADDSLOTSRANGE", "0", "16383") },
			restore: func() { c.set(place{"0", "key"}, "value") }},
		story{name: "a certificate ends", want: "certificate-ends", typed: true,
			cause:  func() { c.limit(func(l *Limits) { l.Certificate = 20 * time.Minute }) },
			byHand: func() { ca.Issue("server", time.Now().Add(time.Hour)) }},
	)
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
