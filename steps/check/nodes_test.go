package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

func nodeStories(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 6)
	c.form()
	pause := func(nodes ...int) func() {
		return func() {
			for _, i := range nodes {
				c.must(c.node(i).Pause(c.ctx))
			}
		}
	}
	resume := func() {
		for i := range c.nodes {
			c.must(c.node(i).Resume(c.ctx))
		}
	}
	c.tell(
		story{name: "a primary is down", cause: pause(1), want: "slots-down", says: "gives up the writes",
			byHand: resume},
		story{name: "no majority confirms a failure", want: "state-fail node-suspected node-suspected", byHand: resume,
			cause: func() {
				c.accept("slots-down", "replica-behind", "bus-link-down")
				// A report that is left from the last story would make a majority.
				for i := range c.ids {
					c.until("no failure is reported", func() bool {
						reports, _ := c.do(i, "CLUSTER", "COUNT-FAILURE-REPORTS", c.ids[1]).Int()
						return reports == 0
					})
				}
				pause(1, 2)()
			}},
		story{name: "one node has forgotten another", want: "nodes-disagree", typed: true,
			cause: func() {
				for i := range 5 { // newer servers tell each other, and then know it no more
					c.try(i, "CLUSTER", "FORGET", c.ids[5])
				}
				c.ask = []int{5}
				c.accept("no-replica", "full-coverage")
			},
			byHand: func() {
				if !strings.HasPrefix(c.info(0, "redis_version"), "7.0") {
					time.Sleep(time.Minute + 5*time.Second) // they refuse it for so long, and show no end of that
				}
			},
			restore: func() { c.ask = []int{0} }},
		story{name: "a replica returns without its files, and is added again", want: "node-ghost", says: c.ids[4],
			typed: true, cause: func() {
				c.must(c.node(4).Kill(c.ctx))
				c.must(c.node(4).Wipe(c.ctx))
				c.must(c.node(4).Restart(c.ctx))
				c.until("its old id has lost the address", func() bool {
					return strings.Contains(c.do(0, "CLUSTER", "NODES").Text, "noaddr")
				})
				c.meet(4, 0)
				c.until("it follows", func() bool { return !c.try(4, "CLUSTER", "REPLICATE", c.ids[1]).IsError() })
			}},
		story{name: "a replica is down for good", cause: func() { c.must(c.node(3).Kill(c.ctx)) }, want: "node-failed",
			says: "no other working replica", typed: true, byHand: func() { c.accept("no-replica", "full-coverage") }},
	)
}

func restartStories(t *testing.T) {
	c := startCluster(t, t.Context(),
		server("--key-load-delay 1000 --loading-process-events-interval-bytes 1024 --rdbcompression no"), 6)
	spare := c.nodes[3:]
	c.nodes = c.nodes[:3]
	c.form("no-replica", "full-coverage")
	// move restarts the nodes with their files at other addresses.
	move := func(to ...target.Node) {
		files := map[string][][]byte{}
		for i := range c.nodes {
			c.do(i, "SAVE")
			c.must(c.node(i).Kill(c.ctx))
			for _, name := range []string{"nodes.conf", "dump.rdb"} {
				content, err := c.nodes[i].(target.FileEditor).ReadFile(name)
				c.must(err)
				files[name] = append(files[name], content)
			}
		}
		c.nodes = slices.Clone(to)
		for i := range c.nodes {
			c.must(c.node(i).Kill(c.ctx))
			for name, contents := range files {
				c.must(c.nodes[i].(target.FileEditor).WriteFile(name, contents[i]))
			}
			c.must(c.node(i).Restart(c.ctx))
		}
	}
	restarted := make(chan error, 1)
	c.tell(
		story{name: "all nodes have new addresses", want: "addresses-changed", typed: true,
			cause: func() {
				move(spare...)
				if f := c.await("slots-down").Findings[0]; !strings.Contains(f.How, "CLUSTER MEET") {
					c.Errorf("a check that is given one address says: %s", f.How)
				}
				c.ask = []int{0, 1, 2}
			}},
		story{name: "the nodes have swapped addresses", want: "addresses-changed", typed: true,
			cause: func() { move(c.nodes[1], c.nodes[2], c.nodes[0]) }},
		story{name: "the first address is loading", want: "node-loading", says: "5461 slots are down",
			cause: func() {
				c.do(0, "EVAL", "for i = 1, 100000 do redis.call('SET', KEYS[1] .. i, 'v') end", "1", first+"slow")
				c.do(0, "SAVE")
				c.accept("uneven")
				c.must(c.node(0).Kill(c.ctx))
				go func() { restarted <- c.node(0).Restart(c.ctx) }()
				c.await("node-loading")
				c.ask = []int{0}
				if report := c.await("node-loading"); report.Healthy() {
					c.Error("a cluster is healthy while the only given node is loading")
				}
				c.ask = []int{0, 1}
			},
			byHand: func() { c.do(0, "CONFIG", "SET", "key-load-delay", "0"); c.must(<-restarted) }},
	)
}

// splitStory has two primaries with the same slots and epoch, which do not know each other. MEET would make one of
// them delete its keys.
func splitStory(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 3)
	c.options.Accept = []string{"no-replica", "full-coverage", "few-primaries", "no-slots"}
	for i := range 2 {
		c.do(i, "CLUSTER", "SET-CONFIG-EPOCH", "1")
		c.do(i, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")
		c.until("it serves", func() bool { return !c.try(i, "SET", "key", fmt.Sprint(i)).IsError() })
	}
	// Both know the third node, which is down and cannot introduce them.
	c.must(c.node(2).Kill(c.ctx))
	for i := range 2 {
		c.do(i, "SAVE")
		c.must(c.node(i).Kill(c.ctx))
		conf, err := c.node(i).NodesConf()
		c.must(err)
		line := fmt.Sprintf("%s %s@%d master - 0 0 0 connected\n", c.ids[2], c.nodes[2].Addr(), c.nodes[2].BusPort())
		c.must(c.node(i).WriteNodesConf(line + conf))
		c.must(c.node(i).Restart(c.ctx))
	}
	c.ask = []int{0, 1}
	c.accept("node-failed", "node-suspected", "node-unreachable")
	for _, id := range []string{"slots-contested", "nodes-disagree", "epochs-collide"} { // each explains the next
		if f := c.await(id).Findings[0]; len(f.Do) > 0 {
			t.Errorf("%s proposes %q", id, f.Do)
		}
		c.accept(id)
	}
}

// TestCommandsAreQuoted gives a check text that a shell would run.
func TestCommandsAreQuoted(t *testing.T) {
	m := &member{NodeLine: wire.NodeLine{ID: "id"}, facts: &Node{Addr: "127.0.0.1:1"}}
	got := (&clusterView{}).cli(m, "CONFIG", "SET", "tls-cert-file", "a b;$(true)")
	if want := "redis-cli -h 127.0.0.1 -p 1 CONFIG SET tls-cert-file 'a b;$(true)'"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
