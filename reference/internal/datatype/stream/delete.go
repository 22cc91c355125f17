package stream

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamDeleteCommands delete entries, depending on references in consumer groups.
var streamDeleteCommands = []engine.Command{
	{
		Name: "xackdel", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue | engine.DeletesValue),
		Group: "stream", Since: "8.2.0", Complexity: "O(1) for each ID",
		Summary: "Acknowledges entries in a consumer group and deletes them from the stream", Run: xackdel,
	},
	{
		Name: "xdelex", Arity: -5, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "stream", Since: "8.2.0", Complexity: "O(1) for each ID",
		Summary: "Deletes entries of a stream, and optionally their references in consumer groups", Run: xdelex,
	},
}

// references is what to do with references to a deleted entry.
type references uint8

const (
	keepReferences references = iota // KEEPREF: keep pending entries
	dropReferences                   // DELREF: remove pending entries
	needNone                         // ACKED: delete only if all groups have acknowledged the entry
)

// referenceWord parses KEEPREF, DELREF or ACKED.
func referenceWord(word []byte) (r references, ok bool) {
	switch {
	case engine.Is(word, "KEEPREF"):
		return keepReferences, true
	case engine.Is(word, "DELREF"):
		return dropReferences, true
	case engine.Is(word, "ACKED"):
		return needNone, true
	}
	return 0, false
}

// Replies of XDELEX and XACKDEL for an entry.
const (
	entryMissing = -1
	entryDeleted = 1
	entryNeeded  = 2 // still referenced
)

// deletionArgs parses the arguments from the i-th on, or replies with an error. If there is nothing to delete from, IDs
// may be malformed.
func deletionArgs(c *engine.Call, i int, exists bool) (r references, ids []keyspace.StreamID, ok bool) {
	given, words := false, [][]byte(nil)
	for i < len(c.Args) {
		if as, isOne := referenceWord(c.Args[i]); isOne && !given {
			r, given = as, true
			i++
			continue
		}
		if !engine.Is(c.Args[i], "IDS") || i+1 == len(c.Args) {
			c.Error(engine.ErrSyntax)
			return 0, nil, false
		}
		n, ok := c.RangeArg(i+1, 1, math.MaxInt64, "ERR Number of IDs must be a positive integer")
		if !ok {
			return 0, nil, false
		}
		if n > int64(len(c.Args)-i-2) {
			c.Error("ERR The `numids` parameter must match the number of arguments")
			return 0, nil, false
		}
		words = c.Args[i+2 : i+2+int(n)]
		i += 2 + int(n)
	}
	if words == nil {
		c.Error("ERR IDS option is required")
		return 0, nil, false
	}
	if !exists {
		return r, make([]keyspace.StreamID, len(words)), true
	}
	for _, word := range words {
		id, ok := parseStreamID(word, 0)
		if !ok {
			c.Error(errStreamID)
			return 0, nil, false
		}
		ids = append(ids, id)
	}
	return r, ids, true
}

// deletion deletes entries from a stream. It propagates commands that older replicas know.
type deletion struct {
	c          *engine.Call
	key        []byte
	stream     *keyspace.Stream
	references references
	gone       [][]byte            // IDs of deleted entries
	acked      map[string][][]byte // IDs that are no longer pending, by group
	order      []string            // the groups in acked
}

// delete deletes an entry and returns the reply for it.
func (d *deletion) delete(id keyspace.StreamID) int64 {
	if d.references == needNone && isNeeded(d.stream, id) {
		return entryNeeded
	}
	if d.references == dropReferences {
		for _, g := range d.stream.Groups() {
			d.acknowledge(g, id)
		}
	}
	if !d.stream.Delete(id) {
		return entryMissing
	}
	d.gone = append(d.gone, id.AppendText(nil))
	return entryDeleted
}

// acknowledge removes a pending entry of a group, and reports whether there was one.
func (d *deletion) acknowledge(g *keyspace.StreamGroup, id keyspace.StreamID) bool {
	p := g.Pending(id)
	if p == nil || p.ID != id {
		return false
	}
	g.Acknowledge(p)
	if d.acked == nil {
		d.acked = map[string][][]byte{}
	}
	name := string(g.Name)
	if d.acked[name] == nil {
		d.order = append(d.order, name)
	}
	d.acked[name] = append(d.acked[name], id.AppendText(nil))
	return true
}

