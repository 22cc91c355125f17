package hash

import (
	"math"
	"math/big"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// plainHashCommands ignore the expiry of fields.
var plainHashCommands = []engine.Command{
	{
		Name: "hset", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Sets the values of hash fields", Run: hset,
	},
	{
		Name: "hmset", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Sets the values of hash fields and returns OK", Run: hmset,
	},
	{
		Name: "hsetnx", Arity: 4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(1)",
		Summary: "Sets the value of a hash field if the field does not exist", Run: hsetnx,
	},
	{
		Name: "hget", Arity: 3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(1)", Summary: "Returns the value of a hash field", Run: hget,
	},
	{
		Name: "hmget", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Returns the values of several hash fields", Run: hmget,
	},
	{
		Name: "hgetall", Arity: 2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(N) in the size of the hash",
		Tips: []string{"nondeterministic_output_order"}, Summary: "Returns all fields of a hash with their values",
		Run: hgetall,
	},
	{
		Name: "hkeys", Arity: 2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.0.0",
		Complexity: "O(N) in the size of the hash", Tips: []string{"nondeterministic_output_order"},
		Summary: "Returns the names of all fields of a hash",
		Run:     func(c *engine.Call) { hashColumn(c, func(field, _ []byte) []byte { return field }) },
	},
	{
		Name: "hvals", Arity: 2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.0.0",
		Complexity: "O(N) in the size of the hash", Tips: []string{"nondeterministic_output_order"},
		Summary: "Returns the values of all fields of a hash",
		Run:     func(c *engine.Call) { hashColumn(c, func(_, value []byte) []byte { return value }) },
	},
	{
		Name: "hlen", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "hash", Since: "2.0.0", Complexity: "O(1)", Summary: "Counts the fields of a hash", Run: hlen,
	},
	{
		Name: "hexists", Arity: 3, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "hash", Since: "2.0.0", Complexity: "O(1)", Summary: "Returns whether a hash has a field", Run: hexists,
	},
	{
		Name: "hstrlen", Arity: 3, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "hash", Since: "3.2.0", Complexity: "O(1)",
		Summary: "Returns the length of the value of a hash field in bytes", Run: hstrlen,
	},
	{
		Name: "hdel", Arity: -3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Deletes fields of a hash", Run: hdel,
	},
	{
		Name: "hincrby", Arity: 4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "hash", Since: "2.0.0", Complexity: "O(1)", Summary: "Adds an integer to the value of a hash field",
		Run: hincrby,
	},
	{
		Name: "hincrbyfloat", Arity: 4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "hash", Since: "2.6.0", Complexity: "O(1)",
		Summary: "Adds a floating-point number to the value of a hash field", Run: hincrbyfloat,
	},
	{
		Name: "hrandfield", Arity: -2, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "6.2.0", Complexity: "O(N) in the number of fields requested",
		Tips: []string{"nondeterministic_output"}, Summary: "Returns random fields of a hash", Run: hrandfield,
	},
	{
		Name: "hscan", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "2.8.0", Complexity: "O(1) for each call, O(N) for a whole iteration",
		Tips: []string{"nondeterministic_output"}, Summary: "Iterates over the fields of a hash with a cursor",
		Run: hscan,
	},
}

// setFields sets fields from the arguments and returns how many are new; ok is false after an error.
func setFields(c *engine.Call) (added int, ok bool) {
	key, pairs := c.Args[1], c.Args[2:]
	if len(pairs)%2 != 0 {
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return 0, false
	}
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return 0, false
	}
	fresh := hash == nil
	if fresh {
		hash = keyspace.NewHash()
	}
	for i := 0; i < len(pairs); i += 2 {
		if hash.Set(pairs[i], pairs[i+1]) {
			added++
		}
	}
	if c.NotifiesFields() {
		c.NameFields(everySecond(pairs))
	}
	c.StoreOrModified(key, hash, fresh)
	c.Changed(len(pairs) / 2)
	return added, true
}

// everySecond returns the fields of field-value pairs.
func everySecond(pairs [][]byte) (fields [][]byte) {
	for i := 0; i < len(pairs); i += 2 {
		fields = append(fields, pairs[i])
	}
	return fields
}

