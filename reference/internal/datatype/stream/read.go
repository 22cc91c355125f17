package stream

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// streamReadCommands are XREAD and XREADGROUP. XREADGROUP propagates its changes to groups, not itself.
var streamReadCommands = []engine.Command{
	{
		Name: "xread", Arity: -4, Flags: engine.ReadOnly | engine.Blocking | engine.MovableKeys, Keys: keysOfStreams(1),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of entries returned",
		Summary: "Returns the entries after given IDs of streams, or waits for new ones", Run: xread,
	},
	{
		Name: "xreadgroup", Arity: -7, Flags: engine.Write | engine.Blocking | engine.MovableKeys,
		Keys:  keysOfStreams(4),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of entries returned",
		Summary: "Delivers new entries to a consumer of a group, or returns its pending ones", Run: xread,
	},
}

// keysOfStreams describes a command with keys after STREAMS, followed by as many IDs.
func keysOfStreams(from int) engine.Keys {
	return engine.Keys{Keyword: &engine.KeywordKeys{Word: "STREAMS", From: from, Half: true,
		Access: engine.ReadKey | engine.ReturnsValue},
		Find: findStreams}
}

// findStreams returns the positions of the keys. A group or consumer may be called STREAMS, too.
func findStreams(args [][]byte) (found []int, err error) {
	for i := 1; i < len(args); i++ {
		switch word := args[i]; {
		case engine.Is(word, "BLOCK"), engine.Is(word, "COUNT"):
			i++
		case engine.Is(word, "GROUP"):
			i += 2
		case engine.Is(word, "NOACK"):
		case engine.Is(word, "STREAMS"):
			n := len(args) - i - 1
			if n == 0 || n%2 == 1 {
				return nil, engine.ErrNoKeys
			}
			for key := range n / 2 {
				found = append(found, i+1+key)
			}
			return found, nil
		default:
			return nil, engine.ErrNoKeys
		}
	}
	return nil, engine.ErrNoKeys
}

// streamRead is an XREAD or XREADGROUP.
type streamRead struct {
	first, n int                 // index and number of the keys
	after    []keyspace.StreamID // by key; for a group, StreamIDMax means new entries
	count    int                 // 0: no limit
	waits    bool
	deadline clock.Millis

	group int // index of the group, followed by the consumer; 0: XREAD
	noAck bool

	claims  bool         // CLAIM (Redis 8.4): first return idle pending entries
	minIdle clock.Millis // for CLAIM
}

// parse parses the arguments before the keys, or replies with an error.
func (r *streamRead) parse(c *engine.Call) bool {
	isGroup := c.Cmd.Name == "xreadgroup"
	for i := 1; i < len(c.Args) && r.first == 0; i++ {
		word, more, ok := c.Args[i], len(c.Args)-i-1, true
		switch {
		case more > 0 && engine.Is(word, "BLOCK"):
			if c.InScript && !c.Differs(release.XReadBlockInScripts) {
				c.Error(fmt.Sprintf("ERR %s command is not allowed with BLOCK option from scripts", c.Args[0]))
				return false
			}
			i, r.waits = i+1, true
			r.deadline, ok = c.TimeoutArg(i)
		case more > 0 && engine.Is(word, "CLAIM") && !c.Lacks(release.XReadGroupClaim):
			if i++; !r.parseClaim(c, i) {
				return false
			}
		case more > 0 && engine.Is(word, "COUNT"):
			i++
			var count int64
			count, ok = c.IntArg(i)
			r.count = int(max(count, 0))
		case more > 0 && engine.Is(word, "STREAMS"):
			if more%2 == 1 {
				c.CrashWith(defect.UnbalancedXreadCrashes)
				c.Error(errUnbalanced(c))
				return false
			}
			r.first, r.n = i+1, more/2
		case more > 1 && engine.Is(word, "GROUP"):
			if !isGroup {
				c.Error("ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.")
				return false
			}
			r.group = i + 1
			i += 2
		case engine.Is(word, "NOACK"):
			if !isGroup {
				c.Error("ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.")
				return false
			}
			r.noAck = true
		default:
			c.Error(engine.ErrSyntax)
			return false
		}
		if !ok {
			return false
		}
	}
	switch {
	case r.first == 0:
		c.Error(engine.ErrSyntax)
		return false
	case isGroup && r.group == 0:
		c.Error("ERR Missing GROUP option for XREADGROUP")
		return false
	}
	return true
}

