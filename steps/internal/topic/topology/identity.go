package topology

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) identityStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLUSTER MYID on every node gives 40 lower-case hexadecimal digits`, t.idsHaveTheForm).
			Sends("CLUSTER MYID").OnAnyShape(),
		step.Define(`no two nodes have the same id`, t.idsDiffer).OnAnyShape(),
		step.Define(step.Who+` marks its own id with "myself" in CLUSTER NODES`, t.marksMyself).
			Sends("CLUSTER NODES").OnAnyShapeIf(1, "every node"),
		step.Define(step.Who+` has the id it had before`, t.keptID),
		step.Define(`node `+step.Node+` has another id than before`, t.changedID),
		step.Define(`nodes `+step.Nodes+` (are|are not) in the same shard`, t.areInOneShard).
			Formerly(`nodes ` + step.Nodes + ` (are|are not) of one shard`),
		step.Define(`node `+step.Node+` is in the same shard as before`, t.isInSameShard).
			Formerly(`node ` + step.Node + ` is of the same shard as before`),
	}
}

func (t *topic) epochStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`no two primaries have the same config epoch on any node`, t.epochsDiffer).OnAnyShape(),
		step.Define(`no two primaries that own slots have the same config epoch`, t.epochsDiffer),
		step.Define(`node `+step.Node+` has the greatest config epoch`, t.hasGreatestEpoch),
	}
}

func (t *topic) idsHaveTheForm() error {
	return t.Each("every node", func(m *cluster.Member) error {
		id, err := m.AskText(t.Ctx, "CLUSTER", "MYID")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		return t.Check(m.Name, cluster.IDPattern.MatchString(id), id, "40 lower-case hexadecimal digits")
	})
}

func (t *topic) idsDiffer() error {
	owners := map[string]string{}
	return t.Each("every node", func(m *cluster.Member) error {
		before := owners[m.ID]
		owners[m.ID] = m.Name
		return t.Check(m.Name, before == "", "the id of node "+before, "an id of its own")
	})
}

func (t *topic) marksMyself(subject string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		var marked []string
		for _, l := range v.Lines {
			if l.HasFlag("myself") {
				marked = append(marked, l.ID)
			}
		}
		return t.CheckEqual(v.Of.Name, "myself: "+strings.Join(marked, ", "), "myself: "+v.Of.ID)
	})
}

func (t *topic) keptID(subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		id, err := m.AskText(t.Ctx, "CLUSTER", "MYID")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		return t.CheckEqual(m.Name, id, m.ID)
	})
}

func (t *topic) changedID(name string) error {
	return t.Each("node "+name, func(m *cluster.Member) error {
		id, err := m.AskText(t.Ctx, "CLUSTER", "MYID")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		return t.Check(name, cluster.IDPattern.MatchString(id) && id != m.ID, id, "another id than "+m.ID)
	})
}

func (t *topic) epochsDiffer() error {
	return t.EachView("every running node", func(v *cluster.View) error {
		owners := map[uint64]string{}
		for _, l := range v.Lines {
			if !l.HasFlag("master") || l.SlotCount() == 0 {
				continue
			}
			name := t.Cluster.NameOf(l.ID)
			if before := owners[l.ConfigEpoch]; before != "" {
				return t.Check(v.Of.Name, false,
					fmt.Sprintf("%s and %s have config epoch %d", before, name, l.ConfigEpoch),
					"a config epoch for each primary")
			}
			owners[l.ConfigEpoch] = name
		}
		return t.Check(v.Of.Name, len(owners) > 0, "no primary with slots", "primaries with slots")
	})
}

func (t *topic) hasGreatestEpoch(name string) error {
	return t.EachView("every running node", func(v *cluster.View) error {
		greatest, epoch := "nobody", uint64(0)
		for _, l := range v.Lines {
			if l.HasFlag("master") && l.ConfigEpoch > epoch {
				greatest, epoch = t.Cluster.NameOf(l.ID), l.ConfigEpoch
			}
		}
		return t.CheckEqual(v.Of.Name, "greatest is that of "+greatest, "greatest is that of "+name)
	})
}

func (t *topic) areInOneShard(names, are string) error {
	first := ""
	return t.Each("nodes "+names, func(m *cluster.Member) error {
		id, err := m.AskText(t.Ctx, "CLUSTER", "MYSHARDID")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		m.Shard = id
		if first == "" {
			first = id
			return t.Check(m.Name, cluster.IDPattern.MatchString(id), id, "40 lower-case hexadecimal digits")
		}
		return verdict.Found(id == first, t.Check(m.Name, (id == first) == (are == "are"), id,
			"shard ids that "+are+" the same; the first is "+first))
	})
}

// isInSameShard compares a node's shard id with the one that it had when a step last asked for it.
func (t *topic) isInSameShard(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	if m.Shard == "" {
		return verdict.InvalidStep("no step has asked for the shard of node %s before", name)
	}
	id, err := m.AskText(t.Ctx, "CLUSTER", "MYSHARDID")
	if err != nil {
		return t.NoAnswer(m, err)
	}
	return t.Check(name, id == m.Shard, "shard id "+id, "shard id "+m.Shard+", as before")
}
