package stream

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// pendingEntryCommands are about entries that were delivered to a consumer and not acknowledged yet.
var pendingEntryCommands = []engine.Command{
	{
		Name: "xack", Arity: -4, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(log N) for each ID, with N entries pending",
		Summary: "Acknowledges entries in a consumer group and returns how many were pending", Run: xack,
	},
	{
		Name: "xautoclaim", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "6.2.0", Complexity: "O(N) in the number of entries claimed",
		Tips:    []string{"nondeterministic_output"},
		Summary: "Assigns pending entries that have been idle for at least a given time to another consumer",
		Run:     xautoclaim,
	},
	{
		Name: "xclaim", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(log N) for each ID, with N entries pending",
		Tips: []string{"nondeterministic_output"}, Summary: "Assigns the given pending entries to another consumer",
		Run: xclaim,
	},
	{
		Name: "xpending", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of entries examined, or of consumers",
		Tips:    []string{"nondeterministic_output"},
		Summary: "Returns the pending entries of a consumer group, or a summary of them", Run: xpending,
	},
}

var (
	wordXClaim         = []byte("XCLAIM")
	wordXGroup         = []byte("XGROUP")
	wordCreateConsumer = []byte("CREATECONSUMER")
	wordSetID          = []byte("SETID")
	wordEntriesRead    = []byte("ENTRIESREAD")
)

// errNoKeyOrGroup is the error for a missing group or stream.
func errNoKeyOrGroup(key, group []byte) string {
	return fmt.Sprintf("NOGROUP No such key '%s' or consumer group '%s'", engine.CString(key, len(key)),
		engine.CString(group, len(group)))
}

// groupForWrite returns the group in the second argument for writing; nil if it or the stream does not exist.
func groupForWrite(c *engine.Call) (m member, ok bool) {
	m.key = c.Args[1]
	if m.stream, ok = engine.ReadObject[keyspace.Stream](c, m.key); m.stream != nil {
		m.group = m.stream.Group(c.Args[2])
		c.DB.Changing(c.SlotOfKey(m.key))
	}
	return m, ok
}

// propagatePending propagates a pending entry and the group's last ID, by XCLAIM. id is the entry's ID as the client
// wrote it, if it did.
func (m *member) propagatePending(c *engine.Call, p *keyspace.Pending, id []byte) {
	if !c.Propagates() || c.Cmd.Name == "xautoclaim" && c.Defects.Has(defect.AutoclaimNotReplicated) {
		return
	}
	if id == nil {
		id = p.ID.AppendText(nil)
	}
	words := [][]byte{wordXClaim, m.key, m.group.Name, p.Owner.Name, []byte("0"), id, []byte("TIME"),
		strconv.AppendInt(nil, int64(p.DeliveredAt), 10),
		[]byte("RETRYCOUNT"), strconv.AppendInt(nil, p.Deliveries, 10), []byte("FORCE"), []byte("JUSTID"),
		[]byte("LASTID"), m.group.LastID.AppendText(nil)}
	if c.Defects.Has(defect.DeliveredIDNotReplicated) {
		words = words[:len(words)-2]
	}
	if c.Defects.Has(defect.DeliveryTimeNotReplicated) {
		words = append(words[:6], words[8:]...) // without TIME
	}
	c.Rewrite(words...)
}

// propagateLastID propagates the group's last ID, by XGROUP SETID.
func (m *member) propagateLastID(c *engine.Call) {
	c.Rewrite(wordXGroup, wordSetID, m.key, m.group.Name, m.group.LastID.AppendText(nil), wordEntriesRead,
		strconv.AppendInt(nil, m.group.Read, 10))
}

func xack(c *engine.Call) {
	m, ok := groupForWrite(c)
	if !ok {
		return
	}
	if m.group == nil {
		c.Reply.Int(0)
		return
	}
	ids, ok := streamIDArgs(c, 3)
	if !ok {
		return
	}
	acknowledged := 0
	for _, id := range ids {
		if p := m.pending(id); p != nil {
			m.group.Acknowledge(p)
			acknowledged++
		}
	}
	c.Changed(acknowledged)
	c.Reply.Int(int64(acknowledged))
}

// pending returns a pending entry, or nil.
func (m *member) pending(id keyspace.StreamID) *keyspace.Pending {
	if p := m.group.Pending(id); p != nil && p.ID == id {
		return p
	}
	return nil
}

// claim has the options for changing the owner of pending entries.
type claim struct {
	member
	minIdle clock.Millis
	at      clock.Millis // new delivery time
	times   int64        // new delivery count; negative: increment it
	justID  bool         // JUSTID: reply with IDs only, and do not count a delivery
}

// minIdleArg parses the minimum idle time.
func minIdleArg(c *engine.Call, name string) (clock.Millis, bool) {
	n, ok := c.IntArgOr(4, "ERR Invalid min-idle-time argument for "+name)
	return clock.Millis(max(n, 0)), ok
}

