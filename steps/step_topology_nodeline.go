package steps

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// Steps about the exact form of a node's line in CLUSTER NODES and nodes.conf.

func (w *World) nodeLineStatements() []sentence {
	return []sentence{
		{`CLUSTER NODES on ` + who + ` writes the (address|flags) of node ` + one + ` as "([^"]*)"`, w.writesField},
		{who + ` suspects no node before its ping is a node timeout old`, w.suspectsNoSooner},
		{`node ` + one + ` refuses to start, perhaps by a failed assertion`, w.refusesByAssertion},
	}
}

func (w *World) writesField(subject, field, name, want string) error {
	id, err := w.idOnBus(name)
	if err != nil {
		return err
	}
	if want, err = w.resolve(want); err != nil {
		return err
	}
	return w.each(subject, func(m *member) error {
		text, err := m.askText(w.ctx, "CLUSTER", "NODES")
		if err != nil {
			return w.silence(m, err)
		}
		got := "no line of node " + name
		for line := range strings.Lines(text) {
			if rest, found := strings.CutPrefix(line, id+" "); found {
				if field == "flags" {
					_, rest, _ = strings.Cut(rest, " ")
				}
				got, _, _ = strings.Cut(rest, " ")
			}
		}
		return w.checkEqual(m.name, got, want)
	})
}

// suspectsNoSooner compares the time of each unanswered ping with the present. A slow machine only makes a ping older.
func (w *World) suspectsNoSooner(subject string) error {
	least := w.nodeTimeout * 9 / 10 // servers cache their clocks
	return w.eachView(subject, func(v *view) error {
		got := ""
		for _, l := range v.lines {
			if age := time.Since(time.UnixMilli(l.PingSent)); l.HasFlag("fail?") && age < least {
				got = fmt.Sprintf("node %s is suspected %d ms after a ping", w.cluster.nameOf(l.ID), age.Milliseconds())
			}
		}
		return w.check(v.of.name, got == "", got, "no suspicion within a node timeout of the ping")
	})
}

// refusesByAssertion is refusesToStart for files at which redis-server ends on purpose with the report of a crash. That
// report then breaks no invariant; any other crash still does.
func (w *World) refusesByAssertion(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reader, able := m.Node.(target.LogReader)
	if !able {
		return w.refusesToStart(name)
	}
	if err := w.noCrash(); err != nil {
		return err
	}
	if err := w.refusesToStart(name); err != nil {
		return err
	}
	log, err := reader.Log()
	if err != nil {
		return fmt.Errorf("reading the log of node %s: %w", name, err)
	}
	if strings.Contains(log, "ASSERTION FAILED") || strings.Contains(log, "Guru Meditation") {
		m.excusedLog, w.restored = log, false
	}
	return nil
}
