package zset

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// zsetCommands are the commands for members of sorted sets; range.go has ranges, pop.go commands that pop
// members, algebra.go unions and the like.
var zsetCommands = []engine.Command{
	{
		Name: "zadd", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "sorted-set", Since: "1.2.0",
		Complexity: "O(log N) for each member given",
		Summary:    "Adds members with scores to a sorted set, or changes the scores",
		Run:        func(c *engine.Call) { addScores(c, zaddOptions{}) },
	},
	{
		Name: "zincrby", Arity: 4, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys: engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue), Group: "sorted-set",
		Since: "1.2.0", Complexity: "O(log N)", Summary: "Adds a number to the score of a member",
		Run: func(c *engine.Call) { addScores(c, zaddOptions{increment: true}) },
	},
	{
		Name: "zrem", Arity: -3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "sorted-set", Since: "1.2.0", Complexity: "O(log N) for each member given",
		Summary: "Removes members from a sorted set", Run: zrem,
	},
	{
		Name: "zcard", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "sorted-set", Since: "1.2.0", Complexity: "O(1)", Summary: "Counts the members of a sorted set",
		Run: zcard,
	},
	{
		Name: "zscore", Arity: 3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "1.2.0", Complexity: "O(1)", Summary: "Returns the score of a member", Run: zscore,
	},
	{
		Name: "zmscore", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "6.2.0", Complexity: "O(N) in the number of members given",
		Summary: "Returns the scores of several members", Run: zmscore,
	},
	{
		Name: "zrank", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(log N)",
		Summary:    "Returns the rank of a member, counted from the lowest score",
		Run:        func(c *engine.Call) { rank(c, false) },
	},
	{
		Name: "zrevrank", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(log N)",
		Summary:    "Returns the rank of a member, counted from the highest score",
		Run:        func(c *engine.Call) { rank(c, true) },
	},
	{
		Name: "zrandmember", Arity: -2, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "6.2.0", Complexity: "O(N) in the number of members requested",
		Tips: []string{"nondeterministic_output"}, Summary: "Returns random members of a sorted set", Run: zrandmember,
	},
	{
		Name: "zscan", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.8.0", Complexity: "O(1) for each call, O(N) for a whole iteration",
		Tips: []string{"nondeterministic_output"}, Summary: "Iterates over the members of a sorted set with a cursor",
		Run: zscan,
	},
}

// zaddOptions are the options of ZADD.
type zaddOptions struct {
	ifAbsent, ifThere bool // NX, XX
	ifGreater, ifLess bool // GT, LT
	countChanged      bool // CH
	increment         bool // INCR
}

// parse parses the options and returns the index of the first score, or replies with an error.
func (o *zaddOptions) parse(c *engine.Call) (at int, ok bool) {
	for at = 2; at < len(c.Args) && o.set(c.Args[at]); at++ {
	}
	given := len(c.Args) - at
	switch {
	case given == 0 || given%2 != 0:
		c.Error(engine.ErrSyntax)
	case o.ifAbsent && o.ifThere:
		c.Error("ERR XX and NX options at the same time are not compatible")
	case o.ifGreater && o.ifAbsent || o.ifLess && o.ifAbsent || o.ifGreater && o.ifLess:
		c.Error("ERR GT, LT, and/or NX options at the same time are not compatible")
	case o.increment && given > 2:
		c.Error("ERR INCR option supports a single increment-element pair")
	default:
		return at, true
	}
	return 0, false
}

// set sets an option, and reports whether the word is one.
func (o *zaddOptions) set(word []byte) bool {
	switch {
	case engine.Is(word, "NX"):
		o.ifAbsent = true
	case engine.Is(word, "XX"):
		o.ifThere = true
	case engine.Is(word, "GT"):
		o.ifGreater = true
	case engine.Is(word, "LT"):
		o.ifLess = true
	case engine.Is(word, "CH"):
		o.countChanged = true
	case engine.Is(word, "INCR"):
		o.increment = true
	default:
		return false
	}
	return true
}

// scoreChange is the result of ZADD for one member.
type scoreChange struct {
	score                 float64 // the new score; undefined if skipped
	added, moved, skipped bool
}

// needsOldScore reports whether the options depend on the old score.
func (o *zaddOptions) needsOldScore() bool {
	return o.ifAbsent || o.ifThere || o.ifGreater || o.ifLess || o.increment
}

// apply sets or increments the score of a member. ok is false if the sum is NaN.
func (o *zaddOptions) apply(z *keyspace.ZSet, member []byte, score float64) (did scoreChange, ok bool) {
	if !o.needsOldScore() {
		did.score = score
		did.added, did.moved = z.Set(member, withoutMinus(score))
		return did, true
	}
	old, there := z.Score(member)
	if there && o.ifAbsent || !there && o.ifThere {
		return scoreChange{skipped: true}, true
	}
	if there && o.increment {
		if score += old; math.IsNaN(score) {
			return did, false
		}
	}
	if there && (o.ifLess && score >= old || o.ifGreater && score <= old) {
		return scoreChange{skipped: true}, true
	}
	did.score = score
	did.added, did.moved = z.Set(member, withoutMinus(score))
	return did, true
}

// withoutMinus converts -0 to 0. Redis keeps the difference only in large sorted sets.
func withoutMinus(score float64) float64 {
	if score == 0 {
		return 0
	}
	return score
}

