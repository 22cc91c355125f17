package puppets

import (
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps in which a puppet is the target of MIGRATE. Each action queues one of its replies.

const answersRestore = `puppet ` + step.Puppet + ` answers a RESTORE with "([^"]*)"`

func (t *topic) puppetMigrateActions() []step.Sentence {
	return []step.Sentence{
		step.Define(answersRestore,
			func(name, line string) error { return t.restores(name, 1, puppet.Restore{Reply: line}) }),
		step.Define(answersRestore+` after a node timeout`, func(name, line string) error {
			return t.restores(name, 1, puppet.Restore{Reply: line, After: t.NodeTimeout})
		}),
		step.Define(answersRestore+` before it has read the value`, func(name, line string) error {
			return t.restores(name, 1, puppet.Restore{Reply: line, Early: true})
		}),
		step.Define(answersRestore+`, and later sends "([^"]*)"`, func(name, line, extra string) error {
			return t.restores(name, 1, puppet.Restore{Reply: line, Extra: extra})
		}),
		step.Define(`puppet `+step.Puppet+` takes (\d+) ms for each of (\d+) RESTOREs`,
			func(name string, millis, count int) error {
				after := time.Duration(millis) * time.Millisecond
				return t.restores(name, count, puppet.Restore{Reply: "+OK", After: after})
			}),
		step.Define(`puppet `+step.Puppet+` closes the connection at a RESTORE`,
			func(name string) error { return t.restores(name, 1, puppet.Restore{}) }),
	}
}

func (t *topic) puppetMigrateStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`puppet `+step.Puppet+` has (received|finished) (\d+) RESTOREs?`, t.hasRestored),
	}
}

func (t *topic) restores(name string, count int, r puppet.Restore) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		for range count {
			p.AnswerRestore(r)
		}
		return nil
	})
}

func (t *topic) hasRestored(name, verb string, want int) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		got, finished := p.Restores()
		if verb == "finished" {
			got = finished
		}
		return t.CheckEqual("", fmt.Sprintf("RESTOREs %s: %d", verb, got), fmt.Sprintf("RESTOREs %s: %d", verb, want))
	})
}
