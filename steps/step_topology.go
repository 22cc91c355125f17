package steps

import (
	"fmt"
	"regexp"
	"strings"
)

func (w *World) topologyStatements() []sentence {
	return []sentence{
		{who + ` reports? cluster_state "(\w+)"`, w.reportState},
		{who + ` lists? nodes? ` + list + ` as connected(?: and none as failed)?`, w.listAsConnected},
		{who + ` marks? nodes? ` + list + ` as "(fail\??)"`, w.markAs},
		{who + ` (?:do|does) not suspect (?:node|puppet) ` + one, w.doNotSuspect},
		{who + ` knows? only itself`, w.knowsOnlyItself},
		{who + ` lists? only nodes ` + list, w.listOnly},
		{who + ` (?:do|does) not list node ` + one, w.doNotList},
		{who + ` names? ` + one + ` as the owner of slot (\d+)`, w.nameOwner},
		{who + ` assigns? slots (.+)`, w.assignSlots},
		{who + ` counts? (\d+) slots of (.+)`, w.countSlots},
		{`every node gives the same ids, addresses, roles and slots in CLUSTER NODES`, w.allAgree},
		{`every running node describes the others as they describe themselves`, w.describeEachOther},
		{`CLUSTER NODES on node ` + one + ` shows slot (\d+) (migrating to|importing from) ` + one, w.showsOpenSlot},
		{`CLUSTER NODES on node ` + one + ` shows no open slot`, w.showsNoOpenSlot},
		{`no primary has an open slot`, w.noPrimaryHasOpenSlot},
		{`no node has an open slot`, func() error { return w.eachView("every running node", w.noOpenSlot) }},
	}
}

func (w *World) reportState(subject, state string) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, "CLUSTER", "INFO")
		if err != nil {
			return w.noAnswer(m, err)
		}
		return w.checkEqual(m.name, "cluster_state "+info["cluster_state"], "cluster_state "+state)
	})
}

func (w *World) listAsConnected(subject, names string) error {
	return w.eachView(subject, func(v *view) error { return w.checkStates(v, names, "connected") })
}

func (w *World) markAs(subject, names, state string) error {
	return w.eachView(subject, func(v *view) error { return w.checkStates(v, names, state) })
}

// doNotSuspect allows a link to be down, since that alone is not a suspicion.
func (w *World) doNotSuspect(subject, name string) error {
	return w.eachView(subject, func(v *view) error {
		state := v.state(name)
		return w.check(v.of.name, state != "fail" && state != "fail?" && state != "unknown", name+" is "+state,
			name+" is neither fail? nor fail")
	})
}

func (w *World) checkStates(v *view, names, state string) error {
	for _, name := range strings.Split(names, ", ") {
		if err := w.checkEqual(v.of.name, name+" is "+v.state(name), name+" is "+state); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) knowsOnlyItself(subject string) error {
	return w.eachView(subject, func(v *view) error {
		return w.checkEqual(v.of.name, "it lists "+strings.Join(v.names(), ", "), "it lists "+v.of.name)
	})
}

func (w *World) listOnly(subject, names string) error {
	return w.eachView(subject, func(v *view) error {
		return w.checkEqual(v.of.name, "it lists "+strings.Join(v.names(), ", "), "it lists "+names)
	})
}

func (w *World) doNotList(subject, name string) error {
	return w.eachView(subject, func(v *view) error {
		return w.check(v.of.name, v.state(name) == "unknown", name+" is "+v.state(name), name+" is not listed")
	})
}

func (w *World) nameOwner(subject, owner string, slot int) error {
	return w.eachView(subject, func(v *view) error {
		return w.checkEqual(v.of.name, fmt.Sprintf("slot %d is owned by %s", slot, v.owner(slot)),
			fmt.Sprintf("slot %d is owned by %s", slot, owner))
	})
}

// assignment matches one part of "0-1000 and 2000 to A, 5461-10922 to B".
var assignment = regexp.MustCompile(`^([\d\- and]+) to ([A-Z]\d?)$`)

func (w *World) assignSlots(subject, assignments string) error {
	return w.eachView(subject, func(v *view) error {
		for _, part := range strings.Split(assignments, ", ") {
			m := assignment.FindStringSubmatch(part)
			if m == nil {
				return invalidStep("%q is not of the form 0-1000 to A", part)
			}
			if err := w.checkEqual(v.of.name, m[2]+" owns "+v.slotsOf(m[2]), m[2]+" owns "+m[1]); err != nil {
				return err
			}
		}
		return nil
	})
}

// countSlots parses "5461 slots of A, 5462 of B".
func (w *World) countSlots(subject string, first int, rest string) error {
	return w.eachView(subject, func(v *view) error {
		for _, part := range strings.Split(itoa(first)+" of "+rest, ", ") {
			count, name, found := strings.Cut(part, " of ")
			if !found {
				return invalidStep("%q is not of the form 5461 of A", part)
			}
			l, _ := v.line(name)
			if err := w.checkEqual(v.of.name, fmt.Sprintf("%d slots of %s", l.SlotCount(), name),
				count+" slots of "+name); err != nil {
				return err
			}
		}
		return nil
	})
}

func (w *World) allAgree() error {
	first, before := "", ""
	return w.eachView("every running node", func(v *view) error {
		if first == "" {
			first, before = v.of.name, v.configuration()
		}
		return w.check(v.of.name, v.configuration() == before, v.configuration(), "what node "+first+" says:\n"+before)
	})
}

// showsOpenSlot checks that one line, that of the node itself, shows an open slot.
func (w *World) showsOpenSlot(name string, slot int, direction, other string) error {
	return w.eachView("node "+name, func(v *view) error {
		want, lines := fmt.Sprintf("%d %s %s", slot, direction, other), 0
		for _, open := range v.openSlots() {
			if open == want {
				lines++
			}
		}
		return w.check(name, lines == 1, "open slots: "+strings.Join(v.openSlots(), ", "), "open slot: "+want)
	})
}

func (w *World) showsNoOpenSlot(name string) error { return w.eachView("node "+name, w.noOpenSlot) }

// noPrimaryHasOpenSlot checks only primaries: since Valkey 8, replicas also keep the state of open slots.
func (w *World) noPrimaryHasOpenSlot() error {
	return w.eachView("every running node", func(v *view) error {
		if v.role(v.of.name) != "primary" {
			return nil
		}
		return w.noOpenSlot(v)
	})
}

func (w *World) noOpenSlot(v *view) error {
	return w.check(v.of.name, len(v.openSlots()) == 0, "open slots: "+strings.Join(v.openSlots(), ", "), "no open slot")
}
