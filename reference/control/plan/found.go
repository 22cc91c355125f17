package plan

import (
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Found chooses the primaries of a new cluster and gives them slots and replicas. It spreads the primaries, and the
// nodes of each shard, over as many zones and hosts as possible.
func Found(members []journal.Founder, primaries int) {
	shards := make([][]int, primaries)
	taken := make([]bool, len(members))
	near := make([]int, len(members)) // closeness to the primaries chosen so far
	for i := range shards {
		at := -1
		for j := range members {
			if !taken[j] && (at < 0 || near[j] < near[at]) {
				at = j
			}
		}
		taken[at] = true
		shards[i] = []int{at}
		for j := range members {
			near[j] += nearness(&members[j], &members[at])
		}
		for slot := i * topology.SlotCount / primaries; slot < (i+1)*topology.SlotCount/primaries; slot++ {
			members[at].Slots.Add(slot)
		}
	}
	next := 0
	for at := range members {
		if !taken[at] {
			shards[next%primaries] = append(shards[next%primaries], at)
			next++
		}
	}
	for exchange(members, shards) {
	}
	for _, shard := range shards {
		for _, replica := range shard[1:] {
			members[replica].ReplicaOf = members[shard[0]].ID
		}
	}
}

// exchange swaps two replicas if that spreads their shards better, and reports whether it did.
func exchange(members []journal.Founder, shards [][]int) bool {
	for i := range shards {
		for j := range shards[:i] {
			before := closeness(members, shards[i]) + closeness(members, shards[j])
			for a := 1; before > 0 && a < len(shards[i]); a++ {
				for b := 1; b < len(shards[j]); b++ {
					shards[i][a], shards[j][b] = shards[j][b], shards[i][a]
					if closeness(members, shards[i])+closeness(members, shards[j]) < before {
						return true
					}
					shards[i][a], shards[j][b] = shards[j][b], shards[i][a]
				}
			}
		}
	}
	return false
}

// closeness is the sum of nearness over the pairs of nodes of a shard.
func closeness(members []journal.Founder, shard []int) int {
	near := 0
	for i, a := range shard {
		for _, b := range shard[:i] {
			near += nearness(&members[a], &members[b])
		}
	}
	return near
}

// nearness is 1 for nodes in the same zone, plus 2 for nodes on the same host.
func nearness(a, b *journal.Founder) int {
	near := 0
	if a.Zone != "" && a.Zone == b.Zone {
		near++
	}
	if hostOf(a.Address) == hostOf(b.Address) {
		near += 2
	}
	return near
}

func hostOf(address string) string { return address[:max(0, strings.LastIndexByte(address, ':'))] }
