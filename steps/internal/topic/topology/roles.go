package topology

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) roleStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` lists? `+step.Node+` as a replica of `+step.Node, t.listAsReplica).
			Sends("CLUSTER NODES").OnAnyShapeIf(1, "every node"),
		step.Define(step.Who+` lists? `+step.Node+` as a primary`, t.listAsPrimary).
			Sends("CLUSTER NODES").OnAnyShapeIf(1, "every node"),
		step.Define(`nodes? `+step.Nodes+` (?:are|is|stays?) (?:a replica|replicas)`, t.areReplicas),
		step.Define(`exactly one of `+step.Nodes+` is a primary on `+step.Who, t.exactlyOneIsPrimary),
		step.Define(`the one of `+step.Nodes+` with the least id is a replica of `+step.Node, t.leastIDIsReplica),
		step.Define(`the other of `+step.Nodes+` is its replica on `+step.Who, t.otherIsItsReplica),
	}
}

func (t *topic) listAsReplica(subject, name, primary string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return verdict.Found(v.Role(name),
			t.CheckEqual(v.Of.Name, name+" is "+v.Role(name), name+" is replica of "+primary))
	})
}

func (t *topic) listAsPrimary(subject, name string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		return verdict.Found(v.Role(name), t.CheckEqual(v.Of.Name, name+" is "+v.Role(name), name+" is primary"))
	})
}

func (t *topic) areReplicas(names string) error {
	return t.EachView("nodes "+names, func(v *cluster.View) error {
		role := v.Role(v.Of.Name)
		return verdict.Found(role,
			t.Check(v.Of.Name, strings.HasPrefix(role, "replica"), "it is "+role, "it is a replica"))
	})
}

func (t *topic) exactlyOneIsPrimary(names, subject string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		primaries := primariesAmong(v, names)
		return verdict.Found(len(primaries),
			t.Check(v.Of.Name, len(primaries) == 1, "primaries: "+strings.Join(primaries, ", "),
				"one primary among "+names))
	})
}

func (t *topic) leastIDIsReplica(names, primary string) error {
	members, err := t.Nodes(names)
	if err != nil {
		return err
	}
	least := slices.MinFunc(members, func(a, b *cluster.Member) int { return strings.Compare(a.ID, b.ID) })
	v, err := t.View(least)
	if err != nil {
		return err
	}
	return t.CheckEqual(least.Name, v.Role(least.Name), "replica of "+primary)
}

func (t *topic) otherIsItsReplica(names, subject string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		primaries := primariesAmong(v, names)
		if len(primaries) != 1 {
			return t.Check(v.Of.Name, false, "primaries: "+strings.Join(primaries, ", "), "one primary among "+names)
		}
		for _, name := range strings.Split(names, ", ") {
			if name != primaries[0] {
				return verdict.Found(v.Role(name), t.CheckEqual(v.Of.Name, fmt.Sprintf("%s is %s", name, v.Role(name)),
					fmt.Sprintf("%s is replica of %s", name, primaries[0])))
			}
		}
		return verdict.InvalidStep("%s is only one node", names)
	})
}

// primariesAmong returns the nodes of a list that are primaries in this view.
func primariesAmong(v *cluster.View, names string) []string {
	var primaries []string
	for _, name := range strings.Split(names, ", ") {
		if v.Role(name) == "primary" {
			primaries = append(primaries, name)
		}
	}
	return primaries
}
