package steps

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps for replies that come later or never: blocking commands, and bytes that no regular client sends.

func (w *World) rawClientActions() []sentence {
	return []sentence{
		{`a client sends "([^"]*)" to node ` + one + ` and waits`, w.sendsAndWaits},
		{`a client sends the bytes (".*") to node ` + one, w.sendsBytes},
		{`a client sends the bytes (".*") to node ` + one + ` one by one`, w.sendsEachByte},
		{`a client sends (\d+) bytes (".*") to node ` + one, w.sendsManyBytes},
		{`the client sends the rest, (".*")`, w.sendsRest},
	}
}

func (w *World) rawClientStatements() []sentence {
	return []sentence{
		{`the answer is (.+)`, w.answerIs},
		{`there is no answer yet`, w.noAnswerYet},
		{`no other answer follows`, w.noOtherAnswer},
		{`the connection is closed`, w.connectionIsClosed},
		{`the client that monitors is shown "([^"]*)"`, w.isMonitored},
	}
}

// openPending opens the connection for the following steps.
func (w *World) openPending(name string, send func(*wire.Conn) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	conn := w.pending.spare
	if conn == nil || w.pending.on != m {
		if conn, err = wire.Dial(ctx, m.Addr()); err != nil {
			return w.noAnswer(m, err)
		}
	} else {
		w.pending.spare = nil
	}
	w.pending.close()
	w.pending = pendingReply{on: m, conn: conn}
	conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
	return w.noAnswer(m, send(conn))
}

func (w *World) sendsAndWaits(command, name string) error {
	args, err := w.command(command)
	if err != nil {
		return err
	}
	err = w.openPending(name, func(c *wire.Conn) (err error) {
		if w.pending.spare, err = w.pending.on.spareConn(w.ctx, args); err != nil {
			return err
		}
		return c.Send(w.pending.on.adaptRequest(args)...)
	})
	w.pending.request = args
	if err == nil { // the answer to a later request shows that the node has read this one
		w.pending.on.askWithin(w.ctx, readLimit, "PING")
	}
	return err
}

// readLimit is how long a node may take to read a request before the scenario continues anyway.
const readLimit = 100 * time.Millisecond

func (w *World) sendsBytes(quoted, name string) error {
	return w.sendsManyBytes(0, quoted, name)
}

// sendsEachByte sends a text so slowly that the server reads one byte at a time.
func (w *World) sendsEachByte(quoted, name string) error {
	bytes, err := strconv.Unquote(quoted)
	if err != nil {
		return invalidStep("%s is not a quoted string", quoted)
	}
	return w.openPending(name, func(c *wire.Conn) error {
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
func (w *World) sendsManyBytes(count int, quoted, name string) error {
	bytes, err := strconv.Unquote(quoted)
	if err != nil || bytes == "" {
		return invalidStep("%s is not a quoted string", quoted)
	}
	if count > 0 {
		bytes = strings.Repeat(bytes, count/len(bytes)+1)[:count]
	}
	return w.openPending(name, func(c *wire.Conn) error {
		if err := c.SendRaw([]byte(bytes)); err != nil && !isReset(err) {
			return err
		}
		return nil
	})
}

// sendsRest sends more bytes on the same connection. It discards an earlier reply.
func (w *World) sendsRest(text string) error {
	quoted, err := w.resolve(text)
	if err != nil {
		return err
	}
	bytes, err := strconv.Unquote(quoted)
	if err != nil || w.pending.conn == nil {
		return invalidStep("%s is not a quoted string, or no client has sent the first part", quoted)
	}
	w.pending.got = nil
	return w.noAnswer(w.pending.on, w.pending.conn.SendRaw([]byte(bytes)))
}

func (w *World) answerIs(want string) error {
	x := &w.pending
	if x.conn == nil {
		return invalidStep("no client is waiting for an answer")
	}
	x.receive(w.ctx, askLimit)
	if x.got == nil {
		return w.check(x.on.name, false, x.whyNoReply(), want)
	}
	return w.checkReply(x.on, *x.got, want)
}

func (w *World) noAnswerYet() error {
	x := &w.pending
	if x.conn == nil {
		return invalidStep("no client is waiting for an answer")
	}
	x.receive(w.ctx, pollInterval)
	got := x.whyNoReply()
	if x.got != nil {
		got = x.got.String()
		if command := missingCommandIn(x.request, *x.got); command != "" {
			return &failure{Node: x.on.name, Absent: command, Want: []string{"nothing"}, Got: got}
		}
	}
	return w.check(x.on.name, x.got == nil && x.err == nil, got, "nothing")
}

// noOtherAnswer checks that nothing follows the reply.
func (w *World) noOtherAnswer() error {
	x := &w.pending
	if x.got == nil {
		return invalidStep("no answer has arrived yet; check the first one before this step")
	}
	next := pendingReply{on: x.on, conn: x.conn}
	next.receive(w.ctx, pollInterval)
	got := next.whyNoReply()
	if next.got != nil {
		got = next.got.String()
	}
	return w.check(x.on.name, next.got == nil && next.err == nil, got, "nothing after "+x.got.String())
}

// connectionIsClosed waits for the end of the connection, after the reply if there was one.
func (w *World) connectionIsClosed() error {
	x := &w.pending
	if x.conn == nil {
		return invalidStep("no connection was opened")
	}
	if x.err == nil {
		ctx, cancel := context.WithTimeout(w.ctx, askLimit)
		defer cancel()
		value, err := x.conn.Receive(ctx)
		if err == nil {
			return w.check(x.on.name, false, value.String(), "the end of the connection")
		}
		if !isReset(err) { // it may still be closed
			return w.check(x.on.name, false, err.Error(), "the end of the connection")
		}
		x.err = err
	}
	return w.check(x.on.name, isReset(x.err), x.err.Error(), "the end of the connection")
}

// isMonitored reads the output of MONITOR until the command appears.
func (w *World) isMonitored(command string) error {
	x := &w.pending
	if x.conn == nil || x.got == nil {
		return invalidStep("no client has sent MONITOR and got its answer")
	}
	args, err := w.command(command)
	if err != nil {
		return err
	}
	for i, arg := range args {
		args[i] = strconv.Quote(arg)
	}
	shown, last := "] "+strings.Join(args, " "), "nothing"
	for {
		next := pendingReply{on: x.on, conn: x.conn}
		next.receive(w.ctx, askLimit)
		if next.got == nil {
			return w.check(x.on.name, false, last, "a line with "+shown)
		}
		if last = next.got.String(); next.got.Kind == wire.Simple && strings.HasSuffix(next.got.Text, shown) {
			return w.check(x.on.name, true, "")
		}
	}
}
