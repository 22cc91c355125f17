package list

import (
	"bytes"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// listCommands are the commands for lists; move.go has those that pop elements.
var listCommands = []engine.Command{
	{
		Name: "lpush", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "list", Since: "1.0.0",
		Complexity: "O(N) in the number of elements given", Summary: "Adds elements to the start of a list",
		Run: func(c *engine.Call) { push(c, left, true) },
	},
	{
		Name: "rpush", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "list", Since: "1.0.0",
		Complexity: "O(N) in the number of elements given", Summary: "Adds elements to the end of a list",
		Run: func(c *engine.Call) { push(c, right, true) },
	},
	{
		Name: "lpushx", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "list", Since: "2.2.0",
		Complexity: "O(N) in the number of elements given",
		Summary:    "Adds elements to the start of a list if the list exists",
		Run:        func(c *engine.Call) { push(c, left, false) },
	},
	{
		Name: "rpushx", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "list", Since: "2.2.0",
		Complexity: "O(N) in the number of elements given",
		Summary:    "Adds elements to the end of a list if the list exists",
		Run:        func(c *engine.Call) { push(c, right, false) },
	},
	{
		Name: "llen", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "list", Since: "1.0.0", Complexity: "O(1)", Summary: "Counts the elements of a list", Run: llen,
	},
	{
		Name: "lrange", Arity: 4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "list", Since: "1.0.0", Complexity: "O(N) in the number of elements returned",
		Summary: "Returns the elements of a list between two indexes", Run: lrange,
	},
	{
		Name: "lindex", Arity: 3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "list", Since: "1.0.0", Complexity: "O(1)", Summary: "Returns the element of a list at an index",
		Run: lindex,
	},
	{
		Name: "lpos", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "list", Since: "6.0.6", Complexity: "O(N) in the size of the list",
		Summary: "Returns the first index of an element in a list, or several with COUNT", Run: lpos,
	},
	{
		Name: "lset", Arity: 4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "list", Since: "1.0.0", Complexity: "O(1)", Summary: "Replaces the element of a list at an index",
		Run: lset,
	},
	{
		Name: "linsert", Arity: 5, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "list", Since: "2.2.0", Complexity: "O(N) in the size of the list",
		Summary: "Inserts an element into a list before or after another one", Run: linsert,
	},
	{
		Name: "lrem", Arity: 4, Flags: engine.Write, Keys: engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "list", Since: "1.0.0", Complexity: "O(N) in the size of the list",
		Summary: "Removes the elements of a list that equal a value", Run: lrem,
	},
	{
		Name: "ltrim", Arity: 4, Flags: engine.Write, Keys: engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "list", Since: "1.0.0", Complexity: "O(N) in the number of elements removed",
		Summary: "Removes the elements of a list outside a range of indexes", Run: ltrim,
	},
}

// end is the left or right end of a list.
type end uint8

const (
	left end = iota
	right
)

// word returns LEFT or RIGHT.
func (e end) word() []byte {
	if e == left {
		return []byte("left")
	}
	return []byte("right")
}

func (e end) push(l *keyspace.List, v []byte) {
	if e == left {
		l.PushFront(v)
	} else {
		l.PushBack(v)
	}
}

func (e end) pop(l *keyspace.List) []byte {
	if e == left {
		return l.PopFront()
	}
	return l.PopBack()
}

// push adds elements at one end of a list. create allows a new list.
func push(c *engine.Call, at end, create bool) {
	key := c.Args[1]
	list, ok := engine.WriteObject[keyspace.List](c, key)
	if !ok {
		return
	}
	fresh := list == nil
	if fresh && !create {
		c.Reply.Int(0)
		return
	}
	if fresh {
		list = keyspace.NewList()
	}
	for _, element := range c.Args[2:] {
		at.push(list, element)
	}
	c.StoreOrModified(key, list, fresh)
	c.Changed(len(c.Args) - 2)
	c.Reply.Int(int64(list.Len()))
}

func llen(c *engine.Call) {
	list, ok := engine.ReadObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
	case list == nil:
		c.Reply.Int(0)
	default:
		c.Reply.Int(int64(list.Len()))
	}
}

// partArgs parses arguments 2 and 3 as the first and last index of a range.
func partArgs(c *engine.Call) (first, last int64, ok bool) {
	if first, ok = c.IntArg(2); !ok {
		return 0, 0, false
	}
	last, ok = c.IntArg(3)
	return first, last, ok
}

func lrange(c *engine.Call) {
	first, last, ok := partArgs(c)
	if !ok {
		return
	}
	list, ok := engine.ReadObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
		return
	case list == nil:
		c.Reply.Array(0)
		return
	}
	from, to := datatype.Span(first, last, list.Len())
	c.Reply.Array(to - from)
	for i := from; i < to; i++ {
		element, _ := list.Index(i)
		c.Reply.Bulk(element)
	}
}

// listIndex resolves an index that may be negative. The result may be out of range.
func listIndex(n int64, size int) int {
	if n < 0 {
		n += int64(size)
	}
	if n < 0 || n >= int64(size) {
		return -1
	}
	return int(n)
}

func lindex(c *engine.Call) {
	list, ok := engine.ReadObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
		return
	case list == nil:
		c.Reply.Null()
		return
	}
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	if element, there := list.Index(listIndex(n, list.Len())); there {
		c.Reply.Bulk(element)
	} else {
		c.Reply.Null()
	}
}

