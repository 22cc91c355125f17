package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// CLUSTER SLOT-STATS (Valkey 8.0, Redis 8.2): statistics of the slots of our shard. Keys are always counted;
// cluster-slot-stats-enabled selects the other metrics.

var slotStatsCommands = append([]Command{
	{
		Name: "cluster|slot-stats", Arity: -4, Flags: Loading | Stale, Group: "cluster", Since: "8.2.0",
		Complexity: "O(N) in the number of slots, O(N*log(N)) with ORDERBY", Tips: []string{"nondeterministic_output",
			"request_policy:all_shards"},
		Syntax:  "(SLOTSRANGE <start slot> <end slot>|ORDERBY <metric> [LIMIT <limit>] [ASC|DESC])",
		Summary: "Returns the number of keys and the resource usage of slots of this node's shard",
		Run:     inCluster(slotStatistics),
		Reply: "An array with an array for each slot: the slot, and a map of its metrics: key-count, and with " +
			"cluster-slot-stats-enabled yes also memory-bytes (not in Valkey), cpu-usec, network-bytes-in and " +
			"network-bytes-out.",
		Errors: []Failure{
			invalidSlot,
			{"ERR Start slot number <start> is greater than end slot number <end>",
				"the end of the range is less than its start"},
			{"ERR Unrecognized sort metric for ORDERBY.", "the metric does not exist or is not enabled"},
			{"ERR Limit has to lie in between 1 and 16384 (maximum number of slots).",
				"the limit is not in this range"},
			{"ERR Multiple filters of the same type are disallowed.", "LIMIT or the order is given twice"},
			{ErrSyntax, "an argument after the metric is not one of these options"}, badForm,
		},
	},
}, flushSlotCommands...)

// slotCosts are the metrics of a slot since the last reset.
type slotCosts struct {
	cpuMicros int64
	bytesIn   int64 // of requests
	bytesOut  int64 // replies, replication stream, and messages in sharded channels
}

// metric is a field of the reply.
type metric struct {
	name string
	kind string // the value of cluster-slot-stats-enabled that enables it; empty: always enabled
	of   func(*Engine, slot.Slot) int64
}

// metrics are all fields.
var metrics = []metric{
	{"key-count", "", func(e *Engine, s slot.Slot) int64 { return int64(e.KeysInSlot(s)) }},
	{"memory-bytes", "mem", func(e *Engine, s slot.Slot) int64 {
		return int64(e.sum(func(db *keyspace.DB) int { return db.SlotBytes(s) }))
	}},
	{"cpu-usec", "cpu", func(e *Engine, s slot.Slot) int64 { return e.slotCosts[s].cpuMicros }},
	{"network-bytes-in", "net", func(e *Engine, s slot.Slot) int64 { return e.slotCosts[s].bytesIn }},
	{"network-bytes-out", "net", func(e *Engine, s slot.Slot) int64 { return e.slotCosts[s].bytesOut }},
}

// metrics returns the enabled fields.
func (e *Engine) metrics() []metric {
	wanted := e.Config.String("cluster-slot-stats-enabled")
	return slices.DeleteFunc(slices.Clone(metrics), func(m metric) bool {
		return m.kind != "" && !countsOfSlots(wanted, m.kind) || m.kind == "mem" && e.Lacks(release.SlotMemory)
	})
}

// countsOfSlots reports whether a value of cluster-slot-stats-enabled enables a kind of metric.
func countsOfSlots(value, kind string) bool {
	return value == "yes" || slices.Contains(strings.Fields(value), kind)
}

// errSlotMemory is the error for enabling mem at run time: Redis has to count memory from the start.
const errSlotMemory = "ERR CONFIG SET failed (possibly related to argument 'cluster-slot-stats-enabled') - memory " +
	"tracking cannot be enabled at runtime"

