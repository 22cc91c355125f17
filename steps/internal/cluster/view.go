package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// View is one node's CLUSTER NODES, with the scenario's names for nodes.
type View struct {
	Of      *Member
	Cluster *Cluster
	Lines   []wire.NodeLine

	slotOwners *SlotMap // cache of owners
}

// View asks a node for CLUSTER NODES.
func (c *Cluster) View(ctx context.Context, m *Member) (*View, error) {
	text, err := m.AskText(ctx, "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	lines, err := c.Reading().Nodes(text)
	if err != nil {
		return nil, &verdict.Failure{Node: m.Name, Want: []string{"lines of the form CLUSTER NODES has"},
			Got: fmt.Sprintf("%q: %v", text, err)}
	}
	for _, l := range lines {
		if l.HasFlag("myself") && m.ID == "" {
			m.ID = l.ID // the server has no CLUSTER MYID
		}
	}
	v := &View{Of: m, Cluster: c, Lines: lines}
	m.Epochs.noteNodes(v)
	return v, nil
}

// Line returns the line about a node.
func (v *View) Line(name string) (wire.NodeLine, bool) {
	for _, l := range v.Lines {
		if v.Cluster.NameOf(l.ID) == name {
			return l, true
		}
	}
	return wire.NodeLine{}, false
}

// Names returns the listed nodes, sorted.
func (v *View) Names() []string {
	var names []string
	for _, l := range v.Lines {
		names = append(names, v.Cluster.NameOf(l.ID))
	}
	slices.Sort(names)
	return names
}

// Owner returns the owner of a slot: "nobody", or "A and B" if several claim it.
func (v *View) Owner(slot int) string {
	var owners []string
	for _, l := range v.Lines {
		if l.Owns(slot) {
			owners = append(owners, v.Cluster.NameOf(l.ID))
		}
	}
	if len(owners) == 0 {
		return "nobody"
	}
	return strings.Join(owners, " and ")
}

// SlotsOf returns a node's slots as features write them: "0-1000 and 5461-10922".
func (v *View) SlotsOf(name string) string {
	l, _ := v.Line(name)
	var ranges []string
	for _, r := range l.Slots {
		ranges = append(ranges, r.String())
	}
	return strings.Join(ranges, " and ")
}

// Role returns "primary", "replica of A", or "unknown" if the node is not listed.
func (v *View) Role(name string) string {
	l, listed := v.Line(name)
	switch {
	case !listed:
		return "unknown"
	case l.HasFlag("slave"):
		return "replica of " + v.Cluster.NameOf(l.PrimaryID)
	case l.HasFlag("master"):
		return "primary"
	}
	return "neither primary nor replica"
}

// State returns "connected", "disconnected", "fail?", "fail", "handshake", "noaddr", or "unknown" if the node is not
// listed.
func (v *View) State(name string) string {
	l, listed := v.Line(name)
	if !listed {
		return "unknown"
	}
	for _, flag := range []string{"fail", "fail?", "handshake", "noaddr"} {
		if l.HasFlag(flag) {
			return flag
		}
	}
	if !l.Connected {
		return "disconnected"
	}
	return "connected"
}

// OpenSlots returns each open slot as "866 migrating to B" or "866 importing from A".
func (v *View) OpenSlots() []string {
	var all []string
	for _, l := range v.Lines {
		for _, o := range l.Open {
			direction := "importing from"
			if o.Migrating {
				direction = "migrating to"
			}
			all = append(all, fmt.Sprintf("%d %s %s", o.Slot, direction, v.Cluster.NameOf(o.Node)))
		}
	}
	return all
}

// Configuration returns what all nodes must agree on: ids, addresses, roles and slots.
func (v *View) Configuration() string {
	var lines []string
	for _, l := range v.Lines {
		name := v.Cluster.NameOf(l.ID)
		lines = append(lines, fmt.Sprintf("%s %s %s: %s, slots %s", name, l.ID, l.Addr, v.Role(name), v.SlotsOf(name)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// epochs returns the config epochs of the primaries with slots.
func (v *View) epochs() string {
	var lines []string
	for _, l := range v.Lines {
		if l.HasFlag("master") && l.SlotCount() > 0 {
			lines = append(lines, fmt.Sprintf("\n%s has config epoch %d", v.Cluster.NameOf(l.ID), l.ConfigEpoch))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// problem says why the view is not that of a healthy cluster, or returns "".
func (v *View) problem() string {
	if len(v.Lines) != len(v.Cluster.Members) {
		return fmt.Sprintf("%s lists %s", v.Of.Name, strings.Join(v.Names(), ", "))
	}
	for _, m := range v.Cluster.Members {
		if state := v.State(m.Name); state != "connected" {
			return fmt.Sprintf("%s sees %s as %s", v.Of.Name, m.Name, state)
		}
	}
	if open := v.OpenSlots(); len(open) > 0 {
		return fmt.Sprintf("%s has slot %s", v.Of.Name, strings.Join(open, ", "))
	}
	return ""
}

// Own returns the node's own line. Its id may have changed.
func (v *View) Own() wire.NodeLine {
	i := slices.IndexFunc(v.Lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") })
	if i < 0 {
		return wire.NodeLine{}
	}
	return v.Lines[i]
}

// Owners returns the owner of each slot, or "".
func (v *View) Owners() *SlotMap {
	if v.slotOwners != nil {
		return v.slotOwners
	}
	v.slotOwners = new(SlotMap)
	for _, l := range v.Lines {
		name := v.Cluster.NameOf(l.ID)
		for _, r := range l.Slots {
			v.slotOwners.Set(r, name)
		}
	}
	return v.slotOwners
}

// Lists reports whether the view has a line for an id.
func (v *View) Lists(id string) bool {
	return slices.ContainsFunc(v.Lines, func(l wire.NodeLine) bool { return l.ID == id })
}

// IsConnectedTo reports whether this view lists the other's node as connected.
func (v *View) IsConnectedTo(other *View) bool { return v.State(other.Of.Name) == "connected" }
