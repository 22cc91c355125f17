package client

import (
	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps with several blocked clients: which is served first, with what reply, and which stay blocked.

func (t *topic) blockedClientActions() []step.Sentence {
	return []step.Sentence{step.Define(`clients send to node `+step.Node+` one after the other, and wait:`,
		t.blockInOrder)}
}

func (t *topic) blockedClientStatements() []step.Sentence {
	return []step.Sentence{step.Define(`the clients that wait are answered:`, t.blockedAreAnswered)}
}

// blockInOrder waits until each client is blocked before it starts the next, so that their order is certain.
func (t *topic) blockInOrder(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := t.Command(row.Cells[1].Value)
		if err != nil {
			return err
		}
		if err := t.AddBlockedClient(m, row.Cells[0].Value, args); err != nil {
			return err
		}
	}
	return nil
}

// blockedAreAnswered checks the clients of a table, first those that expect a reply.
func (t *topic) blockedAreAnswered(table *godog.Table) error {
	for _, silent := range []bool{false, true} {
		for _, row := range table.Rows[1:] {
			want, name := row.Cells[0].Value, row.Cells[1].Value
			x := t.FindNamedClient(name)
			if x == nil {
				return verdict.InvalidStep("no client %s waits", name)
			}
			if (want == "nothing") != silent {
				continue
			}
			x.Receive(t.Ctx, cluster.PollInterval)
			var err error
			switch {
			case silent || x.Got == nil:
				err = t.Check(x.On.Name, silent && x.Got == nil && x.Err == nil, "client "+name+": "+x.Describe(),
					"client "+name+": "+want)
			default:
				err = t.CheckReply(x.On, *x.Got, want)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
