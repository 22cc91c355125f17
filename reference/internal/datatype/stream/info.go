package stream

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamInfoCommands are XINFO.
var streamInfoCommands = []engine.Command{
	{
		Name: "xinfo", Arity: -2,
		Group: "stream", Since: "5.0.0", Complexity: "Depends on the subcommand",
		Summary: "Shows details of streams and consumer groups",
	},
	{
		Name: "xinfo|consumers", Arity: 4, Flags: engine.ReadOnly,
		Keys:  engine.SecondKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0",
		Complexity: "O(N) in the number of consumers", Tips: []string{"nondeterministic_output"},
		Syntax: "<key> <groupname>",
		Summary: "Lists the consumers of a group, with the milliseconds since they last tried to read and last got " +
			"entries", Run: xinfoConsumers,
	},
	{
		Name: "xinfo|groups", Arity: 3, Flags: engine.ReadOnly,
		Keys:  engine.SecondKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of groups", Syntax: "<key>",
		Summary: "Lists the consumer groups of a stream", Run: xinfoGroups,
	},
	{
		Name: "xinfo|help", Arity: 2, Flags: engine.Loading | engine.Stale,
		Group: "stream", Since: "5.0.0", Complexity: "O(1)", Summary: "Lists the subcommands", Run: engine.Help,
	},
	{
		Name: "xinfo|stream", Arity: -3, Flags: engine.ReadOnly,
		Keys:  engine.SecondKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0",
		Complexity: "O(N) in the number of blocks that hold the entries", Syntax: "<key> [FULL [COUNT <count>]]",
		Summary: "Returns the properties of a stream; FULL adds consumer groups, and at most COUNT entries of each " +
			"list",
		Run: xinfoStream,
	},
}

// streamToShow returns the stream for XINFO, or replies with an error.
func streamToShow(c *engine.Call) (s *keyspace.Stream, ok bool) {
	s, ok = engine.ReadObject[keyspace.Stream](c, c.Args[2])
	if ok && s == nil {
		c.Error(engine.ErrNoSuchKey)
	}
	return s, s != nil
}

func xinfoConsumers(c *engine.Call) {
	s, ok := streamToShow(c)
	if !ok {
		return
	}
	g := s.Group(c.Args[3])
	if g == nil {
		c.Error(errNoGroup(c.Args[2], c.Args[3]))
		return
	}
	c.Reply.Array(len(consumersOf(c, g)))
	for _, consumer := range consumersOf(c, g) {
		inactive := int64(-1)
		if consumer.Active >= 0 {
			inactive = int64(c.Now.Wall - consumer.Active)
		}
		c.Reply.Map(4)
		c.Reply.BulkString("name")
		c.Reply.Bulk(consumer.Name)
		c.WriteNumber("pending", int64(consumer.LenPending()))
		c.WriteNumber("idle", max(int64(c.Now.Wall-consumer.Seen), 0))
		c.WriteNumber("inactive", inactive) // since Redis 7.2
	}
}

func xinfoGroups(c *engine.Call) {
	s, ok := streamToShow(c)
	if !ok {
		return
	}
	c.Reply.Array(len(s.Groups()))
	for _, g := range s.Groups() {
		c.Reply.Map(6)
		c.Reply.BulkString("name")
		c.Reply.Bulk(g.Name)
		c.WriteNumber("consumers", int64(len(consumersOf(c, g))))
		c.WriteNumber("pending", int64(g.LenPending()))
		writeProgress(c, g)
	}
}

func writeIDOf(c *engine.Call, name string, id keyspace.StreamID) {
	c.Reply.BulkString(name)
	writeStreamID(c.Reply, id)
}

// writeProgress writes three fields: last ID, entries read, and lag.
func writeProgress(c *engine.Call, g *keyspace.StreamGroup) {
	writeIDOf(c, "last-delivered-id", g.LastID)
	lag, known := g.Lag()
	if c.Differs(release.LagAfterDeletions) {
		lag, known = g.Left()
	}
	for _, field := range []struct {
		name  string
		n     int64
		known bool
	}{{"entries-read", g.Read, g.Read != keyspace.ReadUnknown}, {"lag", lag, known}} {
		c.Reply.BulkString(field.name)
		if field.known {
			c.Reply.Int(field.n)
		} else {
			c.Reply.Null()
		}
	}
}

