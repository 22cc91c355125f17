package array

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// arrayCommands access the elements of arrays by index (Redis 8.8). insert.go has commands that append,
// search.go those that search.
var arrayCommands = []engine.Command{
	{
		Name: "arset", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values",
		Summary: "Sets the values at consecutive indexes of an array", Run: arset,
	},
	{
		Name: "armset", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values",
		Summary: "Sets the values at given indexes of an array", Run: armset,
	},
	{
		Name: "arget", Arity: 3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(1)", Summary: "Returns the value at an index of an array",
		Run: arget,
	},
	{
		Name: "armget", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of indexes",
		Summary: "Returns the values at given indexes of an array", Run: armget,
	},
	{
		Name: "argetrange", Arity: 4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of indexes",
		Summary: "Returns the values in a range of indexes, with null for each gap", Run: argetrange,
	},
	{
		Name: "ardel", Arity: -3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of indexes",
		Summary: "Deletes the values at given indexes of an array", Run: ardel,
	},
	{
		Name: "ardelrange", Arity: -4, Flags: engine.Write,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values deleted",
		Summary: "Deletes the values in ranges of indexes", Run: ardelrange,
	},
	{
		Name: "arlen", Arity: 2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(1)", Summary: "Returns the highest index with a value, plus one",
		Run: arlen,
	},
	{
		Name: "arcount", Arity: 2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(1)", Summary: "Counts the values in an array", Run: arcount,
	},
	{
		Name: "arinfo", Arity: -2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of slices of the array",
		Summary: "Returns the size and memory layout of an array", Run: arinfo,
	},
}

// arrayRangeMax is the largest range for ARGETRANGE.
const arrayRangeMax = 1_000_000

const errArrayIndex = "ERR invalid array index"

// arrayIndex parses an index.
func arrayIndex(word []byte) (uint64, bool) {
	word = engine.CString(word, len(word))
	n, ok := datatype.ParseUnsigned(string(word))
	return n, ok && n <= keyspace.ArrayIndexMax
}

// indexArg parses an argument as an index, or replies with an error.
func indexArg(c *engine.Call, i int) (uint64, bool) {
	n, ok := arrayIndex(c.Args[i])
	if !ok {
		c.Error(errArrayIndex)
	}
	return n, ok
}

// indexArgs parses every step-th argument from the i-th on as an index, or replies with an error.
func indexArgs(c *engine.Call, i, step int) (indexes []uint64, ok bool) {
	for ; i < len(c.Args); i += step {
		n, ok := indexArg(c, i)
		if !ok {
			return nil, false
		}
		indexes = append(indexes, n)
	}
	return indexes, true
}

// rangeArgs parses arguments 2 and 3 as indexes.
func rangeArgs(c *engine.Call) (from, to uint64, ok bool) {
	if from, ok = indexArg(c, 2); ok {
		to, ok = indexArg(c, 3)
	}
	return from, to, ok
}

// unsigned replies with a number that may exceed the range of a RESP integer.
func unsigned(c *engine.Call, n uint64) {
	if n > math.MaxInt64 {
		c.Reply.BigNumber(strconv.FormatUint(n, 10))
	} else {
		c.Reply.Int(int64(n))
	}
}

// arrayForWrite returns the array to be changed, creating it if necessary.
func arrayForWrite(c *engine.Call) (a *keyspace.Array, fresh, ok bool) {
	a, ok = engine.WriteObject[keyspace.Array](c, c.Args[1])
	if ok && a == nil {
		return c.DB.NewArray(), true, true
	}
	return a, false, ok
}

// setFrom sets consecutive elements and returns how many of them are new.
func setFrom(a *keyspace.Array, index uint64, values [][]byte) (added int) {
	a.Expect(index, index+uint64(len(values))-1)
	for i, value := range values {
		if a.Set(index+uint64(i), value) {
			added++
		}
	}
	return added
}

func arset(c *engine.Call) {
	first, ok := indexArg(c, 2)
	if !ok {
		return
	}
	values := c.Args[3:]
	if first > keyspace.ArrayIndexMax-uint64(len(values)-1) {
		c.Error("ERR array index overflow")
		return
	}
	a, fresh, ok := arrayForWrite(c)
	if !ok {
		return
	}
	added := setFrom(a, first, values)
	c.StoreOrModified(c.Args[1], a, fresh)
	c.Changed(len(values))
	c.Reply.Int(int64(added))
}

func armset(c *engine.Call) {
	if len(c.Args)%2 != 0 {
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	}
	indexes, ok := indexArgs(c, 2, 2)
	if !ok {
		return
	}
	a, fresh, ok := arrayForWrite(c)
	if !ok {
		return
	}
	added := 0
	for i, index := range indexes {
		if a.Set(index, c.Args[3+2*i]) {
			added++
		}
	}
	c.StoreOrModified(c.Args[1], a, fresh)
	c.Changed(len(indexes))
	c.Reply.Int(int64(added))
}

