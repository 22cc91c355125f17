package zset

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// zpopCommands pop the members with the lowest or highest scores.
var zpopCommands = []engine.Command{
	{
		Name: "zpopmin", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys: engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue), Group: "sorted-set",
		Since: "5.0.0", Complexity: "O(M log N) with M members requested",
		Summary: "Removes and returns the members with the lowest scores",
		Run:     func(c *engine.Call) { zpop(c, firstMembers) },
	},
	{
		Name: "zpopmax", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys: engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue), Group: "sorted-set",
		Since: "5.0.0", Complexity: "O(M log N) with M members requested",
		Summary: "Removes and returns the members with the highest scores",
		Run:     func(c *engine.Call) { zpop(c, lastMembers) },
	},
	{
		Name: "zmpop", Arity: -4, Flags: engine.Write | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(1, engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue),
		Group: "sorted-set", Since: "7.0.0", Complexity: "O(K + M log N) with K keys given and M members requested",
		Summary: "Removes and returns the lowest or highest members of the first non-empty sorted set", Run: zmpop,
	},
}

// zsetEnd is an end of a sorted set.
type zsetEnd struct {
	word  []byte // ZPOPMIN or ZPOPMAX
	event string // its keyspace event
	last  bool
}

var (
	firstMembers = zsetEnd{word: []byte("ZPOPMIN"), event: "zpopmin"}
	lastMembers  = zsetEnd{word: []byte("ZPOPMAX"), event: "zpopmax", last: true}
)

// endNamed parses MIN or MAX.
func endNamed(word []byte) (end zsetEnd, ok bool) {
	switch {
	case engine.Is(word, "MIN"):
		return firstMembers, true
	case engine.Is(word, "MAX"):
		return lastMembers, true
	}
	return end, false
}

func zpop(c *engine.Call, end zsetEnd) {
	n, pairs := int64(1), false
	if len(c.Args) > 3 {
		c.Error(engine.ErrSyntax)
		return
	}
	if len(c.Args) == 3 {
		var ok bool
		if n, ok = c.CountArg(2); !ok {
			return
		}
		pairs = c.Reply.Proto == 3
	}
	z, ok := engine.WriteObject[keyspace.ZSet](c, c.Args[1])
	switch {
	case !ok:
	case z == nil || n == 0:
		c.Reply.Array(0)
	default:
		taken := end.count(z, n)
		if pairs {
			c.Reply.Array(taken)
		} else {
			c.Reply.Array(2 * taken)
		}
		end.take(c, c.Args[1], z, taken, pairs)
	}
}

// count returns the number of members to pop.
func (end zsetEnd) count(z *keyspace.ZSet, n int64) int { return int(min(n, int64(z.Len()))) }

// take pops n members and replies with them and their scores, as pairs if pairs is set.
func (end zsetEnd) take(c *engine.Call, key []byte, z *keyspace.ZSet, n int, pairs bool) {
	for member, score := range z.ByRank(0, n, end.last) {
		if pairs {
			c.Reply.Array(2)
		}
		c.Reply.Bulk(member)
		c.Reply.Double(score)
	}
	if end.last {
		z.RemoveRanks(z.Len()-n, z.Len())
	} else {
		z.RemoveRanks(0, n)
	}
	c.NameEvent(end.event)
	c.Modified(key, z)
	c.Changed(n)
}

// zmpopQuery has the arguments of ZMPOP and BZMPOP.
type zmpopQuery struct {
	keys  [][]byte
	end   zsetEnd
	count int64
}

// parse parses the arguments from the number of keys on, or replies with an error.
func (q *zmpopQuery) parse(c *engine.Call, at int) bool {
	n, ok := c.RangeArg(at, 1, math.MaxInt64, "ERR numkeys should be greater than 0")
	if !ok {
		return false
	}
	if n >= int64(len(c.Args)-at-1) { // MIN or MAX must follow
		c.Error(engine.ErrSyntax)
		return false
	}
	i := at + 1 + int(n)
	q.keys = c.Args[at+1 : i]
	if q.end, ok = endNamed(c.Args[i]); !ok {
		c.Error(engine.ErrSyntax)
		return false
	}
	for i++; i < len(c.Args); i += 2 {
		if q.count != 0 || i+1 == len(c.Args) || !engine.Is(c.Args[i], "COUNT") {
			c.Error(engine.ErrSyntax)
			return false
		}
		if q.count, ok = c.RangeArg(i+1, 1, math.MaxInt64, "ERR count should be greater than 0"); !ok {
			return false
		}
	}
	q.count = max(q.count, 1)
	return true
}

func zmpop(c *engine.Call) {
	var q zmpopQuery
	if q.parse(c, 1) && !q.serve(c) {
		c.Reply.NullArray()
	}
}

// serve pops members from the first existing sorted set, and reports whether there was one or an error was replied.
func (q *zmpopQuery) serve(c *engine.Call) bool {
	key, z, ok := firstScored(c, q.keys)
	if ok && z != nil {
		q.end.takeFrom(c, key, z, q.count)
	}
	return !ok || z != nil
}

// firstScored returns the first existing sorted set, or nil. ok is false after an error reply.
func firstScored(c *engine.Call, keys [][]byte) (key []byte, z *keyspace.ZSet, ok bool) {
	for _, key := range keys {
		if z, ok := engine.WriteObject[keyspace.ZSet](c, key); !ok || z != nil {
			return key, z, ok
		}
	}
	return nil, nil, true
}

// takeFrom pops at most n members, and replies with the key and the members. It propagates the actual number.
func (end zsetEnd) takeFrom(c *engine.Call, key []byte, z *keyspace.ZSet, n int64) {
	taken := end.count(z, n)
	c.Reply.Array(2)
	c.Reply.Bulk(key)
	c.Reply.Array(taken)
	end.take(c, key, z, taken, true)
	c.Rewrite(end.word, key, strconv.AppendInt(nil, int64(taken), 10))
}
