package control_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestFormFromEmptyNodes expects empty nodes that have met to become a cluster as soon as there are --form of them. No
// shard may have both nodes in one zone; the zones are given to the controller, not to the servers.
func TestFormFromEmptyNodes(t *testing.T) {
	t.Parallel()
	nodes := startNodes(t, 4)
	slices.SortFunc(nodes, func(a, b *oracle.Server) int { return strings.Compare(a.Addr(), b.Addr()) })
	zones := map[string]string{} // ignoring zones would put the first and the third node into one shard
	var named []string
	for i, node := range nodes {
		zones[idOf(node)] = []string{"a", "b"}[i%2]
		named = append(named, fmt.Sprintf("localhost:%d=%s", node.Port, zones[idOf(node)]))
	}
	c := startController(t, nodes[0], "--form", "4", "--zones", strings.Join(named, ","))
	nodes[0].Must("CLUSTER MEET 127.0.0.1 %d", nodes[1].Port)
	until(t, "two nodes know each other",
		func() bool { return strings.Count(nodes[1].Must("CLUSTER NODES"), " connected") == 2 })
	if status, answer := c.answer("POST", "/cluster/formation",
		fmt.Sprintf(`{"seeds": [%q]}`, nodes[0].Addr())); status != 409 ||
		!strings.Contains(string(answer), "knows other nodes") {
		t.Errorf("a cluster of half the nodes that know each other: %d %s", status, answer)
	}
	nodes[2].Must("CLUSTER MEET 127.0.0.1 %d", nodes[1].Port)
	nodes[3].Must("CLUSTER MEET 127.0.0.1 %d", nodes[1].Port)
	var all []operation
	until(t, "a cluster is being formed", func() bool {
		c.must("GET", "/operations", "", &all)
		return len(all) > 0
	})
	if op := c.ended(all[0].ID); op.State != "completed" {
		t.Errorf("%+v", op)
	}
	var info struct{ Primaries, Replicas, Nodes int }
	until(t, "the controller sees all of it", func() bool {
		c.must("GET", "/cluster/info", "", &info)
		return info.Primaries == 2 && info.Replicas == 2
	})
	var members []struct{ ID, Primary string }
	c.must("GET", "/cluster/nodes?role=replica", "", &members)
	for _, replica := range members {
		if zones[replica.ID] == zones[replica.Primary] {
			t.Errorf("a replica is in the zone of its primary: %+v", members)
		}
	}
	c.must("GET", "/operations", "", &all)
	if len(all) != 1 {
		t.Errorf("%d operations were begun", len(all))
	}
}
