package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// slowlogCommands are SLOWLOG.
var slowlogCommands = []Command{
	{
		Name: "slowlog", Arity: -2, Group: "server", Since: "2.2.12",
		Complexity: "Depends on the subcommand", Summary: "Shows slow commands",
	},
	{
		Name: "slowlog|get", Arity: -2, Flags: Admin | Loading | Stale, Group: "server", Since: "2.2.12",
		Complexity: "O(N) in the number of entries",
		Tips:       []string{"request_policy:all_nodes", "nondeterministic_output"}, Syntax: "[<count>]",
		Summary: "Returns the newest entries: id, Unix time, microseconds, arguments, client address and name",
		Run:     slowlogGet,
	},
	{
		Name: "slowlog|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "slowlog|len", Arity: 2, Flags: Admin | Loading | Stale, Group: "server",
		Since: "2.2.12", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output"},
		Summary: "Counts the entries", Run: slowlogLen,
	},
	{
		Name: "slowlog|reset", Arity: 2, Flags: Admin | Loading | Stale, Group: "server", Since: "2.2.12",
		Complexity: "O(N) in the number of entries", Tips: []string{"request_policy:all_nodes",
			"response_policy:all_succeeded"},
		Summary: "Deletes the entries", Run: slowlogReset,
	},
}

// slowlog has the newest slow commands.
type slowlog struct {
	entries []slowlogEntry // oldest first
	most    int            // slowlog-max-len
	next    int            // id of the next entry
}

// slowlogEntry is an entry.
type slowlogEntry struct {
	number     int
	at         clock.Millis // wall
	took       clock.Micros
	words      []string
	addr, name string
}

// Limits for the arguments in an entry.
const (
	slowWordsMax = 32
	slowWordMax  = 128 // in bytes
)

// slowlogEntry returns an entry for a command, without its id and duration.
func (c *Call) slowlogEntry() slowlogEntry {
	return slowlogEntry{at: c.Now.Wall, words: shortened(c.loggable()), addr: c.Session.Addr, name: c.Session.Name}
}

// add adds an entry.
func (l *slowlog) add(entry slowlogEntry, took clock.Micros) {
	if l.most == 0 {
		return
	}
	entry.number, entry.took = l.next, took
	l.entries = append(l.entries, entry)
	l.next++
	l.limit(l.most)
}

// configure sets the number of entries. A log that is off, with a negative threshold, keeps those that it has.
func (l *slowlog) configure(threshold, most int64) {
	l.most = int(most)
	if threshold >= 0 {
		l.limit(l.most)
	}
}

// limit removes the oldest entries above a number.
func (l *slowlog) limit(most int) {
	l.most = most
	if excess := len(l.entries) - most; excess > 0 {
		l.entries = append(l.entries[:0], l.entries[excess:]...)
	}
}

// shortened truncates arguments for an entry.
func shortened(args [][]byte) []string {
	var words []string
	for i, arg := range args {
		if i == slowWordsMax-1 && len(args) > slowWordsMax {
			return append(words, fmt.Sprintf("... (%d more arguments)", len(args)-i))
		}
		word := string(arg[:min(len(arg), slowWordMax)])
		if more := len(arg) - slowWordMax; more > 0 {
			word += fmt.Sprintf("... (%d more bytes)", more)
		}
		words = append(words, word)
	}
	return words
}

// secretOptions are the options whose values are not logged.
var secretOptions = []string{"requirepass", "masterauth", "masteruser", "primaryauth", "primaryuser",
	"tls-key-file-pass", "tls-client-key-file-pass"}

// loggable returns the arguments without passwords.
func (c *Call) loggable() [][]byte {
	args := c.Args
	redact := func(from, to int) {
		if &args[0] == &c.Args[0] {
			args = slices.Clone(c.Args)
		}
		for i := from; i < min(to, len(args)); i++ {
			args[i] = []byte("(redacted)")
		}
	}
	switch c.Cmd.Name {
	case "auth":
		redact(1, len(args))
	case "hello":
		if i := slices.IndexFunc(args, func(arg []byte) bool { return Is(arg, "AUTH") }); i > 0 {
			redact(i+1, i+3)
		}
	case "migrate":
		const options = 6 // the first that may be one
		for i := options; i < len(args); i++ {
			switch {
			case Is(args[i], "AUTH"):
				redact(i+1, i+2)
			case Is(args[i], "AUTH2"):
				redact(i+1, i+3)
			}
		}
	case "acl|setuser":
		redact(2, len(args))
	case "config|set":
		for i := 2; i+1 < len(args); i += 2 {
			if slices.Contains(secretOptions, strings.ToLower(string(args[i]))) {
				redact(i+1, i+2)
			}
		}
	}
	return args
}

// logCountArg parses a number of entries; -1: all.
func (c *Call) logCountArg(i int) (int64, bool) {
	return c.RangeArg(i, -1, 1<<63-1, "ERR count should be greater than or equal to -1")
}

func slowlogGet(c *Call) {
	count := int64(10)
	switch {
	case len(c.Args) > 3:
		c.BadSubcommand()
		return
	case len(c.Args) == 3:
		var ok bool
		if count, ok = c.logCountArg(2); !ok {
			return
		}
	}
	c.replyLog(&c.slowlog, count)
}

// replyLog replies with the newest entries of a log.
func (c *Call) replyLog(l *slowlog, count int64) {
	entries := l.entries
	n := len(entries)
	if count >= 0 {
		n = int(min(count, int64(n)))
	}
	c.Reply.Array(n)
	for i := range n {
		entry := &entries[len(entries)-1-i]
		c.Reply.Array(6)
		c.Reply.Int(int64(entry.number))
		c.Reply.Int(int64(entry.at) / 1000)
		c.Reply.Int(int64(entry.took))
		c.Reply.Array(len(entry.words))
		for _, word := range entry.words {
			c.Reply.BulkString(word)
		}
		c.Reply.BulkString(entry.addr)
		c.Reply.BulkString(entry.name)
	}
}

func slowlogLen(c *Call) { c.Reply.Int(int64(len(c.slowlog.entries))) }

func slowlogReset(c *Call) {
	c.slowlog.entries = nil
	c.OK()
}
