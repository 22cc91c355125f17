package rdb

import (
	"encoding/binary"
	"sort"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamType returns the type for a stream: usually that of Redis 7.0, because older types lose information that older
// servers do not support anyway; with idempotent producers or their settings, that of 8.6. Valkey has no type for
// those.
func streamType(s *keyspace.Stream, reader Family) byte {
	if reader == Redis && (len(s.Producers()) > 0 || s.Recall() != (keyspace.Recall{})) {
		return typeStream4
	}
	return typeStream2
}

// appendStream appends a stream as one of these types. Only the newer one has the active time of consumers.
func appendStream(dst []byte, s *keyspace.Stream, typ byte, pack *packer) []byte {
	dst = appendLength(dst, uint64(s.Nodes()))
	for first, listpack := range s.Packed() {
		dst = first.AppendBytes(appendLength(dst, keyspace.StreamIDBytes))
		dst = appendText(dst, listpack, pack)
	}
	dst = appendLength(dst, uint64(s.Len()))
	for _, id := range []keyspace.StreamID{s.LastID, s.First(), s.DeletedID} {
		dst = appendStreamID(dst, id)
	}
	dst = appendLength(dst, s.Added)
	dst = appendLength(dst, uint64(len(s.Groups())))
	for _, g := range s.Groups() {
		dst = appendGroup(dst, g, typ, pack)
	}
	if typ >= typeStream4 {
		dst = appendProducers(dst, s, pack)
	}
	return dst
}

func appendStreamID(dst []byte, id keyspace.StreamID) []byte {
	return appendLength(appendLength(dst, id.Millis), id.Seq)
}

// appendGroup appends a group: its pending entries, and the consumers with the IDs of theirs.
func appendGroup(dst []byte, g *keyspace.StreamGroup, typ byte, pack *packer) []byte {
	dst = appendStreamID(appendText(dst, g.Name, pack), g.LastID)
	dst = appendLength(dst, uint64(g.Read))
	dst = appendLength(dst, uint64(g.LenPending()))
	for p := g.Pending(keyspace.StreamID{}); p != nil; p = g.PendingAfter(p) {
		dst = binary.LittleEndian.AppendUint64(p.ID.AppendBytes(dst), uint64(p.DeliveredAt))
		dst = appendLength(dst, uint64(p.Deliveries))
	}
	consumers := g.Consumers()
	if len(consumers) > 0 && consumers[0].Nobody && consumers[0].LenPending() == 0 {
		consumers = consumers[1:] // it would be read as a consumer with an empty name
	}
	dst = appendLength(dst, uint64(len(consumers)))
	for _, c := range consumers {
		dst = binary.LittleEndian.AppendUint64(appendText(dst, c.Name, pack), uint64(c.Seen))
		if typ >= typeStream3 {
			dst = binary.LittleEndian.AppendUint64(dst, uint64(c.Active))
		}
		dst = appendLength(dst, uint64(c.LenPending()))
		for p := c.Pending(keyspace.StreamID{}); p != nil; p = c.PendingAfter(p) {
			dst = p.ID.AppendBytes(dst)
		}
	}
	return dst
}

// fields decodes a sequence of numbers and strings. After an error, which it stores, all are zero.
type fields struct {
	*input
	err error
}

func (f *fields) number() uint64 {
	if f.err != nil {
		return 0
	}
	var n uint64
	n, f.err = f.input.number()
	return n
}

func (f *fields) text() []byte {
	if f.err != nil {
		return nil
	}
	var text []byte
	text, f.err = f.input.text()
	return text
}

func (f *fields) take(n uint64) []byte {
	if f.err == nil {
		var b []byte
		if b, f.err = f.input.take(n); f.err == nil {
			return b
		}
	}
	return make([]byte, n)
}

func (f *fields) millis() clock.Millis { return clock.Millis(binary.LittleEndian.Uint64(f.take(8))) }

func (f *fields) id() keyspace.StreamID {
	millis := f.number()
	return keyspace.StreamID{Millis: millis, Seq: f.number()}
}

func (f *fields) rawID() keyspace.StreamID {
	return keyspace.StreamIDOf(f.take(keyspace.StreamIDBytes))
}

// fail stores an error about the last item, unless there is one already.
func (f *fields) fail(problem string) {
	if f.err == nil {
		f.err = f.errorf("%s", problem)
	}
}

// stream decodes a stream of any type.
func (in *input) stream(typ byte) (*keyspace.Stream, error) {
	f := fields{input: in}
	s := keyspace.NewStream()
	for nodes := f.number(); nodes > 0 && f.err == nil; nodes-- {
		first, listpack := f.text(), f.text()
		if f.err == nil &&
			(len(first) != keyspace.StreamIDBytes || !s.AddPacked(keyspace.StreamIDOf(first), listpack)) {
			f.fail("Stream listpack integrity check failed")
		}
	}
	length, last := f.number(), f.id()
	if length > 0 && s.Len() == 0 {
		f.fail("a stream has no entries, and says otherwise")
	}
	// the first releases of Redis 5 wrote wrong numbers, which Redis accepts
	if s.LastID.Before(last) {
		s.LastID = last
	}
	if typ >= typeStream2 {
		f.id() // the ID of the first entry, which is known
		s.DeletedID, s.Added = f.id(), f.number()
	}
	for groups := f.number(); groups > 0 && f.err == nil; groups-- {
		f.group(s, typ)
	}
	if typ >= typeStream4 {
		f.producers(s)
	}
	return s, f.err
}

// delivered is a pending entry without its consumer.
type delivered struct {
	id       keyspace.StreamID
	at       clock.Millis
	times    int64
	assigned bool
}

// group decodes a consumer group.
func (f *fields) group(s *keyspace.Stream, typ byte) {
	name, last := f.text(), f.id()
	read := s.ReadBy(last)
	if typ >= typeStream2 {
		read = int64(f.number())
	}
	var pending []delivered
	for n := f.number(); n > 0 && f.err == nil; n-- {
		d := delivered{id: f.rawID(), at: f.millis(), times: int64(f.number())}
		if len(pending) > 0 && !pending[len(pending)-1].id.Before(d.id) {
			f.fail("pending entries are out of order")
		}
		pending = append(pending, d)
	}
	if f.err != nil {
		return
	}
	g := s.AddGroup(name, last, read)
	if g == nil {
		f.fail("a group comes twice")
		return
	}
	left := len(pending)
	for consumers := f.number(); consumers > 0 && f.err == nil; consumers-- {
		left -= f.consumer(g, typ, pending)
	}
	if typ >= typeStream5 {
		left -= f.unownedEntries(g, pending)
	}
	if left > 0 {
		f.fail("a pending entry has no consumer")
	}
}

// consumer decodes a consumer and returns the number of its pending entries.
func (f *fields) consumer(g *keyspace.StreamGroup, typ byte, pending []delivered) (own int) {
	name, seen := f.text(), f.millis()
	active := seen // an estimate for older types
	if typ >= typeStream3 {
		active = f.millis()
	}
	if f.err != nil {
		return 0
	}
	c := g.AddConsumer(name, seen)
	if c == nil {
		f.fail("Duplicate stream consumer detected")
		return 0
	}
	c.Active = active
	own = f.assign(g, c, pending)
	c.Nobody = c.IsNobody()
	return own
}

// unownedEntries decodes the pending entries without a consumer (XNACK). They are assigned to a nameless consumer, as
// XPENDING shows them.
func (f *fields) unownedEntries(g *keyspace.StreamGroup, pending []delivered) (own int) {
	nobody, isNew := g.Consumer(nil), false
	if nobody == nil {
		nobody, isNew = g.AddConsumer(nil, 0), true
		nobody.Nobody = true
	}
	if own = f.assign(g, nobody, pending); isNew && own == 0 {
		g.RemoveConsumer(nobody)
	}
	return own
}

// assign decodes the IDs of a consumer's pending entries and returns their number.
func (f *fields) assign(g *keyspace.StreamGroup, c *keyspace.Consumer, pending []delivered) (own int) {
	for n := f.number(); n > 0 && f.err == nil; n-- {
		id := f.rawID()
		i := sort.Search(len(pending), func(i int) bool { return !pending[i].id.Before(id) })
		if f.err != nil || i == len(pending) || pending[i].id != id || pending[i].assigned {
			f.fail("a consumer has an entry that is not pending, or is another's: " +
				"Stream consumer PEL entry already has a consumer assigned")
			return own
		}
		pending[i].assigned = true
		p := g.Assign(id, c)
		p.DeliveredAt, p.Deliveries = pending[i].at, pending[i].times
		own++
	}
	return own
}
