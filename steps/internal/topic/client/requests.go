package client

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// whichClient matches the client of a step. "a client" is the first one.
const whichClient = `(a|the first|another) client`

func (t *topic) clientActions() []step.Sentence {
	return []step.Sentence{
		step.Define(whichClient+` sends "([^"]*)" to node `+step.Node, t.sends).Sends("$2").OnAnyShape(),
		step.Define(whichClient+` sends "([^"]*)" to node `+step.Node+` without waiting`, t.sendsWithoutWaiting).
			Sends("$2"),
		step.Define(whichClient+` sends to node `+step.Node+`:`, t.sendsAll).SendsTable(0).OnAnyShape(),
		step.Define(whichClient+` sends to node `+step.Node+` in one pipeline:`, t.sendsPipeline).
			SendsTable(0).OnAnyShape(),
		step.Define(`the client follows the redirection`, t.followsRedirection).OnAnyShape(),
		step.Define(`every node answers each of these itself:`, t.everyNodeAnswers).SendsTable(0).OnAnyShape(),
	}
}

func (t *topic) clientStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the reply is (.+)`, t.replyIs).Expects("$1").OnAnyShape(),
		step.Define(whichClient+` receives (.+)`, t.receives),
		step.Define(`"([^"]*)" sent to node `+step.Node+` gives (.+)`, t.Gives).Sends("$1").Expects("$3").OnAnyShape(),
		step.Define(`the client was redirected once, to node `+step.Node, t.wasRedirectedTo).OnAnyShape(),
		step.Define(`a key of slot (\d+) is served by node `+step.Node+
			`, and every other node says MOVED to ([A-Z]\d?)`,
			t.slotIsServedBy).OnAnyShape(),
		step.Define(`a value written under "([^"]*)" on node `+step.Node+` can be read there`, t.canBeWrittenAndRead).
			WritesKeys().OnAnyShape(),
		step.Define(`a read-only client of node `+step.Node+` reads "([^"]*)" from key "([^"]*)"`,
			t.readOnlyClientReads).OnAnyShape(),
	}
}

// clientNamed returns the client of a step.
func (t *topic) clientNamed(which string) *world.Client {
	if which == "another" {
		return t.Client("another")
	}
	return t.Client("first")
}

func (t *topic) sends(which, command, name string) error {
	m, args, err := t.NodeAndCommand(name, command)
	if err != nil {
		return err
	}
	_, err = t.clientNamed(which).Request(m, args...)
	return err
}

