package topology

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) topologyStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` reports? cluster_state "(\w+)"`, t.reportState),
		step.Define(step.Who+` lists? nodes? `+step.Nodes+` as connected(?: and none as failed)?`, t.listAsConnected).
			Sends("CLUSTER NODES").OnAnyShapeIf(1, "every node"),
		step.Define(step.Who+` marks? nodes? `+step.Nodes+` as "(fail\??)"`, t.markAs).Sends("CLUSTER NODES"),
		step.Define(step.Who+` (?:do|does) not suspect (?:node|puppet) `+step.Node, t.doNotSuspect),
		step.Define(step.Who+` knows? only itself`, t.knowsOnlyItself).Sends("CLUSTER NODES"),
		step.Define(step.Who+` lists? only nodes `+step.Nodes, t.listOnly).Sends("CLUSTER NODES"),
		step.Define(step.Who+` (?:do|does) not list node `+step.Node, t.doNotList),
		step.Define(step.Who+` names? `+step.Node+` as the owner of slot (\d+)`, t.nameOwner).Sends("CLUSTER NODES"),
		step.Define(step.Who+` assigns? slots (.+)`, t.assignSlots).Sends("CLUSTER NODES"),
		step.Define(step.Who+` counts? (\d+) slots of (.+)`, t.countSlots),
		step.Define(`every node gives the same ids, addresses, roles and slots in CLUSTER NODES`, t.allAgree).
			OnAnyShape(),
		step.Define(`every running node describes the others as they describe themselves`, t.describeEachOther),
		step.Define(`CLUSTER NODES on node `+step.Node+` shows slot (\d+) (migrating to|importing from) `+step.Node,
			t.showsOpenSlot).Sends("CLUSTER NODES"),
		step.Define(`CLUSTER NODES on node `+step.Node+` shows no open slot`, t.showsNoOpenSlot).
			Sends("CLUSTER NODES"),
		step.Define(`no primary has an open slot`, t.noPrimaryHasOpenSlot),
		step.Define(`no node has an open slot`, func() error { return t.EachView("every running node", t.noOpenSlot) }),
	}
}

func (t *topic) reportState(subject, state string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		info, err := m.Info(t.Ctx, "CLUSTER", "INFO")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		return t.CheckEqual(m.Name, "cluster_state "+info["cluster_state"], "cluster_state "+state)
	})
}

func (t *topic) listAsConnected(subject, names string) error {
	return t.EachView(subject, func(v *cluster.View) error { return t.checkStates(v, names, "connected") })
}

func (t *topic) markAs(subject, names, state string) error {
	return t.EachView(subject, func(v *cluster.View) error { return t.checkStates(v, names, state) })
}

// doNotSuspect allows a link to be down, since that alone is not a suspicion.
func (t *topic) doNotSuspect(subject, name string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		state := v.State(name)
		return t.Check(v.Of.Name, state != "fail" && state != "fail?" && state != "unknown", name+" is "+state,
			name+" is neither fail? nor fail")
	})
}

func (t *topic) checkStates(v *cluster.View, names, state string) error {
	for _, name := range strings.Split(names, ", ") {
		if err := t.CheckEqual(v.Of.Name, name+" is "+v.State(name), name+" is "+state); err != nil {
			return verdict.Found(v.State(name), err)
		}
	}
	return nil
}

func (t *topic) knowsOnlyItself(subject string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return t.CheckEqual(v.Of.Name, "it lists "+strings.Join(v.Names(), ", "), "it lists "+v.Of.Name)
	})
}

func (t *topic) listOnly(subject, names string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return t.CheckEqual(v.Of.Name, "it lists "+strings.Join(v.Names(), ", "), "it lists "+names)
	})
}

func (t *topic) doNotList(subject, name string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return t.Check(v.Of.Name, v.State(name) == "unknown", name+" is "+v.State(name), name+" is not listed")
	})
}

func (t *topic) nameOwner(subject, owner string, slot int) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return verdict.Found(v.Owner(slot),
			t.CheckEqual(v.Of.Name, fmt.Sprintf("slot %d is owned by %s", slot, v.Owner(slot)),
				fmt.Sprintf("slot %d is owned by %s", slot, owner)))
	})
}

// assignment matches one part of "0-1000 and 2000 to A, 5461-10922 to B".
var assignment = regexp.MustCompile(`^([\d\- and]+) to ([A-Z]\d?)$`)

func (t *topic) assignSlots(subject, assignments string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		for _, part := range strings.Split(assignments, ", ") {
			m := assignment.FindStringSubmatch(part)
			if m == nil {
				return verdict.InvalidStep("%q is not of the form 0-1000 to A", part)
			}
			if err := t.CheckEqual(v.Of.Name, m[2]+" owns "+v.SlotsOf(m[2]), m[2]+" owns "+m[1]); err != nil {
				return err
			}
		}
		return nil
	})
}

// countSlots parses "5461 slots of A, 5462 of B".
func (t *topic) countSlots(subject string, first int, rest string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		for _, part := range strings.Split(strconv.Itoa(first)+" of "+rest, ", ") {
			count, name, found := strings.Cut(part, " of ")
			if !found {
				return verdict.InvalidStep("%q is not of the form 5461 of A", part)
			}
			l, _ := v.Line(name)
			if err := t.CheckEqual(v.Of.Name, fmt.Sprintf("%d slots of %s", l.SlotCount(), name),
				count+" slots of "+name); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t *topic) allAgree() error {
	first, before := "", ""
	return t.EachView("every running node", func(v *cluster.View) error {
		if first == "" {
			first, before = v.Of.Name, v.Configuration()
		}
		return t.Check(v.Of.Name, v.Configuration() == before, v.Configuration(), "what node "+first+" says:\n"+before)
	})
}

// showsOpenSlot checks that one line, that of the node itself, shows an open slot.
func (t *topic) showsOpenSlot(name string, slot int, direction, other string) error {
	return t.EachView("node "+name, func(v *cluster.View) error {
		want, lines := fmt.Sprintf("%d %s %s", slot, direction, other), 0
		for _, open := range v.OpenSlots() {
			if open == want {
				lines++
			}
		}
		return t.Check(name, lines == 1, "open slots: "+strings.Join(v.OpenSlots(), ", "), "open slot: "+want)
	})
}

func (t *topic) showsNoOpenSlot(name string) error { return t.EachView("node "+name, t.noOpenSlot) }

// noPrimaryHasOpenSlot checks only primaries: since Valkey 8, replicas also keep the state of open slots.
func (t *topic) noPrimaryHasOpenSlot() error {
	return t.EachView("every running node", func(v *cluster.View) error {
		if v.Role(v.Of.Name) != "primary" {
			return nil
		}
		return t.noOpenSlot(v)
	})
}

func (t *topic) noOpenSlot(v *cluster.View) error {
	open := strings.Join(v.OpenSlots(), ", ")
	return verdict.Found(open, t.Check(v.Of.Name, open == "", "open slots: "+open, "no open slot"))
}
