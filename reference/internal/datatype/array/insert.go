package array

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// arrayInsertCommands append to arrays, without limit or as a ring buffer.
var arrayInsertCommands = []engine.Command{
	{
		Name: "arinsert", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values",
		Summary: "Adds values to an array after the last inserted one", Run: arinsert,
	},
	{
		Name: "arring", Arity: -4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "array", Since: "8.8.0",
		Complexity: "O(N) in the number of values, or in the size of the ring if it is resized",
		Summary:    "Adds values to an array used as a ring buffer, overwriting the oldest ones", Run: arring,
	},
	{
		Name: "arnext", Arity: 2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(1)",
		Summary: "Returns the index at which the next value is inserted", Run: arnext,
	},
	{
		Name: "arseek", Arity: 3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(1)",
		Summary: "Sets the index at which the next value is inserted", Run: arseek,
	},
	{
		Name: "arlastitems", Arity: -3, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values returned",
		Summary: "Returns the last inserted values", Run: arlastitems,
	},
}

func arinsert(c *engine.Call) {
	a, fresh, ok := arrayForWrite(c)
	if !ok {
		return
	}
	values := c.Args[2:]
	first, more := a.Next, uint64(len(values)-1)
	if first > keyspace.ArrayIndexMax-more {
		c.Error("ERR insert index overflow")
		return
	}
	setFrom(a, first, values)
	a.Next = first + more + 1
	c.StoreOrModified(c.Args[1], a, fresh)
	c.Changed(len(values))
	unsigned(c, first+more)
}

func arring(c *engine.Call) {
	n, ok := c.IntArgOr(2, "ERR invalid size")
	switch {
	case !ok:
		return
	case n <= 0:
		c.Error("ERR size must be positive")
		return
	}
	a, fresh, ok := arrayForWrite(c)
	if !ok {
		return
	}
	size, span := uint64(n), a.Span()
	switch {
	case size < span:
		a.Repack(size)
	case size > span && a.Next > 0 && a.Next < span: // the ring has wrapped around, and was enlarged
		a.Repack(span)
	}
	for _, value := range c.Args[3:] {
		at := a.Next % size
		a.Set(at, value)
		a.Next = at + 1
	}
	c.StoreOrModified(c.Args[1], a, fresh)
	c.Changed(len(c.Args) - 3)
	unsigned(c, a.Next-1)
}

func arnext(c *engine.Call) {
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	switch {
	case !ok:
	case a == nil:
		c.Reply.Int(0)
	case a.Next == math.MaxUint64:
		c.Reply.Null()
	default:
		unsigned(c, a.Next)
	}
}

func arseek(c *engine.Call) {
	word := c.Args[2]
	next, ok := datatype.ParseUnsigned(string(engine.CString(word, len(word))))
	if !ok {
		c.Error(errArrayIndex)
		return
	}
	a, ok := engine.WriteObject[keyspace.Array](c, c.Args[1])
	switch {
	case !ok:
	case a == nil:
		c.Reply.Int(0)
	default:
		a.Next = next
		c.Modified(c.Args[1], a)
		c.Changed(1)
		c.Reply.Int(1)
	}
}

func arlastitems(c *engine.Call) {
	n, ok := c.IntArgOr(2, "ERR invalid COUNT")
	switch {
	case !ok:
		return
	case n <= 0:
		c.Reply.Array(0)
		return
	case len(c.Args) > 4:
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	case len(c.Args) == 4 && !engine.Is(c.Args[3], "REV"):
		c.Error(engine.ErrSyntax)
		return
	}
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	if a == nil {
		c.Reply.Array(0)
		return
	}
	values := make([][]byte, min(n, int64(a.Len())))
	at := a.Next - 1
	if a.Next == 0 {
		at = a.Span() - 1
	}
	for i := range values {
		place := len(values) - 1 - i
		if len(c.Args) == 4 {
			place = i
		}
		values[place] = a.Get(at)
		if at == 0 {
			at = a.Span()
		}
		at--
	}
	c.Reply.Array(len(values))
	for _, value := range values {
		datatype.ValueOrNull(c, value)
	}
}
