package engine

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// objectCommands are the subcommands of OBJECT.
var objectCommands = []Command{
	{
		Name: "object", Arity: -2, Group: "generic", Since: "2.2.3",
		Complexity: "Depends on the subcommand", Summary: "Shows how the value of a key is stored and used",
	},
	{
		Name: "object|encoding", Arity: 3, Flags: ReadOnly | Keyspace | Peeks, Keys: SecondKey(ReadKey),
		Group: "generic", Since: "2.2.3",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"}, Syntax: "<key>",
		Summary: "Returns the encoding that Redis would choose for the value", Run: objectEncoding,
	},
	{
		Name: "object|freq", Arity: 3, Flags: ReadOnly | Keyspace | Peeks, Keys: SecondKey(ReadKey),
		Group: "generic", Since: "4.0.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"}, Syntax: "<key>",
		Summary: "Returns how often the key is accessed, on a logarithmic scale; needs an LFU maxmemory-policy",
		Run:     objectFreq,
	},
	{
		Name: "object|idletime", Arity: 3, Flags: ReadOnly | Keyspace | Peeks, Keys: SecondKey(ReadKey),
		Group: "generic", Since: "2.2.3",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"}, Syntax: "<key>",
		Summary: "Returns the seconds since the last access to the key, up to three days", Run: objectIdletime,
	},
	{
		Name: "object|refcount", Arity: 3, Flags: ReadOnly | Keyspace | Peeks, Keys: SecondKey(ReadKey),
		Group: "generic", Since: "2.2.3",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"}, Syntax: "<key>",
		Summary: "Returns the reference count that Redis would have: 2147483647 for small shared integers, otherwise 1",
		Run:     objectRefcount,
	},
	{
		Name: "object|help", Arity: 2, Flags: Loading | Stale | Keyspace, Group: "generic", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
}

// embeddedBytes is the longest string with the encoding embstr.
const embeddedBytes = 44

func objectEncoding(c *Call) {
	v, found := c.LookupRead(c.Args[2])
	if !found && c.replica && c.Defects.Has(defect.ObjectShowsExpired) {
		v, found = c.DB.Get(c.SlotOfKey(c.Args[2]), c.Args[2])
	}
	if !found {
		c.Reply.Null()
		return
	}
	c.Reply.BulkString(c.encoding(v))
}

// encoding returns the encoding that Redis would choose for a value.
func (e *Engine) encoding(v keyspace.Value) string {
	_, integer := resp.ParseInt(v.Str)
	switch {
	case v.Object != nil:
		return v.Object.Encoding()
	case v.Raw:
		return "raw"
	case integer:
		return "int"
	case len(v.Str) <= embeddedBytes:
		return "embstr"
	}
	return "raw"
}

// compactLists returns the most elements and bytes of a list with the encoding listpack, for list-max-listpack-size: a
// number of elements, or from -1 to -5 for 4 to 64 KiB.
func compactLists(size int) (entries, bytes int) {
	const step = 4 << 10
	if size < 0 {
		return math.MaxInt, step << (min(-size, 5) - 1)
	}
	return max(size, 1), 2 * step
}

// switchedPolicy is the end of errors about LRU and LFU data, which depend on maxmemory-policy.
const switchedPolicy = "Please note that when switching between policies at runtime LRU and LFU data will take some " +
	"time to adjust."

func objectFreq(c *Call) {
	switch _, found := c.LookupRead(c.Args[2]); {
	case !found:
		c.Reply.Null()
	case !c.DB.Counts():
		c.Error("ERR An LFU maxmemory policy is not selected, access frequency not tracked. " + switchedPolicy)
	default:
		trace, _ := c.DB.Trace(c.SlotOfKey(c.Args[2]), c.Args[2])
		c.Reply.Int(int64(trace.Uses))
	}
}

func objectIdletime(c *Call) {
	switch _, found := c.LookupRead(c.Args[2]); {
	case !found:
		c.Reply.Null()
	case c.DB.Counts():
		c.Error("ERR An LFU maxmemory policy is selected, idle time not tracked. " + switchedPolicy)
	default:
		trace, _ := c.DB.Trace(c.SlotOfKey(c.Args[2]), c.Args[2])
		c.Reply.Int(int64(trace.Idle))
	}
}

func objectRefcount(c *Call) {
	v, found := c.LookupRead(c.Args[2])
	if !found {
		c.Reply.Null()
		return
	}
	c.Reply.Int(c.refcount(v))
}

// refcount returns the reference count that Redis would have. Integers below 10000 are shared (OBJ_SHARED_INTEGERS),
// unless maxmemory-policy needs access times per key.
func (e *Engine) refcount(v keyspace.Value) int64 {
	by := e.eviction.policy.by
	if e.eviction.limit > 0 && (by == evictIdle || by == evictUnused) || e.Differs(release.UnsharedObjects) {
		return 1
	}

	const shared = 10000
	if n, ok := resp.ParseInt(v.Str); ok && v.Object == nil && !v.Raw && n >= 0 && n < shared {
		return math.MaxInt32
	}
	return 1
}