func arget(c *engine.Call) {
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	index, ok := indexArg(c, 2)
	switch {
	case !ok:
	case a == nil:
		c.Reply.Null()
	default:
		datatype.ValueOrNull(c, a.Get(index))
	}
}

func armget(c *engine.Call) {
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	indexes, ok := indexArgs(c, 2, 1)
	if !ok {
		return
	}
	c.Reply.Array(len(indexes))
	for _, index := range indexes {
		if a == nil {
			c.Reply.Null()
		} else {
			datatype.ValueOrNull(c, a.Get(index))
		}
	}
}

func argetrange(c *engine.Call) {
	from, to, ok := rangeArgs(c)
	if !ok {
		return
	}
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	least, most := min(from, to), max(from, to)
	if most-least >= arrayRangeMax {
		c.Error(fmt.Sprintf("ERR range exceeds maximum of %d items", arrayRangeMax))
		return
	}
	n := most - least + 1
	c.Reply.Array(int(n))
	done := uint64(0)
	nullsTo := func(place uint64) {
		for ; done < place; done++ {
			c.Reply.Null()
		}
	}
	if a != nil {
		for index, value := range a.Range(from, to) {
			nullsTo(max(index, from) - min(index, from))
			c.Reply.Bulk(value)
			done++
		}
	}
	nullsTo(n)
}

func ardel(c *engine.Call) {
	indexes, ok := indexArgs(c, 2, 1)
	if !ok {
		return
	}
	removeFromArray(c, func(a *keyspace.Array) (deleted int) {
		for _, index := range indexes {
			if a.Delete(index) {
				deleted++
			}
		}
		return deleted
	})
}

func ardelrange(c *engine.Call) {
	if len(c.Args)%2 != 0 {
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	}
	ends, ok := indexArgs(c, 2, 1)
	if !ok {
		return
	}
	removeFromArray(c, func(a *keyspace.Array) (deleted int) {
		for i := 0; i < len(ends); i += 2 {
			deleted += a.DeleteRange(min(ends[i], ends[i+1]), max(ends[i], ends[i+1]))
		}
		return deleted
	})
}

// removeFromArray deletes elements and replies with their number.
func removeFromArray(c *engine.Call, remove func(*keyspace.Array) int) {
	a, ok := engine.WriteObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	deleted := 0
	if a != nil {
		deleted = remove(a)
	}
	if deleted > 0 {
		c.Modified(c.Args[1], a)
		c.Changed(deleted)
	}
	c.Reply.Int(int64(deleted))
}

func arlen(c *engine.Call) {
	if a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1]); ok && a != nil {
		unsigned(c, a.Span())
	} else if ok {
		c.Reply.Int(0)
	}
}

func arcount(c *engine.Call) {
	if a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1]); ok && a != nil {
		c.Reply.Int(int64(a.Len()))
	} else if ok {
		c.Reply.Int(0)
	}
}

func arinfo(c *engine.Call) {
	full := len(c.Args) == 3 && engine.Is(c.Args[2], "FULL")
	if len(c.Args) > 2 && !full {
		c.Error(engine.ErrSyntax)
		return
	}
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	if a == nil {
		c.Error(engine.ErrNoSuchKey)
		return
	}
	shape, next := a.Shape(), a.Next
	if next == math.MaxUint64 {
		next = 0
	}
	fields := []struct {
		name  string
		value uint64
	}{
		{"count", uint64(a.Len())}, {"len", a.Span()}, {"next-insert-index", next}, {"slices", uint64(shape.Slices)},
		{"directory-size", uint64(shape.Directory)}, {"super-dir-entries", uint64(shape.Blocks)},
		{"slice-size", uint64(shape.SliceSize)},
		{"dense-slices", uint64(shape.Dense)}, {"sparse-slices", uint64(shape.Sparse)},
	}
	ratios := []struct {
		name     string
		sum, all int
	}{
		{"avg-dense-size", shape.DenseCells, shape.Dense},
		{"avg-dense-fill", shape.DenseValues, shape.DenseCells},
		{"avg-sparse-size", shape.SparseCells, shape.Sparse},
	}
	if !full {
		fields, ratios = fields[:7], nil
	}
	c.Reply.Map(len(fields) + len(ratios))
	for _, f := range fields {
		c.Reply.BulkString(f.name)
		unsigned(c, f.value)
	}
	for _, r := range ratios {
		c.Reply.BulkString(r.name)
		datatype.ShortDouble(c, float64(r.sum)/float64(max(r.all, 1)))
	}
}
