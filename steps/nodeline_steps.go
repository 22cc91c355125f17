package steps

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
)

// Steps about the exact form of a node's line in CLUSTER NODES and nodes.conf.

func (w *World) nodeLineStatements() []sentence {
	return []sentence{
		{`CLUSTER NODES on ` + who + ` writes the (address|flags) of node ` + one + ` as "([^"]*)"`, w.writesField},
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