// sendsWithoutWaiting sends a request whose reply comes later.
func (t *topic) sendsWithoutWaiting(which, command, name string) error {
	m, args, err := t.NodeAndCommand(name, command)
	if err != nil {
		return err
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	c := t.clientNamed(which)
	conn, err := c.Conn(ctx, m)
	if err != nil {
		return t.NoAnswer(m, err)
	}
	c.Pending = world.PendingReply{On: m, Conn: conn, Request: args}
	return t.NoAnswer(m, conn.Send(m.AdaptRequest(args)...))
}

// receives checks the reply to sendsWithoutWaiting.
func (t *topic) receives(which, want string) error {
	x := &t.clientNamed(which).Pending
	if x.Conn == nil {
		return verdict.InvalidStep("%s client has sent nothing without waiting", which)
	}
	x.Receive(t.Ctx, cluster.PollInterval)
	if x.Got == nil {
		return t.Check(x.On.Name, false, x.WhyNoReply(), want)
	}
	t.Last = world.Reply{From: x.On, Request: x.Request, Value: *x.Got}
	return t.CheckReply(x.On, *x.Got, want)
}

func (t *topic) replyIs(text string) error {
	if t.Last.From == nil {
		return verdict.InvalidStep("nothing was sent yet")
	}
	return t.CheckReply(t.Last.From, t.Last.Value, text)
}

func (t *topic) sendsAll(which, name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	c := t.clientNamed(which)
	return t.eachRow(table, func(command []string, want string) error {
		value, err := c.Request(m, command...)
		if err != nil {
			return err
		}
		return verdict.InRow(command, t.CheckReply(m, value, want))
	})
}

// eachRow calls do for each row of a table with the columns command and reply.
func (t *topic) eachRow(table *godog.Table, do func(command []string, want string) error) error {
	if len(table.Rows) < 2 || table.Rows[0].Cells[0].Value != "command" || table.Rows[0].Cells[1].Value != "reply" {
		return verdict.InvalidStep("the table needs the columns command and reply, and at least one row")
	}
	for _, row := range table.Rows[1:] {
		command, err := t.Command(row.Cells[0].Value)
		if err != nil {
			return err
		}
		if err := do(command, row.Cells[1].Value); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) sendsPipeline(which, name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	var commands [][]string
	var wants []string
	err = t.eachRow(table, func(command []string, want string) error {
		commands, wants = append(commands, command), append(wants, want)
		return nil
	})
	if err != nil {
		return err
	}
	values, err := t.clientNamed(which).Pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		t.Last = world.Reply{From: m, Request: commands[i], Value: values[i]}
		err = verdict.InRow(commands[i], t.CheckReply(m, values[i], wants[i]))
	}
	return err
}

func (t *topic) followsRedirection() error {
	to, asking, err := t.redirection()
	if err != nil {
		return err
	}
	c, request := t.Client("first"), t.Last.Request
	if asking {
		if _, err := c.Do(to, "ASKING"); err != nil {
			return err
		}
	}
	_, err = c.Do(to, request...)
	t.redirectedTo = append(t.redirectedTo, to.Name)
	return err
}

// redirection returns the node of a MOVED or ASK in the last reply.
func (t *topic) redirection() (to *cluster.Member, asking bool, err error) {
	want := []string{`error "MOVED ..."`, `error "ASK ..."`}
	code, rest, _ := strings.Cut(t.Last.Value.Text, " ")
	_, addr, _ := strings.Cut(rest, " ")
	if !t.Last.Value.IsError() || code != "MOVED" && code != "ASK" {
		return nil, false, t.Check(t.Last.From.Name, false, t.Last.Value.String(), want...)
	}
	for _, m := range t.Cluster.Members {
		if m.Addr() == addr {
			return m, code == "ASK", nil
		}
	}
	return nil, false, t.Check(t.Last.From.Name, false, t.Last.Value.String(), "the address of a node of the cluster")
}

func (t *topic) wasRedirectedTo(name string) error {
	return t.CheckEqual("", strings.Join(t.redirectedTo, ", "), name)
}

func (t *topic) slotIsServedBy(slot int, name, _ string) error {
	owner, err := t.Node(name)
	if err != nil {
		return err
	}
	key := sample.KeyOfSlot(slot)
	return t.Each("every node", func(m *cluster.Member) error {
		value, err := t.Client("first").Do(m, "GET", key)
		if err != nil {
			return err
		}
		if m == owner {
			return t.CheckReply(m, value, "null")
		}
		return t.CheckReply(m, value, `error "MOVED `+strconv.Itoa(slot)+` <`+name+`.addr>"`)
	})
}

func (t *topic) canBeWrittenAndRead(key, name string) error {
	if err := t.Gives(`SET `+key+` written`, name, `simple "OK"`); err != nil {
		return err
	}
	return t.Gives(`GET `+key, name, `bulk "written"`)
}

func (t *topic) readOnlyClientReads(name, value, key string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	c := t.Client("read-only")
	if _, err := c.Do(m, "READONLY"); err != nil {
		return err
	}
	got, err := c.Do(m, "GET", key)
	if err != nil {
		return err
	}
	return t.Check(name, got.Kind == wire.Bulk && got.Text == value, got.String(),
		wire.Value{Kind: wire.Bulk, Text: value}.String())
}

func (t *topic) everyNodeAnswers(table *godog.Table) error {
	return t.Each("every node", func(m *cluster.Member) error { return t.sendsAll("a", m.Name, table) })
}
