package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// unusedStory has an empty primary beside a shard without a replica.
func unusedStory(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 6)
	all := c.nodes
	c.nodes = all[:5]
	c.form("no-replica", "full-coverage")
	c.tell(story{name: "it becomes the replica", want: "no-replica", says: "ctl replicate " + c.ids[5], typed: true,
		cause: func() {
			c.nodes, c.options.Accept = all, []string{"full-coverage"}
			for i := range 5 {
				c.meet(i, 5)
			}
			c.until("it serves", func() bool { return strings.Contains(c.do(5, "CLUSTER", "INFO").Text, "state:ok") })
		}})
}

// majorityStory loses two of three primaries, and types the command that the findings name.
func majorityStory(t *testing.T) {
	needs.Time(t)
	c := startCluster(t, t.Context(), server(""), 5)
	c.form("no-replica", "full-coverage")
	c.until("the replicas have all keys", func() bool {
		return c.info(3, "slave_repl_offset") == c.info(0, "master_repl_offset") &&
			c.info(4, "slave_repl_offset") == c.info(1, "master_repl_offset")
	})
	c.must(c.node(0).Kill(c.ctx))
	c.must(c.node(1).Kill(c.ctx))
	c.ask = []int{2}
	for i, f := range c.await("slots-down slots-down").Findings {
		replica := 3 + slices.Index([]string{c.nodes[0].Addr(), c.nodes[1].Addr()}, f.Nodes[0])
		if !strings.Contains(f.How, "TAKEOVER on "+c.nodes[replica].Addr()) || !strings.Contains(f.Sure, "no replica") {
			t.Fatalf("finding %d: %+v", i, f)
		}
		c.do(replica, "CLUSTER", "FAILOVER", "TAKEOVER")
	}
	c.verify()
}

// sketch is a node of a made-up cluster. Its id is a digit, which is also its port.
type sketch struct {
	role  string // flags and primary, as in CLUSTER NODES
	slots string
	info  string // fields of INFO with spaces between them; empty: it is down
}

// sketchFacts returns the facts of a cluster in which all nodes agree. The fields of INFO are also the options.
func sketchFacts(t *testing.T, nodes []sketch) *Facts {
	t.Helper()
	facts := &Facts{Asked: "127.0.0.1:2"}
	for own, node := range nodes {
		n := Node{Addr: fmt.Sprint("127.0.0.1:", own), ID: fmt.Sprintf("%040d", own), Trouble: "it does not answer"}
		if node.info != "" {
			text := ""
			for i, other := range nodes {
				flags, primary, _ := strings.Cut(other.role, " ")
				if i == own {
					flags = "myself," + flags
				}
				if primary != "-" {
					primary = strings.Repeat("0", 39) + primary
				}
				text += strings.TrimSpace(fmt.Sprintf("%040d 127.0.0.1:%d@1%d %s %s 0 0 %d connected %s", i, i, i, flags,
					primary, i+1, other.slots)) + "\n"
			}
			var err error
			if n.View, err = wire.ParseNodes(text); err != nil {
				t.Fatal(err)
			}
			n.Trouble, n.Info = "", wire.ParseInfo(strings.ReplaceAll(node.info, " ", "\r\n"))
			n.Options, n.users = n.Info, map[string]string{n.Info["user"]: "rules"}
			n.keys = &slotKeys{foreign: map[int]int64{}, hidden: int64(numberIn(n.Info["hidden"]))}
			if strings.Contains(node.info, "holds_slot_5") {
				n.keys.foreign[5] = 1
			}
		}
		facts.Nodes = append(facts.Nodes, n)
	}
	return facts
}

