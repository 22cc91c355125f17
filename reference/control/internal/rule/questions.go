package rule

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Questions are what the caller has to find out for some steps, in addition to a view.
type Questions struct {
	Counts   map[string]topology.Slots // for View.Counts: the slots of each node's shard
	Settings []string                  // for View.Settings: ids
}

// Count is how many keys a node has in its shard's slots, and in others.
type Count struct{ Inside, Outside int64 }

// Ask returns the questions for some steps.
func Ask(view *View, intent Intent, steps ...Step) Questions {
	q := Questions{Counts: map[string]topology.Slots{}}
	for _, step := range steps {
		for _, change := range changesOf(step.Commands) {
			if node := view.Node(step.Node); change.effect == promotes && node != nil && node.Primary != "" {
				q.Settings = append(q.Settings, node.ID, node.Primary)
			}
			if change.target(step.Node) != "" {
				q.addEmptied(view, intent, step, change)
			}
		}
	}
	if slices.ContainsFunc(steps, func(step Step) bool { return IsGrave(step.Commands) }) {
		for i := range view.Nodes {
			if node := &view.Nodes[i]; !node.IsPrimary() && !node.Stats.LinkUp && node.Stats.Keys > 0 {
				q.Counts[node.ID] = view.shardSlots(node)
			}
		}
	}
	q.Settings = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(q.Settings))),
		func(id string) bool { return view.Views[id] == nil })
	return q
}

// addEmptied asks about the sources that lose their last slot. A claim must not be delayed without need.
func (q *Questions) addEmptied(view *View, intent Intent, step Step, change change) {
	for _, source := range view.sources(step, change) {
		if !view.isEmptied(source, intent, step, change) {
			continue
		}
		if step.Source == nil {
			q.Counts[source.ID] = source.Slots
		}
		if step.Source == nil || source.Stats.Keys > 0 || !view.imported(source).Empty() {
			q.Settings = append(q.Settings, source.ID)
		}
	}
}