// isNeeded reports whether a group has not received or not acknowledged an entry.
func isNeeded(s *keyspace.Stream, id keyspace.StreamID) bool {
	for _, g := range s.Groups() {
		if p := g.Pending(id); g.LastID.Before(id) || p != nil && p.ID == id {
			return true
		}
	}
	return false
}

// propagate propagates the deletions.
func (d *deletion) propagate() {
	for _, group := range d.order {
		d.c.Rewrite(append([][]byte{[]byte("XACK"), d.key, []byte(group)}, d.acked[group]...)...)
	}
	if len(d.gone) > 0 {
		d.c.Rewrite(append([][]byte{[]byte("XDEL"), d.key}, d.gone...)...)
	}
}

// end finishes the command.
func (d *deletion) end() {
	changes := len(d.gone)
	for _, ids := range d.acked {
		changes += len(ids)
	}
	if changes == 0 {
		return
	}
	d.c.Changed(changes)
	d.propagate()
	d.c.NameEvent("xdel")
	if len(d.gone) == 0 {
		d.c.NameEvent(engine.NoEvent)
	}
	d.c.Modified(d.key, d.stream)
}

func xdelex(c *engine.Call) {
	s, ok := engine.WriteObject[keyspace.Stream](c, c.Args[1])
	if !ok {
		return
	}
	r, ids, ok := deletionArgs(c, 2, s != nil)
	if !ok {
		return
	}
	d := deletion{c: c, key: c.Args[1], stream: s, references: r}
	c.Reply.Array(len(ids))
	for _, id := range ids {
		if s == nil {
			c.Reply.Int(entryMissing)
		} else {
			c.Reply.Int(d.delete(id))
		}
	}
	d.end()
}

func xackdel(c *engine.Call) {
	s, ok := engine.WriteObject[keyspace.Stream](c, c.Args[1])
	if !ok {
		return
	}
	var g *keyspace.StreamGroup
	if s != nil {
		g = s.Group(c.Args[2])
	}
	r, ids, ok := deletionArgs(c, 3, g != nil)
	if !ok {
		return
	}
	d := deletion{c: c, key: c.Args[1], stream: s, references: r}
	c.Reply.Array(len(ids))
	for _, id := range ids {
		switch {
		case g == nil || !d.acknowledge(g, id):
			c.Reply.Int(entryMissing)
		case d.delete(id) == entryNeeded:
			c.Reply.Int(entryNeeded)
		default: // an entry that was deleted before counts as deleted
			c.Reply.Int(entryDeleted)
		}
	}
	d.end()
}

// trim is keyspace.Stream.Trim with the option for references. If older replicas do not know that option, the result is
// propagated.
func trim(c *engine.Call, key []byte, s *keyspace.Stream, t *trimArgs) (removed int) {
	d := deletion{c: c, key: key, stream: s, references: t.references}
	switch t.references {
	case keepReferences:
		return s.Trim(t.StreamTrim)
	case dropReferences:
		oldest := t.toTrim(s, func(keyspace.StreamID) bool { return true })
		removed = s.Trim(t.StreamTrim)
		for _, g := range s.Groups() {
			for _, id := range oldest[:removed] { // entries that were deleted before stay pending
				d.acknowledge(g, id)
			}
		}
	case needNone:
		for _, id := range t.toTrim(s, func(id keyspace.StreamID) bool { return !isNeeded(s, id) }) {
			d.delete(id)
		}
		removed = len(d.gone)
	}
	t.done = &d
	return removed
}

// toTrim returns the oldest entries that may be trimmed.
func (t *trimArgs) toTrim(s *keyspace.Stream, may func(keyspace.StreamID) bool) (ids []keyspace.StreamID) {
	excess := s.Len() - t.Length
	for id := range s.Range(keyspace.StreamID{}, keyspace.StreamIDMax, false) {
		if t.ByID && !id.Before(t.MinID) || !t.ByID && len(ids) >= excess {
			break
		}
		if may(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// propagate propagates the trimming of a request with an option for references, which older replicas do not know.
func (t *trimArgs) propagate(c *engine.Call, key []byte, s *keyspace.Stream) {
	if !t.given {
		return
	}
	if t.references != needNone {
		c.Rewrite([]byte("XTRIM"), key, []byte("MAXLEN"), []byte("="), strconv.AppendInt(nil, int64(s.Len()), 10))
	}
	if t.done != nil {
		t.done.propagate()
	}
}
