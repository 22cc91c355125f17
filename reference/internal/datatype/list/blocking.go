package list

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// listWaitCommands are the blocking commands for lists. They propagate the command without blocking.
var listWaitCommands = []engine.Command{
	{
		Name: "blpop", Arity: -3,
		Flags: engine.Write | engine.NoScript | engine.Blocking,
		Keys:  engine.KeysBeforeLast(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "list", Since: "2.0.0", Complexity: "O(N) in the number of keys",
		Summary: "Removes and returns the first element of the first non-empty list, or waits for one",
		Run:     func(c *engine.Call) { popOrWait(c, left) },
	},
	{
		Name: "brpop", Arity: -3,
		Flags: engine.Write | engine.NoScript | engine.Blocking,
		Keys:  engine.KeysBeforeLast(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "list", Since: "2.0.0", Complexity: "O(N) in the number of keys",
		Summary: "Removes and returns the last element of the first non-empty list, or waits for one",
		Run:     func(c *engine.Call) { popOrWait(c, right) },
	},
	{
		Name: "blmpop", Arity: -5, Flags: engine.Write | engine.Blocking | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(2, engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue),
		Group: "list", Since: "7.0.0", Complexity: "O(N+M) in the number of keys and of elements requested",
		Summary: "Removes and returns elements of the first non-empty list, or waits for one", Run: blmpop,
	},
	{
		Name: "blmove", Arity: 6, Flags: engine.Write | engine.DenyOOM | engine.NoScript | engine.Blocking,
		Keys: engine.TwoKeys(engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue,
			engine.ReadWriteKey|engine.InsertsValue),
		Group: "list", Since: "6.2.0", Complexity: "O(1)",
		Summary: "Moves an element from one end of a list to one end of another, or waits for one", Run: blmove,
	},
	{
		Name: "brpoplpush", Arity: 4, Flags: engine.Write | engine.DenyOOM | engine.NoScript | engine.Blocking,
		Keys: engine.TwoKeys(engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue,
			engine.ReadWriteKey|engine.InsertsValue),
		Group: "list", Since: "2.2.0", Complexity: "O(1)",
		Summary: "Moves the last element of a list to the start of another, or waits for one", Run: brpoplpush,
	},
}

// popOrWait is BLPOP and BRPOP.
func popOrWait(c *engine.Call, from end) {
	last := len(c.Args) - 1
	deadline, ok := datatype.DeadlineArg(c, last)
	if !ok {
		return
	}
	serve := func(c *engine.Call, key []byte) { popPair(c, key, from) }
	names := c.Args[1:last]
	if c.Defects.Has(defect.LastKeyFirst) {
		names = slices.Clone(names)
		slices.Reverse(names)
	}
	for _, key := range names {
		list, ok := engine.WriteObject[keyspace.List](c, key)
		if !ok {
			return
		}
		if list != nil {
			serve(c, key)
			return
		}
	}
	waitForList(c, 1, last-1, deadline, serve)
}

// waitForList blocks until one of n lists exists, whose keys start at the i-th argument. In a transaction it does not
// block.
func waitForList(c *engine.Call, i, n int, deadline clock.Millis, serve func(c *engine.Call, key []byte)) {
	if c.InTransaction && !c.Defects.Has(defect.TransactionsWait) {
		c.Reply.NullArray()
		return
	}
	c.WaitForKeys(i, n, keyspace.ListType, deadline, serve, engine.ReplyNullArray)
}

// popPair pops an element of an existing list, and replies with key and element.
func popPair(c *engine.Call, key []byte, from end) {
	list, ok := engine.WriteObject[keyspace.List](c, key)
	if !ok {
		return
	}
	c.Reply.Array(2)
	c.Reply.Bulk(key)
	c.Reply.Bulk(from.pop(list))
	c.Modified(key, list)
	c.Changed(1)
	c.Rewrite(from.popWord(), key)
}

func blmpop(c *engine.Call) {
	p, ok := popSeveralArgs(c, 2)
	if !ok {
		return
	}
	deadline, ok := datatype.DeadlineArg(c, 1)
	if !ok || popFirst(c, p) {
		return
	}
	from, most := p.from, p.most
	if c.Defects.Has(defect.BlockedForgetCount) {
		most = 1
	}
	waitForList(c, 3, len(p.keys), deadline, func(c *engine.Call, key []byte) {
		if list, ok := engine.WriteObject[keyspace.List](c, key); ok {
			popFrom(c, key, list, popSeveral{from: from, most: most})
		}
	})
}

func blmove(c *engine.Call) {
	from, ok := endArg(c, 3)
	if !ok {
		return
	}
	to, ok := endArg(c, 4)
	if !ok {
		return
	}
	deadline, ok := datatype.DeadlineArg(c, 5)
	if !ok {
		return
	}
	moveOrWait(c, deadline, from, to, func(c *engine.Call) [][]byte {
		if c.WasBlocked() && c.Defects.Has(defect.WaitedMoveReversed) {
			return [][]byte{wordRPopLPush, c.Args[1], c.Args[2]}
		}
		if c.WasBlocked() && !c.Differs(release.BlockedRequestsRestart) { // Redis 7.0 forgets the case of arguments
			return [][]byte{wordLMove, c.Args[1], c.Args[2], from.word(), to.word()}
		}
		return [][]byte{wordLMove, c.Args[1], c.Args[2], c.Args[3], c.Args[4]}
	})
}

func brpoplpush(c *engine.Call) {
	if deadline, ok := datatype.DeadlineArg(c, 3); ok {
		moveOrWait(c, deadline, right, left,
			func(c *engine.Call) [][]byte { return [][]byte{wordRPopLPush, c.Args[1], c.Args[2]} })
	}
}

// moveOrWait moves an element, or blocks until there is one. plain returns the request without blocking.
func moveOrWait(c *engine.Call, deadline clock.Millis, from, to end, plain func(*engine.Call) [][]byte) {
	serve := func(c *engine.Call, key []byte) {
		source, ok := engine.WriteObject[keyspace.List](c, key)
		if !ok {
			return
		}
		if c.WasBlocked() && c.Defects.Has(defect.BlockedForgetEnd) {
			to = left
		}
		moveFrom(c, source, from, to)
		if c.Changes > 0 {
			c.Rewrite(plain(c)...)
		}
	}
	source, ok := engine.WriteObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
	case source != nil:
		serve(c, c.Args[1])
	case c.InTransaction:
		c.Reply.Null()
	default:
		c.WaitForKeys(1, 1, keyspace.ListType, deadline, serve, engine.ReplyNullArray)
	}
}
