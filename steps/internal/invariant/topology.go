package invariant

import (
	"context"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// nodesAgree heals the network and waits until the running nodes agree.
func nodesAgree(w *world.World) error {
	if w.Cluster.Faults != nil {
		w.Cluster.Faults.Change((*faults.Rules).Heal)
	}
	return w.Eventually(func() error { return disagreement(w.Ctx, w.Cluster) })
}

// disagreement returns a contradiction between the running nodes. It ignores nodes that do not answer.
func disagreement(ctx context.Context, c *cluster.Cluster) error {
	var views []*cluster.View
	for _, m := range c.Running() {
		v, err := c.View(ctx, m)
		if err != nil {
			if verdict.Of(err) == reports.Fail && !c.Shape.Alone { // a single node has no other to disagree with
				return err
			}
			continue
		}
		views = append(views, v)
	}
	for _, v := range views {
		if err := contradiction(v); err != nil {
			return err
		}
		if err := MatchesNodesConf(v); err != nil {
			return err
		}
	}
	return oneOwner(views)
}

// contradiction returns a contradiction within one node's view.
func contradiction(v *cluster.View) error {
	epochs := map[uint64]string{}
	var owners [wire.Slots]uint16 // number of the line with the slot, from 1
	for i, l := range v.Lines {
		name := v.Cluster.NameOf(l.ID)
		if l.HasFlag("fail") && l.HasFlag("fail?") {
			return verdict.Violated(v.Of.Name, "node %s says that %s has failed, and that it may be failing", v.Of.Name,
				name)
		}
		if l.PrimaryID == l.ID && l.HasFlag("myself") {
			return verdict.Violated(v.Of.Name, "node %s says that it is a replica of itself", v.Of.Name)
		}
		if l.PrimaryID != "" && !v.Lists(l.PrimaryID) {
			return verdict.Violated(v.Of.Name, "node %s says that %s is a replica of %s, which it does not list",
				v.Of.Name,
				name,
				v.Cluster.NameOf(l.PrimaryID))
		}
		for _, r := range l.Slots {
			for slot := r.From; slot <= r.To; slot++ {
				if other := owners[slot]; other != 0 {
					return verdict.Violated(v.Of.Name, "slot %d has two owners: node %s says that %s and %s own it",
						slot,
						v.Of.Name, v.Cluster.NameOf(v.Lines[other-1].ID), name)
				}
				owners[slot] = uint16(i + 1)
			}
		}
		hasEpoch := v.Cluster.Has(cluster.ConfigEpochs) && !(v.Cluster.NoEpochs && l.ConfigEpoch == 0)
		if l.HasFlag("master") && l.SlotCount() > 0 && hasEpoch {
			if other := epochs[l.ConfigEpoch]; other != "" {
				return verdict.Violated(v.Of.Name, "%s and %s have the same config epoch %d on node %s", other, name,
					l.ConfigEpoch, v.Of.Name)
			}
			epochs[l.ConfigEpoch] = name
		}
	}
	return nil
}

// oneOwner compares the slot owners in the views of nodes that are connected to each other. Unassigned slots are
// ignored.
func oneOwner(views []*cluster.View) error {
	differ := func(a, b string) bool { return a != b && a != "" && b != "" }
	for i, v := range views {
		for _, other := range views[:i] {
			if !v.IsConnectedTo(other) || !other.IsConnectedTo(v) {
				continue
			}
			if slot, found := other.Owners().FirstWhere(v.Owners(), differ); found {
				return verdict.Violated("", "slot %d has two owners: node %s says %s, and node %s says %s", slot,
					other.Of.Name, other.Owners().Of(slot), v.Of.Name, v.Owners().Of(slot))
			}
		}
	}
	return nil
}
