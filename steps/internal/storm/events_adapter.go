package storm

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
)

// This file has the events that go through the target's adapter, which is only asked while all nodes run.

// lacksMeet stands among the abilities for a server that has none of Redis's commands to change a cluster.
const lacksMeet = "no CLUSTER MEET"

// adapts returns the ability of a target whose adapter has an operation.
func adapts(o target.Operation) string { return "adapter " + string(o) }

var adapterKinds = []*kind{
	{name: "adapter-move", does: "the target's adapter moves slots", class: whole, weight: 4, twoShards: true,
		needs: []string{adapts(target.Move)}, by: adapter, write: (*script).adapterMove},
	{name: "adapter-promotion", does: "the target's adapter makes a replica the primary", class: whole, weight: 4,
		replicas: 1, needs: []string{adapts(target.Promote)}, by: adapter, write: (*script).adapterPromotion},
}

// replacedBy has the kinds that change a cluster with Redis's commands, and the operations of an adapter that show that
// the server has other ones.
var replacedBy = map[string][]target.Operation{
	"move":             {target.Move},
	"interrupted-move": {target.Move, target.Promote},
	"primary-joins":    {target.Move, target.Add},
	"failover":         {target.Promote},
	"forced-failover":  {target.Promote},
	"replica-moves":    {target.Promote},
	"replica-rejoins":  {target.Add},

	"overtaken-election":   {target.Promote},
	"stale-replica":        {target.Promote},
	"failovers":            {target.Promote},
	"interrupted-failover": {target.Promote},
	"minority-suspects":    {target.Add},
	"interrupted-join":     {target.Add, target.Promote},
	"blank-replica":        {target.Add, target.Promote},
	"interrupted-handover": {target.Move},
	"primary-loses-disk":   {target.Add},
	"new-addresses":        {target.Add},
	"slot-seized":          {target.Move},
	"idle-commands":        {target.Move, target.Promote, target.Add},
}

// whyOperatedOtherwise says why a target cannot take the commands of a kind, or returns "".
func (k *kind) whyOperatedOtherwise(can abilities) string {
	switch operations, usesCommands := replacedBy[k.name]; {
	case slices.ContainsFunc(operations, func(o target.Operation) bool { return can[adapts(o)] }):
		return "it takes Redis's commands, and the target has an adapter in their place"
	case usesCommands && can[lacksMeet]:
		return "it takes Redis's commands, and the server has no CLUSTER MEET (docs/adapters.md)"
	}
	return ""
}

// examineAdapter notes how the target is operated.
func (s *search) examineAdapter(can abilities) {
	can[lacksMeet] = s.player.Lacks("CLUSTER MEET") != ""
	for _, o := range s.player.Target().Operations {
		can[adapts(target.Operation(o))] = true
	}
}

func (s *script) adapterMove(e event) {
	if t, possible := s.transfer(e); possible {
		s.moveSlots(t, t.first)
	}
}

func (s *script) adapterPromotion(e event) {
	replica := s.replica(e)
	s.do("node %s is promoted", replica)
	s.primary[e.shard] = replica
}
