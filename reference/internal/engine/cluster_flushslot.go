package engine

import (
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// flushSlotCommands delete the keys of one slot.
var flushSlotCommands = []Command{
	{
		Name: "cluster|flushslot", Arity: -3, Flags: Write | Admin | NoAsyncLoading | Keyspace,
		Group: "cluster", Since: "9.0.0",
		Complexity: "O(N) in the number of keys in the slot",
		Syntax:     "<slot> [ASYNC|SYNC]", Summary: "Deletes all keys in a slot, even if another node owns it (Valkey)",
		Run:   inCluster(flushSlot),
		Reply: "OK.", Errors: []Failure{invalidSlot, badWord, {errReadOnlyReplica, "this node is a replica"}},
	},
}

func flushSlot(c *Call, _ *cluster.Machine) {
	s, ok := slot.Parse(c.Args[2])
	switch {
	case !ok:
		c.Error(errInvalidSlot)
		return
	case len(c.Args) > 4 || len(c.Args) == 4 && !Is(c.Args[3], "ASYNC") && !Is(c.Args[3], "SYNC"):
		c.Error(ErrSyntax)
		return
	}
	const batch = 1000 // keys per batch
	var keys [][]byte
	for range c.each {
		for c.DB.LenSlot(s) > 0 {
			keys = c.DB.AppendKeysInSlot(keys[:0], s, batch)
			c.deleteMoved(keys) // which propagates a deletion for each key
		}
	}
	c.OK()
}
