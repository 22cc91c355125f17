package steps

import (
	"strings"

	"github.com/cucumber/godog"
)

// Steps with a table of commands, each of which is tried alone.

func (w *World) commandTableActions() []sentence {
	return []sentence{{`a client runs (\d+) different scripts on node ` + one, w.runsScripts}}
}

// runsScripts sends EVAL with scripts that return their number.
func (w *World) runsScripts(count int, name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	var requests [][]string
	for i := range count {
		requests = append(requests, []string{"EVAL", "return 1000 + " + itoa(i), "0"})
	}
	replies, err := w.client("first").pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = w.checkEqual(name, reply.Text, itoa(1000+i))
		}
	}
	return err
}

func (w *World) commandTableStatements() []sentence {
	return []sentence{
		{`each of these commands on node ` + one + ` causes exactly its events:`, w.commandsCauseEvents},
		{`each of these commands on node ` + one + ` serves the client that waits:`, w.commandsUnblock},
	}
}

// commandsCauseEvents compares the events of each command with the column events: "set {k}1, expire {k}1".
func (w *World) commandsCauseEvents(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	const channel = "__keyevent@0__:"
	l := &pushListener{w: w}
	if err := l.start(m, []string{"PSUBSCRIBE", channel + "*"}); err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := w.succeeds(m, row.Cells[0].Value)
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
		if err := inRow(args, w.checkEqual(name, strings.Join(events, ", "), row.Cells[1].Value)); err != nil {
			return err
		}
	}
	return nil
}

// succeeds sends a command whose reply must not be an error, and returns its words.
func (w *World) succeeds(m *member, command string) ([]string, error) {
	args, err := w.command(command)
	if err != nil {
		return nil, err
	}
	reply, err := w.client("first").do(m, args...)
	if err != nil {
		return nil, err
	}
	return args, w.checkAccepted(m, args, reply)
}

// commandsUnblock runs each row of the table: setup requests, a blocking request, and the command that must unblock it.
func (w *World) commandsUnblock(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		if err := w.commandUnblocks(m, row.Cells[0].Value, row.Cells[1].Value, row.Cells[2].Value); err != nil {
			return err
		}
	}
	return nil
}

// commandUnblocks runs one row on an empty node. Semicolons separate the setup requests.
func (w *World) commandUnblocks(m *member, before, waits, command string) error {
	requests := []string{"FLUSHALL"}
	if before != "" {
		requests = append(requests, strings.Split(before, "; ")...)
	}
	for _, request := range requests {
		if _, err := w.succeeds(m, request); err != nil {
			return err
		}
	}
	asked, err := w.command(waits)
	if err != nil {
		return err
	}
	if err := w.addBlockedClient(m, command, asked); err != nil {
		return err
	}
	args, err := w.succeeds(m, command)
	if err != nil {
		return err
	}
	x := w.namedClients[len(w.namedClients)-1]
	x.receive(w.ctx, askLimit)
	served := x.got != nil && !x.got.IsError() && !x.got.Null
	return inRow(args, w.check(m.name, served, x.describe()+" to "+waits, "data"))
}
