package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// connectionCommands are about the connection. client.go has CLIENT.
var connectionCommands = []Command{
	{
		Name: "ping", Arity: -1, Flags: Fast | InSubscription, Group: "connection", Since: "1.0.0", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_shards", "response_policy:all_succeeded"},
		Summary: "Returns PONG, or its argument", Run: ping,
	},
	{
		Name: "echo", Arity: 2, Flags: Loading | Stale | Fast, Group: "connection", Since: "1.0.0", Complexity: "O(1)",
		Summary: "Returns its argument", Run: echo,
	},
	{
		Name: "hello", Arity: -1, Flags: NoScript | Loading | Stale | Fast | NoAuth | AllowBusy,
		Group: "connection", Since: "6.0.0",
		Complexity: "O(1)", Summary: "Selects the protocol version and returns the properties of the node", Run: hello,
	},
	{
		Name: "auth", Arity: -2, Flags: NoScript | Loading | Stale | Fast | NoAuth | AllowBusy,
		Group: "connection", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Authenticates this connection, as the default user if no name is given", Run: auth,
	},
	{
		Name: "select", Arity: 2, Flags: Loading | Stale | Fast, Group: "connection",
		Since: "1.0.0", Complexity: "O(1)",
		Summary: "Selects the database of this connection", Run: selectDB,
	},
	{
		Name: "quit", Arity: -1,
		Flags: NoScript | Loading | Stale | Fast | NoAuth | AllowBusy | NotQueued | InSubscription,
		Group: "connection",
		Since: "1.0.0", Complexity: "O(1)", Summary: "Closes this connection", Run: quit,
	},
	{
		Name: "reset", Arity: 1,
		Flags: NoScript | Loading | Stale | Fast | NoAuth | AllowBusy | NotQueued | InSubscription,
		Group: "connection",
		Since: "6.2.0", Complexity: "O(1)", Summary: "Resets this connection to its initial state", Run: reset,
	},
}

func ping(c *Call) {
	if len(c.Args) > 2 {
		c.Error(ErrWrongArity(c.Cmd.Name))
		return
	}
	if c.Session.subscribed() && c.Reply.Proto != 3 {
		c.Reply.Array(2)
		c.Reply.BulkString("pong")
		if len(c.Args) == 1 {
			c.Reply.BulkString("")
		} else {
			c.Reply.Bulk(c.Args[1])
		}
		return
	}
	if len(c.Args) == 1 {
		c.Reply.Simple("PONG")
	} else {
		c.Reply.Bulk(c.Args[1])
	}
}

func echo(c *Call) { c.Reply.Bulk(c.Args[1]) }

func selectDB(c *Call) {
	n, ok := c.int32Arg(1)
	switch {
	case !ok:
	case c.hasDatabase(n):
		c.Session.database = int(n)
		c.Select(int(n))
		c.OK()
	case c.isSingle():
		c.Error(errOnlyDatabase("SELECT"))
	default:
		c.Error(errNoDatabase)
	}
}

func quit(c *Call) {
	if c.Defects.Has(defect.QuitDropsReplies) {
		c.Reply.Buf = c.Reply.Buf[:0]
	}
	c.OK()
	c.endMessages(c.Session) // MONITOR does not show it its own QUIT
	c.Close()
}

func reset(c *Call) {
	s := c.Session
	if s.Replica != nil || s.Primary {
		c.Error("ERR can only reset normal client connections")
		return
	}
	if !c.Defects.Has(defect.ResetKeepsMulti) && (s.queue != nil || !c.Defects.Has(defect.ResetKeepsWatch)) {
		c.discard(s)
	}
	if !c.Defects.Has(defect.ResetKeepsSubscriptions) {
		c.unsubscribeAll(s)
	}
	if !c.Defects.Has(defect.ResetKeepsTracking) {
		c.untrack(s)
	}
	c.unmonitor(s)
	if !c.Defects.Has(defect.ResetKeepsUser) {
		c.begin(s)
	}
	s.Name, s.database = "", 0
	s.Asking, s.ReadOnly = false, s.ReadOnly && c.Defects.Has(defect.ResetKeepsReadOnly)
	s.silence, s.noEvict, s.noTouch, s.importSource = answerAll, false, false, false
	if !c.Defects.Has(defect.ResetKeepsProtocol) {
		s.Reply.Proto = oldestProtocol
	}
	s.Reply.Simple("RESET")
}