func hset(c *engine.Call) {
	if added, ok := setFields(c); ok {
		c.Reply.Int(int64(added))
	}
}

func hmset(c *engine.Call) {
	if _, ok := setFields(c); ok {
		c.OK()
	}
}

func hsetnx(c *engine.Call) {
	key, field := c.Args[1], c.Args[2]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	fresh := hash == nil
	if fresh {
		hash = keyspace.NewHash()
	} else if _, there := hash.Get(field); there {
		c.Reply.Int(0)
		return
	}
	hash.Set(field, c.Args[3])
	c.NameField(field)
	c.StoreOrModified(key, hash, fresh)
	c.Changed(1)
	c.Reply.Int(1)
}

// readField returns the value of the field in the second argument.
func readField(c *engine.Call) (value []byte, found, ok bool) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	value, found = c.HashField(hash, c.Args[2])
	return value, found, ok
}

func hget(c *engine.Call) {
	switch value, found, ok := readField(c); {
	case !ok:
	case found:
		c.Reply.Bulk(value)
	default:
		c.Reply.Null()
	}
}

func hmget(c *engine.Call) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	if !ok {
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, field := range c.Args[2:] {
		if value, found := c.HashField(hash, field); found {
			c.Reply.Bulk(value)
		} else {
			c.Reply.Null()
		}
	}
}

func hgetall(c *engine.Call) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	hash = c.VisibleFields(hash)
	switch {
	case !ok:
		return
	case hash == nil:
		c.Reply.Map(0)
		return
	}
	c.Reply.Map(hash.Len())
	for field, value := range hash.All() {
		c.Reply.Bulk(field)
		c.Reply.Bulk(value)
	}
}

// hashColumn replies with all fields, or all values.
func hashColumn(c *engine.Call, column func(field, value []byte) []byte) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	hash = c.VisibleFields(hash)
	switch {
	case !ok:
		return
	case hash == nil:
		c.Reply.Array(0)
		return
	}
	c.Reply.Array(hash.Len())
	for field, value := range hash.All() {
		c.Reply.Bulk(column(field, value))
	}
}

func hlen(c *engine.Call) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	switch {
	case !ok:
	case hash == nil:
		c.Reply.Int(0)
	default:
		c.Reply.Int(int64(hash.Len()))
	}
}

func hexists(c *engine.Call) {
	if _, found, ok := readField(c); ok {
		c.Reply.Int(datatype.BoolInt(found))
	}
}

func hstrlen(c *engine.Call) {
	if value, _, ok := readField(c); ok {
		c.Reply.Int(int64(len(value)))
	}
}

func hdel(c *engine.Call) {
	key := c.Args[1]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	deleted := 0
	var gone [][]byte
	if hash != nil {
		for _, field := range c.Args[2:] {
			if !hash.Delete(field) {
				continue
			}
			deleted++
			if c.NotifiesFields() {
				gone = append(gone, field)
			}
		}
	}
	if deleted > 0 {
		c.NameFields(gone)
		c.Modified(key, hash)
	}
	c.Changed(deleted)
	c.Reply.Int(int64(deleted))
}

// fieldToAdd returns the current value for HINCRBY and HINCRBYFLOAT, and creates the hash if there is none.
func fieldToAdd(c *engine.Call) (hash *keyspace.Hash, value []byte, fresh, found, ok bool) {
	if hash, ok = engine.WriteHash(c, c.Args[1]); !ok {
		return nil, nil, false, false, false
	}
	if hash == nil {
		return keyspace.NewHash(), nil, true, false, true
	}
	value, found = hash.Get(c.Args[2])
	return hash, value, false, found, true
}