func xinfoStream(c *engine.Call) {
	s, ok := streamToShow(c)
	if !ok {
		return
	}
	full, limit, ok := fullOptions(c)
	if !ok {
		return
	}
	producers := c.Differs(release.StreamProducers) || s.Recall() != (keyspace.Recall{})
	c.Reply.Map(10 - engine.CountTrue(full) + producerFields*engine.CountTrue(producers))
	c.WriteNumber("length", int64(s.Len()))
	c.WriteNumber("radix-tree-keys", int64(s.Nodes()))
	c.WriteNumber("radix-tree-nodes", int64(treeNodes(s)))
	writeIDOf(c, "last-generated-id", s.LastID)
	writeIDOf(c, "max-deleted-entry-id", s.DeletedID)
	c.WriteNumber("entries-added", int64(s.Added))
	writeIDOf(c, "recorded-first-entry-id", s.First())
	if producers {
		writeProducers(c, s)
	}
	if full {
		c.Reply.BulkString("entries")
		writeEntries(c, s, keyspace.StreamID{}, keyspace.StreamIDMax, limit, false)
		c.Reply.BulkString("groups")
		c.Reply.Array(len(s.Groups()))
		for _, g := range s.Groups() {
			writeGroup(c, g, limit)
		}
		return
	}
	c.WriteNumber("groups", int64(len(s.Groups())))
	for _, edge := range []struct {
		name string
		id   keyspace.StreamID
	}{{"first-entry", s.First()}, {"last-entry", s.Top()}} {
		c.Reply.BulkString(edge.name)
		if !writeEntryOf(c, s, edge.id) {
			c.Reply.Null()
		}
	}
}

// fullOptions parses FULL and its COUNT, 0 for no limit, or replies with an error.
func fullOptions(c *engine.Call) (full bool, limit int, ok bool) {
	const usual = 10
	options := c.Args[3:]
	switch {
	case len(options) == 0:
		return false, 0, true
	case len(options) == 1 && engine.Is(options[0], "FULL"):
		return true, usual, true
	case len(options) == 3 && engine.Is(options[0], "FULL") && engine.Is(options[1], "COUNT"):
		n, ok := c.IntArg(5)
		if n < 0 {
			n = usual
		}
		return true, int(n), ok
	}
	c.BadSubcommand()
	return false, 0, false
}

// consumersOf returns the consumers of a group, without the nameless one for entries released by XNACK.
func consumersOf(c *engine.Call, g *keyspace.StreamGroup) []*keyspace.Consumer {
	all := g.Consumers()
	if len(all) > 0 && all[0].IsNobody() {
		return all[1:]
	}
	return all
}

// writeGroup writes a group for XINFO STREAM FULL.
func writeGroup(c *engine.Call, g *keyspace.StreamGroup, limit int) {
	givenBack := c.Differs(release.XNack)
	c.Reply.Map(7 + engine.CountTrue(givenBack))
	c.Reply.BulkString("name")
	c.Reply.Bulk(g.Name)
	writeProgress(c, g)
	c.WriteNumber("pel-count", int64(g.LenPending()))
	if givenBack {
		pending := 0
		if nobody := g.Consumer(nil); nobody != nil {
			pending = nobody.LenPending()
		}
		c.WriteNumber("nacked-count", int64(pending))
	}
	writePendingOf(c, g, limit, true)
	c.Reply.BulkString("consumers")
	c.Reply.Array(len(consumersOf(c, g)))
	for _, consumer := range consumersOf(c, g) {
		c.Reply.Map(5)
		c.Reply.BulkString("name")
		c.Reply.Bulk(consumer.Name)
		c.WriteNumber("seen-time", int64(consumer.Seen))
		c.WriteNumber("active-time", int64(consumer.Active)) // since Redis 7.2
		c.WriteNumber("pel-count", int64(consumer.LenPending()))
		writePendingOf(c, consumer, limit, false)
	}
}

// writePendingOf writes pending entries, with their consumer if withOwner is set.
func writePendingOf(c *engine.Call, list pendingEntries, limit int, withOwner bool) {
	c.Reply.BulkString("pending")
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for p := list.Pending(keyspace.StreamID{}); p != nil && (limit == 0 || n < limit); p = list.PendingAfter(p) {
			c.Reply.Array(3 + engine.CountTrue(withOwner))
			writeStreamID(c.Reply, p.ID)
			if withOwner {
				c.Reply.Bulk(p.Owner.Name)
			}
			c.Reply.Int(int64(p.DeliveredAt))
			c.Reply.Int(p.Deliveries)
			n++
		}
		return n
	})
}

// treeNodes returns the number of radix tree nodes that Redis would have for a stream, as tools show it. There is no
// radix tree here.
func treeNodes(s *keyspace.Stream) int {
	var ids [][]byte
	for first := range s.NodeIDs() {
		ids = append(ids, first.AppendBytes(nil))
	}
	if len(ids) == 0 {
		return 1 // the root
	}
	return treeNodesBelow(ids, 0)
}

// treeNodesBelow counts the nodes for sorted IDs that are equal in all bytes before at: one for a common prefix, one
// for a branch, and one for each leaf.
func treeNodesBelow(ids [][]byte, at int) (nodes int) {
	first, last, shared := ids[0], ids[len(ids)-1], at
	for shared < len(first) && first[shared] == last[shared] {
		shared++
	}
	if shared > at {
		nodes++
	}
	nodes++
	if shared == len(first) {
		return nodes
	}
	for len(ids) > 0 {
		next := slices.IndexFunc(ids, func(id []byte) bool { return id[shared] != ids[0][shared] })
		if next < 0 {
			next = len(ids)
		}
		nodes += treeNodesBelow(ids[:next], shared+1)
		ids = ids[next:]
	}
	return nodes
}
