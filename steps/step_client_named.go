package steps

import (
	"context"
	"regexp"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps with several named clients. Each has one connection, on which it receives replies, messages and invalidations
// in order.

func (w *World) namedClientActions() []sentence {
	return []sentence{{`clients send to node ` + one + `:`, w.namedClientsSend}}
}

func (w *World) namedClientStatements() []sentence {
	return []sentence{
		{`CLIENT LIST on node ` + one + ` shows:`, w.clientListShows},
		{`node ` + one + ` has no room for another client`, w.rejectsNewClient},
	}
}

// namedLimit is how long a named client waits for a reply or message.
const namedLimit = 4 * askLimit

// monitored matches what a row expects of a client in MONITOR: the command "SET a 1" of writer.
var monitored = regexp.MustCompile(`^the command "(.*)" of (\w+)$`)

// monitorLine matches what MONITOR sends: the time, the database, the address or "lua", and the words.
var monitorLine = regexp.MustCompile(`^\d+\.\d{6} \[\d+ (\S+)\] (.*)$`)

// namedTable matches the step, and namedRow the first column of its rows.
var (
	namedTable = regexp.MustCompile(`^\w+ clients send to node \S+:\n`)
	namedRow   = regexp.MustCompile(`(?m)^\| \w+ `)
)

// withoutClients removes the names of the clients from the text of a step, so that requests are in the first column.
func withoutClients(step string) string {
	if !namedTable.MatchString(step) {
		return step
	}
	return namedRow.ReplaceAllString(step, "")
}

// namedClientsSend sends the requests of a table with the columns client, command and reply. A row without a command
// checks what the client receives next. Besides a reply, that can be: nothing yet; the end of the connection; the
// command "..." of a client, for MONITOR.
func (w *World) namedClientsSend(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	if len(table.Rows) < 2 || len(table.Rows[0].Cells) != 3 {
		return invalidStep("the table needs the columns client, command and reply, and at least one row")
	}
	for _, row := range table.Rows[1:] {
		x, err := w.namedClient(m, row.Cells[0].Value)
		if err != nil {
			return err
		}
		if command := row.Cells[1].Value; command != "" {
			if x.request, err = w.command(command); err != nil {
				return err
			}
			if err := x.conn.Send(m.adaptRequest(x.request)...); err != nil && !isReset(err) {
				return w.noAnswer(m, err)
			}
		}
		if err := inRow(x.request, w.namedClientGets(x, row.Cells[2].Value)); err != nil {
			return err
		}
	}
	return nil
}

// namedClient returns the client with this name, and connects it first if it is new.
func (w *World) namedClient(m *member, name string) (*namedClient, error) {
	if x := w.findNamedClient(name); x != nil {
		if x.on != m {
			return nil, invalidStep("client %s is connected to node %s", name, x.on.name)
		}
		return x, nil
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return nil, w.noAnswer(m, err)
	}
	x := &namedClient{pendingReply: pendingReply{on: m, conn: conn}, name: name}
	w.namedClients = append(w.namedClients, x)
	conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	x.id = id.Text
	return x, w.noAnswer(m, err)
}

// namedClientGets checks what a client receives next.
func (w *World) namedClientGets(x *namedClient, want string) error {
	x.got = nil
	who := "client " + x.name + ": "
	switch m := monitored.FindStringSubmatch(want); {
	case want == "nothing yet":
		x.receive(w.ctx, pollInterval)
		return w.check(x.on.name, x.got == nil && x.err == nil, who+x.describe(), who+want)
	case want == "the end of the connection":
		x.receive(w.ctx, namedLimit)
		return w.check(x.on.name, x.err != nil, who+x.describe(), who+want)
	case m != nil:
		return w.monitorShows(x, m[1], m[2])
	}
	x.receive(w.ctx, namedLimit)
	if x.got == nil {
		return w.check(x.on.name, false, who+x.describe(), who+want)
	}
	return w.checkReply(x.on, *x.got, want)
}

// monitorShows checks the next command that MONITOR shows of any named client, or of a script.
func (w *World) monitorShows(x *namedClient, command, by string) error {
	args, err := w.command(command)
	if err != nil {
		return err
	}
	want := by + ` "` + strings.Join(args, `" "`) + `"`
	ctx, cancel := context.WithTimeout(w.ctx, namedLimit)
	defer cancel()
	for ctx.Err() == nil {
		x.got = nil
		if x.receive(ctx, namedLimit); x.got == nil {
			break
		}
		parts := monitorLine.FindStringSubmatch(x.got.Text)
		if parts == nil {
			break
		}
		if from := w.clientAt(parts[1]); from != "" {
			return w.checkEqual(x.on.name, from+" "+parts[2], want)
		}
	}
	return w.check(x.on.name, false, x.describe(), want)
}

// clientAt returns the name of the client with this address, "script" for lua, or "" for a client without a name.
func (w *World) clientAt(addr string) string {
	if addr == "lua" {
		return "script"
	}
	for _, x := range w.namedClients {
		if x.conn.LocalAddr() == addr {
			return x.name
		}
	}
	return ""
}

// clientListShows compares the fields of named clients. The columns are client and the names of fields.
func (w *World) clientListShows(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reply, err := w.ask(m, "CLIENT", "LIST")
	if err != nil {
		return err
	}
	fields := map[string]map[string]string{} // by client id
	for _, line := range strings.Split(reply.Text, "\n") {
		of := map[string]string{}
		for _, field := range strings.Fields(line) {
			key, value, _ := strings.Cut(field, "=")
			of[key] = value
		}
		fields[of["id"]] = of
	}
	for _, row := range table.Rows[1:] {
		x := w.findNamedClient(row.Cells[0].Value)
		if x == nil {
			return invalidStep("there is no client %s", row.Cells[0].Value)
		}
		for i, cell := range row.Cells[1:] {
			field := table.Rows[0].Cells[i+1].Value
			want, err := w.resolve(cell.Value)
			if err != nil {
				return err
			}
			got, is := fields[x.id][field]
			if err := w.check(m.name, is && matchesPattern(want, got), x.name+": "+field+"="+got,
				x.name+": "+field+"="+want); err != nil {
				return err
			}
		}
	}
	return nil
}

// rejectsNewClient checks that the node closes a new connection. The error may come as the reply to the login, and with
// TLS not at all.
func (w *World) rejectsNewClient(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(w.ctx, namedLimit)
	defer cancel()
	got := "nothing"
	conn, err := wire.Dial(ctx, m.Addr())
	if err == nil {
		defer conn.Close()
		var reply wireValue
		if reply, err = conn.Receive(ctx); err == nil {
			got = reply.String()
		}
	}
	if err != nil {
		got = err.Error()
	}
	return w.check(m.name, isReset(err) || strings.Contains(got, "ERR max number of clients"), got,
		"an error, because there are too many clients")
}
