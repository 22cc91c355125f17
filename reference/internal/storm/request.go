package storm

import (
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// reply is a value of RESP2.
type reply struct {
	text    string
	items   []reply
	isError bool
}

// parseReply returns the first reply in data and its length, which is 0 if it is incomplete.
func parseReply(data []byte) (r reply, n int) {
	line, n := resp.ReplyLine(data)
	if len(line) == 0 {
		return r, 0
	}
	count, _ := strconv.Atoi(string(line[1:]))
	switch line[0] {
	case '$':
		if count < 0 {
			return r, n
		} else if len(data) < n+count+len("\r\n") {
			return r, 0
		}
		return reply{text: string(data[n : n+count])}, n + count + len("\r\n")
	case '*':
		for range count {
			item, length := parseReply(data[n:])
			if length == 0 {
				return r, 0
			}
			r.items, n = append(r.items, item), n+length
		}
		return r, n
	}
	return reply{text: string(line[1:]), isError: line[0] == '-'}, n
}

func (r reply) number() int {
	n, _ := strconv.Atoi(r.text)
	return n
}

// caller has the connections of one client. It sends one request at a time.
type caller struct {
	*world
	ends map[*machine]*virtual.End
}

func newCaller(w *world) *caller { return &caller{w, map[*machine]*virtual.End{}} }

// call sends commands in one write. done gets their replies, or nil if the connection breaks or the time is over.
func (c *caller) call(to *machine, limit time.Duration, commands [][]string, done func([]reply)) {
	e := c.ends[to]
	if e == nil || e.Closed() {
		e = c.Connect(to.Port)
		c.ends[to] = e
	}
	var request, received []byte
	var replies []reply
	over := false
	finish := func(replies []reply) {
		if !over {
			over = true
			done(replies)
		}
	}
	e.Lost = func() { finish(nil) }
	e.Received = func(data []byte) {
		received = append(received, data...)
		for r, n := parseReply(received); n > 0; r, n = parseReply(received) {
			replies, received = append(replies, r), received[n:]
		}
		if len(replies) >= len(commands) {
			finish(replies)
		}
	}
	c.After(limit, func() {
		if !over {
			e.BreakOff()
		}
	})
	for _, command := range commands {
		request = resp.AppendCommandStrings(request, command...)
	}
	e.Send(request)
}

// ask sends a command of the operator, and passes time until it has ended. A missing reply becomes an error.
func (w *world) ask(to *machine, command ...string) reply {
	result, done := reply{text: "no answer", isError: true}, false
	w.operator.call(to, 3*nodeTimeout, [][]string{command}, func(replies []reply) {
		done = true
		if replies != nil {
			result = replies[0]
		}
	})
	w.runUntil(&done)
	return result
}

// tell is ask for a command that is part of the story.
func (w *world) tell(to *machine, command ...string) reply {
	text := strings.Join(command, " ")
	for _, m := range w.machines {
		text = strings.ReplaceAll(text, m.id, m.name)
	}
	w.note("node %s gets %s", to.name, text)
	return w.ask(to, command...)
}

// insist repeats a command of the operator until it gets no error.
func (w *world) insist(to *machine, command ...string) (r reply) {
	w.demand("a node accepts "+command[0], func() string {
		if r = w.ask(to, command...); r.isError {
			return "node " + to.name + " answers " + strings.Join(command, " ") + " by " + r.text
		}
		return ""
	})
	return r
}

// field returns a field of INFO or CLUSTER INFO.
func (r reply) field(name string) string {
	_, rest, _ := strings.Cut("\n"+r.text, "\n"+name+":")
	value, _, _ := strings.Cut(rest, "\r")
	return value
}
