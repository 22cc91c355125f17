package work

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// roll restarts or reconfigures one node at a time: replicas first, and each primary after a failover.
func (w *worker) roll() (done bool, err error) {
	seen, err := w.look()
	if err != nil || w.halted() {
		return false, err
	}
	if stopping := w.op.Stopping; stopping != nil {
		if node := seen.Node(stopping.Node); node == nil { // it was removed meanwhile
			return false, w.record(journal.Entry{Progress: &journal.Progress{Finished: stopping.Node}})
		} else if node.Address == "" {
			return false, needsUser{fmt.Errorf("node %s has restarted with a new id, without its nodes.conf", node.ID),
				"make sure that all nodes keep their files, add the new node, remove the old id, and resume the operation"}
		}
	}
	if !seen.Agree() {
		return false, fmt.Errorf("the nodes do not agree: %s", seen.Disagree[0])
	}
	node := w.next(seen)
	if node == nil {
		return true, w.noteLeftOut(seen)
	}
	if rule.IsLoading(node) {
		return false, w.synchronizing(seen, node)
	}
	if !node.Answers {
		return false, fmt.Errorf("%s does not answer: start it again, unless a service manager does", node.Address)
	}
	if len(w.op.Config) > 0 {
		return false, w.configure(node)
	}
	return false, w.restart(seen, node)
}

// configure sets the options on a node, and has it write them to its configuration file.
func (w *worker) configure(node *topology.Member) error {
	// Some options only fit together, such as a certificate and its key. Before Redis 7, a command takes one.
	commands := [][]string{}
	for _, name := range slices.Sorted(maps.Keys(w.op.Config)) {
		if len(commands) == 0 || rule.Release(node.Stats.Version) < 700 {
			commands = append(commands, []string{"CONFIG", "SET"})
		}
		last := &commands[len(commands)-1]
		*last = append(*last, name, w.op.Config[name])
	}
	if _, err := w.send(node, &Step{Commands: commands}); err != nil {
		return err
	}
	for name := range w.op.Config {
		if strings.EqualFold(name, "appendonly") {
			if err := w.checkAppendOnly(node); err != nil {
				return err
			}
		}
	}
	if !w.op.Temporary {
		replies, err := w.ask(node.ID, node.Address, []string{"CONFIG", "REWRITE"})
		if err == nil && replies[0].Err != "" {
			err = w.warn("%s loses the change at its next restart, since it refuses CONFIG REWRITE: %s", node.Address,
				replies[0].Err)
		}
		if err != nil {
			return err
		}
	}
	return w.record(journal.Entry{Progress: &journal.Progress{Finished: node.ID}})
}

// noteLeftOut names the failed nodes, which a rolling change does not wait for.
func (w *worker) noteLeftOut(seen *topology.Cluster) error {
	for i := range seen.Nodes {
		if id := seen.Nodes[i].ID; !slices.Contains(w.op.Finished, id) {
			if err := w.warn("%s has failed, and was left out", seen.Name(id)); err != nil {
				return err
			}
		}
	}
	return nil
}

// next returns the node that is being restarted, else a replica, else a primary.
func (w *worker) next(seen *topology.Cluster) *topology.Member {
	if w.op.Stopping != nil {
		return seen.Node(w.op.Stopping.Node)
	}
	var primary *topology.Member
	for i := range seen.Nodes {
		node := &seen.Nodes[i]
		if slices.Contains(w.op.Finished, node.ID) || node.Failed() && !node.Answers || node.Address == "" {
			continue
		}
		if !node.IsPrimary() {
			return node
		}
		if primary == nil {
			primary = node
		}
	}
	return primary
}

// restart shuts a node down; a supervisor such as systemd starts it again. The run id is recorded before, so that the
// restarted process is not shut down as well.
func (w *worker) restart(seen *topology.Cluster, node *topology.Member) error {
	stopping := w.op.Stopping
	if stopping != nil && stopping.Run != node.Stats.Run {
		if !node.IsPrimary() && !node.Stats.LinkUp {
			return w.synchronizing(seen, node)
		}
		if err := cmp.Or(w.checkRestarted(node, stopping.Settings), w.checkAppendOnly(node)); err != nil {
			return err
		}
		return w.record(journal.Entry{Progress: &journal.Progress{Finished: node.ID}})
	}
	if slots := seen.SlotsOf(node.ID); !slots.Empty() {
		successor := successorOf(seen, node)
		if successor == nil {
			return fmt.Errorf("%s has slots but no replica that can take over", node.Address)
		}
		_, err := w.takeOver(successor.ID, node.ID, "")
		return err
	}
	if stopping == nil {
		settings, _, err := w.settingsOf(node)
		if err != nil {
			return err
		}
		if err := w.record(journal.Entry{Progress: &journal.Progress{Stopping: &journal.Run{Node: node.ID,
			Run: node.Stats.Run, Settings: &settings.Settings}}}); err != nil {
			return err
		}
	}
	// No reply means that the server has shut down.
	replies, err := w.ask(node.ID, node.Address, []string{"SHUTDOWN"})
	if err == nil && replies[0].Err != "" {
		return &refusal{node: node.Address, command: []string{"SHUTDOWN"}, reply: replies[0].Err}
	}
	if w.stopped || errors.As(err, new(rule.Refusal)) {
		return err
	}
	return fmt.Errorf("%s was stopped: start it again, unless a service manager does", node.Address)
}

// successorOf returns the linked replica that is most like its primary, and of those the one with the highest offset.
func successorOf(seen *topology.Cluster, primary *topology.Member) *topology.Member {
	linked := slices.DeleteFunc(seen.Replicas(primary.ID), func(m *topology.Member) bool { return !m.Stats.LinkUp })
	if len(linked) == 0 {
		return nil
	}
	alike := slices.DeleteFunc(slices.Clone(linked), func(m *topology.Member) bool {
		return m.Stats.MaxMemory != primary.Stats.MaxMemory || m.Stats.AppendOnly != primary.Stats.AppendOnly
	})
	if len(alike) > 0 {
		linked = alike
	}
	return slices.MaxFunc(linked,
		func(a, b *topology.Member) int { return cmp.Compare(a.Stats.Offset, b.Stats.Offset) })
}
