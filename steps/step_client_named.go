package steps

import (
	"context"
	"regexp"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps with several clients that have names. Each has one connection, on which it receives replies, messages and
// invalidations in their order.

func (w *World) namedClientActions() []sentence {
	return []sentence{{`clients send to node ` + one + `:`, w.namedClientsSend}}
}

func (w *World) namedClientStatements() []sentence {
	return []sentence{
		{`CLIENT LIST on node ` + one + ` shows:`, w.clientListShows},
		{`node ` + one + ` has no room for another client`, w.hasNoRoom},
	}
}

// namedLimit is how long a named client waits for what it should receive.
const namedLimit = 4 * lookLimit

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
		return nonsense("the table wants the columns client, command and reply, and rows")
	}
	for _, row := range table.Rows[1:] {
		x, err := w.namedClient(m, row.Cells[0].Value)
		if err != nil {
			return err
		}
		if command := row.Cells[1].Value; command != "" {
			if x.asked, err = w.command(command); err != nil {
				return err
			}
			if err := x.conn.Send(m.adaptRequest(x.asked)...); err != nil && !isReset(err) {
				return w.silence(m, err)
			}
		}
		if err := inRow(x.asked, w.namedClientGets(x, row.Cells[2].Value)); err != nil {
			return err
		}
	}
	return nil
}

// namedClient returns the client with this name, and connects it first if it is new.
func (w *World) namedClient(m *member, name string) (*waitingClient, error) {
	if x := w.waiter(name); x != nil {
		if x.on != m {
			return nil, nonsense("client %s is connected to node %s", name, x.on.name)
		}
		return x, nil
	}
	ctx, cancel := w.limited()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return nil, w.silence(m, err)
	}
	x := &waitingClient{waiting: waiting{on: m, conn: conn}, name: name}
	w.waiters = append(w.waiters, x)
	conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	x.id = id.Text
	return x, w.silence(m, err)
}

// namedClientGets checks what a client receives next.
func (w *World) namedClientGets(x *waitingClient, want string) error {
	x.got = nil
	who := "client " + x.name + ": "
	switch m := monitored.FindStringSubmatch(want); {
	case want == "nothing yet":
		x.look(w.ctx, pollInterval)
		return w.check(x.on.name, x.got == nil && x.err == nil, who+x.said(), who+want)
	case want == "the end of the connection":
		x.look(w.ctx, namedLimit)
		return w.check(x.on.name, x.err != nil, who+x.said(), who+want)
	case m != nil:
		return w.monitorShows(x, m[1], m[2])
	}
	x.look(w.ctx, namedLimit)
	if x.got == nil {
		return w.check(x.on.name, false, who+x.said(), who+want)
	}
	return w.judge(x.on, *x.got, want)
}

// monitorShows checks the next command that MONITOR shows of any named client, or of a script.
func (w *World) monitorShows(x *waitingClient, command, by string) error {
	args, err := w.command(command)
	if err != nil {
		return err
	}
	want := by + ` "` + strings.Join(args, `" "`) + `"`
	ctx, cancel := context.WithTimeout(w.ctx, namedLimit)
	defer cancel()
	for ctx.Err() == nil {
		x.got = nil
		if x.look(ctx, namedLimit); x.got == nil {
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
	return w.check(x.on.name, false, x.said(), want)
}

// clientAt returns the name of the client with this address, "script" for lua, or "" for a client without a name.
func (w *World) clientAt(addr string) string {
	if addr == "lua" {
		return "script"
	}
	for _, x := range w.waiters {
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
		x := w.waiter(row.Cells[0].Value)
		if x == nil {
			return nonsense("there is no client %s", row.Cells[0].Value)
		}
		for i, cell := range row.Cells[1:] {
			field := table.Rows[0].Cells[i+1].Value
			want, err := w.resolve(cell.Value)
			if err != nil {
				return err
			}
			got, is := fields[x.id][field]
			if err := w.check(m.name, is && fits(want, got), x.name+": "+field+"="+got,
				x.name+": "+field+"="+want); err != nil {
				return err
			}
		}
	}
	return nil
}

// hasNoRoom checks that a new client is sent away. It may get the error as the answer to its login, or by TLS none.
func (w *World) hasNoRoom(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(w.ctx, namedLimit)
	defer cancel()
	said := "nothing"
	conn, err := wire.Dial(ctx, m.Addr())
	if err == nil {
		defer conn.Close()
		var reply wireValue
		if reply, err = conn.Receive(ctx); err == nil {
			said = reply.String()
		}
	}
	if err != nil {
		said = err.Error()
	}
	return w.check(m.name, isReset(err) || strings.Contains(said, "ERR max number of clients"), said,
		"an error, because there are too many clients")
}
