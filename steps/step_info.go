package steps

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"
)

func (w *World) infoActions() []sentence {
	return []sentence{
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` is noted`, w.noteInfo},
	}
}

func (w *World) infoStatements() []sentence {
	return []sentence{
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` says:`, w.infoSays},
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` has risen by:`, w.infoHasRisen},
		{`the messages that CLUSTER INFO on ` + who + ` counts add up`, w.messagesAddUp},
		{`INFO replication on nodes ` + list + ` agrees on (\w+)`, w.infoAgrees},
	}
}

// infoSays compares fields with the patterns of fits. Each field must exist.
func (w *World) infoSays(command, subject string, table *godog.Table) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.silence(m, err)
		}
		for _, row := range table.Rows[1:] {
			field := row.Cells[0].Value
			want, err := w.resolve(row.Cells[1].Value)
			if err != nil {
				return err
			}
			value, is := info[field]
			if err := w.check(m.name, is && fits(want, value), field+" "+value, field+" "+want); err != nil {
				return err
			}
		}
		return nil
	})
}

// noteInfo saves the current fields for infoHasRisen.
func (w *World) noteInfo(command, subject string) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.silence(m, err)
		}
		if w.notedInfo == nil {
			w.notedInfo = map[string]map[string]string{}
		}
		w.notedInfo[command+" "+m.name] = info
		return nil
	})
}

// infoHasRisen compares counters with the saved ones. A missing counter is 0.
func (w *World) infoHasRisen(command, subject string, table *godog.Table) error {
	return w.each(subject, func(m *member) error {
		before, noted := w.notedInfo[command+" "+m.name]
		if !noted {
			return nonsense("%s on node %s was not noted", command, m.name)
		}
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.silence(m, err)
		}
		for _, row := range table.Rows[1:] {
			field, by := row.Cells[0].Value, row.Cells[1].Value
			risen := itoa(number(info[field]) - number(before[field]))
			if err := w.checkEqual(m.name, field+" has risen by "+risen, field+" has risen by "+by); err != nil {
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
			return w.silence(m, err)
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

// fits matches a text against a pattern: "from 1 to 5" for numbers, or a text in which "..." matches anything.
func fits(want, got string) bool {
	if m := integerRange.FindStringSubmatch("integer " + want); m != nil {
		n, err := strconv.Atoi(got)
		return err == nil && number(m[1]) <= n && n <= number(m[2])
	}
	parts := strings.Split(want, "...")
	begin, rest := parts[0], parts[1:]
	got, holds := strings.CutPrefix(got, begin)
	for i, part := range rest {
		if i == len(rest)-1 {
			return holds && strings.HasSuffix(got, part)
		}
		at := strings.Index(got, part)
		if at < 0 {
			return false
		}
		got = got[at+len(part):]
	}
	return holds && got == ""
}

func (w *World) infoAgrees(names, field string) error {
	first := ""
	return w.each("nodes "+names, func(m *member) error {
		info, err := m.info(w.ctx, "INFO", "replication")
		if err != nil {
			return w.silence(m, err)
		}
		if first == "" {
			first = info[field]
		}
		return w.check(m.name, info[field] != "" && info[field] == first, field+" "+info[field], field+" "+first)
	})
}
