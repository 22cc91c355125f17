package steps

import (
	"strings"

	"github.com/cucumber/godog"
)

func (w *World) notedInfoActions() []sentence {
	return []sentence{
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` is noted`, w.noteInfo},
	}
}

func (w *World) notedInfoStatements() []sentence {
	return []sentence{
		{`INFO replication on node ` + one + ` has as (\w+) the (\w+) that was noted on node ` + one, w.hasNoted},
		{`INFO replication on node ` + one + ` has another (\w+) than was noted on node ` + one, w.hasOtherThanNoted},
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` has risen by:`, w.infoHasRisen},
	}
}

// hasNoted compares a field with one that INFO replication had on a node when it was noted.
func (w *World) hasNoted(name, field, earlier, other string) error {
	got, noted, err := w.sinceNoted(name, field, other, earlier)
	if err != nil {
		return err
	}
	return w.checkEqual(name, field+" "+got, field+" "+noted)
}

func (w *World) hasOtherThanNoted(name, field, other string) error {
	got, noted, err := w.sinceNoted(name, field, other, field)
	if err != nil {
		return err
	}
	return w.check(name, got != "" && got != noted, field+" "+got, "another "+field+" than "+noted)
}

// sinceNoted returns a field of INFO replication on a node, and the noted value of a field on another one.
func (w *World) sinceNoted(name, field, other, earlier string) (got, noted string, err error) {
	before, exists := w.notedInfo["INFO replication "+other]
	if !exists || before[earlier] == "" {
		return "", "", nonsense("%s of INFO replication on node %s was not noted", earlier, other)
	}
	m, err := w.node(name)
	if err != nil {
		return "", "", err
	}
	info, err := m.info(w.ctx, "INFO", "replication")
	if err != nil {
		return "", "", w.silence(m, err)
	}
	return info[field], before[earlier], nil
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
