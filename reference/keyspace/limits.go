package keyspace

import (
	"cmp"
	"slices"

	"github.com/clusterspec/clusterspec/reference/listpack"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Limits has the sizes above which a value changes its encoding, as shown by OBJECT ENCODING. As in Redis, only
// lists return to the smaller encoding, and existing values are not converted when the limits change.
type Limits struct {
	// for a compact hash: fields, and bytes of the longest element (hash-max-listpack-entries and -value)
	HashEntries, HashBytes int
	Integers               int // members of an intset (set-max-intset-entries)
	// for another compact set: members, and bytes of the longest (set-max-listpack-entries and -value); for a compact
	// list: elements, and bytes of its listpack (list-max-listpack-size); 0: there are none, as before Redis 7.2
	SetEntries, SetBytes, ListEntries, ListBytes int
	// for a compact sorted set: members, and bytes of the longest (zset-max-listpack-entries and -value)
	ZSetEntries, ZSetBytes int

	// entries and bytes of a stream node; 0: no limit (stream-node-max-entries and -bytes)
	StreamEntries, StreamBytes int

	// indexes per slice of an array, most values of a sparse slice, and the number at which a dense one becomes sparse;
	// without sparse slices the second is 0 (array-slice-size, array-sparse-kmax and -kmin)
	ArraySlice, ArraySparseMax, ArraySparseMin int
}

// defaultLimits has Redis's defaults.
var defaultLimits = Limits{HashEntries: 512, HashBytes: 64, Integers: 512, ZSetEntries: 128, ZSetBytes: 64,
	StreamEntries: 100, StreamBytes: 4096, ArraySlice: 4096, ArraySparseMax: 10, ArraySparseMin: 5}

// SetLimits sets the limits for values that are added or grow from now on.
func (db *DB) SetLimits(l Limits) { db.limits = l }

// limits returns the limits of the object's DB. A new object uses the defaults, and is converted when it is added to a
// DB.
func (a *account) limits() *Limits {
	if a.in == nil {
		return &defaultLimits
	}
	return a.in.limits
}

// fit converts a new object to the encoding that the limits of its DB require.
func (a *account) fit(o Object, in *objects) {
	isNew := a.in == nil
	a.in = in
	if isNew && *in.limits != defaultLimits {
		o.hold()
	}
}

// hold converts a new hash.
func (h *Hash) hold() {
	l, compact := h.acc.limits(), true
	for _, e := range h.fields.entries {
		compact = compact && max(len(e.key), len(e.value)) <= l.HashBytes
	}
	h.fields.hold(compact && h.Len() <= l.HashEntries)
}

// hold converts a new sorted set.
func (z *ZSet) hold() {
	l, compact := z.acc.limits(), true
	for _, e := range z.members.entries {
		compact = compact && len(e.key) <= l.ZSetBytes
	}
	z.members.hold(compact && z.Len() <= l.ZSetEntries)
}

// hold converts a new set.
func (s *Set) hold() {
	integers, small := s.contents()
	s.members.hold(integers && s.Len() <= s.acc.limits().Integers)
	s.large = s.members.indexed && !small
	if !s.members.indexed {
		slices.SortFunc(s.members.entries, func(a, b entry[struct{}]) int {
			m, _ := resp.ParseInt(a.key)
			n, _ := resp.ParseInt(b.key)
			return cmp.Compare(m, n)
		})
	}
}

// contents reports whether all members are integers, and whether all are within the limits of a listpack.
func (s *Set) contents() (integers, small bool) {
	l := s.acc.limits()
	integers, small = true, s.Len() <= l.SetEntries
	for _, e := range s.members.entries {
		_, isInteger := resp.ParseInt(e.key)
		integers, small = integers && isInteger, small && len(e.key) <= l.SetBytes
	}
	return integers, small
}

// Renew gives a set the encoding of a new one with its members. With listpacks, it does not become an intset.
func (s *Set) Renew() {
	if s.acc.limits().SetEntries > 0 {
		_, small := s.contents()
		s.large = s.large && !small
		return
	}
	for place := range s.members.entries {
		s.members.changing(place)
	}
	s.hold()
}

// hold measures a new list.
func (l *List) hold() {
	limits := l.acc.limits()
	if limits.ListBytes == 0 {
		return
	}
	l.packed = listpack.Size(0)
	for e := range l.All() {
		l.packed += listpack.TextSize(e)
	}
	l.large = l.packed > limits.ListBytes || l.n > limits.ListEntries
}

// weigh updates the size of a list after n elements v were added, or -n removed.
func (l *List) weigh(v []byte, n int) {
	if l.packed > 0 {
		l.measure(v, n)
	}
}

func (l *List) measure(v []byte, n int) {
	limits := l.acc.limits()
	if n > 0 && (l.packed+len(v) > limits.ListBytes || l.n > limits.ListEntries) {
		l.large = true
	}
	l.packed += n * listpack.TextSize(v)
}

// relax makes a large list compact again if half the limits are enough.
func (l *List) relax() {
	limits := l.acc.limits()
	l.large = l.packed > limits.ListBytes/2 || l.n > limits.ListEntries/2
}

// hold makes a new dict compact or adds an index.
func (d *dict[V]) hold(compact bool) {
	if !compact {
		d.addIndex()
		return
	}
	d.indexed, d.index = false, table{}
}
