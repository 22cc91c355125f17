package stream

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamGroupCommands manage consumer groups.
var streamGroupCommands = []engine.Command{
	{
		Name: "xgroup", Arity: -2,
		Group: "stream", Since: "5.0.0", Complexity: "Depends on the subcommand",
		Summary: "Manages the consumer groups of a stream",
	},
	{
		Name: "xgroup|create", Arity: -5, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "stream", Since: "5.0.0",
		Complexity: "O(1)", Syntax: "<key> <groupname> <id|$> [option]",
		Summary: "Creates a consumer group that reads the entries after an ID; MKSTREAM also creates the stream, " +
			"ENTRIESREAD sets the number of entries up to the ID", Run: xgroupCreate,
	},
	{
		Name: "xgroup|createconsumer", Arity: 5, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "stream", Since: "6.2.0", Complexity: "O(1)", Syntax: "<key> <groupname> <consumer>",
		Summary: "Adds a consumer to a consumer group", Run: xgroupCreateConsumer,
	},
	{
		Name: "xgroup|delconsumer", Arity: 5, Flags: engine.Write,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of its pending entries",
		Syntax:  "<key> <groupname> <consumer>",
		Summary: "Deletes a consumer and returns the number of its pending entries", Run: xgroupDelConsumer,
	},
	{
		Name: "xgroup|destroy", Arity: 4, Flags: engine.Write,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of consumers", Syntax: "<key> <groupname>",
		Summary: "Deletes a consumer group", Run: xgroupDestroy,
	},
	{
		Name: "xgroup|help", Arity: 2, Flags: engine.Loading | engine.Stale,
		Group: "stream", Since: "5.0.0", Complexity: "O(1)", Summary: "Lists the subcommands", Run: engine.Help,
	},
	{
		Name: "xgroup|setid", Arity: -5, Flags: engine.Write,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(1)",
		Syntax:  "<key> <groupname> <id|$> [ENTRIESREAD entries_read]",
		Summary: "Sets the ID after which a consumer group continues to read", Run: xgroupSetID,
	},
}

// errNoGroup is the error for a missing group in an existing stream.
func errNoGroup(key, group []byte) string {
	return fmt.Sprintf("NOGROUP No such consumer group '%s' for key name '%s'", engine.CString(group, len(group)),
		engine.CString(key, len(key)))
}

// streamGroup returns the group for XGROUP, or replies with an error.
func streamGroup(c *engine.Call) (g *keyspace.StreamGroup, ok bool) {
	s, ok := streamOfGroup(c)
	if !ok {
		return nil, false
	}
	if g = s.Group(c.Args[3]); g == nil {
		c.Error(errNoGroup(c.Args[2], c.Args[3]))
	}
	return g, g != nil
}

// streamOfGroup returns the stream for XGROUP, or replies with an error.
func streamOfGroup(c *engine.Call) (s *keyspace.Stream, ok bool) {
	s, ok = engine.WriteObject[keyspace.Stream](c, c.Args[2])
	if ok && s == nil {
		c.Error("ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the " +
			"MKSTREAM option to create an empty stream automatically.")
	}
	return s, ok && s != nil
}

// xgroupOptions parses the options after the ID, or replies with an error.
func xgroupOptions(c *engine.Call, creates bool) (read int64, mayMake, ok bool) {
	read = keyspace.ReadUnknown
	for i := 5; i < len(c.Args); i++ {
		switch {
		case creates && engine.Is(c.Args[i], "MKSTREAM"):
			mayMake = true
		case engine.Is(c.Args[i], "ENTRIESREAD") && i+1 < len(c.Args):
			i++
			if read, ok = c.IntArg(i); !ok {
				return 0, false, false
			}
			if read < 0 && read != keyspace.ReadUnknown {
				c.Error("ERR value for ENTRIESREAD must be positive or -1")
				return 0, false, false
			}
		default:
			c.BadSubcommand()
			return 0, false, false
		}
	}
	return read, mayMake, true
}

// readOf returns the ENTRIESREAD of a group. Later releases limit it to the number of entries ever added.
func readOf(c *engine.Call, s *keyspace.Stream, given int64) int64 {
	if c.Differs(release.EntriesReadLimited) {
		return min(given, int64(s.Added))
	}
	return given
}

func xgroupCreate(c *engine.Call) {
	read, mayMake, ok := xgroupOptions(c, true)
	if !ok {
		return
	}
	key := c.Args[2]
	s, ok := engine.WriteObject[keyspace.Stream](c, key)
	if ok && s == nil && !mayMake {
		s, ok = streamOfGroup(c)
	}
	if !ok {
		return
	}
	if len(c.Args) > 8 {
		c.BadSubcommand()
		return
	}
	isNew := s == nil
	if isNew {
		s = keyspace.NewStream()
	}
	id := s.LastID
	if string(c.Args[4]) != "$" {
		if id, ok = streamIDArg(c, 4); !ok {
			return
		}
	}
	if s.AddGroup(c.Args[3], id, readOf(c, s, read)) == nil {
		c.Error("BUSYGROUP Consumer Group name already exists")
		return
	}
	if isNew {
		c.Store(key, keyspace.ObjectValue(s))
		c.Changed(1)
	} else {
		groupsChanged(c)
	}
	c.OK()
}

// groupsChanged ends a change by XGROUP. It does not count as a change of the key for WATCH.
func groupsChanged(c *engine.Call) {
	c.Notify(config.StreamEvents, c.EventName(), c.Args[2])
	c.Changed(1)
}

func xgroupSetID(c *engine.Call) {
	read, _, ok := xgroupOptions(c, false)
	if !ok {
		return
	}
	s, ok := streamOfGroup(c)
	if !ok {
		return
	}
	g := s.Group(c.Args[3])
	if g == nil {
		c.Error(errNoGroup(c.Args[2], c.Args[3]))
		return
	}
	if len(c.Args) > 7 {
		c.BadSubcommand()
		return
	}
	id := s.LastID
	if string(c.Args[4]) != "$" {
		var excluded bool
		if id, excluded, ok = boundArg(c, 4, 0); !ok {
			return
		}
		if excluded {
			c.Error(errStreamID)
			return
		}
	}
	g.LastID, g.Read = id, readOf(c, s, read)
	groupsChanged(c)
	c.OK()
}

func xgroupDestroy(c *engine.Call) {
	s, ok := streamOfGroup(c)
	if !ok {
		return
	}
	gone := s.RemoveGroup(c.Args[3])
	if gone {
		c.KeyChanged(c.Args[2]) // for clients blocked on the group
		groupsChanged(c)
	}
	c.Reply.Int(int64(engine.CountTrue(gone)))
}

func xgroupCreateConsumer(c *engine.Call) {
	g, ok := streamGroup(c)
	if !ok {
		return
	}
	added := g.AddConsumer(c.Args[4], c.Now.Wall) != nil
	if added {
		groupsChanged(c)
	}
	c.Reply.Int(int64(engine.CountTrue(added)))
}

func xgroupDelConsumer(c *engine.Call) {
	g, ok := streamGroup(c)
	if !ok {
		return
	}
	pending := 0
	if consumer := g.Consumer(c.Args[4]); consumer != nil {
		pending = consumer.LenPending()
		g.RemoveConsumer(consumer)
		groupsChanged(c)
	}
	c.Reply.Int(int64(pending))
}
