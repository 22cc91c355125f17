package journal

import (
	"cmp"
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Anchor notes the slots by which the shards that slots move to are recognized later.
func (s *Spec) Anchor(seen *topology.Cluster) {
	s.Moves = slices.Clone(s.Moves)
	for i, move := range s.Moves {
		if target := seen.Acting(move.Shard); target != nil {
			s.Moves[i].Home = new(target.Slots)
		}
	}
}

// Target returns the present primary of the shard that slots move to; nil if none answers. A former member that has
// become the primary of another shard is not the target: it lacks the keys that have moved.
func (o *Operation) Target(seen *topology.Cluster, move Move) *topology.Member {
	if move.Home == nil {
		return seen.Acting(move.Shard)
	}
	home := move.Home.Or(move.Slots.And(o.Done))
	stayed := slices.DeleteFunc(slices.Clone(move.Shard), func(id string) bool {
		node := seen.Node(id)
		return node != nil && node.Slots.And(home).Empty() && !node.Slots.Without(move.Slots).Empty()
	})
	return cmp.Or(seen.Acting(stayed), seen.Acting([]string{move.To})) // other operations may have changed its slots
}