// beginsSlotMemory reports whether a new value of cluster-slot-stats-enabled leads to errSlotMemory.
func (e *Engine) beginsSlotMemory(value string) bool {
	value = strings.ToLower(value)
	return e.Differs(release.SlotMemory) && countsOfSlots(value, "mem") &&
		!countsOfSlots(e.Config.String("cluster-slot-stats-enabled"), "mem")
}

// countSlotCosts starts or stops counting.
func (e *Engine) countSlotCosts() {
	switch {
	case e.Cluster == nil || e.Config.String("cluster-slot-stats-enabled") == "no":
		e.slotCosts = nil
	case e.slotCosts == nil:
		e.slotCosts = make([]slotCosts, slot.Count)
	}
}

// costsGone resets the metrics of slots that our shard no longer serves.
func (e *Engine) costsGone(slots *slot.Set) {
	if e.slotCosts == nil {
		return
	}
	for s := range slots.All() {
		e.slotCosts[s] = slotCosts{}
	}
}

// runCounted is run with metrics for the slot of the keys. A blocked request is counted when it gets its reply, and a
// script with undeclared keys not at all.
func (e *Engine) runCounted(c *Call, r *Request) Status {
	replied, relayed := len(c.Reply.Buf), e.outgoing.sent
	status := e.run(c)
	if c.Session.Primary { // its requests are not routed, and get no reply
		var keys keyWalk
		keys.begin(c)
		if key, ok := keys.next(); ok {
			c.first, c.firstSlot, replied = key, e.SlotOf(key), len(c.Reply.Buf)
		}
	}
	if c.first == nil || c.anySlot || e.slotCosts == nil { // CONFIG SET may have disabled the metrics
		return status
	}
	if status == Blocked {
		c.Session.wait.costs = waitCosts{true, c.firstSlot, r.bytes()}
		return status
	}
	costs := &e.slotCosts[c.firstSlot]
	costs.cpuMicros += int64(c.took)
	costs.bytesOut += int64(len(c.Reply.Buf)-replied) + e.outgoing.sent - relayed
	costs.bytesIn += r.bytes()
	if c.Cmd.Name == "exec" {
		costs.bytesIn += int64(len("*1\r\n$5\r\nMULTI\r\n")) // MULTI itself has no slot
	}
	return status
}

// waitCosts is what to count for a blocked request when it gets its reply.
type waitCosts struct {
	counted bool
	slot    slot.Slot
	bytesIn int64
}

// countWait counts the time of a request that was blocked.
func (e *Engine) countWait(w waitCosts, took clock.Micros) {
	if w.counted && e.slotCosts != nil {
		e.slotCosts[w.slot].cpuMicros += int64(took)
	}
}

// countServed counts a request that was served after it was blocked, with its reply. If it timed out, only its time is
// counted.
func (e *Engine) countServed(w waitCosts, replied int) {
	if w.counted && e.slotCosts != nil {
		e.slotCosts[w.slot].bytesIn += w.bytesIn
		e.slotCosts[w.slot].bytesOut += int64(replied)
	}
}

// countQueued counts the size of a queued request. As in Valkey, the reply QUEUED is not counted.
func (e *Engine) countQueued(c *Call, r *Request) {
	if c.first != nil && e.slotCosts != nil {
		e.slotCosts[c.firstSlot].bytesIn += r.bytes()
	}
}

// countMessage counts a message to a subscriber of a sharded channel.
func (e *Engine) countMessage(channel []byte, bytes int) {
	if e.slotCosts != nil {
		e.slotCosts[e.SlotOf(channel)].bytesOut += int64(bytes)
	}
}

// bytes returns the size of a request as received, if it came from the network.
func (r *Request) bytes() int64 {
	if r.Bytes > 0 {
		return int64(r.Bytes)
	}
	return requestBytes(r.Args)
}

// requestBytes returns the size of a request as an array of bulk strings.
func requestBytes(args [][]byte) int64 {
	n := headBytes(len(args))
	for _, arg := range args {
		n += headBytes(len(arg)) + len(arg) + len("\r\n")
	}
	return int64(n)
}

