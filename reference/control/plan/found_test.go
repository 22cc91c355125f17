package plan_test

import (
	"fmt"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/plan"
)

// TestFoundSpreads forms clusters on hosts in zones, with the nodes listed by host and in turn. No host may hold a
// whole shard, nor may a zone where there are enough of them.
func TestFoundSpreads(t *testing.T) {
	for _, c := range []struct{ zones, hosts, nodes, replicas int }{
		{1, 3, 2, 1}, {1, 3, 3, 2}, {1, 6, 1, 1}, {3, 1, 2, 1}, {3, 2, 2, 1}, {3, 2, 3, 2}, {2, 3, 2, 1}, {1, 2, 3, 1},
		{3, 10, 3, 2},
	} {
		for byTurns := range 2 {
			var members []journal.Founder
			total := c.zones * c.hosts * c.nodes
			for i := range total {
				host := i / c.nodes
				if byTurns == 1 {
					host = i % (c.zones * c.hosts)
				}
				members = append(members,
					journal.Founder{ID: fmt.Sprint("n", i), Address: fmt.Sprintf("127.0.1.%d:%d", host, 7000+i),
						Zone: fmt.Sprint("zone-", host%c.zones)})
			}
			primaries := total / (1 + c.replicas)
			plan.Found(members, primaries)
			slots, hosts, zones := 0, map[string]int{}, map[string]int{}
			for _, member := range members {
				slots += member.Slots.Count()
				shard := member.ReplicaOf
				if shard == "" {
					shard = member.ID
				}
				hosts[shard+" "+member.Address[:len(member.Address)-5]]++
				zones[shard+" "+member.Zone]++
			}
			if slots != 16384 {
				t.Errorf("%+v: %d slots have an owner", c, slots)
			}
			for where, count := range hosts {
				if count > 1 {
					t.Errorf("%+v: %d nodes of shard %s are on one host", c, count, where)
				}
			}
			for where, count := range zones {
				if c.zones > c.replicas && count > 1 {
					t.Errorf("%+v: %d nodes of shard %s are in one zone", c, count, where)
				}
			}
		}
	}
}
