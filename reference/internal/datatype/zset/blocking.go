package zset

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// zwaitCommands are the blocking commands for sorted sets. They propagate the command without blocking.
var zwaitCommands = []engine.Command{
	{
		Name: "bzpopmin", Arity: -3,
		Flags: engine.Write | engine.NoScript | engine.Blocking | engine.Fast,
		Keys:  engine.KeysBeforeLast(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "sorted-set", Since: "5.0.0", Complexity: "O(log N)",
		Summary: "Removes and returns the member with the lowest score of the first non-empty sorted set, or waits " +
			"for one",
		Run: func(c *engine.Call) { zpopOrWait(c, firstMembers) },
	},
	{
		Name: "bzpopmax", Arity: -3,
		Flags: engine.Write | engine.NoScript | engine.Blocking | engine.Fast,
		Keys:  engine.KeysBeforeLast(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "sorted-set", Since: "5.0.0", Complexity: "O(log N)",
		Summary: "Removes and returns the member with the highest score of the first non-empty sorted set, or waits " +
			"for one",
		Run: func(c *engine.Call) { zpopOrWait(c, lastMembers) },
	},
	{
		Name: "bzmpop", Arity: -5,
		Flags: engine.Write | engine.Blocking | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(2, engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue),
		Group: "sorted-set", Since: "7.0.0", Complexity: "O(K + M log N) with K keys given and M members requested",
		Summary: "Removes and returns the lowest or highest members of the first non-empty sorted set, or waits for " +
			"some", Run: bzmpop,
	},
}

// zpopOrWait is BZPOPMIN and BZPOPMAX.
func zpopOrWait(c *engine.Call, end zsetEnd) {
	last := len(c.Args) - 1
	deadline, ok := datatype.DeadlineArg(c, last)
	if !ok {
		return
	}
	key, z, ok := firstScored(c, c.Args[1:last])
	switch {
	case !ok:
	case z != nil:
		end.takeOne(c, key, z)
	default:
		waitForScored(c, 1, last-1, deadline, end.takeOne)
	}
}

// takeOne pops one member and replies with the key, the member and its score.
func (end zsetEnd) takeOne(c *engine.Call, key []byte, z *keyspace.ZSet) {
	c.Reply.Array(3)
	c.Reply.Bulk(key)
	end.take(c, key, z, 1, false)
	c.Rewrite(end.word, key)
}

func bzmpop(c *engine.Call) {
	var q zmpopQuery
	if !q.parse(c, 2) {
		return
	}
	deadline, ok := datatype.DeadlineArg(c, 1)
	if !ok || q.serve(c) {
		return
	}
	end, count := q.end, q.count
	if c.Defects.Has(defect.BlockedForgetCount) {
		count = 1
	}
	if c.Defects.Has(defect.WaitsForOptions) {
		q.keys = c.Args[3:]
	}
	waitForScored(c, 3, len(q.keys), deadline,
		func(c *engine.Call, key []byte, z *keyspace.ZSet) { end.takeFrom(c, key, z, count) })
}

// waitForScored blocks until one of n sorted sets exists, whose keys start at the i-th argument. In a transaction it
// does not block.
func waitForScored(
	c *engine.Call, i, n int, deadline clock.Millis, serve func(c *engine.Call, key []byte, z *keyspace.ZSet),
) {
	if c.InTransaction {
		c.Reply.NullArray()
		return
	}
	c.WaitForKeys(i, n, keyspace.ZSetType, deadline, func(c *engine.Call, key []byte) {
		if z, ok := engine.WriteObject[keyspace.ZSet](c, key); ok && z != nil {
			serve(c, key, z)
		}
	}, engine.ReplyNullArray)
}
