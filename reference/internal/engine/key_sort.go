package engine

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// sortCommands are SORT and SORT_RO. With patterns, BY and GET read keys that are not among the arguments
// (key_sort_pattern.go).
var sortCommands = []Command{
	{
		Name: "sort", Arity: -2, Flags: Write | DenyOOM | MovableKeys | Dangerous | OfElements,
		Keys: Keys{First: 1, Last: 1, Step: 1, Access: []Access{ReadKey | ReturnsValue}, Find: sortKeys,
			Hidden: []Access{ReadKey | ReturnsValue, OverwriteKey | UpdatesValue}},
		Group: "generic", Since: "1.0.0", Complexity: "O(N log N) in the number of elements",
		Summary: "Returns or stores the elements of a list, set or sorted set in sorted order",
		Run:     func(c *Call) { sortElements(c, true) },
	},
	{
		Name: "sort_ro", Arity: -2, Flags: ReadOnly | MovableKeys | Dangerous | OfElements,
		Keys: Keys{First: 1, Last: 1, Step: 1,
			Access: []Access{ReadKey | ReturnsValue}, Hidden: []Access{ReadKey | ReturnsValue}},
		Group: "generic", Since: "7.0.0", Complexity: "O(N log N) in the number of elements",
		Summary: "Returns the elements of a list, set or sorted set in sorted order",
		Run:     func(c *Call) { sortElements(c, false) },
	},
}

// sortKeys returns the key of SORT and the one after the last STORE.
func sortKeys(args [][]byte) ([]int, error) {
	found := []int{1}
	for i := 2; i < len(args); i++ {
		switch {
		case Is(args[i], "LIMIT"):
			i += 2
		case Is(args[i], "GET"), Is(args[i], "BY"):
			i++
		case Is(args[i], "STORE") && i+1 < len(args):
			i++
			found = []int{1, i}
		}
	}
	return found, nil
}

// sortQuery has the options of SORT.
type sortQuery struct {
	descending   bool
	alphabetical bool   // compare bytes, not numbers
	unsorted     bool   // BY without a pattern: keep the order
	by           []byte // pattern of BY; nil: sort by the elements themselves
	get          [][]byte
	store        []byte // nil: reply with the elements
	offset       int64
	limit        int64 // negative: none
}

// parse parses the options, or replies with an error.
func (q *sortQuery) parse(c *Call, mayStore bool) bool {
	q.limit = -1
	for i := 2; i < len(c.Args); i++ {
		n := q.option(c, i, mayStore)
		if n == 0 {
			return false
		}
		i += n - 1
	}
	return true
}

// option parses the i-th option and returns its number of arguments, or replies with an error.
func (q *sortQuery) option(c *Call, i int, mayStore bool) int {
	word, left := c.Args[i], len(c.Args)-i
	switch {
	case Is(word, "ASC"):
		q.descending = false
	case Is(word, "DESC"):
		q.descending = true
	case Is(word, "ALPHA"):
		q.alphabetical = true
	case Is(word, "LIMIT") && left > 2:
		var ok bool
		if q.offset, ok = c.IntArg(i + 1); !ok {
			return 0
		}
		if q.limit, ok = c.IntArg(i + 2); !ok {
			return 0
		}
		return 3
	case mayStore && Is(word, "STORE") && left > 1:
		q.store = c.Args[i+1]
		return 2
	case Is(word, "BY") && left > 1:
		pattern := c.Args[i+1]
		q.by, q.unsorted = pattern, !isPattern(pattern)
		if !q.unsorted && !c.Defects.Has(defect.SortReadsAnywhere) && !c.mayReadPattern("BY", pattern) {
			return 0
		}
		return 2
	case Is(word, "GET") && left > 1:
		if !c.Defects.Has(defect.SortGetsAnywhere) && !c.mayReadPattern("GET", c.Args[i+1]) {
			return 0
		}
		q.get = append(q.get, c.Args[i+1])
		return 2
	default:
		c.Error(ErrSyntax)
		return 0
	}
	return 1
}

