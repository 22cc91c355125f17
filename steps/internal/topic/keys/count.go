package keys

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that count the keys of nodes and slots.

func (t *topic) keyCountStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the key counts? of `+step.Who+` (?:is|are) (\d+)`, t.CheckKeyCount).Sends("DBSIZE"),
		step.Define(`the key counts of the nodes add up to (\d+)`, t.keyCountsAddUp).Sends("DBSIZE"),
		step.Define(
			`each node's share of the keys is what its share of the slots predicts, within (\d+) standard deviations`,
			t.sharesAreFair).Sends("DBSIZE"),
		step.Define(`COUNTKEYSINSLOT over all slots of each node adds up to its key count`, t.slotCountsAddUp).
			Sends("DBSIZE", "CLUSTER COUNTKEYSINSLOT 0"),
		step.Define(`GETKEYSINSLOT over all slots lists each of the keys once`, t.slotListsAddUp).
			Sends("CLUSTER GETKEYSINSLOT 0 1"),
		step.Define(`COUNTKEYSINSLOT of the slot of "([^"]*)" on its owner is (\d+)`, t.slotCountIs).
			Sends("CLUSTER COUNTKEYSINSLOT 0"),
	}
}

func (t *topic) keyCountsAddUp(count int) error {
	sum := 0
	for _, m := range t.Primaries() {
		n, err := t.KeyCount(m)
		if err != nil {
			return err
		}
		sum += n
	}
	return t.CheckEqual("", fmt.Sprintf("%d keys", sum), fmt.Sprintf("%d keys", count))
}

// sharesAreFair treats the number of keys on a node as binomially distributed: with a share p of the slots, a node gets
// np of n keys with a standard deviation of sqrt(np(1-p)).
func (t *topic) sharesAreFair(deviations int) error {
	for i, m := range t.Primaries() {
		held, err := t.KeyCount(m)
		if err != nil {
			return err
		}
		r := t.Cluster.Shape.Slots(i)
		n, p := float64(len(t.Data.Values)), float64(r.To-r.From+1)/wire.Slots
		slack := float64(deviations) * math.Sqrt(n*p*(1-p))
		if err := t.Check(m.Name, math.Abs(float64(held)-n*p) <= slack, fmt.Sprintf("%d keys", held),
			fmt.Sprintf("%.0f keys, give or take %.0f", n*p, slack)); err != nil {
			return err
		}
	}
	return nil
}

// overSlots sends a node one command for every slot.
func (t *topic) overSlots(m *cluster.Member, command func(slot string) []string) ([]wire.Value, error) {
	var commands [][]string
	for slot := range wire.Slots {
		commands = append(commands, command(strconv.Itoa(slot)))
	}
	return t.Client("first").Pipeline(m, commands...)
}

func (t *topic) slotCountsAddUp() error {
	return t.Each("every node", func(m *cluster.Member) error {
		held, err := t.KeyCount(m)
		if err != nil {
			return err
		}
		values, err := t.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "COUNTKEYSINSLOT", slot} })
		if err != nil {
			return err
		}
		sum := int64(0)
		for _, v := range values {
			n, counts := v.Int()
			if !counts {
				return &verdict.Failure{
					Node: m.Name, Absent: m.Wording.MissingCommandIn([]string{"CLUSTER", "COUNTKEYSINSLOT"}, v),
					Want: []string{"an integer in answer to CLUSTER COUNTKEYSINSLOT"}, Got: v.String(),
				}
			}
			sum += n
		}
		return t.CheckEqual(m.Name, fmt.Sprintf("%d keys over all slots", sum),
			fmt.Sprintf("%d keys over all slots", held))
	})
}

func (t *topic) slotListsAddUp() error {
	var listed []string
	for _, m := range t.Primaries() {
		values, err := t.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "GETKEYSINSLOT", slot, "1000"} })
		if err != nil {
			return err
		}
		for _, v := range values {
			keys, err := m.Items(v, "CLUSTER", "GETKEYSINSLOT")
			if err != nil {
				return err
			}
			for _, item := range keys {
				listed = append(listed, item.Text)
			}
		}
	}
	slices.Sort(listed)
	return t.CheckKeys(t.Primaries()[0], listed, t.Data.Keys())
}

func (t *topic) slotCountIs(key string, count int) error {
	v, err := t.View(t.Cluster.Members[0])
	if err != nil {
		return err
	}
	slot := wire.SlotOf(key)
	return t.Gives("CLUSTER COUNTKEYSINSLOT "+strconv.Itoa(slot), v.Owner(slot), "integer "+strconv.Itoa(count))
}
