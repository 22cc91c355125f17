package engine

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// commandlogCommands are Valkey's COMMANDLOG: SLOWLOG, and the same for large requests and large replies.
var commandlogCommands = []Command{
	{
		Name: "commandlog", Arity: -2, Group: "server", Since: "8.1.0",
		Complexity: "Depends on the subcommand",
		Summary:    "Shows slow commands, large requests and large replies (Valkey)",
	},
	{
		Name: "commandlog|get", Arity: 4, Flags: Admin | Loading | Stale, Group: "server", Since: "8.1.0",
		Complexity: "O(N) in the number of entries",
		Tips:       []string{"request_policy:all_nodes", "nondeterministic_output"},
		Syntax:     "<count> <SLOW|LARGE-REQUEST|LARGE-REPLY>",
		Summary: "Returns the newest entries of a log: id, Unix time, microseconds or bytes, arguments, client " +
			"address and name",
		Run: commandlogGet,
	},
	{
		Name: "commandlog|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "8.1.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "commandlog|len", Arity: 3, Flags: Admin | Loading | Stale, Group: "server", Since: "8.1.0",
		Complexity: "O(1)", Syntax: "<SLOW|LARGE-REQUEST|LARGE-REPLY>",
		Tips:    []string{"request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output"},
		Summary: "Counts the entries of a log", Run: commandlogLen,
	},
	{
		Name: "commandlog|reset", Arity: 3, Flags: Admin | Loading | Stale, Group: "server", Since: "8.1.0",
		Complexity: "O(N) in the number of entries", Syntax: "<SLOW|LARGE-REQUEST|LARGE-REPLY>",
		Tips:    []string{"request_policy:all_nodes", "response_policy:all_succeeded"},
		Summary: "Deletes the entries of a log", Run: commandlogReset,
	},
}

// sizeLog is a log of commands with large requests or replies.
type sizeLog struct {
	slowlog
	least int64 // least size in bytes; math.MaxInt64: the log is off
}

// configure applies the options. A negative size turns the log off.
func (l *sizeLog) configure(least, length int64) {
	l.least = least
	if least < 0 {
		l.least = math.MaxInt64
	}
	l.slowlog.configure(least, length)
}

// note adds a command if the size is large enough.
func (l *sizeLog) note(c *Call, bytes int64) {
	if bytes >= l.least && !c.Cmd.Flags.Has(SkipSlowlog) {
		l.add(c.slowlogEntry(), clock.Micros(bytes))
	}
}

// needsSizes reports whether logSizes could have something to do. It is quicker, because it only estimates the size of
// the request from above.
func (e *Engine) needsSizes(c *Call, replied int64) bool {
	const headMax = 32 // bytes for the length of an argument and two CRLF
	asked := int64(headMax)
	for _, arg := range c.Args {
		asked += int64(len(arg)) + headMax
	}
	return asked >= e.largeRequests.least || replied >= e.largeReplies.least || e.hotkeys != nil
}

// logSizes adds a command to the logs of large requests and replies.
func (e *Engine) logSizes(c *Call, replied int64) {
	counts := e.hotkeys != nil && e.hotkeys.active && (e.depth == 0 || c.InTransaction && !c.InScript)
	asked := e.asked
	if asked == 0 || e.depth > 0 {
		asked = requestBytes(c.Args)
	}
	if !c.Session.Primary {
		e.largeRequests.note(c, asked)
		e.largeReplies.note(c, replied)
	}
	if counts {
		e.hotkeys.note(c, keyCosts{c.took, asked + replied})
	}
}

// configureSizeLogs applies the options of both logs.
func (e *Engine) configureSizeLogs() {
	e.largeRequests.configure(e.Config.Int("commandlog-request-larger-than"),
		e.Config.Int("commandlog-large-request-max-len"))
	e.largeReplies.configure(e.Config.Int("commandlog-reply-larger-than"),
		e.Config.Int("commandlog-large-reply-max-len"))
}

// logArg returns the log that an argument names, or replies with an error.
func (c *Call) logArg(i int) *slowlog {
	switch {
	case Is(c.Args[i], "SLOW"):
		return &c.slowlog
	case Is(c.Args[i], "LARGE-REQUEST"):
		return &c.largeRequests.slowlog
	case Is(c.Args[i], "LARGE-REPLY"):
		return &c.largeReplies.slowlog
	}
	c.Error("ERR type should be one of the following: slow, large-request, large-reply")
	return nil
}

func commandlogGet(c *Call) {
	if n, ok := c.logCountArg(2); ok {
		if l := c.logArg(3); l != nil {
			c.replyLog(l, n)
		}
	}
}

func commandlogLen(c *Call) {
	if l := c.logArg(2); l != nil {
		c.Reply.Int(int64(len(l.entries)))
	}
}

func commandlogReset(c *Call) {
	if l := c.logArg(2); l != nil {
		l.entries = nil
		c.OK()
	}
}
