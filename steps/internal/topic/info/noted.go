package info

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that save INFO, and compare it later.

func (t *topic) notedInfoActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`(CLUSTER INFO|INFO [a-z]+) on `+step.Who+` is noted`, t.noteInfo).Sends("$1"),
	}
}

func (t *topic) notedInfoStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`INFO replication on node `+step.Node+` has as (\w+) the (\w+) that was noted on node `+step.Node,
			t.infoEqualsNoted).Sends("INFO replication"),
		step.Define(`INFO replication on node `+step.Node+` has another (\w+) than was noted on node `+step.Node,
			t.infoDiffersFromNoted).Sends("INFO replication"),
		step.Define(`(CLUSTER INFO|INFO [a-z]+) on `+step.Who+` has risen by:`, t.infoHasRisen).Sends("$1"),
	}
}

// infoEqualsNoted compares a field of INFO replication with the saved value of a field on another node.
func (t *topic) infoEqualsNoted(name, field, earlier, other string) error {
	got, noted, err := t.currentAndNoted(name, field, other, earlier)
	if err != nil {
		return err
	}
	return t.CheckEqual(name, field+" "+got, field+" "+noted)
}

func (t *topic) infoDiffersFromNoted(name, field, other string) error {
	got, noted, err := t.currentAndNoted(name, field, other, field)
	if err != nil {
		return err
	}
	return t.Check(name, got != "" && got != noted, field+" "+got, "another "+field+" than "+noted)
}

// currentAndNoted returns a field of INFO replication on a node, and the noted value of a field on another one.
func (t *topic) currentAndNoted(name, field, other, earlier string) (got, noted string, err error) {
	before, exists := t.notedInfo["INFO replication "+other]
	if !exists || before[earlier] == "" {
		return "", "", verdict.InvalidStep("%s of INFO replication on node %s was not noted", earlier, other)
	}
	m, err := t.Node(name)
	if err != nil {
		return "", "", err
	}
	info, err := m.Info(t.Ctx, "INFO", "replication")
	if err != nil {
		return "", "", t.NoAnswer(m, err)
	}
	return info[field], before[earlier], nil
}

// noteInfo saves the current fields for infoHasRisen.
func (t *topic) noteInfo(command, subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		info, err := m.Info(t.Ctx, strings.Fields(command)...)
		if err != nil {
			return t.NoAnswer(m, err)
		}
		if t.notedInfo == nil {
			t.notedInfo = map[string]map[string]string{}
		}
		t.notedInfo[command+" "+m.Name] = info
		return nil
	})
}

// infoHasRisen compares counters with the saved ones. A missing counter is 0.
func (t *topic) infoHasRisen(command, subject string, table *godog.Table) error {
	return t.Each(subject, func(m *cluster.Member) error {
		before, noted := t.notedInfo[command+" "+m.Name]
		if !noted {
			return verdict.InvalidStep("%s on node %s was not noted", command, m.Name)
		}
		info, err := m.Info(t.Ctx, strings.Fields(command)...)
		if err != nil {
			return t.NoAnswer(m, err)
		}
		for _, row := range table.Rows[1:] {
			field, by := row.Cells[0].Value, row.Cells[1].Value
			risen := strconv.Itoa(parse.Number(info[field]) - parse.Number(before[field]))
			if err := t.CheckEqual(m.Name, field+" has risen by "+risen, field+" has risen by "+by); err != nil {
				return verdict.Found(field+":"+risen, err)
			}
		}
		return nil
	})
}