// sortElements is SORT and SORT_RO.
func sortElements(c *Call, mayStore bool) {
	var q sortQuery
	if !q.parse(c, mayStore) {
		return
	}
	v, found := c.LookupRead(c.Args[1])
	switch v.Object.(type) {
	case *keyspace.List, *keyspace.Set, *keyspace.ZSet:
	default:
		if found {
			c.Error(ErrWrongType)
			return
		}
	}
	elements := elementsOf(v)
	if _, isSet := v.Object.(*keyspace.Set); isSet && q.unsorted && (q.store != nil || c.InScript) {
		// sort sets, so that the stored list is the same on all nodes
		q.unsorted, q.alphabetical, q.by = false, true, nil
	} else if isSet && q.unsorted {
		q.descending = false
	}
	if !q.order(c, elements) {
		c.Error("ERR One or more scores can't be converted into double")
		return
	}
	elements = q.results(c, q.part(elements))
	if q.store != nil {
		storeSorted(c, q.store, elements)
		return
	}
	c.Reply.Array(len(elements))
	for _, element := range elements {
		if element == nil {
			c.Reply.Null()
			continue
		}
		c.Reply.Bulk(element)
	}
}

// elementsOf returns the elements of a value in their order; for a set, in any order.
func elementsOf(v keyspace.Value) (elements [][]byte) {
	switch o := v.Object.(type) {
	case *keyspace.List:
		return slices.Collect(o.All())
	case *keyspace.Set:
		return slices.Collect(o.All())
	case *keyspace.ZSet:
		for member := range o.All() {
			elements = append(elements, member)
		}
	}
	return elements
}

// order sorts the elements. It returns false if they must be numbers and one is not.
func (q *sortQuery) order(c *Call, elements [][]byte) bool {
	switch {
	case q.unsorted:
	case q.by != nil:
		return q.orderBy(c, elements)
	case q.alphabetical:
		slices.SortFunc(elements, bytes.Compare)
	default:
		if !sortNumbers(elements, c.numberToSort()) {
			return false
		}
	}
	if q.descending {
		slices.Reverse(elements)
	}
	return true
}

// sortNumbers sorts elements as numbers, and equal ones by their bytes.
func sortNumbers(elements [][]byte, parse numberParser) bool {
	type number struct {
		text  []byte
		value float64
	}
	numbers := make([]number, len(elements))
	for i, text := range elements {
		value, ok := parse(text)
		if !ok {
			return false
		}
		numbers[i] = number{text, value}
	}
	slices.SortFunc(numbers, func(a, b number) int {
		return cmp.Or(cmp.Compare(a.value, b.value), bytes.Compare(a.text, b.text))
	})
	for i := range numbers {
		elements[i] = numbers[i].text
	}
	return true
}

// numberParser converts a text to a number, unless it is none.
type numberParser func(text []byte) (number float64, ok bool)

// numberToSort returns the parser for elements or their weights.
func (c *Call) numberToSort() numberParser {
	if c.Differs(release.SortParsesScores) {
		return ParseScore
	}
	return sortedNumber
}

// sortedNumber parses an element like strtod: an empty text is 0, and denormal numbers are out of range.
func sortedNumber(text []byte) (number float64, ok bool) {
	const smallestNormal = 0x1p-1022
	text = CString(text, math.MaxInt)
	value, n, inRange := ParseDouble(text)
	if n != len(text) || !inRange || math.IsNaN(value) || value != 0 && math.Abs(value) < smallestNormal {
		return 0, false
	}
	return value, true
}

// part applies LIMIT.
func (q *sortQuery) part(elements [][]byte) [][]byte {
	size := int64(len(elements))
	from := min(max(q.offset, 0), size)
	if q.limit < 0 {
		return elements[from:]
	}
	return elements[from : from+min(q.limit, size-from)]
}

// storeSorted stores the sorted elements as a list, and replies with their number.
func storeSorted(c *Call, key []byte, elements [][]byte) {
	list := keyspace.NewList()
	for _, element := range elements {
		list.PushBack(element)
	}
	if c.StoreObject(key, list) && !(c.Defects.Has(defect.EmptySortStays) && len(elements) == 0) {
		c.Changed(max(len(elements), 1))
	}
	c.Reply.Int(int64(len(elements)))
}
