package info

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) infoStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`(CLUSTER INFO|INFO [a-z]+) on `+step.Who+` says:`, t.infoSays).
			Sends("$1").OnAnyShapeIf(1, "INFO cluster"),
		step.Define(`the messages that CLUSTER INFO on `+step.Who+` counts add up`, t.messagesAddUp),
		step.Define(`INFO replication on nodes `+step.Nodes+` agrees on (\w+)`, t.infoAgrees).
			Sends("INFO replication"),
	}
}

// infoSays compares fields with the patterns of expect.MatchesPattern. Each field must exist.
func (t *topic) infoSays(command, subject string, table *godog.Table) error {
	return t.Each(subject, func(m *cluster.Member) error {
		info, err := m.Info(t.Ctx, strings.Fields(command)...)
		if err != nil {
			return t.NoAnswer(m, err)
		}
		for _, row := range table.Rows[1:] {
			field := row.Cells[0].Value
			want, err := t.Resolve(row.Cells[1].Value)
			if err != nil {
				return err
			}
			value, is := info[field]
			if err := t.Check(m.Name, is && expect.MatchesPattern(want, value), field+" "+value,
				field+" "+want); err != nil {
				return verdict.Found(field+":"+value, err)
			}
		}
		return nil
	})
}

// messagesAddUp compares the sums of messages by type with the totals.
func (t *topic) messagesAddUp(subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		info, err := m.Info(t.Ctx, "CLUSTER", "INFO")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		for _, direction := range []string{"sent", "received"} {
			total, sum := "cluster_stats_messages_"+direction, 0
			for field, value := range info {
				if strings.HasPrefix(field, "cluster_stats_messages_") && strings.HasSuffix(field, "_"+direction) &&
					field != total {
					sum += parse.Number(value)
				}
			}
			if err := t.Check(m.Name, sum > 0 && info[total] == strconv.Itoa(sum), total+" "+info[total],
				total+" "+strconv.Itoa(sum)); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t *topic) infoAgrees(names, field string) error {
	first := ""
	return t.Each("nodes "+names, func(m *cluster.Member) error {
		info, err := m.Info(t.Ctx, "INFO", "replication")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		if first == "" {
			first = info[field]
		}
		return t.Check(m.Name, info[field] != "" && info[field] == first, field+" "+info[field], field+" "+first)
	})
}
