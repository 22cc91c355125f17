package rule

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Foresee returns steps that stand for what is left of an operation, so that a request can be refused before it begins.
// It leaves out those that only come after the cluster has changed, such as the restart of a primary.
func Foresee(seen *topology.Cluster, op *journal.Operation) (steps []Step) {
	add := func(node *topology.Member, command ...string) {
		if node != nil && !slices.Contains(op.Finished, node.ID) {
			steps = append(steps, Step{Node: node.ID, Commands: [][]string{command}})
		}
	}
	for _, move := range op.Moves {
		target := op.Target(seen, move)
		if target == nil {
			continue // the operation waits for one
		}
		step := Step{Node: target.ID, isForeseen: true}
		for slot := range move.Slots.Without(op.Done).All() {
			number := strconv.Itoa(slot)
			command := []string{"CLUSTER", "MIGRATION", "IMPORT", number, number}
			if op.Kind == journal.Assign {
				command = []string{"CLUSTER", "ADDSLOTS", number}
			} else if op.Hold {
				command = []string{"CLUSTER", "SETSLOT", number, "IMPORTING"}
			}
			step.Commands = append(step.Commands, command)
		}
		steps = append(steps, step)
	}
	var some *topology.Member // that answers
	for i := range seen.Nodes {
		if node := &seen.Nodes[i]; node.Answers && node.ID != op.Node {
			some = node
			if op.Kind == journal.Rolling && len(op.Config) == 0 && node.Slots.Empty() {
				add(node, "SHUTDOWN")
			}
			for _, name := range slices.Sorted(maps.Keys(op.Config)) {
				add(node, "CONFIG", "SET", name, op.Config[name])
			}
		}
	}
	replicate := []string{"CLUSTER", "REPLICATE", seen.Shard(op.ReplicaOf)[0]}
	switch subject := seen.Node(op.Node); {
	case op.Kind == journal.AddNode && op.ReplicaOf != "" && subject == nil:
		steps = append(steps, Step{Node: op.Address, Commands: [][]string{replicate}})
	case op.Kind == journal.AddNode, op.Kind == journal.Rolling:
		add(some, "CONFIG", "SET") // for the members
	case op.Kind == journal.Failover:
		add(subject, "CLUSTER", "FAILOVER", strings.ToUpper(op.Mode))
	case op.Kind == journal.Replicate:
		add(subject, replicate...)
	case op.Kind == journal.Remove && subject != nil && op.Slots().Without(op.Done).Empty():
		for _, node := range append(seen.Replicas(subject.ID), subject) {
			if node.Answers {
				add(node, "CLUSTER", "RESET")
			}
		}
		add(some, "CLUSTER", "FORGET", subject.ID)
	}
	return steps
}
