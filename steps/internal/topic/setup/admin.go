package setup

import (
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) administrationActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` meets node `+step.Node, t.meets),
		step.Define(`node `+step.Node+` is told to replicate node `+step.Node+` as soon as it knows it`,
			t.replicatesAtOnce),
		step.Define(`node `+step.Node+` joins the cluster`, t.Join),
		step.Define(`node `+step.Node+` is promoted`, t.Promote),
		step.Define(`node `+step.Node+` is given slots (\d+)-(\d+)`, t.addSlots),
		step.Define(`node `+step.Node+` is given the (even|odd) slots`, t.addEverySecondSlot),
		step.Define(`the other nodes forget node `+step.Node, t.othersForget),
		step.Define(`every node is told to delete slot (\d+)`,
			func(slot int) error { return t.everyNodeDeletes(slot, slot) }),
		step.Define(`every node is told to delete slots (\d+)-(\d+)`, t.everyNodeDeletes),
	}
}

func (t *topic) meets(name, other string) error {
	members, err := t.Nodes(name + ", " + other)
	if err != nil {
		return err
	}
	if t.Auditor != nil {
		t.Auditor.BeforeFault("meet", []string{name})
	}
	return t.NoAnswer(members[0], members[0].ExpectOK(t.Ctx, members[1].MeetArgs()...))
}

// replicatesAtOnce repeats CLUSTER REPLICATE while the node refuses it. A kill may take the place of the reply.
func (t *topic) replicatesAtOnce(name, primary string) error {
	members, err := t.Nodes(name + ", " + primary)
	if err != nil {
		return err
	}
	return t.PollQuickly(world.JoinTimeouts*t.NodeTimeout, func() error {
		reply, _ := members[0].Ask(t.Ctx, "CLUSTER", "REPLICATE", members[1].ID)
		return t.Check(name, !reply.IsError(), reply.String(),
			"a node that accepts CLUSTER REPLICATE after CLUSTER MEET")
	})
}

func (t *topic) addSlots(name string, from, to int) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	return t.NoAnswer(m, m.ExpectOK(t.Ctx, append([]string{"CLUSTER", "ADDSLOTS"}, cluster.SlotArgs(from, to)...)...))
}

// addEverySecondSlot gives a node the longest possible list of slot ranges.
func (t *topic) addEverySecondSlot(name, which string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	args := []string{"CLUSTER", "ADDSLOTS"}
	for slot := range wire.Slots {
		if (slot%2 == 0) == (which == "even") {
			args = append(args, strconv.Itoa(slot))
		}
	}
	return t.NoAnswer(m, m.ExpectOK(t.Ctx, args...))
}

func (t *topic) othersForget(name string) error {
	forgotten, err := t.Node(name)
	if err != nil {
		return err
	}
	return t.Each("every node", func(m *cluster.Member) error {
		if m == forgotten {
			return nil
		}
		return t.NoAnswer(m, m.ExpectOK(t.Ctx, "CLUSTER", "FORGET", forgotten.ID))
	})
}

// everyNodeDeletes sends DELSLOTS to all nodes, the owner first: while it owns the slots, it announces them to the
// others.
func (t *topic) everyNodeDeletes(from, to int) error {
	return t.Each("every node", func(m *cluster.Member) error {
		return t.NoAnswer(m,
			m.ExpectOK(t.Ctx, append([]string{"CLUSTER", "DELSLOTS"}, cluster.SlotArgs(from, to)...)...))
	})
}
