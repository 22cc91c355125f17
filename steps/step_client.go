package steps

import (
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// whichClient matches the client of a step. "a client" is the first one.
const whichClient = `(a|the first|another) client`

func (w *World) clientActions() []sentence {
	return []sentence{
		{whichClient + ` sends "([^"]*)" to node ` + one, w.sends},
		{whichClient + ` sends "([^"]*)" to node ` + one + ` without waiting`, w.sendsWithoutWaiting},
		{whichClient + ` sends to node ` + one + `:`, w.sendsAll},
		{whichClient + ` sends to node ` + one + ` in one pipeline:`, w.sendsPipeline},
		{`the client follows the redirection`, w.followsRedirection},
		{`every node answers each of these itself:`, w.everyNodeAnswers},
	}
}

func (w *World) clientStatements() []sentence {
	return []sentence{
		{`the reply is (.+)`, w.replyIs},
		{whichClient + ` receives (.+)`, w.receives},
		{`"([^"]*)" sent to node ` + one + ` gives (.+)`, w.gives},
		{`the client was redirected once, to node ` + one, w.wasRedirectedTo},
		{`a key of slot (\d+) is served by node ` + one + `, and every other node says MOVED to ([A-Z]\d?)`,
			w.slotIsServedBy},
		{`a value written under "([^"]*)" on node ` + one + ` can be read there`, w.canBeWrittenAndRead},
		{`a read-only client of node ` + one + ` reads "([^"]*)" from key "([^"]*)"`, w.readOnlyClientReads},
	}
}

// clientNamed returns the client of a step.
func (w *World) clientNamed(which string) *client {
	if which == "another" {
		return w.client("another")
	}
	return w.client("first")
}

// command resolves the placeholders of a command and splits it.
func (w *World) command(text string) ([]string, error) {
	resolved, err := w.resolve(text)
	if err != nil {
		return nil, err
	}
	return splitCommand(resolved)
}

// nodeAndCommand returns the node of a step, and its command as words.
func (w *World) nodeAndCommand(name, command string) (*member, []string, error) {
	m, err := w.node(name)
	if err != nil {
		return nil, nil, err
	}
	args, err := w.command(command)
	return m, args, err
}

func (w *World) sends(which, command, name string) error {
	m, args, err := w.nodeAndCommand(name, command)
	if err != nil {
		return err
	}
	_, err = w.clientNamed(which).request(m, args...)
	return err
}

// sendsWithoutWaiting sends a request whose reply comes later.
func (w *World) sendsWithoutWaiting(which, command, name string) error {
	m, args, err := w.nodeAndCommand(name, command)
	if err != nil {
		return err
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	c := w.clientNamed(which)
	conn, err := c.conn(ctx, m)
	if err != nil {
		return w.noAnswer(m, err)
	}
	c.pending = pendingReply{on: m, conn: conn, request: args}
	return w.noAnswer(m, conn.Send(m.adaptRequest(args)...))
}

// receives checks the reply to sendsWithoutWaiting.
func (w *World) receives(which, want string) error {
	x := &w.clientNamed(which).pending
	if x.conn == nil {
		return invalidStep("%s client has sent nothing without waiting", which)
	}
	if x.receive(w.ctx, pollInterval); x.got == nil {
		return w.check(x.on.name, false, x.whyNoReply(), want)
	}
	w.last = reply{x.on, x.request, *x.got}
	return w.checkReply(x.on, *x.got, want)
}

func (w *World) replyIs(text string) error {
	if w.last.from == nil {
		return invalidStep("nothing was sent yet")
	}
	return w.checkReply(w.last.from, w.last.value, text)
}

func (w *World) sendsAll(which, name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	c := w.clientNamed(which)
	return w.eachRow(table, func(command []string, want string) error {
		value, err := c.request(m, command...)
		if err != nil {
			return err
		}
		return inRow(command, w.checkReply(m, value, want))
	})
}

// eachRow calls do for each row of a table with the columns command and reply.
func (w *World) eachRow(table *godog.Table, do func(command []string, want string) error) error {
	if len(table.Rows) < 2 || table.Rows[0].Cells[0].Value != "command" || table.Rows[0].Cells[1].Value != "reply" {
		return invalidStep("the table needs the columns command and reply, and at least one row")
	}
	for _, row := range table.Rows[1:] {
		command, err := w.command(row.Cells[0].Value)
		if err != nil {
			return err
		}
		if err := do(command, row.Cells[1].Value); err != nil {
			return err
		}
	}
	return nil
}

// inRow adds the command of the row to a failure.
func inRow(command []string, err error) error {
	if f, ok := err.(*failure); ok {
		f.Asked = commandText(command)
	}
	return err
}

func (w *World) sendsPipeline(which, name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	var commands [][]string
	var wants []string
	err = w.eachRow(table, func(command []string, want string) error {
		commands, wants = append(commands, command), append(wants, want)
		return nil
	})
	if err != nil {
		return err
	}
	values, err := w.clientNamed(which).pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		w.last = reply{m, commands[i], values[i]}
		err = inRow(commands[i], w.checkReply(m, values[i], wants[i]))
	}
	return err
}

func (w *World) gives(command, name, want string) error {
	if err := w.sends("a", command, name); err != nil {
		return err
	}
	return w.replyIs(want)
}

func (w *World) followsRedirection() error {
	to, asking, err := w.redirection()
	if err != nil {
		return err
	}
	c, request := w.client("first"), w.last.request
	if asking {
		if _, err := c.do(to, "ASKING"); err != nil {
			return err
		}
	}
	_, err = c.do(to, request...)
	w.data.redirectedTo = append(w.data.redirectedTo, to.name)
	return err
}

// redirection returns the node of a MOVED or ASK in the last reply.
func (w *World) redirection() (to *member, asking bool, err error) {
	want := []string{`error "MOVED ..."`, `error "ASK ..."`}
	code, rest, _ := strings.Cut(w.last.value.Text, " ")
	_, addr, _ := strings.Cut(rest, " ")
	if !w.last.value.IsError() || code != "MOVED" && code != "ASK" {
		return nil, false, w.check(w.last.from.name, false, w.last.value.String(), want...)
	}
	for _, m := range w.cluster.members {
		if m.Addr() == addr {
			return m, code == "ASK", nil
		}
	}
	return nil, false, w.check(w.last.from.name, false, w.last.value.String(), "the address of a node of the cluster")
}

func (w *World) wasRedirectedTo(name string) error {
	return w.checkEqual("", strings.Join(w.data.redirectedTo, ", "), name)
}

func (w *World) slotIsServedBy(slot int, name, _ string) error {
	owner, err := w.node(name)
	if err != nil {
		return err
	}
	key := keyOfSlot(slot)
	return w.each("every node", func(m *member) error {
		value, err := w.client("first").do(m, "GET", key)
		if err != nil {
			return err
		}
		if m == owner {
			return w.checkReply(m, value, "null")
		}
		return w.checkReply(m, value, `error "MOVED `+itoa(slot)+` <`+name+`.addr>"`)
	})
}

func (w *World) canBeWrittenAndRead(key, name string) error {
	if err := w.gives(`SET `+key+` written`, name, `simple "OK"`); err != nil {
		return err
	}
	return w.gives(`GET `+key, name, `bulk "written"`)
}

func (w *World) readOnlyClientReads(name, value, key string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	c := w.client("read-only")
	if _, err := c.do(m, "READONLY"); err != nil {
		return err
	}
	got, err := c.do(m, "GET", key)
	if err != nil {
		return err
	}
	return w.check(name, got.Kind == wire.Bulk && got.Text == value, got.String(),
		wireValue{Kind: wire.Bulk, Text: value}.String())
}

func (w *World) everyNodeAnswers(table *godog.Table) error {
	return w.each("every node", func(m *member) error { return w.sendsAll("a", m.name, table) })
}