// addScores is ZADD and ZINCRBY.
func addScores(c *engine.Call, o zaddOptions) {
	at, ok := o.parse(c)
	if !ok {
		return
	}
	var few [8]float64 // enough for most requests, without an allocation
	scores := few[:0]
	for i := at; i < len(c.Args); i += 2 {
		score, ok := c.ScoreArg(i, engine.ErrNotFloat)
		if !ok {
			return
		}
		scores = append(scores, score)
	}
	key := c.Args[1]
	z, ok := engine.WriteObject[keyspace.ZSet](c, key)
	if !ok {
		return
	}
	fresh := z == nil
	if fresh {
		z = keyspace.NewZSet()
	}
	added, moved := 0, 0
	var last scoreChange
	for i, score := range scores {
		if last, ok = o.apply(z, c.Args[at+2*i+1], score); !ok {
			c.Error("ERR resulting score is not a number (NaN)")
			return
		}
		added += int(datatype.BoolInt(last.added))
		moved += int(datatype.BoolInt(last.moved))
	}
	if o.increment && added+moved > 0 {
		c.NameEvent("zincr")
	}
	if fresh {
		c.StoreObject(key, z)
	} else if added+moved > 0 {
		c.Modified(key, z)
	}
	c.Changed(added + moved)
	switch {
	case o.increment && last.skipped:
		c.Reply.Null()
	case o.increment:
		c.Reply.Double(last.score)
	case o.countChanged:
		c.Reply.Int(int64(added + moved))
	default:
		c.Reply.Int(int64(added))
	}
}

func zrem(c *engine.Call) {
	key := c.Args[1]
	z, ok := engine.WriteObject[keyspace.ZSet](c, key)
	if !ok {
		return
	}
	removed := 0
	if z != nil {
		for _, member := range c.Args[2:] {
			if z.Remove(member) {
				removed++
			}
		}
	}
	if removed > 0 {
		c.Modified(key, z)
	}
	c.Changed(removed)
	c.Reply.Int(int64(removed))
}

func zcard(c *engine.Call) {
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	switch {
	case !ok:
	case z == nil:
		c.Reply.Int(0)
	default:
		c.Reply.Int(int64(z.Len()))
	}
}

func zscore(c *engine.Call) {
	if z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1]); ok {
		replyScore(c, z, c.Args[2])
	}
}

func zmscore(c *engine.Call) {
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, member := range c.Args[2:] {
		replyScore(c, z, member)
	}
}

// replyScore replies with the score of a member, or null; z may be nil.
func replyScore(c *engine.Call, z *keyspace.ZSet, member []byte) {
	if z != nil {
		if score, there := z.Score(member); there {
			c.Reply.Double(score)
			return
		}
	}
	c.Reply.Null()
}

// rank is ZRANK and ZREVRANK. WITHSCORE is from Redis 7.2.
func rank(c *engine.Call, reverse bool) {
	withScore := len(c.Args) == 4
	switch {
	case len(c.Args) > 4:
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	case withScore && !engine.Is(c.Args[3], "WITHSCORE"):
		c.Error(engine.ErrSyntax)
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	if z != nil {
		if n, there := z.Rank(c.Args[2], reverse); there {
			if withScore {
				c.Reply.Array(2)
			}
			c.Reply.Int(int64(n))
			if withScore {
				score, _ := z.Score(c.Args[2])
				c.Reply.Double(score)
			}
			return
		}
	}
	if withScore {
		c.Reply.NullArray()
	} else {
		c.Reply.Null()
	}
}

func zrandmember(c *engine.Call) {
	if len(c.Args) == 2 {
		z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
		switch {
		case !ok:
		case z == nil:
			c.Reply.Null()
		default:
			member, _ := z.Random(c.Rand)
			c.Reply.Bulk(member)
		}
		return
	}
	n, ok := c.RangeArg(2, -math.MaxInt64, math.MaxInt64, "")
	if !ok {
		return
	}
	withScores := len(c.Args) == 4 && engine.Is(c.Args[3], "WITHSCORES")
	switch {
	case len(c.Args) > 3 && !withScores:
		c.Error(engine.ErrSyntax)
		return
	case withScores && (n < -math.MaxInt64/2 || n > math.MaxInt64/2):
		c.Error(engine.ErrOutOfRange)
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	switch {
	case !ok:
		return
	case z == nil || n == 0:
		c.Reply.Array(0)
		return
	}
	count, places, ok := datatype.ChoosePlaces(c, n, z.Len())
	if !ok {
		return
	}
	replyScored(c, count, withScores, func(yield func([]byte, float64) bool) {
		for place := range places {
			if !yield(z.At(place)) {
				return
			}
		}
	})
}

func zscan(c *engine.Call) {
	engine.ScanObject(c, func(z *keyspace.ZSet, cursor uint64, o *engine.ScanOptions, emit func(...[]byte)) uint64 {
		return z.Scan(cursor, o.Visits(), func(member []byte, score float64) {
			if o.Matches(member) {
				emit(member, scannedScore(c, z, score))
			}
		})
	})
}

// scannedScore formats a score for ZSCAN, which returns a bulk string in RESP3 too. In a listpack, Redis stores
// integers with all their digits.
func scannedScore(c *engine.Call, z *keyspace.ZSet, score float64) []byte {
	const wholeMax = 1 << 62
	if z.Encoding() == "listpack" && math.Abs(score) <= wholeMax && score == math.Trunc(score) {
		return strconv.AppendInt(nil, int64(score), 10)
	}
	frame := resp.Writer{Proto: 3, Shortest: c.Reply.Shortest}
	frame.Double(score)
	return frame.Buf[len(",") : len(frame.Buf)-len("\r\n")]
}