// parseClaim parses the minimum idle time, or replies with an error.
func (r *streamRead) parseClaim(c *engine.Call, i int) bool {
	if c.Cmd.Name != "xreadgroup" {
		c.Error("ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.")
		return false
	}
	n, ok := c.IntArgOr(i, "ERR min-idle-time is not an integer or out of range")
	if ok && n < 0 {
		c.Error("ERR min-idle-time must be a positive integer")
		return false
	}
	r.claims, r.minIdle = true, clock.Millis(n)
	return ok
}

// errUnbalanced returns the error for a wrong number of IDs, as worded by the emulated release.
func errUnbalanced(c *engine.Call) string {
	if !c.Differs(release.XReadGroupInErrors) {
		return "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified."
	}
	wanted := "ID or '$'"
	switch {
	case c.Cmd.Name == "xreadgroup":
		wanted = "ID or '>'"
	case c.Differs(release.XReadLastInErrors):
		wanted = "ID, '+', or '$'"
	}
	return fmt.Sprintf("ERR Unbalanced '%s' list of streams: for each stream key an %s must be specified.", c.Cmd.Name,
		wanted)
}

// streams returns the streams and parses their IDs, or replies with an error.
func (r *streamRead) streams(c *engine.Call) (found []*keyspace.Stream, ok bool) {
	found, r.after = make([]*keyspace.Stream, r.n), make([]keyspace.StreamID, r.n)
	for i := range found {
		key, id := c.Args[r.first+i], c.Args[r.first+r.n+i]
		s, ok := engine.ReadObject[keyspace.Stream](c, key)
		if !ok {
			return nil, false
		}
		found[i] = s
		if r.group > 0 && (s == nil || s.Group(c.Args[r.group]) == nil) {
			c.Error(errNoKeyOrGroup(key, c.Args[r.group]) + " in XREADGROUP with GROUP option")
			return nil, false
		}
		switch string(engine.CString(id, len(id))) {
		case "$":
			if r.group > 0 {
				c.Error("ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of " +
					"this consumer by specifying a proper ID, " +
					"or use the > ID to get new messages. The $ ID would just return an empty result set.")
				return nil, false
			}
			if s != nil {
				r.after[i] = s.LastID
			}
		case "+":
			if !c.Lacks(release.XReadLast) {
				if r.group > 0 {
					c.Error("ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history " +
						"of this consumer by specifying a proper ID, " +
						"or use the > ID to get new messages. The + ID would just return an empty result set.")
					return nil, false
				}
				if s != nil && s.Len() > 0 {
					r.after[i] = s.Top().Previous()
				}
				continue
			}
			c.Error(errStreamID)
			return nil, false
		case ">":
			if r.group == 0 {
				c.Error("ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> " +
					"<consumer> option.")
				return nil, false
			}
			r.after[i] = keyspace.StreamIDMax
		default:
			if r.after[i], ok = streamIDArg(c, r.first+r.n+i); !ok {
				return nil, false
			}
		}
	}
	return found, true
}

// xread is XREAD and XREADGROUP.
func xread(c *engine.Call) {
	c.Rewritten = true // the request itself is not propagated
	var r streamRead
	if !r.parse(c) {
		return
	}
	streams, ok := r.streams(c)
	if !ok {
		return
	}
	switch {
	case r.readAll(c, streams):
	case !r.waits || c.InTransaction:
		c.Reply.NullArray()
	default:
		r.wait(c)
	}
}

