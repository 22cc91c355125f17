package keyspace

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// Set is a set. While it has only integers, and not many, they are sorted.
type Set struct {
	members dict[struct{}]
	large   bool // it is too large for a listpack, or was
	acc     account
}

// NewSet returns an empty set.
func NewSet() *Set { return new(Set) }

// Add adds a member and reports whether it is new.
func (s *Set) Add(member []byte) (added bool) {
	n, isInteger := resp.ParseInt(member)
	if !s.members.indexed && isInteger {
		place, there := s.searchInteger(n)
		if there {
			return false
		}
		if s.Len() < s.acc.limits().Integers {
			s.members.insert(place, clone(member), struct{}{})
			s.acc.add(len(member) + entryBytes)
			return true
		}
		s.large = true
	}
	s.members.addIndex()
	if s.members.find(member) >= 0 {
		return false
	}
	if !s.large {
		l := s.acc.limits()
		s.large = s.Len() >= l.SetEntries || len(member) > l.SetBytes
	}
	s.members.add(clone(member), struct{}{})
	s.acc.add(len(member) + entryBytes)
	return true
}

// Remove removes a member and reports whether it existed.
func (s *Set) Remove(member []byte) bool {
	place := s.place(member)
	if place < 0 {
		return false
	}
	s.removeAt(place)
	return true
}

// Has reports whether a member exists.
func (s *Set) Has(member []byte) bool { return s.place(member) >= 0 }

// Len returns the number of members.
func (s *Set) Len() int { return len(s.members.entries) }

// All iterates over all members. The set must not change meanwhile.
func (s *Set) All() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for i := range s.members.entries {
			if !yield(s.members.entries[i].key) {
				return
			}
		}
	}
}

// Scan visits about count members and returns the next cursor, like DB.Scan. visit must not change the set.
func (s *Set) Scan(cursor uint64, count int, visit func(member []byte)) (next uint64) {
	return s.members.scan(cursor, count, func(e *entry[struct{}]) { visit(e.key) })
}

// Random returns a uniformly random member of a set that is not empty.
func (s *Set) Random(r *rand.Rand) []byte { return s.members.random(r).key }

// At returns the member at a position from 0 to Len()-1. Positions are arbitrary and change with the set. They are
// meant for choosing several random members.
func (s *Set) At(place int) []byte { return s.members.entries[place].key }

// Pop removes and returns a random member of a set that is not empty.
func (s *Set) Pop(r *rand.Rand) []byte {
	place := r.IntN(s.Len())
	member := s.At(place)
	s.removeAt(place)
	return member
}

// Type implements Object.
func (s *Set) Type() Type { return SetType }

// Encoding returns "intset" while all members were integers, and not many; otherwise "listpack" while the limits for it
// were never exceeded; otherwise "hashtable".
func (s *Set) Encoding() string {
	switch {
	case !s.members.indexed:
		return "intset"
	case s.large:
		return "hashtable"
	}
	return "listpack"
}

// Clone returns a copy.
func (s *Set) Clone() Object {
	return &Set{members: s.members.clone(func(v struct{}) struct{} { return v }), large: s.large, acc: s.acc.ofClone()}
}

func (s *Set) account() *account { return &s.acc }

// place returns the position of a member, or -1.
func (s *Set) place(member []byte) int {
	if s.members.indexed {
		return s.members.find(member)
	}
	if n, isInteger := resp.ParseInt(member); isInteger {
		if place, there := s.searchInteger(n); there {
			return place
		}
	}
	return -1
}

// searchInteger returns the position of n in a set of integers, or where to insert it.
func (s *Set) searchInteger(n int64) (place int, there bool) {
	return slices.BinarySearchFunc(s.members.entries, n, func(e entry[struct{}], n int64) int {
		m, _ := resp.ParseInt(e.key)
		return cmp.Compare(m, n)
	})
}

func (s *Set) removeAt(place int) {
	s.acc.add(-len(s.members.entries[place].key) - entryBytes)
	s.members.remove(place)
}

// clone copies b; the result is never nil.
func clone(b []byte) []byte { return append(make([]byte, 0, len(b)), b...) }
