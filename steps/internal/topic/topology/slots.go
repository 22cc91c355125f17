package topology

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// pairs matches "A1 after A, B1 after B" or "A with A1, B with B1".
const pairs = `((?:[A-Z]\d? (?:after|with) [A-Z]\d?(?:, )?)+)`

func (t *topic) clusterSlotsStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names`,
			t.slotsAgreeWithNodes).Sends("CLUSTER SLOTS").OnAnyShape(),
		step.Define(`CLUSTER SLOTS on every node names replica `+pairs, t.slotsNameReplicas).Sends("CLUSTER SLOTS"),
		step.Define(`CLUSTER SLOTS on node `+step.Node+` names `+step.Node+` (first|alone) for slot (\d+)`,
			t.slotsNameOwner).Sends("CLUSTER SLOTS"),
		step.Define(`CLUSTER SLOTS on node `+step.Node+` has the ranges ([\d, -]+)`, t.slotsHaveRanges).
			Sends("CLUSTER SLOTS"),
		step.Define(`CLUSTER SHARDS on every node groups `+pairs+` and their slots`, t.shardsGroup).
			Sends("CLUSTER SHARDS"),
		step.Define(`the slots in CLUSTER SHARDS on `+step.Who+` add up to (\d+)`, t.shardsHaveSlots),
	}
}

func (t *topic) slotsAgreeWithNodes() error {
	return t.EachView("every running node", func(v *cluster.View) error {
		entries, err := t.ClusterSlots(v.Of)
		if err != nil {
			return err
		}
		named := map[int][]string{}
		for _, e := range entries {
			for slot := e.From; slot <= e.To; slot++ {
				named[slot] = append(named[slot], t.Cluster.NameOf(e.Nodes[0].ID))
			}
		}
		return t.compareOwners(v, named)
	})
}

// compareOwners reports the first slot whose owner differs between CLUSTER SLOTS and CLUSTER NODES.
func (t *topic) compareOwners(v *cluster.View, named map[int][]string) error {
	for slot := range wire.Slots {
		got := strings.Join(named[slot], " and ")
		if want := v.Owner(slot); got != want {
			return t.CheckEqual(v.Of.Name, fmt.Sprintf("slot %d is named with %s", slot, got),
				fmt.Sprintf("slot %d is named with %s", slot, want))
		}
	}
	return t.Check(v.Of.Name, true, "", "")
}

// eachPair calls do for each pair of "A1 after A, B1 after B".
func eachPair(text string, do func(first, second string) error) error {
	for _, pair := range strings.Split(strings.TrimSuffix(text, ", "), ", ") {
		fields := strings.Fields(pair)
		if err := do(fields[0], fields[2]); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) slotsNameReplicas(text string) error {
	return t.Each("every running node", func(m *cluster.Member) error {
		entries, err := t.ClusterSlots(m)
		if err != nil {
			return err
		}
		return eachPair(text,
			func(replica, primary string) error { return t.checkReplicaIn(entries, m, replica, primary) })
	})
}

// checkReplicaIn checks that every entry of a primary has the primary first and then the replica.
func (t *topic) checkReplicaIn(entries []wire.SlotEntry, m *cluster.Member, replica, primary string) error {
	for _, e := range entries {
		names := t.slotNodes(e)
		if slices.Contains(names, primary) {
			want := primary + ", " + replica
			if err := t.CheckEqual(m.Name, fmt.Sprintf("slots %d-%d: %s", e.From, e.To, strings.Join(names, ", ")),
				fmt.Sprintf("slots %d-%d: %s", e.From, e.To, want)); err != nil {
				return err
			}
		}
	}
	return t.Check(m.Name, len(entries) > 0, "no entry", "an entry for each run of slots")
}

// slotNodes returns the names of an entry's nodes in order.
func (t *topic) slotNodes(e wire.SlotEntry) []string {
	var names []string
	for _, n := range e.Nodes {
		names = append(names, t.Cluster.NameOf(n.ID))
	}
	return names
}

func (t *topic) slotsNameOwner(on, owner, place string, slot int) error {
	return t.Each("node "+on, func(m *cluster.Member) error {
		entries, err := t.ClusterSlots(m)
		if err != nil {
			return err
		}
		named := []string{"nobody"}
		for _, e := range entries {
			if e.From <= slot && slot <= e.To {
				named = t.slotNodes(e)
			}
		}
		if place == "first" {
			named = named[:1]
		}
		return t.CheckEqual(on, strings.Join(named, ", "), owner)
	})
}

func (t *topic) slotsHaveRanges(on, ranges string) error {
	return t.Each("node "+on, func(m *cluster.Member) error {
		entries, err := t.ClusterSlots(m)
		if err != nil {
			return err
		}
		slices.SortFunc(entries, func(a, b wire.SlotEntry) int { return a.From - b.From })
		var got []string
		for _, e := range entries {
			got = append(got, fmt.Sprintf("%d-%d", e.From, e.To))
		}
		return t.CheckEqual(on, strings.Join(got, ", "), ranges)
	})
}

// clusterShards asks a node for CLUSTER SHARDS.
func (t *topic) clusterShards(m *cluster.Member) ([]wire.Shard, error) {
	value, err := t.Ask(m, "CLUSTER", "SHARDS")
	if err != nil {
		return nil, err
	}
	shards, err := wire.ParseShards(value)
	if err != nil {
		return nil, t.Check(m.Name, false, err.Error(), "entries of the form CLUSTER SHARDS has")
	}
	return shards, nil
}

func (t *topic) shardsHaveSlots(subject string, want int) error {
	return t.Each(subject, func(m *cluster.Member) error {
		shards, err := t.clusterShards(m)
		if err != nil {
			return err
		}
		count := 0
		for _, shard := range shards {
			for _, r := range shard.Slots {
				count += r.To - r.From + 1
			}
		}
		return verdict.Found(count, t.CheckEqual(m.Name, strconv.Itoa(count)+" slots", strconv.Itoa(want)+" slots"))
	})
}

func (t *topic) shardsGroup(text string) error {
	return t.EachView("every running node", func(v *cluster.View) error {
		shards, err := t.clusterShards(v.Of)
		if err != nil {
			return err
		}
		return eachPair(text, func(primary, replica string) error { return t.checkShard(shards, v, primary, replica) })
	})
}

// checkShard checks the slots and nodes of a primary's shard.
func (t *topic) checkShard(shards []wire.Shard, v *cluster.View, primary, replica string) error {
	want := fmt.Sprintf("%s as master and %s as replica with slots %s", primary, replica, v.SlotsOf(primary))
	got := "no shard with " + primary
	for _, shard := range shards {
		if text := t.shardText(shard); strings.Contains(text, primary+" as master") {
			got = text
		}
	}
	return t.CheckEqual(v.Of.Name, got, want)
}

func (t *topic) shardText(shard wire.Shard) string {
	var nodes, ranges []string
	for _, n := range shard.Nodes {
		nodes = append(nodes, t.Cluster.NameOf(n.ID)+" as "+n.Role)
	}
	slices.SortFunc(nodes, func(a, b string) int { return strings.Compare(roleFirst(a), roleFirst(b)) })
	for _, r := range shard.Slots {
		ranges = append(ranges, r.String())
	}
	return strings.Join(nodes, " and ") + " with slots " + strings.Join(ranges, " and ")
}

// roleFirst returns a sort key that puts primaries before replicas.
func roleFirst(node string) string {
	name, role, _ := strings.Cut(node, " as ")
	return role + name
}
