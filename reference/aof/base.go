package aof

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// BaseWriter writes a base file as commands that create the keys. It replaces rdb.Writer if aof-use-rdb-preamble is
// off.
type BaseWriter struct {
	buf      []byte
	database int

	words    [][]byte // arguments of a command for a large collection, after the key
	elements int      // number of elements among them
	bytes    int      // their length
}

// Limits for a single command: the number of elements, and the length after which it ends.
const (
	elementsMax  = 64
	elementBytes = 16 << 10
)

// NewBaseWriter starts a file. stamp is the timestamp annotation in Unix seconds; 0: none.
func NewBaseWriter(stamp int64) *BaseWriter {
	w := &BaseWriter{}
	if stamp != 0 {
		w.buf = append(strconv.AppendInt(append(w.buf, "#TS:"...), stamp, 10), "\r\n"...)
	}
	w.command("SELECT", []byte("0"))
	return w
}

// Database starts the keys of a database.
func (w *BaseWriter) Database(number, _, _ int) {
	if number != w.database {
		w.database = number
		w.command("SELECT", []byte(strconv.Itoa(number)))
	}
}

// Section starts the keys of a database while those of an earlier one are not complete. join appends them to the file.
func (w *BaseWriter) Section(number, keys, expires int) (section keyspace.Visitor, join func()) {
	s := &BaseWriter{}
	s.Database(number, keys, expires)
	return s, func() { w.buf, s.buf = append(w.buf, s.buf...), s.buf[:0] }
}

// Len returns the length of what Take would return.
func (w *BaseWriter) Len() int { return len(w.buf) }

// Take returns the data since the last Take. It belongs to the caller.
func (w *BaseWriter) Take() []byte {
	taken := w.buf
	w.buf = make([]byte, 0, cap(taken))
	return taken
}

// Finish returns the remaining data.
func (w *BaseWriter) Finish() []byte { return w.buf }

// Library writes a function library.
func (w *BaseWriter) Library(source []byte) { w.command("FUNCTION", []byte("LOAD"), source) }

// SlotImport writes an atomic migration in progress, as a primary of Redis reports it to its replicas.
func (w *BaseWriter) SlotImport(m rdb.SlotImport) {
	w.command("CLUSTER", []byte("SYNCSLOTS"), []byte("CONF"), []byte("ASM-TASK"), []byte(m.Text()))
}

func (w *BaseWriter) command(name string, words ...[]byte) {
	w.buf = resp.AppendCommand(w.buf, append([][]byte{[]byte(name)}, words...)...)
}

// Key writes a key with its value and expiry.
func (w *BaseWriter) Key(key []byte, v keyspace.Value) {
	switch o := v.Object.(type) {
	case nil:
		w.command("SET", key, v.Str)
	case *keyspace.List:
		for text := range o.All() {
			w.add(key, v.Kind, keyspace.Element{Text: text})
		}
	case *keyspace.Set:
		for text := range o.All() {
			w.add(key, v.Kind, keyspace.Element{Text: text})
		}
	case *keyspace.Hash:
		for field, value := range o.All() {
			w.add(key, v.Kind, keyspace.Element{Text: field, Value: value})
		}
	case *keyspace.ZSet:
		for text, score := range o.All() {
			w.add(key, v.Kind, keyspace.Element{Text: text, Score: score})
		}
	case *keyspace.Stream:
		w.stream(key, o)
	case *keyspace.Array:
		for index, value := range o.All() {
			w.add(key, v.Kind, keyspace.Element{Text: number(index), Value: value})
		}
	case *keyspace.VectorSet: // no other command restores the same graph
		w.command("RESTORE", key, []byte("0"), rdb.AppendDump(nil, v))
	}
	w.flush(key, v.Kind)
	if h, ok := v.Object.(*keyspace.Hash); ok {
		w.fieldExpiry(key, h)
	}
	if a, ok := v.Object.(*keyspace.Array); ok && a.Next != 0 {
		w.command("ARSEEK", key, number(a.Next))
	}
	w.expiry(key, v.ExpireAt)
}

func (w *BaseWriter) expiry(key []byte, at clock.Millis) {
	if at != 0 {
		w.command("PEXPIREAT", key, number(int64(at)))
	}
}

func number[T int64 | uint64](n T) []byte {
	if n < 0 {
		return strconv.AppendInt(nil, int64(n), 10)
	}
	return strconv.AppendUint(nil, uint64(n), 10)
}

