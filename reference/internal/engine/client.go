package engine

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/defect"
)

// clientCommands are the subcommands of CLIENT.
var clientCommands = []Command{
	{
		Name: "client", Arity: -2, Group: "connection", Since: "2.4.0",
		Complexity: "Depends on the subcommand", Summary: "Shows and manages client connections",
	},
	{
		Name: "client|capa", Arity: -3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "8.0.0",
		Complexity: "O(1)", Syntax: "<capability> [<capability> ...]",
		Summary: "Accepts the capabilities that a client declares, without effect (Valkey)", Run: clientCapa,
	},
	{
		Name: "client|getname", Arity: 2, Flags: NoScript | Loading | Stale, Group: "connection", Since: "2.6.9",
		Complexity: "O(1)", Summary: "Returns the name of this connection", Run: clientGetname,
	},
	{
		Name: "client|id", Arity: 2, Flags: NoScript | Loading | Stale, Group: "connection", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Returns the id of this connection", Run: clientID,
	},
	{
		Name: "client|info", Arity: 2, Flags: NoScript | Loading | Stale, Group: "connection", Since: "6.2.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"},
		Summary: "Describes this connection, as in CLIENT LIST", Run: clientInfo,
	},
	{
		Name: "client|kill", Arity: -3, Flags: Admin | NoScript | Loading | Stale, Group: "connection", Since: "2.4.0",
		Complexity: "O(N) in the number of connections",
		Summary:    "Closes the connections that match an address or all filters",
		Syntax: "<ip:port> | <[ID <client-id>] [TYPE <type>] [USER <name>] [ADDR <ip:port>] [LADDR <ip:port>] " +
			"[SKIPME <yes|no>] ...>",
		Run: clientKill,
	},
	{
		Name: "client|list", Arity: -2, Flags: Admin | NoScript | Loading | Stale, Group: "connection", Since: "2.4.0",
		Complexity: "O(N) in the number of connections",
		Tips:       []string{"nondeterministic_output"}, Syntax: "[TYPE <type>] [ID <client-id> [<client-id> ...]]",
		Summary: "Lists the connections and their state, one per line", Run: clientList,
	},
	{
		Name: "client|no-evict", Arity: 3, Flags: Admin | NoScript | Loading | Stale,
		Group: "connection", Since: "7.0.0",
		Complexity: "O(1)", Syntax: "(ON|OFF)",
		Summary: "Exempts this connection from eviction by maxmemory-clients", Run: clientNoEvict,
	},
	{
		Name: "client|import-source", Arity: 3, Flags: NoScript | Loading | Stale, Group: "connection",
		Since: "8.1.0", Complexity: "O(1)", Syntax: "(ON|OFF)",
		Summary: "Lets this connection see expired keys while import-mode is on (Valkey)", Run: clientImportSource,
	},
	{
		Name: "client|no-touch", Arity: 3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "7.2.0",
		Complexity: "O(1)",
		Syntax:     "(ON|OFF)",
		Summary:    "Keeps the commands of this connection from updating the access times of keys",
		Run:        clientNoTouch,
	},
	{
		Name: "client|pause", Arity: -3, Flags: Admin | NoScript | Loading | Stale,
		Group: "connection", Since: "2.9.50",
		Complexity: "O(1)", Syntax: "<timeout> [WRITE|ALL]",
		Summary: "Delays all commands, or only writes, for a number of milliseconds", Run: clientPause,
	},
	{
		Name: "client|reply", Arity: 3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "3.2.0",
		Complexity: "O(1)", Syntax: "(ON|OFF|SKIP)",
		Summary: "Turns the replies on this connection on or off, or skips the next one",
		Run:     clientReply,
	},
	{
		Name: "client|setinfo", Arity: 4, Flags: NoScript | Loading | Stale, Group: "connection", Since: "7.2.0",
		Complexity: "O(1)", Syntax: "<option> <value>",
		Summary: "Sets the name (LIB-NAME) or version (LIB-VER) of the client library", Run: clientSetinfo,
	},
	{
		Name: "client|setname", Arity: 3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "2.6.9",
		Complexity: "O(1)", Syntax: "<name>", Summary: "Sets the name of this connection", Run: clientSetname,
	},
	{
		Name: "client|unblock", Arity: -3, Flags: Admin | NoScript | Loading | Stale,
		Group: "connection", Since: "5.0.0",
		Complexity: "O(N) in the number of blocked connections", Syntax: "<clientid> [TIMEOUT|ERROR]",
		Summary: "Ends the wait of a connection in a blocking command", Run: clientUnblock,
	},
	{
		Name: "client|unpause", Arity: 2, Flags: Admin | NoScript | Loading | Stale,
		Group: "connection", Since: "6.2.0",
		Complexity: "O(N) in the number of delayed commands",
		Summary:    "Resumes the commands that CLIENT PAUSE delays", Run: clientUnpause,
	},
	{
		Name: "client|help", Arity: 2, Flags: Loading | Stale, Group: "connection", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
}

// clientCapa accepts the capability REDIRECT, with which Valkey redirects clients of a standalone replica.
func clientCapa(c *Call) { c.OK() }

