package work

import (
	"fmt"
	"maps"
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file tells the user of what can cost keys during a migration, and no controller can prevent.

// noteLosses looks for nodes that have restarted or were replaced since keys began to move between them.
func (w *worker) noteLosses(seen *topology.Cluster, lanes []*lane) error {
	for _, move := range w.op.Moves {
		if _, begun := w.op.Runs[move.To]; begun && w.op.Target(seen, move).ID != move.To {
			if err := w.warn("the target %s has failed over: unless that was planned, the keys of slots %s that it had "+
				"not yet sent to its replica are lost", seen.Name(move.To), move.Slots); err != nil {
				return err
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(w.op.Runs)) {
		node := seen.Node(id)
		if node == nil || !node.Answers || !node.IsPrimary() || node.Stats.Run == w.op.Runs[id] {
			continue
		}
		note := journal.Note{Run: &journal.Run{Node: id, Run: node.Stats.Run}, Alarm: !node.Stats.AppendOnly,
			Warning: node.Address + " has restarted during the migration: keys that its append-only file lacked are lost"}
		if note.Alarm {
			note.Warning = node.Address + " has restarted during the migration without an append-only file: it has " +
				"lost all changes since its last snapshot, those of the migration too"
		}
		if err := w.record(journal.Entry{Note: &note}); err != nil {
			return err
		}
	}
	for _, lane := range lanes {
		for _, node := range []*topology.Member{lane.from, lane.to} {
			if node == nil {
				continue
			} else if _, known := w.op.Runs[node.ID]; known {
				continue
			}
			if err := w.note(journal.Note{Run: &journal.Run{Node: node.ID, Run: node.Stats.Run}}); err != nil {
				return err
			}
		}
	}
	return nil
}

// noteUnguarded warns of slots for which the source did not redirect clients, if the target had keys of them.
func (w *worker) noteUnguarded(source, target *topology.Member, slots topology.Slots) error {
	_, used, err := w.countKeys(target, slots)
	if err != nil || used.Empty() {
		return err
	}
	return w.warn("for a moment, %s did not know that keys of slots %s had moved to %s, as after a failover: clients "+
		"could neither read nor delete those", source.Address, used, target.Address)
}

// noteEvictions says if the target has evicted keys since the lane began, as writes of clients can make it.
func (w *worker) noteEvictions(l *lane) error {
	if l.to.Stats.MaxMemory == 0 && l.maxMemory == 0 {
		return nil
	}
	replies, err := w.sendCommands(l.to, []string{"INFO", "stats"})
	if err != nil {
		return err
	}
	if evicted := topology.ParseStats(replies[0].Text).Evicted - l.to.Stats.Evicted; evicted > 0 {
		return w.note(journal.Note{Alarm: !w.op.Force, Warning: fmt.Sprintf(
			"%s has evicted %d keys while it received slots from %s", l.to.Address, evicted, l.from.Address)})
	}
	return nil
}
