package str

import (
	"math"
	"math/big"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// counterCommands are INCR and its variants.
var counterCommands = slices.Concat(plainCounterCommands, boundedCounterCommands)

var plainCounterCommands = []engine.Command{
	{
		Name: "incr", Arity: 2, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys: engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue), Group: "string",
		Since: "1.0.0", Complexity: "O(1)",
		Summary: "Adds 1 to the integer value of a key", Run: func(c *engine.Call) { add(c, 1) },
	},
	{
		Name: "decr", Arity: 2, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys: engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue), Group: "string",
		Since: "1.0.0", Complexity: "O(1)",
		Summary: "Subtracts 1 from the integer value of a key", Run: func(c *engine.Call) { add(c, -1) },
	},
	{
		Name: "incrby", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "string", Since: "1.0.0", Complexity: "O(1)", Summary: "Adds a number to the integer value of a key",
		Run: incrby,
	},
	{
		Name: "decrby", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "string", Since: "1.0.0", Complexity: "O(1)",
		Summary: "Subtracts a number from the integer value of a key", Run: decrby,
	},
	{
		Name: "incrbyfloat", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "string", Since: "2.6.0", Complexity: "O(1)",
		Summary: "Adds a number to the floating-point value of a key", Run: incrbyfloat,
	},
}

func incrby(c *engine.Call) {
	if n, ok := c.IntArg(2); ok {
		add(c, n)
	}
}

func decrby(c *engine.Call) {
	n, ok := c.IntArg(2)
	switch {
	case !ok:
	case n == math.MinInt64:
		c.Error("ERR decrement would overflow")
	default:
		add(c, -n)
	}
}

// add adds n to the integer of a key; a missing key counts as 0.
func add(c *engine.Call, n int64) {
	key := c.Args[1]
	v, found, ok := lookupString(c, key)
	if !ok {
		return
	}
	old := int64(0)
	if found {
		if old, ok = resp.ParseInt(v.Str); !ok {
			c.Error(engine.ErrNotInteger)
			return
		}
	}
	if datatype.AddOverflows(old, n) {
		c.Error(engine.ErrOverflow)
		return
	}
	if c.Defects.Has(defect.IncrDropsTTL) {
		v.ExpireAt = 0
	}
	c.Scratch = strconv.AppendInt(c.Scratch[:0], old+n, 10)
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: c.Scratch, ExpireAt: v.ExpireAt})
	c.Changed(1)
	c.Reply.Int(old + n)
}

func incrbyfloat(c *engine.Call) {
	key := c.Args[1]
	v, found, ok := lookupString(c, key)
	if !ok {
		return
	}
	sum := new(big.Float).SetPrec(engine.FloatPrecision)
	if found && !engine.ParseFloat(sum, v.Str) {
		c.Error(engine.ErrNotFloat)
		return
	}
	step := new(big.Float).SetPrec(engine.FloatPrecision)
	if !engine.ParseFloat(step, c.Args[2]) {
		c.Error(engine.ErrNotFloat)
		return
	}
	text, ok := datatype.AddFloats(c, sum, step)
	if !ok {
		return
	}
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: text, ExpireAt: v.ExpireAt})
	c.Changed(1)
	// as SET, so that replicas do not repeat the floating-point arithmetic
	if c.Defects.Has(defect.FloatsDropTTL) {
		c.Rewrite(engine.WordSet, key, text)
	} else {
		c.Rewrite(engine.WordSet, key, text, wordKeepTTL)
	}
	c.Reply.Bulk(text)
}