func clientID(c *Call) { c.Reply.Int(int64(c.Session.ID)) }

func clientGetname(c *Call) {
	if c.Session.Name == "" {
		c.Reply.Null()
		return
	}
	c.Reply.BulkString(c.Session.Name)
}

func clientSetname(c *Call) {
	if c.setName(c.Args[2]) {
		c.OK()
	}
}

// setName sets the connection name, or replies with an error. An empty name removes it.
func (c *Call) setName(name []byte) bool {
	if !isPlain(name) {
		c.Error("ERR Client names cannot contain spaces, newlines or special characters.")
		return false
	}
	c.Session.Name = string(name)
	return true
}

// isPlain reports whether a text may appear in CLIENT LIST: only visible ASCII characters (validateClientAttr).
func isPlain(text []byte) bool {
	for _, b := range text {
		if b < '!' || b > '~' {
			return false
		}
	}
	return true
}

// library is the client library, from CLIENT SETINFO.
type library struct{ name, version string }

func clientSetinfo(c *Call) {
	option, value := c.Args[2], c.Args[3]
	target := &c.Session.library.name
	switch {
	case Is(option, "LIB-NAME"):
	case Is(option, "LIB-VER"):
		target = &c.Session.library.version
	default:
		c.Error(fmt.Sprintf("ERR Unrecognized option '%s'", CString(option, math.MaxInt)))
		return
	}
	if !isPlain(value) {
		c.Error(fmt.Sprintf("ERR %s cannot contain spaces, newlines or special characters.",
			CString(option, math.MaxInt)))
		return
	}
	*target = string(value)
	c.OK()
}

func clientNoEvict(c *Call) { setSwitch(c, &c.Session.noEvict) }

// clientImportSource marks a client that imports another server's keys (import-mode). It sees expired keys, which other
// clients do not, and nothing deletes them.
func clientImportSource(c *Call) {
	if !c.importing && !Is(c.Args[2], "OFF") {
		c.Error("ERR Server is not in import mode")
		return
	}
	setSwitch(c, &c.Session.importSource)
}

func clientNoTouch(c *Call) { setSwitch(c, &c.Session.noTouch) }

// setSwitch sets a flag to ON or OFF.
func setSwitch(c *Call, property *bool) {
	switch {
	case Is(c.Args[2], "ON"):
		*property = true
	case Is(c.Args[2], "OFF"):
		*property = false
	default:
		c.Error(ErrSyntax)
		return
	}
	c.OK()
}

func clientReply(c *Call) {
	s := c.Session
	switch {
	case Is(c.Args[2], "ON"):
		s.silence = answerAll
		s.Reply.Simple("OK")
	case Is(c.Args[2], "OFF"):
		s.silence = answerNone
	case Is(c.Args[2], "SKIP"):
		if s.silence != answerNone {
			s.silence = skipNext
		}
		if c.Defects.Has(defect.SkipSticks) {
			s.silence = answerNone
		}
	default:
		c.Error(ErrSyntax)
	}
}

// clientPause combines the pause with an earlier one: the later end and the stricter mode apply (pauseClients).
func clientPause(c *Call) {
	all := true
	switch {
	case len(c.Args) > 4:
		c.BadSubcommand()
		return
	case len(c.Args) == 4 && Is(c.Args[3], "WRITE"):
		all = false
	case len(c.Args) == 4 && !Is(c.Args[3], "ALL"):
		c.Error("ERR CLIENT PAUSE mode must be WRITE or ALL")
		return
	}
	until, ok := c.TimeoutArg(2)
	if !ok {
		return
	}
	if p := &c.pauses.client; until != 0 && !c.Defects.Has(defect.PauseIgnored) {
		p.until, p.all = max(p.until, until), p.all || all
	}
	c.OK()
}

// clientUnblock ends a wait that has a timeout, as if it had expired or with an error. Other waits cannot be ended.
func clientUnblock(c *Call) {
	if len(c.Args) > 4 {
		c.BadSubcommand()
		return
	}
	withError := false
	if len(c.Args) == 4 {
		if withError = Is(c.Args[3], "ERROR"); !withError && !Is(c.Args[3], "TIMEOUT") {
			c.Error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR")
			return
		}
	}
	id, ok := c.IntArg(2)
	if !ok {
		return
	}
	s := c.sessions[uint64(id)]
	if s == nil || s.wait.expired == nil {
		c.Reply.Int(0)
		return
	}
	if withError && !c.Defects.Has(defect.UnblockErrorIgnored) {
		w := s.lateReply()
		mark := len(w.Buf)
		w.Error("UNBLOCKED client unblocked via CLIENT UNBLOCK")
		c.stats.countError(w.Buf[mark:])
		if s.lastCommand != nil {
			c.stats.of(s.lastCommand).failed++
		}
		s.following.waiting, s.following.forFile = false, false
	} else {
		s.wait.expired(s)
	}
	c.Unblock(s)
	c.Reply.Int(1)
}

func clientUnpause(c *Call) {
	c.pauses.client = pause{}
	if c.Defects.Has(defect.UnpauseEndsHandover) {
		c.pauses.failover = pause{}
	}
	c.resumeParked()
	c.OK()
}
