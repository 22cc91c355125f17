package steps

import "github.com/clusterspec/clusterspec/compose/wire"

func (w *World) administrationActions() []sentence {
	return []sentence{
		{`node ` + one + ` meets node ` + one, w.meets},
		{`node ` + one + ` is given slots (\d+)-(\d+)`, w.addSlots},
		{`node ` + one + ` is given the (even|odd) slots`, w.addEverySecondSlot},
		{`the other nodes forget node ` + one, w.othersForget},
		{`every node is told to delete slot (\d+)`, func(slot int) error { return w.everyNodeDeletes(slot, slot) }},
		{`every node is told to delete slots (\d+)-(\d+)`, w.everyNodeDeletes},
	}
}

func (w *World) meets(name, other string) error {
	members, err := w.nodes(name + ", " + other)
	if err != nil {
		return err
	}
	return w.noAnswer(members[0], members[0].expectOK(w.ctx, members[1].meetArgs()...))
}

func (w *World) addSlots(name string, from, to int) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	return w.noAnswer(m, m.expectOK(w.ctx, append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(from, to)...)...))
}

// addEverySecondSlot gives a node the longest possible list of slot ranges.
func (w *World) addEverySecondSlot(name, which string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	args := []string{"CLUSTER", "ADDSLOTS"}
	for slot := range wire.Slots {
		if (slot%2 == 0) == (which == "even") {
			args = append(args, itoa(slot))
		}
	}
	return w.noAnswer(m, m.expectOK(w.ctx, args...))
}

func (w *World) othersForget(name string) error {
	forgotten, err := w.node(name)
	if err != nil {
		return err
	}
	return w.each("every node", func(m *member) error {
		if m == forgotten {
			return nil
		}
		return w.noAnswer(m, m.expectOK(w.ctx, "CLUSTER", "FORGET", forgotten.id))
	})
}

// everyNodeDeletes sends DELSLOTS to all nodes, the owner first: while it owns the slots, it announces them to the
// others.
func (w *World) everyNodeDeletes(from, to int) error {
	return w.each("every node", func(m *member) error {
		return w.noAnswer(m, m.expectOK(w.ctx, append([]string{"CLUSTER", "DELSLOTS"}, slotArgs(from, to)...)...))
	})
}