// TestAdviceFitsTheDamage expects advice that works, and that keeps the last copy of each key.
func TestAdviceFitsTheDamage(t *testing.T) {
	const up, linked = "master_replid:a", "master_link_status:up master_replid:a"
	const cutOff = "master_link_status:down master_replid:old db0:keys=9"
	one, two, three := sketch{"master -", "0-99", up}, sketch{"master -", "100-199", up},
		sketch{"master -", "200-16383", up}
	dead, empty := sketch{"master,fail -", "0-99", ""}, sketch{"master -", "", up}
	replicaOf := func(primary, info string) sketch { return sketch{"slave " + primary, "", info} }
	for name, c := range map[string]struct {
		nodes           []sketch
		id, says, never string
		commands        int
	}{
		"a majority is left": {[]sketch{dead, two, three, replicaOf("0", cutOff)},
			"slots-down", "FAILOVER FORCE on 127.0.0.1:3", "TAKEOVER", 0},
		"no majority is left": {[]sketch{dead, {"master,fail? -", "100-199", ""}, three, replicaOf("0", cutOff)},
			"slots-down", "FAILOVER TAKEOVER on 127.0.0.1:3", "takes over within", 0},
		"the replica may not stand": {[]sketch{dead, two, three, {"slave,nofailover 0", "", cutOff}},
			"slots-down", "cluster-replica-no-failover", "takes over within", 0},
		"the replica is down too": {[]sketch{dead, two, three, {"slave,fail 0", "", ""}},
			"slots-down", "bring 127.0.0.1:3 back", "no replica has its keys", 0},
		"the primary has returned empty": {[]sketch{one, two, three, replicaOf("0", cutOff)},
			"replica-cut-off", "first save them", "FORCE", 0},
		"a replica has the keys of slots without an owner": {[]sketch{{"master -", "0-4 6-99", up + " holds_slot_5:1"},
			two, three, replicaOf("1", cutOff)}, "slots-unserved", "last copy of their keys may be on 127.0.0.1:3",
			"ADDSLOTS", 0},
		"the replica has another shard's history": {[]sketch{dead, two, three, replicaOf("0", cutOff+" "+up)},
			"slots-down", "may be elected without", "FORCE", 0},
		"the replica has keys of other slots": {[]sketch{dead, two, three, replicaOf("0", cutOff+" hidden:9")},
			"replica-wrong-data", "may have their last copy", "FORCE", 1},
		"its new primary runs, and has fewer keys": {[]sketch{one, two, three, replicaOf("0", cutOff+" hidden:9")},
			"replica-wrong-data", "do not fail over", "TAKEOVER", 0},
		"an empty replica may be elected": {[]sketch{dead, two, three, replicaOf("0", "master_link_status:down "+up)},
			"replica-wrong-data", "cluster-replica-no-failover yes", "FORCE", 1},
		"the later offset has fewer keys": {[]sketch{dead, two, three, replicaOf("0", cutOff),
			replicaOf("0", cutOff+" db0:keys=1 slave_repl_offset:7")}, "slots-down", "FORCE on 127.0.0.1:4", "compared", 0},
		"the replica would evict": {[]sketch{dead, two, three,
			replicaOf("0", cutOff+" maxmemory:1 used_memory:2 maxmemory_policy:allkeys-lru")},
			"slots-down", "first raise its maxmemory", "keeps", 0},
		"the primary has returned with an old snapshot": {[]sketch{
			{"master -", "0-99", up + " master_replid2:old second_repl_offset:5"}, two, three,
			replicaOf("0", cutOff+" slave_repl_offset:9")}, "replica-cut-off", "fewer and other data", "FORCE", 0},
		"a primary without slots is down": {[]sketch{one, two, three, {"master,fail -", "", ""}},
			"node-failed", "copy its files", "FORGET", 0},
		"the replica of an empty primary is down": {[]sketch{one, two, three, {"slave,fail 0", "", ""}},
			"node-failed", "copy its files", "FORGET", 0},
		"a move takes the last slot of a primary with other keys": {[]sketch{{"master -", "1-99", up}, two, three,
			{"master -", fmt.Sprintf("0 [0->-%040d]", 4), up + " holds_slot_5:1"},
			{"master -", fmt.Sprintf("[0-<-%040d]", 3), up}}, "slots-open", "would lose its last slot", "ctl move", 0},
		"one empty primary for three shards": {[]sketch{one, two, three, empty},
			"no-replica", "ctl replicate", "rebalance", 1},
		"a primary without slots has keys": {[]sketch{one, two, three, {"master -", "", up + " db0:keys=1"}},
			"no-replica", "start an empty node", "ctl replicate", 0},
		"a replica is down, and a primary is empty": {[]sketch{one, two, three, {"slave,fail 0", "", ""},
			replicaOf("1", linked), replicaOf("2", linked), empty}, "no-slots", "ctl replicate", "rebalance", 1},
		"all shards have replicas": {[]sketch{one, two, three, replicaOf("0", linked), replicaOf("1", linked),
			replicaOf("2", linked), empty}, "no-slots", "give it a replica", "--cluster", 0},
	} {
		all := Judge(sketchFacts(t, c.nodes), Options{}).Findings
		i := slices.IndexFunc(all, func(f Finding) bool { return f.ID == c.id })
		if i < 0 {
			t.Errorf("%s: no %s in %+v", name, c.id, all)
			continue
		}
		text := fmt.Sprint(all[i].Sure, all[i].How, all[i].Do)
		if !strings.Contains(text, c.says) || strings.Contains(text, c.never) || len(all[i].Do) != c.commands {
			t.Errorf("%s: want %q, %d commands and no %q: %s", name, c.says, c.commands, c.never, text)
		}
	}
}
