package keyspace

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// Reading iterates over the elements of a large collection as they were at its start, in steps, while the collection
// changes. Elements that change before they were read are kept, so a write does little extra work.
type Reading struct {
	Key      []byte
	Kind     Type
	ExpireAt clock.Millis
	Len      int // number of elements at the start
	Done     int // number of elements that Next has returned

	source elements
}

// Element is an element of a list, a member of a set, a member with its Score, or a field with its Value.
type Element struct {
	Text, Value []byte
	Score       float64
}

// elements is the source of a Reading.
type elements interface {
	next() Element
	// leave ends the reading, which frees the elements that are kept for it.
	leave()
}

// defaultWhole is the size up to which a Snapshot reads a collection at once, in a fraction of a millisecond.
const defaultWhole = 64 << 10

// readInParts starts a Reading of a collection. It returns nil if the collection is small, or of a type that is read at
// once.
func readInParts(key []byte, v Value, wholeBytes int) *Reading {
	if v.Object == nil || v.Object.account().bytes <= wholeBytes {
		return nil
	}
	var source elements
	switch o := v.Object.(type) {
	case *List:
		source = o.read()
	case *Set:
		source = o.members.read(func(e *entry[struct{}]) Element { return Element{Text: e.key} })
	case *Hash:
		if o.timed == nil {
			source = o.fields.read(func(e *entry[[]byte]) Element { return Element{Text: e.key, Value: e.value} })
		}
	case *ZSet:
		source = o.members.read(func(e *entry[float64]) Element { return Element{Text: e.key, Score: e.value} })
	}
	if source == nil {
		return nil
	}
	return &Reading{Key: slices.Clone(key), Kind: v.Kind, ExpireAt: v.ExpireAt, Len: v.Object.Len(), source: source}
}

// Next returns the next element. There must be one: Done < Len.
func (r *Reading) Next() Element {
	e := r.source.next()
	if r.Done++; r.Done == r.Len {
		r.source.leave()
	}
	return e
}

// dictReading reads the elements of a dict.
type dictReading[V any] struct {
	dict    *dict[V]
	element func(*entry[V]) Element
	at, end int             // positions that are left
	kept    map[int]Element // previous elements by position, where they have changed
	other   *dictReading[V] // next one for the same dict
}

// read starts to read a dict with an index; others are small.
func (d *dict[V]) read(element func(*entry[V]) Element) elements {
	if !d.indexed {
		return nil
	}
	r := &dictReading[V]{dict: d, element: element, end: len(d.entries), kept: make(map[int]Element), other: d.readings}
	d.readings = r
	return r
}

// changing must be called before the entry at a position changes.
func (d *dict[V]) changing(place int) {
	for r := d.readings; r != nil; r = r.other {
		r.keep(place)
	}
}

func (r *dictReading[V]) keep(place int) {
	if place < r.at || place >= r.end {
		return
	}
	if _, kept := r.kept[place]; !kept {
		r.kept[place] = r.element(&r.dict.entries[place])
	}
}

func (r *dictReading[V]) next() Element {
	place := r.at
	r.at++
	if e, kept := r.kept[place]; kept {
		delete(r.kept, place)
		return e
	}
	return r.element(&r.dict.entries[place])
}

func (r *dictReading[V]) leave() {
	for at := &r.dict.readings; *at != nil; at = &(*at).other {
		if *at == r {
			*at = r.other
			return
		}
	}
}

// listReading reads the elements of a List, in the ring that it had at the start.
type listReading struct {
	list  *List
	ring  [][]byte
	first int
	at, n int            // indexes that are left
	kept  map[int][]byte // previous elements by index, where they have changed
	other *listReading   // next one for the same ring
}

func (l *List) read() elements {
	r := &listReading{list: l, ring: l.ring, first: l.first, n: l.n, kept: make(map[int][]byte), other: l.readings}
	l.readings = r
	return r
}

// put sets a position of the ring.
func (l *List) put(i int, v []byte) {
	e := l.at(i)
	for r := l.readings; r != nil; r = r.other {
		r.keep((l.first+i-r.first)&(len(l.ring)-1), *e)
	}
	*e = v
}

// leaveRing moves the list to a new ring, so that readings can keep the old one. Call it before many elements move.
func (l *List) leaveRing() {
	if l.readings != nil {
		l.ring, l.readings = slices.Clone(l.ring), nil
	}
}

func (r *listReading) keep(i int, v []byte) {
	if i < r.at || i >= r.n {
		return
	}
	if _, kept := r.kept[i]; !kept {
		r.kept[i] = v
	}
}

func (r *listReading) next() Element {
	i := r.at
	r.at++
	if v, kept := r.kept[i]; kept {
		delete(r.kept, i)
		return Element{Text: v}
	}
	return Element{Text: r.ring[(r.first+i)&(len(r.ring)-1)]}
}

func (r *listReading) leave() {
	for at := &r.list.readings; *at != nil; at = &(*at).other {
		if *at == r {
			*at = r.other
			return
		}
	}
}
