package engine

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// clusterScanCommands iterate over the keys of a whole cluster (Valkey 9.1). The cursor contains a hash tag of the next
// slot, so that clients send it to the right node, as with any key.
var clusterScanCommands = []Command{{
	Name: "clusterscan", Arity: -2, Flags: ReadOnly, Keys: OneKey(NotAKey), Group: "generic",
	Since: "9.1.0", Complexity: "O(1) for each call, O(N) for a whole iteration",
	Tips:    []string{"nondeterministic_output", "request_policy:special", "response_policy:special"},
	Summary: "Iterates over the keys of the whole cluster; the cursor selects the node (Valkey)",
	Run:     clusterScan,
	Reply:   "An array of the next cursor and an array of keys. Cursor 0 starts the iteration and ends it.",
}}

func clusterScan(c *Call) {
	if c.Cluster == nil {
		c.Error(errClusterDisabled)
		return
	}
	o := ScanOptions{slots: true}
	if !o.parse(c, 2, true) {
		return
	}
	only, one := o.slot, o.inSlot // the only slot that can have matches
	if at, ok := slotOfPattern(o.pattern); ok {
		if one && at != only {
			replyClusterScan(c, "0", nil)
			return
		}
		only, one = at, true
	}
	if string(c.Args[1]) == "0" {
		replyClusterScan(c, c.beginningOf(only), nil)
		return
	}
	at, cursor, ok := c.clusterCursor(c.Args[1])
	switch {
	case !ok:
		c.Error("ERR Invalid cursor")
		return
	case o.inSlot && at != o.slot:
		c.Error("ERR Cursor slot mismatch with SLOT argument")
		return
	case one && at < only:
		replyClusterScan(c, c.beginningOf(only), nil)
		return
	case one && at > only:
		replyClusterScan(c, "0", nil)
		return
	}
	end := at
	for owner := c.Cluster.Owner(at); !one && end+1 < slot.Count && c.Cluster.Owner(end+1) == owner; {
		end++
	}
	next, found := c.scanKeys(&o, cursor, end)
	switch {
	case next != 0:
		replyClusterScan(c, fmt.Sprintf("%s-{%s}-%d", c.layout(), c.tagOf(keyspace.SlotOfCursor(next)), next), found)
	case one || end+1 == slot.Count:
		replyClusterScan(c, "0", found)
	default:
		replyClusterScan(c, c.beginningOf(end+1), found)
	}
}

func replyClusterScan(c *Call, cursor string, found [][]byte) {
	c.Reply.Array(2)
	c.Reply.BulkString(cursor)
	c.Reply.Array(len(found))
	for _, key := range found {
		c.Reply.Bulk(key)
	}
}

// beginningOf returns the cursor for the start of a slot, valid on any node.
func (e *Engine) beginningOf(at slot.Slot) string { return "0-{" + e.tagOf(at) + "}-0" }

// clusterCursor parses layout-{tag}-cursor. If another node or an earlier process created it, the slot starts again.
func (c *Call) clusterCursor(text []byte) (at slot.Slot, cursor uint64, ok bool) {
	layout, rest, _ := bytes.Cut(text, []byte("-"))
	tag, number, ok := bytes.Cut(rest, []byte("-"))
	cursor, err := strconv.ParseUint(string(number), 10, 64)
	if !ok || err != nil {
		return 0, 0, false
	}
	if at = slot.Of(tag); string(layout) != c.layout() || keyspace.SlotOfCursor(cursor) != at {
		cursor = keyspace.CursorOf(at)
	}
	return at, cursor, true
}

// layout identifies the order of keys in this process. It differs between nodes and after a restart.
func (e *Engine) layout() string {
	if e.scanLayout == "" {
		e.scanLayout = fmt.Sprintf("%06x", 1+e.Rand.IntN(1<<24-1))
	}
	return e.scanLayout
}

// tagOf returns the first hash tag of a slot: the shortest of letters and digits, as in the table of Redis and Valkey.
func (e *Engine) tagOf(at slot.Slot) string {
	if e.slotTags == nil {
		e.slotTags = new([slot.Count]string)
		for length, missing := 1, slot.Count; missing > 0; length++ {
			missing -= e.addTags(make([]byte, 0, length))
		}
	}
	return e.slotTags[at]
}

// addTags adds the tags with this prefix that fill its capacity, and returns how many slots had none before.
func (e *Engine) addTags(tag []byte) (added int) {
	const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	if len(tag) == cap(tag) {
		if at := slot.Of(tag); e.slotTags[at] == "" {
			e.slotTags[at] = string(tag)
			return 1
		}
		return 0
	}
	for _, c := range []byte(alphabet) {
		added += e.addTags(append(tag, c))
	}
	return added
}

// slotOfPattern returns the slot of all keys that match a pattern, if there is only one: the pattern has no wildcards,
// or a hash tag without wildcards and none before it.
func slotOfPattern(pattern []byte) (at slot.Slot, ok bool) {
	const wildcards = `*?[\`
	if len(pattern) == 0 {
		return 0, false
	}
	if !bytes.ContainsAny(pattern, wildcards) {
		return slot.Of(pattern), true
	}
	before, rest, _ := bytes.Cut(pattern, []byte("{"))
	tag, _, closed := bytes.Cut(rest, []byte("}"))
	if !closed || len(tag) == 0 || bytes.ContainsAny(before, wildcards) || bytes.ContainsAny(tag, wildcards) {
		return 0, false
	}
	return slot.Of(tag), true
}