// isIdle reports whether an entry has been idle long enough.
func (cl *claim) isIdle(c *engine.Call, p *keyspace.Pending) bool {
	return cl.minIdle == 0 || c.Now.Wall-p.DeliveredAt >= cl.minIdle
}

// take assigns an entry to the consumer, replies with it and propagates that.
func (cl *claim) take(c *engine.Call, id keyspace.StreamID, word []byte) {
	p := cl.group.Assign(id, cl.consumer)
	p.DeliveredAt = cl.at
	if cl.times >= 0 {
		p.Deliveries = cl.times
	} else if !cl.justID {
		p.Deliveries++
	}
	if cl.justID {
		writeStreamID(c.Reply, id)
	} else {
		writeEntryOf(c, cl.stream, id)
	}
	cl.consumer.Active = c.Now.Wall
	cl.propagatePending(c, p, word)
	c.Changed(1)
}

// drop removes a pending entry that was deleted from the stream. It propagates XCLAIM, which has the same effect on
// replicas.
func (cl *claim) drop(c *engine.Call, p *keyspace.Pending, word []byte) {
	cl.propagatePending(c, p, word)
	cl.group.Acknowledge(p)
	c.Changed(1)
}

func xclaim(c *engine.Call) {
	m, ok := groupForWrite(c)
	if !ok {
		return
	}
	if m.group == nil {
		c.Error(errNoKeyOrGroup(c.Args[1], c.Args[2]))
		return
	}
	cl := claim{member: m, at: c.Now.Wall, times: -1}
	if cl.minIdle, ok = minIdleArg(c, "XCLAIM"); !ok {
		return
	}
	var ids []keyspace.StreamID
	for _, word := range c.Args[5:] {
		id, ok := parseStreamID(word, 0)
		if !ok {
			break // the options start here
		}
		ids = append(ids, id)
	}
	force, last, ok := cl.options(c, 5+len(ids))
	if !ok {
		return
	}
	c.Rewritten = true // each entry is propagated separately
	tellLast := m.group.LastID.Before(last)
	if tellLast {
		m.group.LastID = last
	}
	cl.join(c, c.Args[3], false)
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for i, id := range ids {
			p, word := cl.pending(id), c.Args[5+i]
			switch isThere := cl.stream.Has(id); {
			case !isThere && p != nil:
				cl.drop(c, p, word)
			case !isThere, p == nil && !force, p != nil && !cl.isIdle(c, p):
				continue
			default:
				cl.take(c, id, word)
				n++
			}
			tellLast = false // it was propagated with the entry
		}
		return n
	})
	if tellLast {
		cl.propagateLastID(c)
		c.Changed(1)
	}
}

// options parses the options of XCLAIM, or replies with an error. force creates missing pending entries, last is the
// least last ID of the group.
func (cl *claim) options(c *engine.Call, i int) (force bool, last keyspace.StreamID, ok bool) {
	for ; i < len(c.Args); i++ {
		word, more, ok := c.Args[i], i+1 < len(c.Args), true
		var n int64
		switch {
		case engine.Is(word, "FORCE"):
			force = true
			continue
		case engine.Is(word, "JUSTID"):
			cl.justID = true
			continue
		case more && engine.Is(word, "IDLE"):
			n, ok = c.IntArgOr(i+1, "ERR Invalid IDLE option argument for XCLAIM")
			cl.at = c.Now.Wall - clock.Millis(n)
		case more && engine.Is(word, "TIME"):
			n, ok = c.IntArgOr(i+1, "ERR Invalid TIME option argument for XCLAIM")
			cl.at = clock.Millis(n)
		case more && engine.Is(word, "RETRYCOUNT"):
			cl.times, ok = c.IntArgOr(i+1, "ERR Invalid RETRYCOUNT option argument for XCLAIM")
		case more && engine.Is(word, "LASTID"):
			last, ok = streamIDArg(c, i+1)
		default:
			c.Error(fmt.Sprintf("ERR Unrecognized XCLAIM option '%s'", engine.CString(word, len(word))))
			return false, last, false
		}
		if !ok {
			return false, last, false
		}
		i++
	}
	if cl.at < 0 || cl.at > c.Now.Wall {
		cl.at = c.Now.Wall
	}
	return force, last, true
}

// attemptsPerClaim limits the pending entries that XAUTOCLAIM checks, per entry in COUNT.
const attemptsPerClaim = 10

