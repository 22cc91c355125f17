package keyspace

import (
	"bytes"
	"iter"
)

// List is a list, stored as a ring buffer, so that both ends and all indexes are fast.
type List struct {
	ring  [][]byte // length is 0 or a power of two
	first int      // position of the element at index 0
	n     int
	acc   account

	packed int  // size of a listpack with the elements; 0: the limits allow none
	large  bool // it is too large for one, or was

	readings *listReading // Readings of this ring in progress
}

// listElementBytes is the overhead of an element: a slice, doubled because the ring may be half empty.
const listElementBytes = 48

// listRingMin is the smallest size of the ring.
const listRingMin = 8

// NewList returns an empty list.
func NewList() *List { return new(List) }

// Len returns the number of elements.
func (l *List) Len() int { return l.n }

// PushFront inserts v at the start.
func (l *List) PushFront(v []byte) {
	l.grow()
	l.first = (l.first - 1) & (len(l.ring) - 1)
	l.n++
	l.put(0, clone(v))
	l.acc.add(len(v) + listElementBytes)
	l.weigh(v, 1)
}

// PushBack appends v.
func (l *List) PushBack(v []byte) {
	l.grow()
	l.n++
	l.put(l.n-1, clone(v))
	l.acc.add(len(v) + listElementBytes)
	l.weigh(v, 1)
}

// PopFront removes and returns the first element of a list that is not empty.
func (l *List) PopFront() []byte {
	v := *l.at(0)
	l.put(0, nil)
	l.first = (l.first + 1) & (len(l.ring) - 1)
	l.n--
	l.acc.add(-len(v) - listElementBytes)
	l.weigh(v, -1)
	l.shrink()
	return v
}

// PopBack removes and returns the last element of a list that is not empty.
func (l *List) PopBack() []byte {
	v := *l.at(l.n - 1)
	l.put(l.n-1, nil)
	l.n--
	l.acc.add(-len(v) - listElementBytes)
	l.weigh(v, -1)
	l.shrink()
	return v
}

// Index returns element i, counted from 0, if it exists.
func (l *List) Index(i int) ([]byte, bool) {
	if i < 0 || i >= l.n {
		return nil, false
	}
	return *l.at(i), true
}

// Set replaces element i and reports whether it exists.
func (l *List) Set(i int, v []byte) bool {
	if i < 0 || i >= l.n {
		return false
	}
	l.acc.add(len(v) - len(*l.at(i)))
	l.weigh(v, 1)
	l.weigh(*l.at(i), -1)
	l.put(i, clone(v))
	if l.large {
		l.relax()
	}
	return true
}

// Insert inserts v before element i, 0 <= i <= Len(). It moves the elements on the shorter side.
func (l *List) Insert(i int, v []byte) {
	l.leaveRing()
	if i < l.n/2 {
		l.PushFront(v)
		for at := range i {
			*l.at(at), *l.at(at + 1) = *l.at(at + 1), *l.at(at)
		}
		return
	}
	l.PushBack(v)
	for at := l.n - 1; at > i; at-- {
		*l.at(at), *l.at(at - 1) = *l.at(at - 1), *l.at(at)
	}
}

// Remove removes n elements starting at i, 0 <= i, i+n <= Len(). It moves the elements on the shorter side.
func (l *List) Remove(i, n int) {
	l.leaveRing()
	for at := i; at < i+n; at++ {
		l.acc.add(-len(*l.at(at)) - listElementBytes)
		l.weigh(*l.at(at), -1)
	}
	if before, behind := i, l.n-i-n; before < behind {
		for at := i - 1; at >= 0; at-- {
			*l.at(at + n) = *l.at(at)
		}
		for at := range n {
			*l.at(at) = nil
		}
		l.first = (l.first + n) & (len(l.ring) - 1)
	} else {
		for at := i; at < l.n-n; at++ {
			*l.at(at) = *l.at(at + n)
		}
		for at := l.n - n; at < l.n; at++ {
			*l.at(at) = nil
		}
	}
	l.n -= n
	l.shrink()
}

// RemoveEqual removes elements equal to v and returns their number: the first max of them, the last -max if max is
// negative, or all if it is 0.
func (l *List) RemoveEqual(v []byte, max int) (removed int) {
	l.leaveRing()
	step, from := 1, 0
	if max < 0 {
		step, from, max = -1, l.n-1, -max
	}
	to := from // index for the next element that is kept
	for at := from; at >= 0 && at < l.n; at += step {
		e := *l.at(at)
		if (max == 0 || removed < max) && bytes.Equal(e, v) {
			removed++
			continue
		}
		*l.at(to) = e
		to += step
	}
	for at := to; at >= 0 && at < l.n; at += step {
		*l.at(at) = nil
	}
	if step < 0 {
		l.first = (l.first + removed) & (len(l.ring) - 1)
	}
	l.n -= removed
	l.acc.add(-removed * (len(v) + listElementBytes))
	l.weigh(v, -removed)
	l.shrink()
	return removed
}

// Range iterates over the elements from index from to index to, inclusive, skipping indexes out of range; backwards if
// from > to. The list must not change meanwhile.
func (l *List) Range(from, to int) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		if from <= to {
			for i := max(from, 0); i <= min(to, l.n-1) && yield(*l.at(i)); i++ {
			}
			return
		}
		for i := min(from, l.n-1); i >= max(to, 0) && yield(*l.at(i)); i-- {
		}
	}
}

// All iterates over all elements. The list must not change meanwhile.
func (l *List) All() iter.Seq[[]byte] { return l.Range(0, l.n) }

// Type implements Object.
func (l *List) Type() Type { return ListType }

// Encoding returns "listpack" while the limits allow it, otherwise "quicklist".
func (l *List) Encoding() string {
	if l.large || l.packed == 0 {
		return "quicklist"
	}
	return "listpack"
}

// Clone returns a copy.
func (l *List) Clone() Object {
	c := &List{ring: make([][]byte, len(l.ring)), n: l.n, acc: l.acc.ofClone(), packed: l.packed, large: l.large}
	for i := range l.n {
		c.ring[i] = *l.at(i) // elements are never modified in place, so both can share them
	}
	return c
}

func (l *List) account() *account { return &l.acc }

// at returns the position of element i.
func (l *List) at(i int) *[]byte { return &l.ring[(l.first+i)&(len(l.ring)-1)] }

// grow makes room for another element.
func (l *List) grow() {
	if l.n == len(l.ring) {
		l.resize(max(2*l.n, listRingMin))
	}
}

// shrink halves a ring that is almost empty.
func (l *List) shrink() {
	if l.large {
		l.relax()
	}
	if l.n < len(l.ring)/4 && len(l.ring) > listRingMin {
		size := len(l.ring)
		for l.n < size/4 && size > listRingMin {
			size /= 2
		}
		l.resize(size)
	}
}

// resize moves the elements to another ring.
func (l *List) resize(size int) {
	ring := make([][]byte, size)
	for i := range l.n {
		ring[i] = *l.at(i)
	}
	l.ring, l.first, l.readings = ring, 0, nil
}
