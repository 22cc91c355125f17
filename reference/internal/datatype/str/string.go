package str

import (
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// stringCommands read and change strings; set.go has SET and its variants, counters.go INCR and its
// variants.
var stringCommands = []engine.Command{
	{
		Name: "get", Arity: 2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "string", Since: "1.0.0", Complexity: "O(1)", Summary: "Returns the value of a key", Run: get,
	},
	{
		Name: "append", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "string", Since: "2.0.0", Complexity: "O(N) in the length of the result",
		Summary: "Appends text to a string", Run: appendString,
	},
	{
		Name: "strlen", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "string", Since: "2.2.0", Complexity: "O(1)", Summary: "Returns the length of a string in bytes",
		Run: strlen,
	},
	{
		Name: "getrange", Arity: 4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "string", Since: "2.4.0", Complexity: "O(N) in the length of this part",
		Summary: "Returns part of a string", Run: getrange,
	},
	{
		Name: "substr", Arity: 4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "string", Since: "1.0.0", Complexity: "O(N) in the length of this part",
		Summary: "Returns part of a string; the old name of GETRANGE", Run: getrange,
	},
	{
		Name: "setrange", Arity: 4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "string", Since: "2.2.0", Complexity: "O(N) in the length of the result",
		Summary: "Overwrites part of a string, starting at an offset", Run: setrange,
	},
	{
		Name: "mget", Arity: -2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.AllKeys(1, engine.ReadKey|engine.ReturnsValue),
		Group: "string", Since: "1.0.0", Complexity: "O(N) in the number of keys",
		Tips: []string{"request_policy:multi_shard"}, Summary: "Returns the values of several keys", Run: mget,
	},
}

func get(c *engine.Call) { replyString(c) }

// replyString replies with the string of the first argument, or null. ok is false after an error.
func replyString(c *engine.Call) (found, ok bool) {
	var v keyspace.Value
	switch found = c.LookupInto(c.Args[1], &v); {
	case !found:
		c.Reply.Null()
	case v.Kind != keyspace.String:
		c.Error(engine.ErrWrongType)
		return true, false
	default:
		c.Reply.Bulk(v.Str)
	}
	return found, true
}

// lookupString returns a string for writing, or replies with an error.
func lookupString(c *engine.Call, key []byte) (v keyspace.Value, found, ok bool) {
	v, found = c.LookupWrite(key)
	if found && v.Kind != keyspace.String {
		c.Error(engine.ErrWrongType)
		return v, found, false
	}
	return v, found, true
}

// lengthAllowed reports whether a string may have size + more bytes, or replies with an error.
func lengthAllowed(c *engine.Call, size, more int64) bool {
	if c.Session.Primary || size+more >= size && size+more <= c.Config.Int("proto-max-bulk-len") {
		return true
	}
	c.Error(engine.ErrTooLong)
	return false
}

func appendString(c *engine.Call) {
	key, more := c.Args[1], c.Args[2]
	v, found, ok := lookupString(c, key)
	if !ok || found && !lengthAllowed(c, int64(len(v.Str)), int64(len(more))) {
		return
	}
	c.Scratch = append(append(c.Scratch[:0], v.Str...), more...)
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: c.Scratch, Raw: found, ExpireAt: v.ExpireAt})
	c.Changed(1)
	c.Reply.Int(int64(len(c.Scratch)))
}

func strlen(c *engine.Call) {
	v, found := c.LookupRead(c.Args[1])
	if found && v.Kind != keyspace.String {
		c.Error(engine.ErrWrongType)
		return
	}
	c.Reply.Int(int64(len(v.Str)))
}

func getrange(c *engine.Call) {
	start, ok := c.IntArg(2)
	if !ok {
		return
	}
	end, ok := c.IntArg(3)
	if !ok {
		return
	}
	v, found := c.LookupRead(c.Args[1])
	if found && v.Kind != keyspace.String {
		c.Error(engine.ErrWrongType)
		return
	}
	size := int64(len(v.Str))
	if start < 0 && end < 0 && start > end {
		c.Reply.BulkString("")
		return
	}
	if start < 0 {
		start = max(start+size, 0)
	}
	if end < 0 {
		end = max(end+size, 0)
	}
	end = min(end, size-1)
	if start > end {
		c.Reply.BulkString("")
		return
	}
	c.Reply.Bulk(v.Str[start : end+1])
}

func setrange(c *engine.Call) {
	key, part := c.Args[1], c.Args[3]
	offset, ok := c.IntArg(2)
	if !ok {
		return
	}
	if offset < 0 {
		c.Error("ERR offset is out of range")
		return
	}
	v, _, ok := lookupString(c, key)
	if !ok {
		return
	}
	if len(part) == 0 {
		c.Reply.Int(int64(len(v.Str)))
		return
	}
	if !lengthAllowed(c, offset, int64(len(part))) {
		return
	}
	b := append(c.Scratch[:0], v.Str...)
	if more := int(offset) + len(part) - len(b); more > 0 {
		b = append(b, make([]byte, more)...)
	}
	copy(b[offset:], part)
	c.Scratch = b
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: b, Raw: true, ExpireAt: v.ExpireAt})
	c.Changed(1)
	c.Reply.Int(int64(len(b)))
}

func mget(c *engine.Call) {
	c.Reply.Array(len(c.Args) - 1)
	for _, key := range c.Args[1:] {
		v, found := c.LookupRead(key)
		if !found || v.Kind != keyspace.String {
			c.Reply.Null()
			continue
		}
		c.Reply.Bulk(v.Str)
	}
}
