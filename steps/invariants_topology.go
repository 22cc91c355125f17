package steps

import (
	"context"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
)

// nodesAgree heals the network and waits until the running nodes agree.
func (w *World) nodesAgree() error {
	if w.cluster.faults != nil {
		w.cluster.faults.Change((*faults.Rules).Heal)
	}
	return w.eventually(func() error { return w.cluster.disagreement(w.ctx) })
}

// disagreement returns a contradiction between the running nodes. It ignores nodes that do not answer.
func (c *cluster) disagreement(ctx context.Context) error {
	var views []*view
	for _, m := range c.running() {
		v, err := c.view(ctx, m)
		if err != nil {
			if verdictOf(err) == reports.Fail && !c.shape.Alone { // a single node has no other to disagree with
				return err
			}
			continue
		}
		views = append(views, v)
	}
	for _, v := range views {
		if err := v.contradiction(); err != nil {
			return err
		}
		if err := v.matchesNodesConf(); err != nil {
			return err
		}
	}
	return oneOwner(views)
}

// contradiction returns a contradiction within one node's view.
func (v *view) contradiction() error {
	epochs := map[uint64]string{}
	var owners [wire.Slots]uint16 // number of the line with the slot, from 1
	for i, l := range v.lines {
		name := v.c.nameOf(l.ID)
		if l.HasFlag("fail") && l.HasFlag("fail?") {
			return violated(v.of.name, "node %s says that %s has failed, and that it may be failing", v.of.name, name)
		}
		if l.PrimaryID == l.ID && l.HasFlag("myself") {
			return violated(v.of.name, "node %s says that it is a replica of itself", v.of.name)
		}
		if l.PrimaryID != "" && !v.lists(l.PrimaryID) {
			return violated(v.of.name, "node %s says that %s is a replica of %s, which it does not list", v.of.name, name,
				v.c.nameOf(l.PrimaryID))
		}
		for _, r := range l.Slots {
			for slot := r.From; slot <= r.To; slot++ {
				if other := owners[slot]; other != 0 {
					return violated(v.of.name, "slot %d has two owners: node %s says that %s and %s own it", slot,
						v.of.name, v.c.nameOf(v.lines[other-1].ID), name)
				}
				owners[slot] = uint16(i + 1)
			}
		}
		if l.HasFlag("master") && l.SlotCount() > 0 && !(v.c.noEpochs && l.ConfigEpoch == 0) {
			if other := epochs[l.ConfigEpoch]; other != "" {
				return violated(v.of.name, "%s and %s have the same config epoch %d on node %s", other, name,
					l.ConfigEpoch, v.of.name)
			}
			epochs[l.ConfigEpoch] = name
		}
	}
	return nil
}

// oneOwner compares the slot owners in the views of nodes that are connected to each other. Unassigned slots are
// ignored.
func oneOwner(views []*view) error {
	differ := func(a, b string) bool { return a != b && a != "" && b != "" }
	for i, v := range views {
		for _, other := range views[:i] {
			if !v.isConnectedTo(other) || !other.isConnectedTo(v) {
				continue
			}
			if slot, found := other.owners().firstWhere(v.owners(), differ); found {
				return violated("", "slot %d has two owners: node %s says %s, and node %s says %s", slot,
					other.of.name, other.owners().of(slot), v.of.name, v.owners().of(slot))
			}
		}
	}
	return nil
}