// headBytes returns the size of a line with a count or length: type, digits and CRLF.
func headBytes(n int) int {
	digits := 1
	for ; n >= 10; n /= 10 {
		digits++
	}
	return 1 + digits + len("\r\n")
}

func slotStatistics(c *Call, m *cluster.Machine) {
	switch {
	case len(c.Args) == 5 && Is(c.Args[2], "SLOTSRANGE"):
		c.slotStatsOfRange(m)
	case Is(c.Args[2], "ORDERBY"):
		c.slotStatsByOrder(m)
	default:
		c.BadSubcommand()
	}
}

func (c *Call) slotStatsOfRange(m *cluster.Machine) {
	from, fromOK := slot.Parse(c.Args[3])
	to, toOK := slot.Parse(c.Args[4])
	switch {
	case !fromOK || !toOK:
		c.Error(errInvalidSlot)
		return
	case from > to:
		c.Error(fmt.Sprintf("ERR Start slot number %d is greater than end slot number %d", from, to))
		return
	}
	c.replySlotStats(slices.DeleteFunc(shardSlots(m), func(s slot.Slot) bool { return s < from || s > to }))
}

// shardSlots returns the slots of our shard in ascending order.
func shardSlots(m *cluster.Machine) []slot.Slot {
	if primary := m.Myself().ShardPrimary(); primary != nil {
		return slices.Collect(primary.Slots.All())
	}
	return nil
}

func (c *Call) slotStatsByOrder(m *cluster.Machine) {
	kept := c.metrics()
	order := slices.IndexFunc(kept, func(k metric) bool { return Is(c.Args[3], k.name) })
	if order < 0 {
		c.Error("ERR Unrecognized sort metric for ORDERBY.")
		return
	}
	limit, ascending, ok := c.slotStatsFilters()
	if !ok {
		return
	}
	found := shardSlots(m)
	values := make([]int64, slot.Count)
	for _, s := range found {
		values[s] = kept[order].of(c.Engine, s)
	}
	slices.SortStableFunc(found, func(a, b slot.Slot) int { // equal ones in ascending order
		if ascending {
			return cmp.Compare(values[a], values[b])
		}
		return cmp.Compare(values[b], values[a])
	})
	c.replySlotStats(found[:min(limit, len(found))])
}

// slotStatsFilters parses [LIMIT n] [ASC|DESC] in any order, or replies with an error.
func (c *Call) slotStatsFilters() (limit int, ascending, ok bool) {
	limit = slot.Count
	limits, directions := 0, 0
	for i := 4; i < len(c.Args); i++ {
		switch {
		case Is(c.Args[i], "LIMIT") && i+1 < len(c.Args):
			i++
			n, ok := resp.ParseInt(c.Args[i])
			if !ok || n < 1 || n > slot.Count {
				c.Error("ERR Limit has to lie in between 1 and 16384 (maximum number of slots).")
				return 0, false, false
			}
			limit = int(n)
			limits++
		case Is(c.Args[i], "ASC"), Is(c.Args[i], "DESC"):
			ascending = Is(c.Args[i], "ASC")
			directions++
		default:
			c.Error(ErrSyntax)
			return 0, false, false
		}
		if limits > 1 || directions > 1 {
			c.Error("ERR Multiple filters of the same type are disallowed.")
			return 0, false, false
		}
	}
	return limit, ascending, true
}

func (c *Call) replySlotStats(slots []slot.Slot) {
	kept := c.metrics()
	c.Reply.Array(len(slots))
	for _, s := range slots {
		c.Reply.Array(2)
		c.Reply.Int(int64(s))
		c.Reply.Map(len(kept))
		for _, k := range kept {
			c.Reply.BulkString(k.name)
			c.Reply.Int(k.of(c.Engine, s))
		}
	}
}
