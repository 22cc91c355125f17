package steps

import (
	"strings"

	"github.com/cucumber/godog"
)

// Steps that save INFO, and compare it later.

func (w *World) notedInfoActions() []sentence {
	return []sentence{
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` is noted`, w.noteInfo},
	}
}

func (w *World) notedInfoStatements() []sentence {
	return []sentence{
		{`INFO replication on node ` + one + ` has as (\w+) the (\w+) that was noted on node ` + one,
			w.infoEqualsNoted},
		{`INFO replication on node ` + one + ` has another (\w+) than was noted on node ` + one,
			w.infoDiffersFromNoted},
		{`(CLUSTER INFO|INFO [a-z]+) on ` + who + ` has risen by:`, w.infoHasRisen},
	}
}

// infoEqualsNoted compares a field of INFO replication with the saved value of a field on another node.
func (w *World) infoEqualsNoted(name, field, earlier, other string) error {
	got, noted, err := w.currentAndNoted(name, field, other, earlier)
	if err != nil {
		return err
	}
	return w.checkEqual(name, field+" "+got, field+" "+noted)
}

func (w *World) infoDiffersFromNoted(name, field, other string) error {
	got, noted, err := w.currentAndNoted(name, field, other, field)
	if err != nil {
		return err
	}
	return w.check(name, got != "" && got != noted, field+" "+got, "another "+field+" than "+noted)
}

// currentAndNoted returns a field of INFO replication on a node, and the noted value of a field on another one.
func (w *World) currentAndNoted(name, field, other, earlier string) (got, noted string, err error) {
	before, exists := w.notedInfo["INFO replication "+other]
	if !exists || before[earlier] == "" {
		return "", "", invalidStep("%s of INFO replication on node %s was not noted", earlier, other)
	}
	m, err := w.node(name)
	if err != nil {
		return "", "", err
	}
	info, err := m.info(w.ctx, "INFO", "replication")
	if err != nil {
		return "", "", w.noAnswer(m, err)
	}
	return info[field], before[earlier], nil
}

// noteInfo saves the current fields for infoHasRisen.
func (w *World) noteInfo(command, subject string) error {
	return w.each(subject, func(m *member) error {
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.noAnswer(m, err)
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
			return invalidStep("%s on node %s was not noted", command, m.name)
		}
		info, err := m.info(w.ctx, strings.Fields(command)...)
		if err != nil {
			return w.noAnswer(m, err)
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
