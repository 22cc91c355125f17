package steps

import (
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
)

// Steps in which a puppet is the target of MIGRATE. Each action queues one of its replies.

const answersRestore = `puppet ` + puppetName + ` answers a RESTORE with "([^"]*)"`

func (w *World) puppetMigrateActions() []sentence {
	return []sentence{
		{answersRestore,
			func(name, line string) error { return w.restores(name, 1, puppet.Restore{Reply: line}) }},
		{answersRestore + ` after a node timeout`, func(name, line string) error {
			return w.restores(name, 1, puppet.Restore{Reply: line, After: w.nodeTimeout})
		}},
		{answersRestore + ` before it has read the value`, func(name, line string) error {
			return w.restores(name, 1, puppet.Restore{Reply: line, Early: true})
		}},
		{answersRestore + `, and later sends "([^"]*)"`, func(name, line, extra string) error {
			return w.restores(name, 1, puppet.Restore{Reply: line, Extra: extra})
		}},
		{`puppet ` + puppetName + ` takes (\d+) ms for each of (\d+) RESTOREs`,
			func(name string, millis, count int) error {
				after := time.Duration(millis) * time.Millisecond
				return w.restores(name, count, puppet.Restore{Reply: "+OK", After: after})
			}},
		{`puppet ` + puppetName + ` closes the connection at a RESTORE`,
			func(name string) error { return w.restores(name, 1, puppet.Restore{}) }},
	}
}

func (w *World) puppetMigrateStatements() []sentence {
	return []sentence{
		{`puppet ` + puppetName + ` has (received|finished) (\d+) RESTOREs?`, w.hasRestored},
	}
}

func (w *World) restores(name string, count int, r puppet.Restore) error {
	return w.withPuppet(name, func(p *puppet.Puppet) error {
		for range count {
			p.AnswerRestore(r)
		}
		return nil
	})
}

func (w *World) hasRestored(name, verb string, want int) error {
	return w.withPuppet(name, func(p *puppet.Puppet) error {
		got, finished := p.Restores()
		if verb == "finished" {
			got = finished
		}
		return w.checkEqual("", fmt.Sprintf("RESTOREs %s: %d", verb, got), fmt.Sprintf("RESTOREs %s: %d", verb, want))
	})
}
