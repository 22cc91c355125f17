package str

import (
	"github.com/clusterspec/clusterspec/reference/hyperloglog"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// hyperloglogCommands estimate the number of distinct elements.
var hyperloglogCommands = []engine.Command{
	{
		Name: "pfadd", Arity: -2, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "hyperloglog", Since: "2.8.9", Complexity: "O(1) for each element",
		Summary: "Adds elements to a HyperLogLog", Run: pfadd,
	},
	{
		Name: "pfcount", Arity: -2, Flags: engine.ReadOnly | engine.MayReplicate,
		Keys:  engine.AllKeys(1, engine.ReadWriteKey|engine.ReturnsValue),
		Group: "hyperloglog", Since: "2.8.9", Complexity: "O(N) in the number of keys",
		Summary: "Estimates the number of distinct elements in one or several HyperLogLogs", Run: pfcount,
	},
	{
		Name: "pfmerge", Arity: -2,
		Flags: engine.Write | engine.DenyOOM, Keys: engine.StoreAndKeys(
			engine.ReadWriteKey|engine.ReturnsValue|engine.InsertsValue, engine.ReadKey|engine.ReturnsValue),
		Group: "hyperloglog", Since: "2.8.9", Complexity: "O(N) in the number of keys",
		Summary: "Merges HyperLogLogs into the first key", Run: pfmerge,
	},
	{
		Name: "pfdebug", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Admin,
		Keys:  engine.SecondKey(engine.ReadWriteKey | engine.ReturnsValue),
		Group: "hyperloglog", Since: "2.8.9", Complexity: "O(1)",
		Summary: "Shows or converts the encoding of a HyperLogLog: ENCODING, DECODE, GETREG, TODENSE", Run: pfdebug,
	},
	{
		Name: "pfselftest", Arity: 1, Flags: engine.Admin,
		Group: "hyperloglog", Since: "2.8.9", Complexity: "O(1)",
		Summary: "Checks that HyperLogLogs estimate known numbers of elements correctly", Run: pfselftest,
	},
}

// hyperLogLog returns the counter in a value, or nil without a key. ok is false after an error reply.
func hyperLogLog(c *engine.Call, v keyspace.Value, found bool) (h *hyperloglog.Counter, ok bool) {
	h, ok = anyHyperLogLog(c, v, found)
	if h != nil && !h.Intact() {
		c.Error(errCorruptHyperLogLog)
		return nil, false
	}
	return h, ok
}

const errCorruptHyperLogLog = "INVALIDOBJ Corrupted HLL object detected"

// anyHyperLogLog is hyperLogLog for commands that also accept invalid registers.
func anyHyperLogLog(c *engine.Call, v keyspace.Value, found bool) (h *hyperloglog.Counter, ok bool) {
	if !found {
		return nil, true
	}
	if v.Kind != keyspace.String {
		c.Error(engine.ErrWrongType)
		return nil, false
	}
	h, err := hyperloglog.Read(v.Str)
	if err != nil {
		c.Error("WRONGTYPE Key is not a valid HyperLogLog string value.")
	}
	return h, err == nil
}

// storeHyperLogLog stores a counter and keeps the key's expiry. It replies with an error if invalid registers would
// have to become dense.
func storeHyperLogLog(c *engine.Call, key []byte, h *hyperloglog.Counter, v keyspace.Value) (ok bool) {
	c.Scratch = h.Append(c.Scratch[:0], int(c.Config.Int("hll-sparse-max-bytes")))
	if h.IsDense() && !h.Intact() {
		c.Error(errCorruptHyperLogLog)
		return false
	}
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: c.Scratch, Raw: true, ExpireAt: v.ExpireAt})
	c.Changed(1)
	return true
}

