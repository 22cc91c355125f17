package commands

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps with a table of commands, each of which is tried alone.

func (t *topic) commandTableActions() []step.Sentence {
	return []step.Sentence{step.Define(`a client runs (\d+) different scripts on node `+step.Node, t.runsScripts)}
}

// runsScripts sends EVAL with scripts that return their number.
func (t *topic) runsScripts(count int, name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	var requests [][]string
	for i := range count {
		requests = append(requests, []string{"EVAL", "return 1000 + " + strconv.Itoa(i), "0"})
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = t.CheckEqual(name, reply.Text, strconv.Itoa(1000+i))
		}
	}
	return err
}

func (t *topic) commandTableStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`each of these commands on node `+step.Node+` causes exactly its events:`, t.commandsCauseEvents),
		step.Define(`each of these commands on node `+step.Node+` serves the client that waits:`, t.commandsUnblock),
	}
}

// commandsCauseEvents compares the events of each command with the column events: "set {k}1, expire {k}1".
func (t *topic) commandsCauseEvents(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	const channel = "__keyevent@0__:"
	l := &pushListener{t: t}
	if err := l.start(m, []string{"PSUBSCRIBE", channel + "*"}); err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := t.Succeeds(m, row.Cells[0].Value)
		if err != nil {
			return err
		}
		pushes, err := l.pushes(m)
		if err != nil {
			return err
		}
		var events []string
		for _, push := range pushes {
			events = append(events, strings.TrimPrefix(push.Items[2].Text, channel)+" "+push.Items[3].Text)
		}
		if err := verdict.InRow(args, t.CheckEqual(name, strings.Join(events, ", "), row.Cells[1].Value)); err != nil {
			return err
		}
	}
	return nil
}

// commandsUnblock runs each row of the table: setup requests, a blocking request, and the command that must unblock it.
func (t *topic) commandsUnblock(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		if err := t.commandUnblocks(m, row.Cells[0].Value, row.Cells[1].Value, row.Cells[2].Value); err != nil {
			return err
		}
	}
	return nil
}

// commandUnblocks runs one row on an empty node. Semicolons separate the setup requests.
func (t *topic) commandUnblocks(m *cluster.Member, before, waits, command string) error {
	requests := []string{"FLUSHALL"}
	if before != "" {
		requests = append(requests, strings.Split(before, "; ")...)
	}
	for _, request := range requests {
		if _, err := t.Succeeds(m, request); err != nil {
			return err
		}
	}
	asked, err := t.Command(waits)
	if err != nil {
		return err
	}
	if err := t.AddBlockedClient(m, command, asked); err != nil {
		return err
	}
	args, err := t.Succeeds(m, command)
	if err != nil {
		return err
	}
	x := t.NamedClients[len(t.NamedClients)-1]
	x.Receive(t.Ctx, cluster.AskLimit)
	served := x.Got != nil && !x.Got.IsError() && !x.Got.Null
	return verdict.InRow(args, t.Check(m.Name, served, x.Describe()+" to "+waits, "data"))
}