// lposOptions are the options of LPOS.
type lposOptions struct {
	rank  int64 // first match to return; negative: from the end
	count int64 // number of matches; 0: all; -1: one, not as an array
	limit int64 // MAXLEN; 0: all elements
}

// parse parses the options, or replies with an error.
func (o *lposOptions) parse(c *engine.Call) (ok bool) {
	o.rank, o.count = 1, -1
	for i := 3; i < len(c.Args); i += 2 {
		word, more := c.Args[i], i+1 < len(c.Args)
		switch {
		case engine.Is(word, "RANK") && more:
			if o.rank, ok = c.RangeArg(i+1, -math.MaxInt64, math.MaxInt64, ""); !ok {
				return false
			}
			if o.rank == 0 {
				c.Error("ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use " +
					"negative to " +
					"start from the end of the list")
				return false
			}
		case engine.Is(word, "COUNT") && more:
			if o.count, ok = c.RangeArg(i+1, 0, math.MaxInt64, "ERR COUNT can't be negative"); !ok {
				return false
			}
		case engine.Is(word, "MAXLEN") && more:
			if o.limit, ok = c.RangeArg(i+1, 0, math.MaxInt64, "ERR MAXLEN can't be negative"); !ok {
				return false
			}
		default:
			c.Error(engine.ErrSyntax)
			return false
		}
	}
	return true
}

// find returns the indexes of the matches.
func (o *lposOptions) find(list *keyspace.List, element []byte) (places []int) {
	from, to, step, skip := 0, list.Len()-1, 1, o.rank-1
	if o.rank < 0 {
		from, to, step, skip = to, 0, -1, -o.rank-1
	}
	i, compared := from, int64(0)
	for e := range list.Range(from, to) {
		if o.limit > 0 && compared == o.limit {
			break
		}
		compared++
		switch {
		case !bytes.Equal(e, element):
		case skip > 0:
			skip--
		default:
			places = append(places, i)
			if o.count != 0 && int64(len(places)) >= o.count {
				return places
			}
		}
		i += step
	}
	return places
}

func lpos(c *engine.Call) {
	var o lposOptions
	if !o.parse(c) {
		return
	}
	list, ok := engine.ReadObject[keyspace.List](c, c.Args[1])
	if !ok {
		return
	}
	var places []int
	if list != nil {
		places = o.find(list, c.Args[2])
	}
	switch {
	case o.count >= 0:
		c.Reply.Array(len(places))
		for _, place := range places {
			c.Reply.Int(int64(place))
		}
	case len(places) > 0:
		c.Reply.Int(int64(places[0]))
	default:
		c.Reply.Null()
	}
}

func lset(c *engine.Call) {
	key := c.Args[1]
	list, ok := engine.WriteObject[keyspace.List](c, key)
	switch {
	case !ok:
		return
	case list == nil:
		c.Error(engine.ErrNoSuchKey)
		return
	}
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	if !list.Set(listIndex(n, list.Len()), c.Args[3]) {
		c.Error("ERR index out of range")
		return
	}
	c.Modified(key, list)
	c.Changed(1)
	c.OK()
}

func linsert(c *engine.Call) {
	key, pivot, element := c.Args[1], c.Args[3], c.Args[4]
	after := engine.Is(c.Args[2], "AFTER")
	if !after && !engine.Is(c.Args[2], "BEFORE") {
		c.Error(engine.ErrSyntax)
		return
	}
	list, ok := engine.WriteObject[keyspace.List](c, key)
	switch {
	case !ok:
		return
	case list == nil:
		c.Reply.Int(0)
		return
	}
	places := (&lposOptions{rank: 1, count: 1}).find(list, pivot)
	if len(places) == 0 {
		c.Reply.Int(-1)
		return
	}
	at := places[0]
	if after {
		at++
	}
	list.Insert(at, element)
	c.Modified(key, list)
	c.Changed(1)
	c.Reply.Int(int64(list.Len()))
}

func lrem(c *engine.Call) {
	key := c.Args[1]
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	if n == math.MinInt64 && c.Differs(release.LRemRefusesMinInt) {
		c.Error(fmt.Sprintf("ERR value is out of range, value must between %d and %d", -math.MaxInt64, math.MaxInt64))
		return
	}
	list, ok := engine.WriteObject[keyspace.List](c, key)
	switch {
	case !ok:
		return
	case list == nil:
		c.Reply.Int(0)
		return
	}
	removed := list.RemoveEqual(c.Args[3], int(max(n, -math.MaxInt)))
	if removed > 0 {
		c.Modified(key, list)
	}
	c.Changed(removed)
	c.Reply.Int(int64(removed))
}

func ltrim(c *engine.Call) {
	key := c.Args[1]
	first, last, ok := partArgs(c)
	if !ok {
		return
	}
	list, ok := engine.WriteObject[keyspace.List](c, key)
	switch {
	case !ok:
		return
	case list == nil:
		c.OK()
		return
	}
	size := list.Len()
	from, to := datatype.Span(first, last, size)
	if from == 0 && to == size && c.Differs(release.LTrimWithoutEffect) {
		c.OK()
		return
	}
	list.Remove(to, size-to)
	list.Remove(0, from)
	c.Modified(key, list)
	c.Changed(size - list.Len())
	c.OK()
}