func pfadd(c *engine.Call) {
	v, found := c.LookupWrite(c.Args[1])
	h, ok := anyHyperLogLog(c, v, found)
	if !ok {
		return
	}
	if h != nil && !h.CanAdd() && len(c.Args) > 2 {
		c.Error(errCorruptHyperLogLog)
		return
	}
	changes := 0
	if h == nil {
		h, changes = hyperloglog.New(), 1
	}
	for _, element := range c.Args[2:] {
		if h.Add(element) {
			changes++
		}
	}
	if changes == 0 {
		c.Reply.Int(0)
		return
	}
	if storeHyperLogLog(c, c.Args[1], h, v) {
		c.Changed(changes - 1) // it has counted one
		c.Reply.Int(1)
	}
}

// pfcount caches the count of a single key in its value, as Redis does; replicas do the same.
func pfcount(c *engine.Call) {
	if len(c.Args) == 2 {
		v, found := c.LookupRead(c.Args[1])
		if n, cached := hyperloglog.Cached(v.Str); cached {
			c.Reply.Int(int64(n))
			return
		}
		h, ok := hyperLogLog(c, v, found)
		switch {
		case !ok:
		case h == nil:
			c.Reply.Int(0)
		default:
			n, _ := h.Count()
			c.NameEvent(engine.NoEvent)
			storeHyperLogLog(c, c.Args[1], h, v)
			c.Rewrite(c.Args...)
			c.Reply.Int(int64(n))
		}
		return
	}
	if all, ok := mergeHyperLogLogs(c); ok {
		n, _ := all.Count()
		c.Reply.Int(int64(n))
	}
}

// mergeHyperLogLogs merges the counters of all keys. The result keeps the first key's cached count, marked as stale, so
// that PFMERGE stores the same bytes as Redis.
func mergeHyperLogLogs(c *engine.Call) (*hyperloglog.Counter, bool) {
	all := hyperloglog.New()
	for i, key := range c.Args[1:] {
		v, found := c.LookupRead(key)
		h, ok := hyperLogLog(c, v, found)
		if !ok {
			return nil, false
		}
		if h == nil {
			continue
		}
		if i == 0 {
			all = h
		}
		all.Merge(h)
	}
	return all, true
}

func pfmerge(c *engine.Call) {
	all, ok := mergeHyperLogLogs(c)
	if !ok {
		return
	}
	v, _ := c.LookupWrite(c.Args[1])
	storeHyperLogLog(c, c.Args[1], all, v)
	c.OK()
}

// pfdebug shows the registers and encoding of a counter. GETREG converts it to the dense encoding, as in Redis.
func pfdebug(c *engine.Call) {
	key := c.Args[2]
	v, found := c.LookupWrite(key)
	if !found {
		c.Error("ERR The specified key does not exist")
		return
	}
	h, ok := anyHyperLogLog(c, v, found)
	if !ok {
		return
	}
	sparse := !h.IsDense()
	switch what := c.Args[1]; {
	case engine.Is(what, "ENCODING") && sparse:
		c.Reply.Simple("sparse")
	case engine.Is(what, "ENCODING"):
		c.Reply.Simple("dense")
	case engine.Is(what, "DECODE") && sparse:
		c.Reply.BulkString(hyperloglog.Runs(v.Str))
	case engine.Is(what, "DECODE"):
		c.Error("ERR HLL encoding is not sparse")
	case engine.Is(what, "GETREG"), engine.Is(what, "TODENSE"):
		if sparse {
			h.MakeDense()
			c.NameEvent(engine.NoEvent)
			if !storeHyperLogLog(c, key, h, v) {
				return
			}
		}
		if engine.Is(what, "TODENSE") {
			c.Reply.Int(datatype.BoolInt(sparse))
			return
		}
		c.Reply.Array(len(h.Registers()))
		for _, value := range h.Registers() {
			c.Reply.Int(int64(value))
		}
	default:
		c.Error("ERR Unknown PFDEBUG subcommand '" + string(what) + "'")
	}
}

func pfselftest(c *engine.Call) {
	if err := hyperloglog.SelfTest(); err != nil {
		c.Error("TESTFAILED " + err.Error())
		return
	}
	c.OK()
}
