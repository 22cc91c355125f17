package check

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func (c *testCluster) awaitCopy(replica, primary int) {
	c.until("a replica has all keys", func() bool {
		return c.info(replica, "slave_repl_offset") == c.info(primary, "master_repl_offset")
	})
}

func (c *testCluster) fill(node int, tag string, keys int) {
	c.do(node, "EVAL", "for i = 1, ARGV[1] + 0 do redis.call('SET', KEYS[1] .. i, 'v') end", "1", tag+"more",
		fmt.Sprint(keys))
}

// foreignStory gives a primary the replica of a larger shard, and loses it before that has synchronized.
func foreignStory(t *testing.T) {
	c := startCluster(t, t.Context(), server("--enable-debug-command yes"), 5)
	c.form("no-replica", "full-coverage", "options-differ")
	c.fill(1, second, 300)
	c.awaitCopy(3, 0)
	c.awaitCopy(4, 1)
	c.do(4, "CONFIG", "SET", "masterauth", "wrong")
	c.do(4, "CLUSTER", "REPLICATE", c.ids[0])
	c.await("replica-wrong-data")
	c.must(c.node(0).Kill(c.ctx))
	c.ask = []int{1}
	for range 2 {
		how := c.await("slots-down replica-wrong-data").Findings[0].How
		if !strings.Contains(how, " on "+c.nodes[3].Addr()+" keeps") || strings.Count(how, " keeps") != 1 {
			t.Fatal(how)
		}
		c.do(1, "DEBUG", "CHANGE-REPL-ID") // now only the slots of its keys give it away
	}
}

// historiesStory restarts two replicas from append-only files of different age while their primary is down.
func historiesStory(t *testing.T) {
	c := startCluster(t, t.Context(), server("--appendonly yes --appendfsync always"), 7)
	c.form()
	for _, replica := range []int{3, 6} {
		c.fill(0, first, 100*replica)
		c.awaitCopy(replica, 0)
		c.until("its file is complete", func() bool {
			return c.info(replica, "aof_rewrite_scheduled")+c.info(replica, "aof_rewrite_in_progress") == "00"
		})
		c.must(c.node(replica).Kill(c.ctx))
	}
	c.must(c.node(0).Kill(c.ctx))
	c.must(c.node(3).Restart(c.ctx))
	c.must(c.node(6).Restart(c.ctx))
	c.ask = []int{1}
	how := c.await("slots-down").Findings[0].How
	if !strings.Contains(how, c.nodes[3].Addr()+" has 3") || !strings.Contains(how, c.nodes[6].Addr()) ||
		strings.Contains(how, c.nodes[3].Addr()+" keeps") {
		t.Error(how)
	}
}

// barredStory allows elections as advised, and then loses a primary as predicted.
func barredStory(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 4)
	c.form("no-replica", "full-coverage", "options-differ")
	c.awaitCopy(3, 0)
	lose := func() *Loss {
		facts, err := Look(c.ctx, []string{c.nodes[1].Addr()}, time.Minute)
		c.must(err)
		loss, err := Lose(facts, c.options, "node:"+c.ids[0], nil)
		c.must(err)
		return loss
	}
	if loss := lose(); loss.Served() {
		t.Error(loss.text())
	}
	c.elections = true
	for _, command := range c.await("no-failover").Findings[0].Do {
		c.shell(command)
	}
	c.until("a takeover is promised", func() bool { return lose().Served() })
	c.must(c.node(0).Kill(c.ctx))
	c.until("it has taken over", func() bool { return c.info(3, "role") == "master" })
}

func TestLoseNeedsAFitReplica(t *testing.T) {
	const linked, cutOff = "master_link_status:up db0:keys=9 ", "master_link_status:down db0:keys=9 master_replid:x "
	for want, replicas := range map[string][]string{
		"has cluster-replica-no-failover": {linked + "cluster-replica-no-failover:yes"},
		"has not synchronized":            {cutOff + "master_link_down_since_seconds:-1"},
		"validity-factor":                 {cutOff + "master_link_down_since_seconds:999"},
		"old data":                        {cutOff},
		"another shard, and may be":       {linked, cutOff + "hidden:9"},
		"no keys, and may be":             {"master_link_status:down"},
		"does not answer":                 {""},
		"refuses writes":                  {linked + "min-replicas-to-write:1"},
		"evicts":                          {linked + "maxmemory:1 used_memory:2 maxmemory_policy:allkeys-lru"},
		"served by 127.0.0.1:4\n":         {cutOff, linked},
	} {
		nodes := threePrimaries("db0:keys=9")
		for _, info := range replicas {
			nodes = append(nodes, sketch{"slave 0", "", info})
		}
		loss, err := Lose(sketchFacts(t, nodes), Options{}, "node:127.0.0.1:0", nil)
		if err != nil || !strings.Contains(loss.text(), want) || loss.Served() != strings.HasPrefix(want, "served") {
			t.Errorf("want %q: %+v, %v", want, loss, err)
		}
	}
}

func threePrimaries(info string) []sketch {
	return []sketch{{"master -", "0-99", info}, {"master -", "100-199", info}, {"master -", "200-16383", info}}
}

func TestPlannedFailoverNeedsTheSameSettings(t *testing.T) {
	const settings = "maxmemory:9 maxmemory_policy:noeviction aof_enabled:1 user:shop "
	zones := map[string]string{"127.0.0.1:0": "a", "127.0.0.1:1": "a", "127.0.0.1:2": "b", "127.0.0.1:3": "c"}
	for change, want := range map[string]string{
		"maxmemory:0": "ctl failover", "maxmemory:8": "smaller maxmemory", "aof_enabled:0": "less persistence",
		"maxmemory_policy:allkeys-lru": "another maxmemory-policy", "user:other": "other users",
	} {
		nodes := append(threePrimaries(settings), sketch{"slave 0", "", settings + "master_link_status:up " + change})
		f := majorityZone(newClusterView(sketchFacts(t, nodes), Options{Zones: zones}))[0]
		if !strings.Contains(fmt.Sprint(f.How, f.Do), want) || len(f.Do) > 0 != (want == "ctl failover") {
			t.Errorf("%s: %+v", change, f)
		}
	}
}
