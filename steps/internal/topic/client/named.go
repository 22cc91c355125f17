package client

import (
	"context"
	"regexp"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps with several named clients. Each has one connection, on which it receives replies, messages and invalidations
// in order.

func (t *topic) namedClientActions() []step.Sentence {
	return []step.Sentence{step.Define(`clients send to node `+step.Node+`:`, t.namedClientsSend).SendsTable(1)}
}

func (t *topic) namedClientStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLIENT LIST on node `+step.Node+` shows:`, t.clientListShows),
		step.Define(`node `+step.Node+` rejects another client`, t.rejectsNewClient).
			Formerly(`node ` + step.Node + ` has no room for another client`),
	}
}

// namedLimit is how long a named client waits for a reply or message.
const namedLimit = 4 * cluster.AskLimit

// monitored matches what a row expects of a client in MONITOR: the command "SET a 1" of writer.
var monitored = regexp.MustCompile(`^the command "(.*)" of (\w+)$`)

// monitorLine matches what MONITOR sends: the time, the database, the address or "lua", and the words.
var monitorLine = regexp.MustCompile(`^\d+\.\d{6} \[\d+ (\S+)\] (.*)$`)

// namedClientsSend sends the requests of a table with the columns client, command and reply. A row without a command
// checks what the client receives next. Besides a reply, that can be: nothing yet; the end of the connection; the
// command "..." of a client, for MONITOR.
func (t *topic) namedClientsSend(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	if len(table.Rows) < 2 || len(table.Rows[0].Cells) != 3 {
		return verdict.InvalidStep("the table needs the columns client, command and reply, and at least one row")
	}
	for _, row := range table.Rows[1:] {
		x, err := t.namedClient(m, row.Cells[0].Value)
		if err != nil {
			return err
		}
		if command := row.Cells[1].Value; command != "" {
			if x.Request, err = t.Command(command); err != nil {
				return err
			}
			if err := x.Conn.Send(m.AdaptRequest(x.Request)...); err != nil && !cluster.IsReset(err) {
				return t.NoAnswer(m, err)
			}
		}
		if err := verdict.InRow(x.Request, t.namedClientGets(x, row.Cells[2].Value)); err != nil {
			return err
		}
	}
	return nil
}

// namedClient returns the client with this name, and connects it first if it is new.
func (t *topic) namedClient(m *cluster.Member, name string) (*world.NamedClient, error) {
	if x := t.FindNamedClient(name); x != nil {
		if x.On != m {
			return nil, verdict.InvalidStep("client %s is connected to node %s", name, x.On.Name)
		}
		return x, nil
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return nil, t.NoAnswer(m, err)
	}
	x := &world.NamedClient{PendingReply: world.PendingReply{On: m, Conn: conn}, Name: name}
	t.NamedClients = append(t.NamedClients, x)
	conn.Trace(func(e wire.Exchange) { t.Trace.Add(m.Name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	x.ID = id.Text
	return x, t.NoAnswer(m, err)
}

// namedClientGets checks what a client receives next.
func (t *topic) namedClientGets(x *world.NamedClient, want string) error {
	x.Got = nil
	who := "client " + x.Name + ": "
	switch m := monitored.FindStringSubmatch(want); {
	case want == "nothing yet":
		x.Receive(t.Ctx, cluster.PollInterval)
		return t.Check(x.On.Name, x.Got == nil && x.Err == nil, who+x.Describe(), who+want)
	case want == "the end of the connection":
		x.Receive(t.Ctx, namedLimit)
		return t.Check(x.On.Name, x.Err != nil, who+x.Describe(), who+want)
	case m != nil:
		return t.monitorShows(x, m[1], m[2])
	}
	x.Receive(t.Ctx, namedLimit)
	if x.Got == nil {
		return t.NoReply(&x.PendingReply, who+x.Describe(), who+want)
	}
	return t.CheckReply(x.On, *x.Got, want)
}

// monitorShows checks the next command that MONITOR shows of any named client, or of a script.
func (t *topic) monitorShows(x *world.NamedClient, command, by string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	want := by + ` "` + strings.Join(args, `" "`) + `"`
	ctx, cancel := context.WithTimeout(t.Ctx, namedLimit)
	defer cancel()
	for ctx.Err() == nil {
		x.Got = nil
		x.Receive(ctx, namedLimit)
		if x.Got == nil {
			break
		}
		parts := monitorLine.FindStringSubmatch(x.Got.Text)
		if parts == nil {
			break
		}
		if from := t.clientAt(parts[1]); from != "" {
			return t.CheckEqual(x.On.Name, from+" "+parts[2], want)
		}
	}
	return t.Check(x.On.Name, false, x.Describe(), want)
}

// clientAt returns the name of the client with this address, "script" for lua, or "" for a client without a name.
func (t *topic) clientAt(addr string) string {
	if addr == "lua" {
		return "script"
	}
	for _, x := range t.NamedClients {
		if x.Conn.LocalAddr() == addr {
			return x.Name
		}
	}
	return ""
}

// clientListShows compares the fields of named clients. The columns are client and the names of fields.
func (t *topic) clientListShows(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	reply, err := t.Ask(m, "CLIENT", "LIST")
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
		x := t.FindNamedClient(row.Cells[0].Value)
		if x == nil {
			return verdict.InvalidStep("there is no client %s", row.Cells[0].Value)
		}
		for i, cell := range row.Cells[1:] {
			field := table.Rows[0].Cells[i+1].Value
			want, err := t.Resolve(cell.Value)
			if err != nil {
				return err
			}
			got, is := fields[x.ID][field]
			if err := t.Check(m.Name, is && expect.MatchesPattern(want, got), x.Name+": "+field+"="+got,
				x.Name+": "+field+"="+want); err != nil {
				return err
			}
		}
	}
	return nil
}

// rejectsNewClient checks that the node closes a new connection. The error may come as the reply to the login, and with
// TLS not at all.
func (t *topic) rejectsNewClient(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.Ctx, namedLimit)
	defer cancel()
	got := "nothing"
	conn, err := wire.Dial(ctx, m.Addr())
	if err == nil {
		defer conn.Close()
		var reply wire.Value
		if reply, err = conn.Receive(ctx); err == nil {
			got = reply.String()
		}
	}
	if err != nil {
		got = err.Error()
	}
	return t.Check(m.Name, cluster.IsReset(err) || strings.Contains(got, "ERR max number of clients"), got,
		"an error, because there are too many clients")
}