// readAll replies with the entries of the streams that have any, and reports whether there are any.
func (r *streamRead) readAll(c *engine.Call, streams []*keyspace.Stream) bool {
	start, read := len(c.Reply.Buf), 0
	writeCounted(c.Reply, func(n int) { mapOfStreams(c, n) }, func() int {
		for i, s := range streams {
			c.LookupRead(c.Args[r.first+i]) // Redis looks twice, and INFO counts both
			if s != nil && r.read(c, i, c.Args[r.first+i], s) {
				read++
			}
		}
		return read
	})
	if read == 0 {
		c.Reply.Buf = c.Reply.Buf[:start]
	}
	return read > 0
}

// mapOfStreams starts a map from keys to entries; in RESP2, a list of pairs.
func mapOfStreams(c *engine.Call, n int) {
	if c.Reply.Proto == 3 {
		c.Reply.Map(n)
	} else {
		c.Reply.Array(n)
	}
}

// read replies with the entries of the i-th stream, and reports whether there are any.
func (r *streamRead) read(c *engine.Call, i int, key []byte, s *keyspace.Stream) bool {
	if r.group == 0 {
		newest := s.Top()
		if c.Defects.Has(defect.EmptiedStreamsAnswer) {
			newest = s.LastID
		}
		if !r.after[i].Before(newest) {
			return false
		}
		beginStream(c, key)
		writeEntries(c, s, r.after[i].Next(), keyspace.StreamIDMax, r.count, false)
		return true
	}
	c.DB.Changing(c.SlotOfKey(key))
	m := member{key: key, stream: s, group: s.Group(c.Args[r.group])}
	history, fresh := r.after[i] != keyspace.StreamIDMax, m.group.LastID.Before(s.Top())
	var left []*keyspace.Pending
	if r.claims && !history {
		left = m.leftPending(c.Now.Wall, r.minIdle)
		if r.count > 0 {
			left = left[:min(len(left), r.count)]
		}
	}
	nothing := history || !fresh && len(left) == 0 // no entries: do not propagate a new consumer
	if nothing && !history && c.Lacks(release.EmptyConsumers) && m.group.Consumer(c.Args[r.group+1]) == nil {
		return false
	}
	propagateNow := nothing && c.Differs(release.XReadGroupClaim) ||
		r.noAck && !c.Defects.Has(defect.NoAckConsumerNotReplicated)
	m.join(c, c.Args[r.group+1], propagateNow)
	if history {
		if c.Defects.Has(defect.OwnEntriesWait) && r.waits && !c.InTransaction && !c.WasBlocked() &&
			m.consumer.Pending(r.after[i].Next()) == nil {
			return false
		}
		beginStream(c, key)
		m.writePending(c, r.after[i].Next(), r.count)
		c.Changed(1)
		return true
	}
	if nothing {
		return false
	}
	beginStream(c, key)
	writeCounted(c.Reply, c.Reply.Array, func() int {
		m.claimLeft(c, left)
		if fresh && (r.count == 0 || len(left) < r.count) {
			return len(left) + m.deliver(c, r, r.count-len(left))
		}
		return len(left)
	})
	c.Changed(1)
	return true
}

// beginStream starts the entries of a stream.
func beginStream(c *engine.Call, key []byte) {
	if c.Reply.Proto != 3 {
		c.Reply.Array(2)
	}
	c.Reply.Bulk(key)
}

// blockedCount is the default COUNT for a client that was blocked, before Redis 7.2.
const blockedCount = 1000

// wait blocks until a stream has new entries. A client of a group is also unblocked when the stream or group is
// deleted.
func (r *streamRead) wait(c *engine.Call) {
	if r.count == 0 && c.Lacks(release.BlockedRequestsRestart) {
		r.count = blockedCount
	}
	w := c.WaitForKeys(r.first, r.n, keyspace.StreamType, r.deadline, r.serve, engine.ReplyNullArray)
	e := c.Engine
	if r.claims {
		c.Recheck(w, func() clock.Millis { return r.claimable(e, w.Args) })
	}
	if r.group > 0 && !e.Defects.Has(defect.DeletedStreamWaits) {
		c.WaitForEnd(w)
	}
	w.Wants = func(key []byte, v keyspace.Value) bool {
		s, _ := v.Object.(*keyspace.Stream)
		if r.group == 0 {
			i := r.index(w.Args, key)
			return s != nil && r.after[i].Before(s.Top()) &&
				!(engine.Is(w.Args[r.first+r.n+i], "$") && e.Defects.Has(defect.DollarMovesOn))
		}
		if s == nil {
			return true
		}
		g := s.Group(w.Args[r.group])
		if g == nil {
			return !e.Defects.Has(defect.DestroyedGroupWaits)
		}
		if g.LastID.Before(s.Top()) {
			return true
		}
		m := member{stream: s, group: g}
		return r.claims && len(m.leftPending(e.Now.Wall, r.minIdle)) > 0
	}
}

