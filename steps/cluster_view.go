package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// view is one node's CLUSTER NODES, with the scenario's names for nodes.
type view struct {
	of    *member
	c     *cluster
	lines []wire.NodeLine

	slotOwners *slotMap // cache of owners
}

// view asks a node for CLUSTER NODES.
func (c *cluster) view(ctx context.Context, m *member) (*view, error) {
	text, err := m.askText(ctx, "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	lines, err := wire.ParseNodes(text)
	if err != nil {
		return nil, &failure{Node: m.name, Want: []string{"lines of the form CLUSTER NODES has"},
			Got: fmt.Sprintf("%q: %v", text, err)}
	}
	for _, l := range lines {
		if l.HasFlag("myself") && m.id == "" {
			m.id = l.ID // the server has no CLUSTER MYID
		}
	}
	v := &view{of: m, c: c, lines: lines}
	m.epochs.noteNodes(v)
	return v, nil
}

// line returns the line about a node.
func (v *view) line(name string) (wire.NodeLine, bool) {
	for _, l := range v.lines {
		if v.c.nameOf(l.ID) == name {
			return l, true
		}
	}
	return wire.NodeLine{}, false
}

// names returns the listed nodes, sorted.
func (v *view) names() []string {
	var names []string
	for _, l := range v.lines {
		names = append(names, v.c.nameOf(l.ID))
	}
	slices.Sort(names)
	return names
}

// owner returns the owner of a slot: "nobody", or "A and B" if several claim it.
func (v *view) owner(slot int) string {
	var owners []string
	for _, l := range v.lines {
		if l.Owns(slot) {
			owners = append(owners, v.c.nameOf(l.ID))
		}
	}
	if len(owners) == 0 {
		return "nobody"
	}
	return strings.Join(owners, " and ")
}

// slotsOf returns a node's slots as features write them: "0-1000 and 5461-10922".
func (v *view) slotsOf(name string) string {
	l, _ := v.line(name)
	var ranges []string
	for _, r := range l.Slots {
		ranges = append(ranges, r.String())
	}
	return strings.Join(ranges, " and ")
}

// role returns "primary", "replica of A", or "unknown" if the node is not listed.
func (v *view) role(name string) string {
	l, listed := v.line(name)
	switch {
	case !listed:
		return "unknown"
	case l.HasFlag("slave"):
		return "replica of " + v.c.nameOf(l.PrimaryID)
	case l.HasFlag("master"):
		return "primary"
	}
	return "neither primary nor replica"
}

// state returns "connected", "disconnected", "fail?", "fail", "handshake", "noaddr", or "unknown" if the node is not
// listed.
func (v *view) state(name string) string {
	l, listed := v.line(name)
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

// openSlots returns each open slot as "866 migrating to B" or "866 importing from A".
func (v *view) openSlots() []string {
	var all []string
	for _, l := range v.lines {
		for _, o := range l.Open {
			direction := "importing from"
			if o.Migrating {
				direction = "migrating to"
			}
			all = append(all, fmt.Sprintf("%d %s %s", o.Slot, direction, v.c.nameOf(o.Node)))
		}
	}
	return all
}

// configuration returns what all nodes must agree on: ids, addresses, roles and slots.
func (v *view) configuration() string {
	var lines []string
	for _, l := range v.lines {
		name := v.c.nameOf(l.ID)
		lines = append(lines, fmt.Sprintf("%s %s %s: %s, slots %s", name, l.ID, l.Addr, v.role(name), v.slotsOf(name)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// epochs returns the config epochs of the primaries with slots.
func (v *view) epochs() string {
	var lines []string
	for _, l := range v.lines {
		if l.HasFlag("master") && l.SlotCount() > 0 {
			lines = append(lines, fmt.Sprintf("\n%s has config epoch %d", v.c.nameOf(l.ID), l.ConfigEpoch))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// problem says why the view is not that of a healthy cluster, or returns "".
func (v *view) problem() string {
	if len(v.lines) != len(v.c.members) {
		return fmt.Sprintf("%s lists %s", v.of.name, strings.Join(v.names(), ", "))
	}
	for _, m := range v.c.members {
		if state := v.state(m.name); state != "connected" {
			return fmt.Sprintf("%s sees %s as %s", v.of.name, m.name, state)
		}
	}
	if open := v.openSlots(); len(open) > 0 {
		return fmt.Sprintf("%s has slot %s", v.of.name, strings.Join(open, ", "))
	}
	return ""
}

// own returns the node's own line. Its id may have changed.
func (v *view) own() wire.NodeLine {
	i := slices.IndexFunc(v.lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") })
	if i < 0 {
		return wire.NodeLine{}
	}
	return v.lines[i]
}

// owners returns the owner of each slot, or "".
func (v *view) owners() *slotMap {
	if v.slotOwners != nil {
		return v.slotOwners
	}
	v.slotOwners = new(slotMap)
	for _, l := range v.lines {
		name := v.c.nameOf(l.ID)
		for _, r := range l.Slots {
			v.slotOwners.set(r, name)
		}
	}
	return v.slotOwners
}

// lists reports whether the view has a line for an id.
func (v *view) lists(id string) bool {
	return slices.ContainsFunc(v.lines, func(l wire.NodeLine) bool { return l.ID == id })
}

// isConnectedTo reports whether this view lists the other's node as connected.
func (v *view) isConnectedTo(other *view) bool { return v.state(other.of.name) == "connected" }