func xautoclaim(c *engine.Call) {
	cl := claim{at: c.Now.Wall, times: -1}
	var ok bool
	if cl.minIdle, ok = minIdleArg(c, "XAUTOCLAIM"); !ok {
		return
	}
	from, ok := lowerIDArg(c, 5)
	if !ok {
		return
	}
	limit := int64(100)
	for i := 6; i < len(c.Args); i++ {
		switch {
		case engine.Is(c.Args[i], "COUNT") && i+1 < len(c.Args):
			i++
			if limit, ok = c.RangeArg(i, 1, math.MaxInt64/keyspace.StreamIDBytes, "ERR COUNT must be > 0"); !ok {
				return
			}
		case engine.Is(c.Args[i], "JUSTID"):
			cl.justID = true
		default:
			c.Error(engine.ErrSyntax)
			return
		}
	}
	if cl.member, ok = groupForWrite(c); !ok {
		return
	}
	if cl.group == nil {
		c.Error(errNoKeyOrGroup(c.Args[1], c.Args[2]))
		return
	}
	c.Rewritten = true
	cl.join(c, c.Args[3], false)

	var cursor keyspace.StreamID
	var deleted []keyspace.StreamID
	writeCounted(c.Reply, func(n int) {
		c.Reply.Array(3)
		writeStreamID(c.Reply, cursor)
		c.Reply.Array(n)
	}, func() (n int) {
		p := cl.group.Pending(from)
		for attempts := limit * attemptsPerClaim; p != nil && attempts > 0 && limit > 0; attempts-- {
			following := cl.group.PendingAfter(p)
			switch {
			case !cl.stream.Has(p.ID):
				deleted = append(deleted, p.ID)
				cl.drop(c, p, nil)
				limit--
			case cl.isIdle(c, p):
				cl.take(c, p.ID, nil)
				limit--
				n++
			}
			p = following
		}
		if p != nil {
			cursor = p.ID
		}
		return n
	})
	c.Reply.Array(len(deleted))
	for _, id := range deleted {
		writeStreamID(c.Reply, id)
	}
}

// xpending replies with a summary, or with the pending entries of a range.
func xpending(c *engine.Call) {
	if len(c.Args) == 3 {
		if m, ok := groupToShow(c); ok {
			m.summarize(c)
		}
		return
	}
	if len(c.Args) < 6 || len(c.Args) > 9 {
		c.Error(engine.ErrSyntax)
		return
	}
	i, minIdle, ok := 3, int64(0), true
	if engine.Is(c.Args[i], "IDLE") {
		if minIdle, ok = c.IntArg(i + 1); !ok {
			return
		}
		i += 2
		if len(c.Args) < 8 {
			c.Error(engine.ErrSyntax)
			return
		}
	}
	limit, ok := c.IntArg(i + 2)
	if !ok {
		return
	}
	from, ok := lowerIDArg(c, i)
	if !ok {
		return
	}
	to, ok := upperIDArg(c, i+1)
	if !ok {
		return
	}
	m, ok := groupToShow(c)
	if !ok {
		return
	}
	list := pendingEntries(m.group)
	if i+3 < len(c.Args) {
		consumer := m.group.Consumer(c.Args[i+3])
		if consumer == nil {
			c.Reply.Array(0)
			return
		}
		list = consumer
	}
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for p := list.Pending(from); p != nil && !to.Before(p.ID) && int64(n) < limit; p = list.PendingAfter(p) {
			idle := max(int64(c.Now.Wall-p.DeliveredAt), 0)
			if minIdle != 0 && idle < minIdle {
				continue
			}
			if p.DeliveredAt == 0 { // it was released by XNACK
				idle = -1
			}
			c.Reply.Array(4)
			writeStreamID(c.Reply, p.ID)
			c.Reply.Bulk(p.Owner.Name)
			c.Reply.Int(idle)
			c.Reply.Int(p.Deliveries)
			n++
		}
		return n
	})
}

// pendingEntries are the pending entries of a group or a consumer.
type pendingEntries interface {
	Pending(keyspace.StreamID) *keyspace.Pending
	PendingAfter(*keyspace.Pending) *keyspace.Pending
}

// groupToShow returns the group in the second argument for reading, or replies with an error.
func groupToShow(c *engine.Call) (m member, ok bool) {
	if m.stream, ok = engine.ReadObject[keyspace.Stream](c, c.Args[1]); !ok {
		return m, false
	}
	if m.stream != nil {
		m.group = m.stream.Group(c.Args[2])
	}
	if m.group == nil {
		c.Error(errNoKeyOrGroup(c.Args[1], c.Args[2]))
	}
	return m, m.group != nil
}

// summarize replies with the number of pending entries, the first and last ID, and the number per consumer.
func (m *member) summarize(c *engine.Call) {
	c.Reply.Array(4)
	c.Reply.Int(int64(m.group.LenPending()))
	if m.group.LenPending() == 0 {
		c.Reply.Null()
		c.Reply.Null()
		c.Reply.NullArray()
		return
	}
	writeStreamID(c.Reply, m.group.Pending(keyspace.StreamID{}).ID)
	writeStreamID(c.Reply, m.group.LastPending().ID)
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for _, consumer := range m.group.Consumers() {
			if consumer.LenPending() > 0 && !consumer.IsNobody() {
				c.Reply.Array(2)
				c.Reply.Bulk(consumer.Name)
				c.Reply.BulkString(strconv.Itoa(consumer.LenPending()))
				n++
			}
		}
		return n
	})
}
