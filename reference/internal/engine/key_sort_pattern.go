package engine

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Patterns of SORT: BY and GET read keys that are built from each element. In a cluster, newer releases allow patterns
// whose keys are all in the slot of the sorted one, and older releases allow none.

// sorted is an element with its weight.
type sorted struct {
	element []byte
	weight  []byte // nil: the key does not exist
	number  float64
}

// byPattern returns what a pattern refers to for an element: the element itself (#), the string of a key, or a field of
// a hash (key->field). It returns nil if that does not exist (lookupKeyByPattern).
func (c *Call) byPattern(pattern, element []byte) []byte {
	if len(pattern) == 1 && pattern[0] == '#' {
		return element
	}
	head, tail, found := bytes.Cut(pattern, []byte("*"))
	if !found {
		return nil
	}
	var field []byte
	if at := bytes.Index(tail, []byte("->")); at >= 0 && at+2 < len(tail) {
		tail, field = tail[:at], tail[at+2:]
	}
	v, there := c.LookupRead(slices.Concat(head, element, tail))
	switch {
	case !there:
		return nil
	case field == nil && v.Kind == keyspace.String:
		return append([]byte{}, v.Str...)
	case field != nil && v.Kind == keyspace.HashType:
		if value, ok := v.Object.(*keyspace.Hash).Get(field); ok {
			return append([]byte{}, value...)
		}
	}
	return nil
}

// orderBy sorts elements by the values that BY refers to. It returns false if these must be numbers and one is not.
func (q *sortQuery) orderBy(c *Call, elements [][]byte) bool {
	items, parse := make([]sorted, len(elements)), c.numberToSort()
	for i, element := range elements {
		items[i] = sorted{element: element, weight: c.byPattern(q.by, element)}
		if q.alphabetical || items[i].weight == nil {
			continue
		}
		var ok bool
		if items[i].number, ok = parse(items[i].weight); !ok {
			return false
		}
	}
	slices.SortStableFunc(items, func(a, b sorted) int {
		if q.descending {
			a, b = b, a
		}
		if !q.alphabetical {
			return cmp.Or(cmp.Compare(a.number, b.number), bytes.Compare(a.element, b.element))
		}
		return cmp.Or(cmp.Compare(CountTrue(a.weight != nil), CountTrue(b.weight != nil)),
			bytes.Compare(a.weight, b.weight))
	})
	for i := range items {
		elements[i] = items[i].element
	}
	return true
}

// results returns the elements or, with GET, the values for each element. Missing values are nil.
func (q *sortQuery) results(c *Call, elements [][]byte) [][]byte {
	if len(q.get) == 0 {
		return elements
	}
	found := make([][]byte, 0, len(elements)*len(q.get))
	for _, element := range elements {
		for _, pattern := range q.get {
			found = append(found, c.byPattern(pattern, element))
		}
	}
	return found
}

// mayReadPattern reports whether BY or GET may read the keys of a pattern, or replies with an error.
func (c *Call) mayReadPattern(option string, pattern []byte) bool {
	if string(pattern) == "#" && option == "GET" && c.Differs(release.SortGetElement) {
		return true // the element itself
	}
	if c.Cluster != nil && !c.Differs(release.SortPatternsInSlot) {
		c.Error("ERR " + option + " option of SORT denied in Cluster mode.")
		return false
	}
	if s, known := slotOfPattern(pattern); c.Cluster != nil && (!known || s != slot.Of(c.Args[1])) {
		c.Error("ERR " + option +
			" option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.")
		return false
	}
	if s := c.Session; s.guarded && !s.user.ReadsAllKeys() {
		c.Error("ERR " + option + " option of SORT denied due to insufficient ACL permissions.")
		return false
	}
	return true
}

// isPattern reports whether the text of BY has a placeholder. Otherwise the elements are not sorted.
func isPattern(text []byte) bool { return bytes.IndexByte(CString(text, math.MaxInt), '*') >= 0 }
