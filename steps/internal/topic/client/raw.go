package client

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps for replies that come later or never: blocking commands, and bytes that no regular client sends.

func (t *topic) rawClientActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a client sends "([^"]*)" to node `+step.Node+` and waits`, t.sendsAndWaits).Sends("$1"),
		step.Define(`a client sends the bytes (".*") to node `+step.Node, t.sendsBytes).SendsBytes(1).OnAnyShape(),
		step.Define(`a client sends the bytes (".*") to node `+step.Node+` one by one`, t.sendsEachByte).SendsBytes(1),
		step.Define(`a client sends (\d+) bytes (".*") to node `+step.Node, t.sendsManyBytes).SendsBytes(2),
		step.Define(`the client sends the rest, (".*")`, t.sendsRest),
	}
}

func (t *topic) rawClientStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the answer is (.+)`, t.answerIs).OnAnyShape(),
		step.Define(`there is no answer yet`, t.noAnswerYet),
		step.Define(`no other answer follows`, t.noOtherAnswer),
		step.Define(`the connection is closed`, t.connectionIsClosed),
		step.Define(`MONITOR shows "([^"]*)"`, t.isMonitored).
			Formerly(`the client that monitors is shown "([^"]*)"`),
	}
}

// openPending opens the connection for the following steps.
func (t *topic) openPending(name string, send func(*wire.Conn) error) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	conn := t.pending.Spare
	if conn == nil || t.pending.On != m {
		if conn, err = wire.Dial(ctx, m.Addr()); err != nil {
			return t.NoAnswer(m, err)
		}
	} else {
		t.pending.Spare = nil
	}
	t.pending.Close()
	t.pending = world.PendingReply{On: m, Conn: conn}
	conn.Trace(func(e wire.Exchange) { t.Trace.Add(m.Name, e) })
	return t.NoAnswer(m, send(conn))
}

func (t *topic) sendsAndWaits(command, name string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	err = t.openPending(name, func(c *wire.Conn) (err error) {
		if t.pending.Spare, err = t.pending.On.SpareConn(t.Ctx, args); err != nil {
			return err
		}
		return c.Send(t.pending.On.AdaptRequest(args)...)
	})
	t.pending.Request = args
	if err == nil { // the answer to a later request shows that the node has read this one
		t.pending.On.AskWithin(t.Ctx, readLimit, "PING")
	}
	return err
}

// readLimit is how long a node may take to read a request before the scenario continues anyway.
const readLimit = 100 * time.Millisecond

func (t *topic) sendsBytes(quoted, name string) error {
	return t.sendsManyBytes(0, quoted, name)
}

// sendsEachByte sends a text so slowly that the server reads one byte at a time.
func (t *topic) sendsEachByte(quoted, name string) error {
	bytes, err := strconv.Unquote(quoted)
	if err != nil {
		return verdict.InvalidStep("%s is not a quoted string", quoted)
	}
	return t.openPending(name, func(c *wire.Conn) error {
		for i := range len(bytes) {
			if err := c.SendRaw([]byte(bytes[i : i+1])); err != nil {
				return err
			}
			time.Sleep(time.Millisecond)
		}
		return nil
	})
}

// sendsManyBytes repeats a text up to count bytes; 0 sends it once. The server may close the connection before it has
// read all of it.
func (t *topic) sendsManyBytes(count int, quoted, name string) error {
	bytes, err := strconv.Unquote(quoted)
	if err != nil || bytes == "" {
		return verdict.InvalidStep("%s is not a quoted string", quoted)
	}
	if count > 0 {
		bytes = strings.Repeat(bytes, count/len(bytes)+1)[:count]
	}
	return t.openPending(name, func(c *wire.Conn) error {
		if err := c.SendRaw([]byte(bytes)); err != nil && !cluster.IsReset(err) {
			return err
		}
		return nil
	})
}

// sendsRest sends more bytes on the same connection. It discards an earlier reply.
func (t *topic) sendsRest(text string) error {
	quoted, err := t.Resolve(text)
	if err != nil {
		return err
	}
	bytes, err := strconv.Unquote(quoted)
	if err != nil || t.pending.Conn == nil {
		return verdict.InvalidStep("%s is not a quoted string, or no client has sent the first part", quoted)
	}
	t.pending.Got = nil
	return t.NoAnswer(t.pending.On, t.pending.Conn.SendRaw([]byte(bytes)))
}

func (t *topic) answerIs(want string) error {
	x := &t.pending
	if x.Conn == nil {
		return verdict.InvalidStep("no client is waiting for an answer")
	}
	x.Receive(t.Ctx, cluster.AskLimit)
	if x.Got == nil {
		return t.NoReply(x, x.WhyNoReply(), want)
	}
	return t.CheckReply(x.On, *x.Got, want)
}

func (t *topic) noAnswerYet() error {
	x := &t.pending
	if x.Conn == nil {
		return verdict.InvalidStep("no client is waiting for an answer")
	}
	x.Receive(t.Ctx, cluster.PollInterval)
	got := x.WhyNoReply()
	if x.Got != nil {
		got = x.Got.String()
		if command := x.On.Wording.MissingCommandIn(x.Request, *x.Got); command != "" {
			return &verdict.Failure{Node: x.On.Name, Absent: command, Want: []string{"nothing"}, Got: got}
		}
	}
	return t.Check(x.On.Name, x.Got == nil && x.Err == nil, got, "nothing")
}

// noOtherAnswer checks that nothing follows the reply.
func (t *topic) noOtherAnswer() error {
	x := &t.pending
	if x.Got == nil {
		return verdict.InvalidStep("no answer has arrived yet; check the first one before this step")
	}
	next := world.PendingReply{On: x.On, Conn: x.Conn}
	next.Receive(t.Ctx, cluster.PollInterval)
	got := next.WhyNoReply()
	if next.Got != nil {
		got = next.Got.String()
	}
	return t.Check(x.On.Name, next.Got == nil && next.Err == nil, got, "nothing after "+x.Got.String())
}

// connectionIsClosed waits for the end of the connection, after the reply if there was one.
func (t *topic) connectionIsClosed() error {
	x := &t.pending
	if x.Conn == nil {
		return verdict.InvalidStep("no connection was opened")
	}
	if x.Err == nil {
		ctx, cancel := context.WithTimeout(t.Ctx, cluster.AskLimit)
		defer cancel()
		value, err := x.Conn.Receive(ctx)
		if err == nil {
			return t.Check(x.On.Name, false, value.String(), "the end of the connection")
		}
		if !cluster.IsReset(err) { // it may still be closed
			return t.Check(x.On.Name, false, err.Error(), "the end of the connection")
		}
		x.Err = err
	}
	return t.Check(x.On.Name, cluster.IsReset(x.Err), x.Err.Error(), "the end of the connection")
}

// isMonitored reads the output of MONITOR until the command appears.
func (t *topic) isMonitored(command string) error {
	x := &t.pending
	if x.Conn == nil || x.Got == nil {
		return verdict.InvalidStep("no client has sent MONITOR and got its answer")
	}
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	for i, arg := range args {
		args[i] = strconv.Quote(arg)
	}
	shown, last := "] "+strings.Join(args, " "), "nothing"
	for {
		next := world.PendingReply{On: x.On, Conn: x.Conn}
		next.Receive(t.Ctx, cluster.AskLimit)
		if next.Got == nil {
			return t.Check(x.On.Name, false, last, "a line with "+shown)
		}
		last = next.Got.String()
		if next.Got.Kind == wire.Simple && strings.HasSuffix(next.Got.Text, shown) {
			return t.Check(x.On.Name, true, "")
		}
	}
}
