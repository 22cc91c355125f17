package keyspace

import "encoding/binary"

// Object is a value with elements: a *List, *Set, *Hash, *ZSet, *Stream, *Array or *VectorSet. It belongs to one key at
// a time. Except for a *Stream it must not be empty: the caller deletes the key of an object that has become empty.
//
// Objects copy their input. Their output may be a view, which stays valid when the object changes, because returned
// bytes are never modified.
type Object interface {
	Type() Type
	// Deprecated: Use Type.
	Kind() Type
	// Len returns the number of elements: fields of a Hash, entries of a Stream, values of an Array.
	Len() int
	// Encoding returns the encoding that Redis would use, as in OBJECT ENCODING.
	Encoding() string
	// Clone returns an independent copy.
	Clone() Object

	account() *account
	// hold converts a new object to the encoding that the limits require.
	hold()
}

// account has the approximate memory of an object: the bytes of its elements plus a fixed overhead each. Every change
// updates it, and the total of the DB.
type account struct {
	bytes int
	in    *objects // nil until it is added to a DB
	keys  int      // number of keys with the object: two during a RENAME
}

// add adds n bytes.
func (a *account) add(n int) {
	a.bytes += n
	if a.keys > 0 {
		a.in.bytes += n * a.keys
	}
}

// ofClone returns the account of a copy, which has the same limits and belongs to no key yet.
func (a *account) ofClone() account { return account{bytes: a.bytes, in: a.in} }

// objects has the objects of a DB. Records refer to them by position, as the garbage collector skips records.
type objects struct {
	all    []Object
	holes  []uint32  // free positions
	bytes  int       // sum of all accounts
	limits *Limits   // of the DB
	timed  hashQueue // hashes with expiring fields

	place [objectPlaceBytes]byte // last result of add
}

// objectBytes is the size of an empty object and its position.
const objectBytes = 128

// add stores o and returns the value for its record, valid until the next call.
func (t *objects) add(o Object) []byte {
	a := o.account()
	a.fit(o, t)
	a.keys++
	t.bytes += a.bytes + objectBytes
	place := uint32(len(t.all))
	if n := len(t.holes); n > 0 {
		place = t.holes[n-1]
		t.holes = t.holes[:n-1]
		t.all[place] = o
	} else {
		t.all = append(t.all, o)
	}
	binary.LittleEndian.PutUint32(t.place[:], place)
	return t.place[:]
}

// remove frees a position.
func (t *objects) remove(place uint32) {
	a := t.all[place].account()
	a.keys--
	t.bytes -= a.bytes + objectBytes
	if h, ok := t.all[place].(*Hash); ok && a.keys == 0 {
		t.untrackFields(h)
	}
	t.all[place] = nil
	t.holes = append(t.holes, place)
	if len(t.holes) == len(t.all) {
		t.all, t.holes = t.all[:0], t.holes[:0]
	}
}