func hincrby(c *engine.Call) {
	key, field := c.Args[1], c.Args[2]
	n, ok := c.IntArg(3)
	if !ok {
		return
	}
	hash, value, fresh, found, ok := fieldToAdd(c)
	if !ok {
		return
	}
	old := int64(0)
	if found {
		if old, ok = resp.ParseInt(value); !ok {
			c.Error("ERR hash value is not an integer")
			return
		}
	}
	if datatype.AddOverflows(old, n) {
		c.Error(engine.ErrOverflow)
		return
	}
	c.Scratch = strconv.AppendInt(c.Scratch[:0], old+n, 10)
	hash.Change(field, c.Scratch)
	c.NameField(field)
	c.StoreOrModified(key, hash, fresh)
	c.Changed(1)
	c.Reply.Int(old + n)
}

func hincrbyfloat(c *engine.Call) {
	key, field := c.Args[1], c.Args[2]
	step := new(big.Float).SetPrec(engine.FloatPrecision)
	if !engine.ParseFloat(step, c.Args[3]) {
		c.Error(engine.ErrNotFloat)
		return
	}
	if step.IsInf() {
		c.Error("ERR value is NaN or Infinity")
		return
	}
	hash, value, fresh, found, ok := fieldToAdd(c)
	if !ok {
		return
	}
	sum := new(big.Float).SetPrec(engine.FloatPrecision)
	if found && !engine.ParseFloat(sum, value) {
		c.Error("ERR hash value is not a float")
		return
	}
	text, ok := datatype.AddFloats(c, sum, step)
	if !ok {
		return
	}
	hash.Change(field, text)
	c.NameField(field)
	c.StoreOrModified(key, hash, fresh)
	c.Changed(1)
	c.Rewrite(wordHSet, key, field, text) // so that replicas do not repeat the floating-point arithmetic
	if !c.Defects.Has(defect.FieldFloatsLast) {
		propagateExpiries(c, key, hash, [][]byte{field})
	}
	c.Reply.Bulk(text)
}

func hrandfield(c *engine.Call) {
	if len(c.Args) > 2 {
		hrandfields(c)
		return
	}
	hash, ok := engine.ReadHash(c, c.Args[1])
	hash = c.VisibleFields(hash)
	switch {
	case !ok:
	case hash == nil:
		c.Reply.Null()
	default:
		field, _ := hash.Random(c.Rand)
		c.Reply.Bulk(field)
	}
}

// hrandfields is HRANDFIELD with a count.
func hrandfields(c *engine.Call) {
	n, ok := c.RangeArg(2, -math.MaxInt64, math.MaxInt64, "")
	if !ok {
		return
	}
	withValues := len(c.Args) == 4 && engine.Is(c.Args[3], "WITHVALUES")
	switch {
	case len(c.Args) > 3 && !withValues:
		c.Error(engine.ErrSyntax)
		return
	case withValues && (n < -math.MaxInt64/2 || n > math.MaxInt64/2): // twice the count must not overflow
		c.Error(engine.ErrOutOfRange)
		return
	}
	hash, ok := engine.ReadHash(c, c.Args[1])
	hash = c.VisibleFields(hash)
	switch {
	case !ok:
		return
	case hash == nil || n == 0:
		c.Reply.Array(0)
		return
	}
	count, places, ok := datatype.ChoosePlaces(c, n, hash.Len())
	if !ok {
		return
	}
	replyPairs(c, count, withValues)
	for place := range places {
		field, value := hash.At(place)
		if withValues && c.Reply.Proto == 3 {
			c.Reply.Array(2)
		}
		c.Reply.Bulk(field)
		if withValues {
			c.Reply.Bulk(value)
		}
	}
}

// replyPairs starts a reply of n elements or n pairs: a flat array in RESP2, an array of pairs in RESP3.
func replyPairs(c *engine.Call, n int, pairs bool) {
	if pairs && c.Reply.Proto != 3 {
		n *= 2
	}
	c.Reply.Array(n)
}

func hscan(c *engine.Call) {
	engine.ScanObject(c, func(hash *keyspace.Hash, cursor uint64, o *engine.ScanOptions, emit func(...[]byte)) uint64 {
		return hash.Scan(cursor, o.Visits(), func(field, value []byte) {
			switch {
			case !o.Matches(field) || c.HidesField(hash, field):
			case o.Names:
				emit(field)
			default:
				emit(field, value)
			}
		})
	})
}
