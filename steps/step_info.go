package steps

import (
	"strings"

	"github.com/cucumber/godog"
)

func (w *World) infoStatements() []sentence {
	return []sentence{
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` says:`, w.infoSays},
		{`the messages that CLUSTER INFO on ` + who + ` counts add up`, w.messagesAddUp},
		{`INFO replication on nodes ` + list + ` agrees on (\w+)`, w.infoAgrees},
	}
}

// infoSays compares fields with the patterns of fits. Each field must exist.
func (w *World) infoSays(command, subject string, table *godog.Table) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.noAnswer(m, err)
		}
		for _, row := range table.Rows[1:] {
			field := row.Cells[0].Value
			want, err := w.resolve(row.Cells[1].Value)
			if err != nil {
				return err
			}
			value, is := info[field]
			if err := w.check(m.name, is && matchesPattern(want, value), field+" "+value, field+" "+want); err != nil {
				return err
			}
		}
		return nil
	})
}

// messagesAddUp compares the sums of messages by type with the totals.
func (w *World) messagesAddUp(subject string) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, "CLUSTER", "INFO")
		if err != nil {
			return w.noAnswer(m, err)
		}
		for _, direction := range []string{"sent", "received"} {
			total, sum := "cluster_stats_messages_"+direction, 0
			for field, value := range info {
				if strings.HasPrefix(field, "cluster_stats_messages_") && strings.HasSuffix(field, "_"+direction) &&
					field != total {
					sum += number(value)
				}
			}
			if err := w.check(m.name, sum > 0 && info[total] == itoa(sum), total+" "+info[total],
				total+" "+itoa(sum)); err != nil {
				return err
			}
		}
		return nil
	})
}

func (w *World) infoAgrees(names, field string) error {
	first := ""
	return w.each("nodes "+names, func(m *member) error {
		info, err := m.info(w.ctx, "INFO", "replication")
		if err != nil {
			return w.noAnswer(m, err)
		}
		if first == "" {
			first = info[field]
		}
		return w.check(m.name, info[field] != "" && info[field] == first, field+" "+info[field], field+" "+first)
	})
}
