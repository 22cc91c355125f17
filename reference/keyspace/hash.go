package keyspace

import (
	"iter"
	"math/rand/v2"
)

// Hash is a hash. A small one keeps its fields in insertion order.
type Hash struct {
	fields dict[[]byte]
	acc    account
	timed  *fieldExpiries // nil until a field has an expiry
}

// NewHash returns an empty hash.
func NewHash() *Hash { return new(Hash) }

// Get returns the value of a field, if it exists.
func (h *Hash) Get(field []byte) ([]byte, bool) {
	if place := h.fields.find(field); place >= 0 {
		return h.fields.entries[place].value, true
	}
	return nil, false
}

// Set sets a field without an expiry, and reports whether it is new.
func (h *Hash) Set(field, value []byte) (added bool) {
	if h.timed != nil {
		h.SetExpiry(field, 0)
	}
	return h.Change(field, value)
}

// Change is Set, but keeps the expiry of the field.
func (h *Hash) Change(field, value []byte) (added bool) {
	if limit := h.acc.limits().HashBytes; len(field) > limit || len(value) > limit {
		h.fields.addIndex()
	}
	if place := h.fields.find(field); place >= 0 {
		h.fields.changing(place)
		e := &h.fields.entries[place]
		h.acc.add(len(value) - len(e.value))
		e.value = clone(value)
		return false
	}
	if h.Len() >= h.acc.limits().HashEntries {
		h.fields.addIndex()
	}
	h.fields.add(clone(field), clone(value))
	h.acc.add(len(field) + len(value) + entryBytes)
	return true
}

// Delete removes a field and reports whether it existed.
func (h *Hash) Delete(field []byte) bool {
	place := h.fields.find(field)
	if place < 0 {
		return false
	}
	if h.timed != nil {
		h.SetExpiry(field, 0)
	}
	e := &h.fields.entries[place]
	h.acc.add(-len(e.key) - len(e.value) - entryBytes)
	h.fields.remove(place)
	return true
}

// Len returns the number of fields.
func (h *Hash) Len() int { return len(h.fields.entries) }

// All iterates over all fields and values. The hash must not change meanwhile.
func (h *Hash) All() iter.Seq2[[]byte, []byte] {
	return func(yield func(field, value []byte) bool) {
		for i := range h.fields.entries {
			if e := &h.fields.entries[i]; !yield(e.key, e.value) {
				return
			}
		}
	}
}

// Scan visits about count fields and returns the next cursor, like DB.Scan. visit must not change the hash.
func (h *Hash) Scan(cursor uint64, count int, visit func(field, value []byte)) (next uint64) {
	return h.fields.scan(cursor, count, func(e *entry[[]byte]) { visit(e.key, e.value) })
}

// Random returns a uniformly random field of a hash that is not empty.
func (h *Hash) Random(r *rand.Rand) (field, value []byte) {
	e := h.fields.random(r)
	return e.key, e.value
}

// At returns the field at a position from 0 to Len()-1. Positions are arbitrary and change with the hash. They are
// meant for choosing several random fields.
func (h *Hash) At(place int) (field, value []byte) {
	e := &h.fields.entries[place]
	return e.key, e.value
}

// Type implements Object.
func (h *Hash) Type() Type { return HashType }

// Encoding returns "listpack" while the limits were never exceeded, otherwise "hashtable". A listpack becomes
// "listpackex" once a field has had an expiry.
func (h *Hash) Encoding() string {
	switch {
	case h.fields.indexed:
		return "hashtable"
	case h.timed != nil:
		return "listpackex"
	}
	return "listpack"
}

// Clone returns a copy.
func (h *Hash) Clone() Object {
	// Values are never modified in place, so both can share them.
	return &Hash{fields: h.fields.clone(func(v []byte) []byte { return v }), acc: h.acc.ofClone(),
		timed: h.timed.clone()}
}

func (h *Hash) account() *account { return &h.acc }
