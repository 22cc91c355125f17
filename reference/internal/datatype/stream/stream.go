package stream

import (
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamCommands are the commands for entries of streams; read.go and groups.go have consumer groups.
// They propagate the IDs that were generated, and the exact result of trimming.
var streamCommands = slices.Concat(streamEntryCommands, streamDeleteCommands, streamNackCommands,
	streamProducerCommands)

var streamEntryCommands = []engine.Command{
	{
		Name: "xadd", Arity: -5, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(1), and O(N) in the number of entries trimmed",
		Tips: []string{"nondeterministic_output"}, Summary: "Appends an entry to a stream and returns its ID",
		Run: xadd,
	},
	{
		Name: "xdel", Arity: -3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of IDs",
		Summary: "Deletes entries of a stream and returns how many existed", Run: xdel,
	},
	{
		Name: "xlen", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "stream", Since: "5.0.0", Complexity: "O(1)", Summary: "Counts the entries of a stream", Run: xlen,
	},
	{
		Name: "xrange", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0",
		Complexity: "O(N) in the number of entries returned",
		Summary:    "Returns the entries in a range of IDs", Run: func(c *engine.Call) { xrange(c, false) },
	},
	{
		Name: "xrevrange", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "stream", Since: "5.0.0",
		Complexity: "O(N) in the number of entries returned",
		Summary:    "Returns the entries in a range of IDs in reverse order",
		Run:        func(c *engine.Call) { xrange(c, true) },
	},
	{
		Name: "xsetid", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(1)",
		Summary: "Sets the last ID of a stream, after which new entries are added", Run: xsetid,
	},
	{
		Name: "xtrim", Arity: -4, Flags: engine.Write, Keys: engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "5.0.0", Complexity: "O(N) in the number of entries trimmed",
		Tips:    []string{"nondeterministic_output"},
		Summary: "Deletes the oldest entries of a stream and returns their number", Run: xtrim,
	},
}

// trimArgs has the arguments of XADD and XTRIM before the ID.
type trimArgs struct {
	keyspace.StreamTrim
	given     bool
	at        int  // index of the threshold or ID
	limited   bool // LIMIT was given
	mustExist bool // NOMKSTREAM
	end       int  // index after these arguments

	references references
	refGiven   bool
	done       *deletion // nil: replicas trim in the same way

	as sentAs // IDMP or IDMPAUTO
}

// parseTrimArgs parses these arguments, or replies with an error. Only XADD has an ID after them.
func parseTrimArgs(c *engine.Call, isAdd bool) (t trimArgs, ok bool) {
	for t.end = 2; t.end < len(c.Args); t.end++ {
		word, more := c.Args[t.end], t.end+1 < len(c.Args)
		if r, ok := referenceWord(word); ok && !t.refGiven {
			t.references, t.refGiven = r, true
			continue
		}
		if isAdd {
			n, ok := t.as.parse(c, c.Args[t.end:])
			if !ok {
				return t, false
			}
			if n > 0 {
				t.end += n - 1
				continue
			}
		}
		switch {
		case more && (engine.Is(word, "MAXLEN") || engine.Is(word, "MINID")):
			if !trimThreshold(c, &t) {
				return t, false
			}
		case more && engine.Is(word, "LIMIT"):
			t.end++
			limit, ok := c.IntArg(t.end)
			if !ok {
				return t, false
			}
			if limit < 0 {
				c.Error("ERR The LIMIT argument must be >= 0.")
				return t, false
			}
			t.Limit, t.limited = int(limit), true
		case isAdd && engine.Is(word, "NOMKSTREAM"):
			t.mustExist = true
		case isAdd:
			return t, true
		default:
			c.Error(engine.ErrSyntax)
			return t, false
		}
	}
	return t, true
}

// trimThreshold parses the value of MAXLEN or MINID.
func trimThreshold(c *engine.Call, t *trimArgs) bool {
	if t.given {
		c.Error("ERR syntax error, MAXLEN and MINID options at the same time are not compatible")
		return false
	}
	t.given, t.ByID = true, engine.Is(c.Args[t.end], "MINID")
	t.end++
	if next := string(c.Args[t.end]); t.end+1 < len(c.Args) && (next == "~" || next == "=") {
		t.Whole = next == "~"
		t.end++
	}
	t.at = t.end
	if t.ByID {
		var ok bool
		t.MinID, ok = streamIDArg(c, t.at)
		return ok
	}
	length, ok := c.IntArg(t.at)
	if ok && length < 0 {
		c.Error("ERR The MAXLEN argument must be >= 0.")
		return false
	}
	t.Length = int(length)
	return ok
}

// trimLimit returns the largest number of entries to trim. It does not apply to commands from our primary.
func trimLimit(c *engine.Call, t *trimArgs) bool {
	const least, most = 10_000, 1_000_000
	switch {
	case t.Limit != 0 && !t.given:
		c.Error("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy")
		return false
	case !t.given && c.Cmd.Name == "xtrim":
		c.Error("ERR syntax error, XTRIM must be called with a trimming strategy")
		return false
	case c.Session.Primary:
		t.Limit = 0
	case t.limited && !t.Whole:
		c.Error("ERR syntax error, LIMIT cannot be used without the special ~ option")
		return false
	case !t.limited && t.Whole:
		if t.Limit = int(min(c.Config.Int("stream-node-max-entries"), most)) * 100; t.Limit <= 0 {
			t.Limit = least
		}
		t.Limit = min(t.Limit, most)
	}
	return true
}

// rewriteExact rewrites approximate trimming to the exact result, as the nodes of a replica's stream may differ.
func (t *trimArgs) rewriteExact(args [][]byte, s *keyspace.Stream) {
	if !t.given || !t.Whole {
		return
	}
	args[t.at-1] = []byte("=")
	if t.ByID {
		args[t.at] = s.Front().AppendText(nil)
	} else {
		args[t.at] = strconv.AppendInt(nil, int64(s.Len()), 10)
	}
}

func xadd(c *engine.Call) {
	t, ok := parseTrimArgs(c, true)
	if !ok {
		return
	}
	id, form, ok := newIDArg(c, t.end)
	if !ok {
		return
	}
	if t.as.producer != nil && form != noID && !c.Session.Primary {
		c.Error("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs")
		return
	}
	if !trimLimit(c, &t) {
		return
	}
	key, words := c.Args[1], c.Args[min(t.end+1, len(c.Args)):]
	if len(words) == 0 || len(words)%2 == 1 {
		c.Error(engine.ErrWrongArity("xadd"))
		return
	}
	if form == wholeID && id == (keyspace.StreamID{}) {
		c.Error("ERR The ID specified in XADD must be greater than 0-0")
		return
	}
	s, ok := engine.WriteObject[keyspace.Stream](c, key)
	if !ok {
		return
	}
	isNew := s == nil
	if isNew {
		if t.mustExist {
			c.Reply.Null()
			return
		}
		s = keyspace.NewStream()
	}
	if t.as.producer != nil && wasSent(c, s, &t.as, words, form) {
		return
	}
	if id, ok = nextID(c, s, id, form); !ok {
		return
	}
	size := 0
	for _, word := range words {
		size += len(word)
	}
	if size > keyspace.StreamNodeBytesMax {
		c.Error("ERR Elements are too large to be stored")
		return
	}
	s.Add(id, words)
	s.Sweep(c.Now.Wall)
	writeStreamID(c.Reply, id)
	if t.as.producer != nil {
		s.Remember(t.as.producer, t.as.name, id, c.Now.Wall)
		s.SentOnce++
	}
	if isNew {
		c.Store(key, keyspace.ObjectValue(s))
	} else {
		c.Modified(key, s)
	}
	if t.given && trim(c, key, s, &t) > 0 {
		c.Notify(config.StreamEvents, "xtrim", key)
	}
	c.Changed(1)
	switch {
	case !c.Propagates():
	case t.refGiven, t.as.producer != nil:
		c.Rewrite(append([][]byte{[]byte("XADD"), key, id.AppendText(nil)}, words...)...)
		t.propagate(c, key, s)
		if t.as.producer != nil {
			propagateSent(c, key, t.as, s, id)
		}
	case (form != wholeID || t.Whole) && !c.Defects.Has(defect.XAddReplicatedVerbatim):
		args := slices.Clone(c.Args)
		t.rewriteExact(args, s)
		args[t.end] = id.AppendText(nil)
		c.Rewrite(args...)
	}
}

// nextID completes the ID of a new entry, or replies with an error.
func nextID(c *engine.Call, s *keyspace.Stream, id keyspace.StreamID, form idForm) (keyspace.StreamID, bool) {
	last := s.LastID
	if last == keyspace.StreamIDMax {
		c.Error("ERR The stream has exhausted the last possible ID, unable to add more items")
		return id, false
	}
	if form == noID {
		if id.Millis = uint64(c.Now.Wall); id.Millis <= last.Millis {
			id = last.Next()
		}
	}
	if form == millisID && id.Millis == last.Millis && last.Seq < math.MaxUint64 {
		id.Seq = last.Seq + 1
	}
	if !last.Before(id) {
		c.Error("ERR The ID specified in XADD is equal or smaller than the target stream top item")
		return id, false
	}
	return id, true
}

func xtrim(c *engine.Call) {
	t, ok := parseTrimArgs(c, false)
	if !ok || !trimLimit(c, &t) {
		return
	}
	key := c.Args[1]
	s, ok := engine.WriteObject[keyspace.Stream](c, key)
	if !ok {
		return
	}
	removed := 0
	if s != nil {
		removed = trim(c, key, s, &t)
	}
	if removed > 0 {
		c.Modified(key, s)
		c.Changed(removed)
		if t.refGiven {
			t.propagate(c, key, s)
		} else if t.Whole {
			args := slices.Clone(c.Args)
			t.rewriteExact(args, s)
			c.Rewrite(args...)
		}
	}
	c.Reply.Int(int64(removed))
}

func xdel(c *engine.Call) {
	key := c.Args[1]
	s, ok := engine.WriteObject[keyspace.Stream](c, key)
	if !ok {
		return
	}
	if s == nil {
		c.Reply.Int(0)
		return
	}
	ids, ok := streamIDArgs(c, 2)
	if !ok {
		return
	}
	deleted := 0
	for _, id := range ids {
		if s.Delete(id) {
			deleted++
		}
	}
	if deleted > 0 {
		c.Modified(key, s)
		c.Changed(deleted)
	}
	c.Reply.Int(int64(deleted))
}

func xlen(c *engine.Call) {
	if s, ok := engine.ReadObject[keyspace.Stream](c, c.Args[1]); ok {
		n := 0
		if s != nil {
			n = s.Len()
		}
		c.Reply.Int(int64(n))
	}
}

// xrange is XRANGE and XREVRANGE, whose bounds are in reverse order.
func xrange(c *engine.Call, reverse bool) {
	first, last := 2, 3
	if reverse {
		first, last = 3, 2
	}
	from, ok := lowerIDArg(c, first)
	if !ok {
		return
	}
	to, ok := upperIDArg(c, last)
	if !ok {
		return
	}
	count := int64(-1)
	for i := 4; i < len(c.Args); i += 2 {
		if !engine.Is(c.Args[i], "COUNT") || i+1 == len(c.Args) {
			c.Error(engine.ErrSyntax)
			return
		}
		if count, ok = c.IntArg(i + 1); !ok {
			return
		}
		count = max(count, 0)
	}
	s, ok := engine.ReadObject[keyspace.Stream](c, c.Args[1])
	switch {
	case !ok:
	case s == nil:
		c.Reply.Array(0)
	case count == 0:
		c.Reply.NullArray()
	default:
		writeEntries(c, s, from, to, int(count), reverse)
	}
}

func xsetid(c *engine.Call) {
	id, ok := streamIDArg(c, 2)
	if !ok {
		return
	}
	added, deleted := int64(-1), keyspace.StreamID{}
	for i := 3; i < len(c.Args); i += 2 {
		more := i+1 < len(c.Args)
		switch {
		case more && engine.Is(c.Args[i], "ENTRIESADDED"):
			if added, ok = c.IntArg(i + 1); !ok {
				return
			}
			if added < 0 {
				c.Error("ERR entries_added must be positive")
				return
			}
		case more && engine.Is(c.Args[i], "MAXDELETEDID"):
			if deleted, ok = streamIDArg(c, i+1); !ok {
				return
			}
			if id.Before(deleted) {
				c.Error("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id")
				return
			}
		default:
			c.Error(engine.ErrSyntax)
			return
		}
	}
	s, ok := engine.WriteObject[keyspace.Stream](c, c.Args[1])
	switch {
	case !ok:
		return
	case s == nil:
		c.Error(engine.ErrNoSuchKey)
		return
	case id.Before(s.DeletedID): // since Redis 7.2
		c.Error("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id")
		return
	case s.Len() > 0 && id.Before(s.Top()):
		c.Error("ERR The ID specified in XSETID is smaller than the target stream top item")
		return
	case added >= 0 && int64(s.Len()) > added:
		c.Error("ERR The entries_added specified in XSETID is smaller than the target stream length")
		return
	}
	s.LastID = id
	if added >= 0 {
		s.Added = uint64(added)
	}
	if deleted != (keyspace.StreamID{}) {
		s.DeletedID = deleted
	}
	c.Notify(config.StreamEvents, "xsetid", c.Args[1])
	c.OK()
	c.Changed(1)
}
