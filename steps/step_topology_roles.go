package steps

import (
	"fmt"
	"slices"
	"strings"
)

func (w *World) roleStatements() []sentence {
	return []sentence{
		{who + ` lists? ` + one + ` as a replica of ` + one, w.listAsReplica},
		{who + ` lists? ` + one + ` as a primary`, w.listAsPrimary},
		{`nodes? ` + list + ` (?:are|is|stays?) (?:a replica|replicas)`, w.areReplicas},
		{`exactly one of ` + list + ` is a primary on ` + who, w.exactlyOneIsPrimary},
		{`the one of ` + list + ` with the least id is a replica of ` + one, w.leastIDIsReplica},
		{`the other of ` + list + ` is its replica on ` + who, w.otherIsItsReplica},
	}
}

func (w *World) listAsReplica(subject, name, primary string) error {
	return w.eachView(subject, func(v *view) error {
		return w.checkEqual(v.of.name, name+" is "+v.role(name), name+" is replica of "+primary)
	})
}

func (w *World) listAsPrimary(subject, name string) error {
	return w.eachView(subject, func(v *view) error {
		return w.checkEqual(v.of.name, name+" is "+v.role(name), name+" is primary")
	})
}

func (w *World) areReplicas(names string) error {
	return w.eachView("nodes "+names, func(v *view) error {
		role := v.role(v.of.name)
		return w.check(v.of.name, strings.HasPrefix(role, "replica"), "it is "+role, "it is a replica")
	})
}

func (w *World) exactlyOneIsPrimary(names, subject string) error {
	return w.eachView(subject, func(v *view) error {
		primaries := v.primariesAmong(names)
		return w.check(v.of.name, len(primaries) == 1, "primaries: "+strings.Join(primaries, ", "),
			"one primary among "+names)
	})
}

func (w *World) leastIDIsReplica(names, primary string) error {
	members, err := w.nodes(names)
	if err != nil {
		return err
	}
	least := slices.MinFunc(members, func(a, b *member) int { return strings.Compare(a.id, b.id) })
	v, err := w.view(least)
	if err != nil {
		return err
	}
	return w.checkEqual(least.name, v.role(least.name), "replica of "+primary)
}

func (w *World) otherIsItsReplica(names, subject string) error {
	return w.eachView(subject, func(v *view) error {
		primaries := v.primariesAmong(names)
		if len(primaries) != 1 {
			return w.check(v.of.name, false, "primaries: "+strings.Join(primaries, ", "), "one primary among "+names)
		}
		for _, name := range strings.Split(names, ", ") {
			if name != primaries[0] {
				return w.checkEqual(v.of.name, fmt.Sprintf("%s is %s", name, v.role(name)),
					fmt.Sprintf("%s is replica of %s", name, primaries[0]))
			}
		}
		return invalidStep("%s is only one node", names)
	})
}

// primariesAmong returns the nodes of a list that are primaries in this view.
func (v *view) primariesAmong(names string) []string {
	var primaries []string
	for _, name := range strings.Split(names, ", ") {
		if v.role(name) == "primary" {
			primaries = append(primaries, name)
		}
	}
	return primaries
}
