package command

import (
	"math"
	"math/big"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// listWaitCommands are the blocking commands for lists. They propagate the command without blocking.
var listWaitCommands = []Command{
	{
		Name: "blpop", Arity: -3,
		Flags: Write | NoScript | Blocking, Keys: keysBeforeLast(ReadWriteKey | ReturnsValue | DeletesValue),
		Group: "list", Since: "2.0.0", Complexity: "O(N) in the number of keys",
		Summary: "Removes and returns the first element of the first non-empty list, or waits for one",
		Run:     func(c *Call) { popOrWait(c, left) },
	},
	{
		Name: "brpop", Arity: -3,
		Flags: Write | NoScript | Blocking, Keys: keysBeforeLast(ReadWriteKey | ReturnsValue | DeletesValue),
		Group: "list", Since: "2.0.0", Complexity: "O(N) in the number of keys",
		Summary: "Removes and returns the last element of the first non-empty list, or waits for one",
		Run:     func(c *Call) { popOrWait(c, right) },
	},
	{
		Name: "blmpop", Arity: -5,
		Flags: Write | Blocking | MovableKeys, Keys: countedKeys(2, ReadWriteKey|ReturnsValue|DeletesValue),
		Group: "list", Since: "7.0.0", Complexity: "O(N+M) in the number of keys and of elements requested",
		Summary: "Removes and returns elements of the first non-empty list, or waits for one", Run: blmpop,
	},
	{
		Name: "blmove", Arity: 6, Flags: Write | DenyOOM | NoScript | Blocking,
		Keys: twoKeys(ReadWriteKey|ReturnsValue|DeletesValue, ReadWriteKey|InsertsValue), Group: "list", Since: "6.2.0",
		Complexity: "O(1)",
		Summary:    "Moves an element from one end of a list to one end of another, or waits for one", Run: blmove,
	},
	{
		Name: "brpoplpush", Arity: 4, Flags: Write | DenyOOM | NoScript | Blocking,
		Keys: twoKeys(ReadWriteKey|ReturnsValue|DeletesValue, ReadWriteKey|InsertsValue), Group: "list", Since: "2.2.0",
		Complexity: "O(1)",
		Summary:    "Moves the last element of a list to the start of another, or waits for one",
		Run:        brpoplpush,
	},
}

// keysBeforeLast describes a command whose arguments are keys, except for the last one.
func keysBeforeLast(a Access) Keys { return Keys{First: 1, Last: -2, Step: 1, Access: []Access{a}} }

// waitArg parses a timeout in seconds and returns its deadline (mono); 0: none.
func (c *Call) waitArg(i int) (clock.Millis, bool) {
	seconds := new(big.Float).SetPrec(floatPrecision)
	if !parseFloat(seconds, c.Args[i]) {
		c.Error("ERR timeout is not a float or out of range")
		return 0, false
	}
	millis := seconds.Mul(seconds, big.NewFloat(1000))
	n, accuracy := millis.Int64()
	if accuracy == big.Below && n < math.MaxInt64 { // round up to milliseconds
		n++
	}
	if c.Defects.Has(defect.WaitsWholeSeconds) {
		n = n / 1000 * 1000
	}
	switch {
	case n < 0:
		c.Error("ERR timeout is negative")
		return 0, false
	case n > math.MaxInt64-int64(c.Now.Wall): // Redis adds the current time to it; 7.0 reports an overflow as negative
		c.Error("ERR timeout is out of range")
		return 0, false
	case n == 0:
		return 0, true
	}
	return c.Now.Mono + min(clock.Millis(n), Never-c.Now.Mono), true
}

// replyNullArray replies to a client that timed out.
func replyNullArray(s *Session) { s.lateReply().NullArray() }

// popOrWait is BLPOP and BRPOP.
func popOrWait(c *Call, from end) {
	last := len(c.Args) - 1
	deadline, ok := c.waitArg(last)
	if !ok {
		return
	}
	serve := func(c *Call, key []byte) { c.popPair(key, from) }
	names := c.Args[1:last]
	if c.Defects.Has(defect.LastKeyFirst) {
		names = slices.Clone(names)
		slices.Reverse(names)
	}
	for _, key := range names {
		list, ok := writeObject[keyspace.List](c, key)
		if !ok {
			return
		}
		if list != nil {
			serve(c, key)
			return
		}
	}
	c.waitForList(1, last-1, deadline, serve)
}

// waitForList blocks until one of n lists exists, whose keys start at the i-th argument. In a transaction it does not
// block.
func (c *Call) waitForList(i, n int, deadline clock.Millis, serve func(c *Call, key []byte)) {
	if c.inTransaction && !c.Defects.Has(defect.TransactionsWait) {
		c.Reply.NullArray()
		return
	}
	c.WaitForKeys(i, n, keyspace.ListType, deadline, serve, replyNullArray)
}

// popPair pops an element of an existing list, and replies with key and element.
func (c *Call) popPair(key []byte, from end) {
	list, ok := writeObject[keyspace.List](c, key)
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

func blmpop(c *Call) {
	p, ok := c.popSeveralArgs(2)
	if !ok {
		return
	}
	deadline, ok := c.waitArg(1)
	if !ok || c.popFirst(p) {
		return
	}
	from, most := p.from, p.most
	if c.Defects.Has(defect.BlockedForgetCount) {
		most = 1
	}
	c.waitForList(3, len(p.keys), deadline, func(c *Call, key []byte) {
		if list, ok := writeObject[keyspace.List](c, key); ok {
			c.popFrom(key, list, popSeveral{from: from, most: most})
		}
	})
}

func blmove(c *Call) {
	from, ok := c.endArg(3)
	if !ok {
		return
	}
	to, ok := c.endArg(4)
	if !ok {
		return
	}
	deadline, ok := c.waitArg(5)
	if !ok {
		return
	}
	moveOrWait(c, deadline, from, to, func(c *Call) [][]byte {
		if c.Session.wait.blocked && c.Defects.Has(defect.WaitedMoveReversed) {
			return [][]byte{wordRPopLPush, c.Args[1], c.Args[2]}
		}
		if c.Session.wait.blocked { // Redis does not remember the case of these arguments
			return [][]byte{wordLMove, c.Args[1], c.Args[2], from.word(), to.word()}
		}
		return [][]byte{wordLMove, c.Args[1], c.Args[2], c.Args[3], c.Args[4]}
	})
}

func brpoplpush(c *Call) {
	if deadline, ok := c.waitArg(3); ok {
		moveOrWait(c, deadline, right, left,
			func(c *Call) [][]byte { return [][]byte{wordRPopLPush, c.Args[1], c.Args[2]} })
	}
}

// moveOrWait moves an element, or blocks until there is one. plain returns the request without blocking.
func moveOrWait(c *Call, deadline clock.Millis, from, to end, plain func(*Call) [][]byte) {
	serve := func(c *Call, key []byte) {
		source, ok := writeObject[keyspace.List](c, key)
		if !ok {
			return
		}
		if c.Session.wait.blocked && c.Defects.Has(defect.BlockedForgetEnd) {
			to = left
		}
		if c.moveFrom(source, from, to); c.dirty > 0 {
			c.Rewrite(plain(c)...)
		}
	}
	source, ok := writeObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
	case source != nil:
		serve(c, c.Args[1])
	case c.inTransaction:
		c.Reply.Null()
	default:
		c.WaitForKeys(1, 1, keyspace.ListType, deadline, serve, replyNullArray)
	}
}