// index returns the position of a key in the request.
func (r *streamRead) index(args [][]byte, key []byte) int {
	for i, other := range args[r.first : r.first+r.n] {
		if string(other) == string(key) {
			return i
		}
	}
	panic("command: a wait is served for a key it does not wait for")
}

// serve replies to a client that was blocked.
func (r *streamRead) serve(c *engine.Call, key []byte) {
	c.Rewritten = true
	v, _ := c.LookupWrite(key)
	s, _ := v.Object.(*keyspace.Stream)
	switch {
	case (s == nil || r.group > 0 && s.Group(c.Args[r.group]) == nil) && c.Differs(release.BlockedRequestsRestart):
		if s == nil && v.Kind != keyspace.None {
			c.Error(engine.ErrWrongType)
		} else {
			c.Error(errNoKeyOrGroup(key, c.Args[r.group]) + " in XREADGROUP with GROUP option")
		}
		return
	case s == nil:
		c.Error("UNBLOCKED the stream key no longer exists")
		return
	case r.group > 0 && s.Group(c.Args[r.group]) == nil:
		c.Error("NOGROUP the consumer group this client was blocked on no longer exists")
		return
	}
	r.noAck = r.noAck && !c.Defects.Has(defect.BlockedForgetNoAck)
	if c.Lacks(release.BlockedRequestsRestart) {
		mapOfStreams(c, 1)
		r.read(c, r.index(c.Args, key), key, s)
		return
	}
	streams := make([]*keyspace.Stream, r.n)
	for i := range streams {
		name, ok := c.Args[r.first+i], false
		if streams[i], ok = engine.ReadObject[keyspace.Stream](c, name); !ok {
			return
		}
		if r.group > 0 && (streams[i] == nil || streams[i].Group(c.Args[r.group]) == nil) {
			c.Error(errNoKeyOrGroup(name, c.Args[r.group]) + " in XREADGROUP with GROUP option")
			return
		}
	}
	r.readAll(c, streams)
}

// claimable returns when the first pending entry of the streams can be claimed (mono). Entries delivered later can only
// be claimed later.
func (r *streamRead) claimable(e *engine.Engine, args [][]byte) clock.Millis {
	oldest := e.Now.Wall
	for _, key := range args[r.first : r.first+r.n] {
		v, _ := e.DB.Get(e.SlotOf(key), key)
		s, _ := v.Object.(*keyspace.Stream)
		if s == nil || s.Group(args[r.group]) == nil {
			continue
		}
		g := s.Group(args[r.group])
		for p := g.Pending(keyspace.StreamID{}); p != nil; p = g.PendingAfter(p) {
			if s.Has(p.ID) {
				oldest = min(oldest, p.DeliveredAt)
			}
		}
	}
	return e.Now.Mono + max(oldest+r.minIdle-e.Now.Wall, 1)
}

// member is a consumer of a group.
type member struct {
	key      []byte
	stream   *keyspace.Stream
	group    *keyspace.StreamGroup
	consumer *keyspace.Consumer
}

// join returns the consumer, and creates it if necessary. A new consumer is propagated with its first entry, or here if
// propagateNow is set.
func (m *member) join(c *engine.Call, name []byte, propagateNow bool) {
	if m.consumer = m.group.Consumer(name); m.consumer == nil {
		m.consumer = m.group.AddConsumer(name, c.Now.Wall)
		c.Notify(config.StreamEvents, "xgroup-createconsumer", m.key)
		c.Changed(1)
		if propagateNow {
			c.Rewrite(wordXGroup, wordCreateConsumer, m.key, m.group.Name, m.consumer.Name)
		}
	}
	m.consumer.Seen = c.Now.Wall
}

