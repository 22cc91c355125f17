package steps

import (
	"fmt"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps that count the keys of nodes and slots.

func (w *World) keyCountStatements() []sentence {
	return []sentence{
		{`the key counts? of ` + who + ` (?:is|are) (\d+)`, w.keyCounts},
		{`the key counts of the nodes add up to (\d+)`, w.keyCountsAddUp},
		{`each node's share of the keys is what its share of the slots predicts, within (\d+) standard deviations`,
			w.sharesAreFair},
		{`COUNTKEYSINSLOT over all slots of each node adds up to its key count`, w.slotCountsAddUp},
		{`GETKEYSINSLOT over all slots lists each of the keys once`, w.slotListsAddUp},
		{`COUNTKEYSINSLOT of the slot of "([^"]*)" on its owner is (\d+)`, w.slotCountIs},
	}
}

func (w *World) keyCounts(subject string, count int) error {
	return w.each(subject, func(m *member) error {
		n, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		return w.checkEqual(m.name, fmt.Sprintf("%d keys", n), fmt.Sprintf("%d keys", count))
	})
}

func (w *World) keyCountsAddUp(count int) error {
	sum := 0
	for _, m := range w.primaries() {
		n, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		sum += n
	}
	return w.checkEqual("", fmt.Sprintf("%d keys", sum), fmt.Sprintf("%d keys", count))
}

// sharesAreFair treats the number of keys on a node as binomially distributed: with a share p of the slots, a node gets
// np of n keys with a standard deviation of sqrt(np(1-p)).
func (w *World) sharesAreFair(deviations int) error {
	for i, m := range w.primaries() {
		held, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		r := w.cluster.shape.Slots(i)
		n, p := float64(len(w.data.values)), float64(r.To-r.From+1)/wire.Slots
		slack := float64(deviations) * math.Sqrt(n*p*(1-p))
		if err := w.check(m.name, math.Abs(float64(held)-n*p) <= slack, fmt.Sprintf("%d keys", held),
			fmt.Sprintf("%.0f keys, give or take %.0f", n*p, slack)); err != nil {
			return err
		}
	}
	return nil
}

// overSlots sends a node one command for every slot.
func (w *World) overSlots(m *member, command func(slot string) []string) ([]wireValue, error) {
	var commands [][]string
	for slot := range wire.Slots {
		commands = append(commands, command(itoa(slot)))
	}
	return w.client("first").pipeline(m, commands...)
}

func (w *World) slotCountsAddUp() error {
	return w.each("every node", func(m *member) error {
		held, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		values, err := w.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "COUNTKEYSINSLOT", slot} })
		if err != nil {
			return err
		}
		sum := int64(0)
		for _, v := range values {
			n, counts := v.Int()
			if !counts {
				return &failure{
					Node: m.name, Absent: missingCommandIn([]string{"CLUSTER", "COUNTKEYSINSLOT"}, v),
					Want: []string{"an integer in answer to CLUSTER COUNTKEYSINSLOT"}, Got: v.String(),
				}
			}
			sum += n
		}
		return w.checkEqual(m.name, fmt.Sprintf("%d keys over all slots", sum),
			fmt.Sprintf("%d keys over all slots", held))
	})
}

func (w *World) slotListsAddUp() error {
	var listed []string
	for _, m := range w.primaries() {
		values, err := w.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "GETKEYSINSLOT", slot, "1000"} })
		if err != nil {
			return err
		}
		for _, v := range values {
			keys, err := m.items(v, "CLUSTER", "GETKEYSINSLOT")
			if err != nil {
				return err
			}
			for _, item := range keys {
				listed = append(listed, item.Text)
			}
		}
	}
	slices.Sort(listed)
	return w.checkKeys(w.primaries()[0], listed, w.data.keys())
}

func (w *World) slotCountIs(key string, count int) error {
	v, err := w.view(w.cluster.members[0])
	if err != nil {
		return err
	}
	slot := wire.SlotOf(key)
	return w.gives("CLUSTER COUNTKEYSINSLOT "+itoa(slot), v.owner(slot), "integer "+itoa(count))
}
