package work

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// form creates a cluster from nodes that have not met: config epochs and slots first, then CLUSTER MEET, then replicas.
func (w *worker) form() (done bool, err error) {
	if w.halted() {
		return false, nil
	}
	first := w.op.Members[0]
	for i, member := range w.op.Members {
		commands := [][]string{}
		if member.ReplicaOf == "" {
			commands = append([][]string{{"CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i + 1)}},
				forEach(member.Slots, "CLUSTER", "ADDSLOTS")...)
		}
		if member.ID != first.ID {
			host, port := splitAddress(first.Address)
			commands = append(commands, []string{"CLUSTER", "MEET", host, port, first.Bus})
		}
		// A retry gets errors for epochs and slots that are set already. The result is checked below.
		if w.op.Done.Empty() {
			if _, err := w.ask(member.Address, member.Address, commands...); err != nil {
				return false, err
			}
		}
	}
	seen, err := w.look()
	if err != nil {
		return false, err
	}
	for _, member := range w.op.Members {
		node := seen.Node(member.ID)
		if node == nil {
			return false, fmt.Errorf("the nodes do not know %s yet", member.Address)
		}
		if err := checkKnownByAll(seen, member.ID); err != nil {
			return false, err
		}
		if left := member.Slots.Without(seen.SlotsOf(member.ID)); !left.Empty() {
			return false, fmt.Errorf("%s does not own slots %s yet", member.Address, left)
		}
	}
	if w.op.Done.Empty() {
		for _, member := range w.op.Members {
			if member.ReplicaOf == "" {
				moved := &journal.Moved{Slots: member.Slots, To: member.ID}
				if err := w.record(journal.Entry{Progress: &journal.Progress{Moved: moved}}); err != nil {
					return false, err
				}
			}
		}
	}
	all := true
	for _, member := range w.op.Members {
		if member.ReplicaOf != "" {
			linked, err := w.replicate(seen, seen.Node(member.ID), member.ReplicaOf)
			if err != nil && w.stopped {
				return false, err
			}
			all = all && linked
		}
	}
	if !all {
		return false, fmt.Errorf("some replicas are still synchronizing with their primaries")
	}
	if err := agreed(seen, w.op.Slots()); err != nil {
		return false, err
	}
	for _, member := range w.op.Members {
		if ok, err := w.serves(seen.Node(member.ID)); !ok { // new primaries take a moment
			return false, cmp.Or(err, fmt.Errorf("%s does not serve clients yet", member.Address))
		}
	}
	return true, nil
}