// Part writes elements of a large collection until enough, called after each command, returns true, and reports whether
// all are written. No other key may be written before that.
func (w *BaseWriter) Part(r *keyspace.Reading, enough func() bool) (complete bool) {
	for r.Done < r.Len {
		if w.add(r.Key, r.Kind, r.Next()) && enough() && r.Done < r.Len {
			return false
		}
	}
	w.flush(r.Key, r.Kind)
	w.expiry(r.Key, r.ExpireAt)
	return true
}

// add adds an element to the current command, and reports whether the command is complete.
func (w *BaseWriter) add(key []byte, typ keyspace.Type, e keyspace.Element) (complete bool) {
	switch typ {
	case keyspace.HashType, keyspace.ArrayType:
		w.words = append(w.words, e.Text, e.Value)
	case keyspace.ZSetType:
		w.words = append(w.words, score(e.Score), e.Text)
	default:
		w.words = append(w.words, e.Text)
	}
	w.elements++
	w.bytes += len(e.Text) + len(e.Value)
	if w.elements < elementsMax && w.bytes < elementBytes {
		return false
	}
	w.flush(key, typ)
	return true
}

// adders are the commands that add elements.
var adders = map[keyspace.Type]string{
	keyspace.ListType: "RPUSH", keyspace.SetType: "SADD", keyspace.HashType: "HMSET", keyspace.ZSetType: "ZADD",
	keyspace.ArrayType: "ARMSET",
}

// flush writes the current command, if there is one.
func (w *BaseWriter) flush(key []byte, typ keyspace.Type) {
	if w.elements > 0 {
		w.command(adders[typ], append([][]byte{key}, w.words...)...)
	}
	clear(w.words)
	w.words, w.elements, w.bytes = w.words[:0], 0, 0
}

func score(f float64) []byte {
	switch {
	case math.IsInf(f, 1):
		return []byte("inf")
	case math.IsInf(f, -1):
		return []byte("-inf")
	}
	return strconv.AppendFloat(nil, f, 'g', 17, 64)
}

// fieldExpiry writes the expiry of hash fields.
func (w *BaseWriter) fieldExpiry(key []byte, h *keyspace.Hash) {
	if h.LenExpiring() == 0 {
		return
	}
	for field := range h.All() {
		if at := h.Expiry(field); at != 0 {
			w.command("HPEXPIREAT", key, number(int64(at)), []byte("FIELDS"), []byte("1"), field)
		}
	}
}

// producers writes the idempotent ids of a stream.
func (w *BaseWriter) producers(key []byte, s *keyspace.Stream) {
	if r := s.Recall(); r != (keyspace.Recall{}) {
		w.command("XCFGSET", key, []byte("IDMP-DURATION"), number(r.Seconds), []byte("IDMP-MAXSIZE"), number(r.Entries))
	}
	for _, p := range s.Producers() {
		for _, sent := range p.Sent {
			if s.Has(sent.ID) {
				w.command("XIDMPRECORD", key, p.Name, sent.Name, sent.ID.AppendText(nil))
			}
		}
	}
}

// stream writes a stream with its groups, without the times when consumers were last seen.
func (w *BaseWriter) stream(key []byte, s *keyspace.Stream) {
	text := func(id keyspace.StreamID) []byte { return id.AppendText(nil) }
	for id, words := range s.Range(keyspace.StreamID{}, keyspace.StreamIDMax, false) {
		w.command("XADD", append([][]byte{key, text(id)}, words...)...)
	}
	if s.Len() == 0 { // create the stream with an entry that is deleted again
		first := s.LastID
		if first == (keyspace.StreamID{}) {
			first.Seq = 1
		}
		w.command("XADD", key, []byte("MAXLEN"), []byte("0"), text(first), []byte("x"), []byte("y"))
	}
	w.command("XSETID", key, text(s.LastID), []byte("ENTRIESADDED"), number(s.Added),
		[]byte("MAXDELETEDID"), text(s.DeletedID))
	w.producers(key, s)
	for _, g := range s.Groups() {
		w.command("XGROUP", []byte("CREATE"), key, g.Name, text(g.LastID), []byte("ENTRIESREAD"), number(g.Read))
		for _, c := range g.Consumers() {
			w.command("XGROUP", []byte("CREATECONSUMER"), key, g.Name, c.Name)
			for p := c.Pending(keyspace.StreamID{}); p != nil; p = c.PendingAfter(p) {
				w.command("XCLAIM", key, g.Name, c.Name, []byte("0"), text(p.ID), []byte("TIME"),
					number(int64(p.DeliveredAt)),
					[]byte("RETRYCOUNT"), number(p.Deliveries), []byte("JUSTID"), []byte("FORCE"))
			}
		}
	}
}