// deliver replies with new entries and returns their number. They become pending, unless NOACK is set.
func (m *member) deliver(c *engine.Call, r *streamRead, count int) (n int) {
	advance := m.group.Advance
	if c.Differs(release.LagAfterDeletions) {
		advance = m.group.AdvanceOverGaps
	}
	for id, words := range m.stream.Range(m.group.LastID.Next(), keyspace.StreamIDMax, false) {
		advance(id)
		if r.claims {
			writeClaimed(c.Reply, id, words, 0, 0)
		} else {
			writeEntry(c.Reply, id, words)
		}
		if !r.noAck {
			p := m.group.Assign(id, m.consumer)
			p.DeliveredAt, p.Deliveries = c.Now.Wall, 1
			m.consumer.Active = c.Now.Wall
			m.propagatePending(c, p, nil)
		}
		if n++; n == count {
			break
		}
	}
	// XCLAIM does not propagate the number of entries read
	if r.noAck || n > 0 && !c.Lacks(release.EntriesReadPropagated) && !c.Defects.Has(defect.DeliveredIDNotReplicated) {
		m.propagateLastID(c)
	}
	return n
}

// leftPending returns the entries with at least this idle time that still exist, the most idle first.
func (m *member) leftPending(now, minIdle clock.Millis) (left []*keyspace.Pending) {
	for p := m.group.Pending(keyspace.StreamID{}); p != nil; p = m.group.PendingAfter(p) {
		if now-p.DeliveredAt >= minIdle && m.stream.Has(p.ID) {
			left = append(left, p)
		}
	}
	slices.SortStableFunc(left, func(a, b *keyspace.Pending) int { return cmp.Compare(a.DeliveredAt, b.DeliveredAt) })
	return left
}

// claimLeft assigns such entries to the consumer, and replies with them.
func (m *member) claimLeft(c *engine.Call, left []*keyspace.Pending) {
	for _, p := range left {
		for id, words := range m.stream.Range(p.ID, p.ID, false) {
			writeClaimed(c.Reply, id, words, c.Now.Wall-p.DeliveredAt, p.Deliveries)
		}
		m.group.Assign(p.ID, m.consumer)
		p.DeliveredAt = c.Now.Wall
		if p.Deliveries < math.MaxInt64 {
			p.Deliveries++
		}
		m.consumer.Active = c.Now.Wall
		m.propagatePending(c, p, nil)
	}
}

// writeClaimed writes an entry with its idle time and previous delivery count.
func writeClaimed(w *resp.Writer, id keyspace.StreamID, words [][]byte, idle clock.Millis, deliveries int64) {
	w.Array(4)
	writeStreamID(w, id)
	w.Array(len(words))
	for _, word := range words {
		w.Bulk(word)
	}
	w.Int(int64(idle))
	w.Int(deliveries)
}

// writePending replies with the consumer's pending entries. A deleted one has no fields.
func (m *member) writePending(c *engine.Call, from keyspace.StreamID, count int) {
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for p := m.consumer.Pending(from); p != nil && (count == 0 || n < count); p = m.consumer.PendingAfter(p) {
			if writeEntryOf(c, m.stream, p.ID) {
				p.DeliveredAt = c.Now.Wall
				p.Deliveries++
			} else {
				c.Reply.Array(2)
				writeStreamID(c.Reply, p.ID)
				c.Reply.NullArray()
			}
			n++
		}
		return n
	})
}

// writeEntryOf writes an entry, and reports whether it exists.
func writeEntryOf(c *engine.Call, s *keyspace.Stream, id keyspace.StreamID) bool {
	for id, words := range s.Range(id, id, false) {
		writeEntry(c.Reply, id, words)
		return true
	}
	return false
}
