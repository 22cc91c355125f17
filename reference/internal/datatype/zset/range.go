package zset

import (
	"iter"
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// zrangeCommands are the commands for ranges of members.
var zrangeCommands = []engine.Command{
	{
		Name: "zrange", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "1.2.0",
		Complexity: "O(log N + M) with M members returned",
		Summary:    "Returns the members in a range of ranks or scores, or in a lexicographical range",
		Run:        func(c *engine.Call) { zrange(c, zrangeQuery{openKind: true, openDirection: true}) },
	},
	{
		Name: "zrevrange", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "1.2.0",
		Complexity: "O(log N + M) with M members returned",
		Summary:    "Returns the members in a range of ranks, highest score first",
		Run:        func(c *engine.Call) { zrange(c, zrangeQuery{reverse: true}) },
	},
	{
		Name: "zrangebyscore", Arity: -4, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "1.0.5",
		Complexity: "O(log N + M) with M members returned", Summary: "Returns the members in a range of scores",
		Run: func(c *engine.Call) { zrange(c, zrangeQuery{kind: byScore}) },
	},
	{
		Name: "zrevrangebyscore", Arity: -4, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.2.0",
		Complexity: "O(log N + M) with M members returned",
		Summary:    "Returns the members in a range of scores, highest score first",
		Run:        func(c *engine.Call) { zrange(c, zrangeQuery{kind: byScore, reverse: true}) },
	},
	{
		Name: "zrangebylex", Arity: -4, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.8.9",
		Complexity: "O(log N + M) with M members returned",
		Summary:    "Returns the members in a lexicographical range; all scores must be equal",
		Run:        func(c *engine.Call) { zrange(c, zrangeQuery{kind: byLex}) },
	},
	{
		Name: "zrevrangebylex", Arity: -4, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.8.9",
		Complexity: "O(log N + M) with M members returned",
		Summary:    "Returns the members in a lexicographical range in reverse order; all scores must be equal",
		Run:        func(c *engine.Call) { zrange(c, zrangeQuery{kind: byLex, reverse: true}) },
	},
	{
		Name: "zrangestore", Arity: -5, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.TwoKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "sorted-set", Since: "6.2.0", Complexity: "O(log N + M) with M members stored",
		Summary: "Stores a range of members of a sorted set as a new one", Run: zrangestore,
	},
	{
		Name: "zcount", Arity: 4, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(log N)",
		Summary:    "Counts the members in a range of scores", Run: func(c *engine.Call) { countRange(c, byScore) },
	},
	{
		Name: "zlexcount", Arity: 4, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "sorted-set", Since: "2.8.9",
		Complexity: "O(log N)",
		Summary:    "Counts the members in a lexicographical range; all scores must be equal",
		Run:        func(c *engine.Call) { countRange(c, byLex) },
	},
	{
		Name: "zremrangebyrank", Arity: 4, Flags: engine.Write,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(M log N) with M members removed",
		Summary:    "Removes the members in a range of ranks", Run: func(c *engine.Call) { removeRange(c, byRank) },
	},
	{
		Name: "zremrangebyscore", Arity: 4, Flags: engine.Write,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "sorted-set", Since: "1.2.0",
		Complexity: "O(M log N) with M members removed",
		Summary:    "Removes the members in a range of scores", Run: func(c *engine.Call) { removeRange(c, byScore) },
	},
	{
		Name: "zremrangebylex", Arity: 4, Flags: engine.Write,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "sorted-set", Since: "2.8.9",
		Complexity: "O(M log N) with M members removed",
		Summary:    "Removes the members in a lexicographical range; all scores must be equal",
		Run:        func(c *engine.Call) { removeRange(c, byLex) },
	},
}

// rangeKind is the type of the bounds of a range.
type rangeKind uint8

const (
	byRank rangeKind = iota
	byScore
	byLex
)

// zrangeQuery has the arguments of ZRANGE and its variants.
type zrangeQuery struct {
	kind          rangeKind
	reverse       bool
	openKind      bool // BYSCORE and BYLEX are allowed
	openDirection bool // REV is allowed
	store         bool // scores are always needed

	withScores    bool
	offset, limit int64 // LIMIT; a negative limit means none
	start, end    int64 // bounds by rank
	scores        keyspace.ScoreRange
	lex           lexRange
}

// parse parses the bounds at a position and the options after them, or replies with an error.
func (q *zrangeQuery) parse(c *engine.Call, at int) bool {
	q.limit = -1
	for i := at + 2; i < len(c.Args); i++ {
		n := q.option(c, i)
		if n == 0 {
			return false
		}
		i += n - 1
	}
	if q.limit != -1 && q.kind == byRank {
		c.Error("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX")
		return false
	}
	if q.withScores && q.kind == byLex {
		c.Error("ERR syntax error, WITHSCORES not supported in combination with BYLEX")
		return false
	}
	if q.reverse && q.kind != byRank {
		return q.parseEnds(c, at+1, at)
	}
	return q.parseEnds(c, at, at+1)
}

// option parses the option at a position and returns its number of arguments, or replies with an error.
func (q *zrangeQuery) option(c *engine.Call, i int) int {
	word := c.Args[i]
	switch {
	case !q.store && engine.Is(word, "WITHSCORES"):
		q.withScores = true
	case engine.Is(word, "LIMIT") && i+2 < len(c.Args):
		var ok bool
		if q.offset, ok = c.IntArg(i + 1); !ok {
			return 0
		}
		if q.limit, ok = c.IntArg(i + 2); !ok {
			return 0
		}
		return 3
	case q.openDirection && !q.reverse && engine.Is(word, "REV"):
		q.reverse = true
	case q.openKind && q.kind == byRank && engine.Is(word, "BYLEX"):
		q.kind = byLex
	case q.openKind && q.kind == byRank && engine.Is(word, "BYSCORE"):
		q.kind = byScore
	default:
		c.Error(engine.ErrSyntax)
		return 0
	}
	return 1
}

// parseEnds parses the bounds at two positions, or replies with an error.
func (q *zrangeQuery) parseEnds(c *engine.Call, low, high int) (ok bool) {
	switch q.kind {
	case byRank:
		if q.start, ok = c.IntArg(low); ok {
			q.end, ok = c.IntArg(high)
		}
	case byScore:
		if q.scores, ok = parseScoreRange(c.Args[low], c.Args[high]); !ok {
			c.Error("ERR min or max is not a float")
		}
	case byLex:
		if q.lex, ok = parseLexRange(c.Args[low], c.Args[high]); !ok {
			c.Error("ERR min or max not valid string range item")
		}
	}
	return ok
}

// within returns the ranks of the range, from <= rank < to. In a reverse range, ranks count from the last member.
func (q *zrangeQuery) within(z *keyspace.ZSet) (from, to int) {
	size := z.Len()
	if q.kind == byRank {
		return datatype.Span(q.start, q.end, size)
	}
	if q.kind == byScore {
		from, to = z.RanksByScore(q.scores)
	} else {
		from, to = q.lex.ranks(z)
	}
	if q.reverse {
		from, to = size-to, size-from
	}
	if q.offset < 0 || q.offset >= int64(to-from) {
		return from, from
	}
	from += int(q.offset)
	if q.limit >= 0 && q.limit < int64(to-from) {
		to = from + int(q.limit)
	}
	return from, to
}

// parseScoreRange parses the bounds of a range of scores. A leading "(" excludes the bound. As in zslParseRange,
// leading blanks are skipped, and an empty text is 0.
func parseScoreRange(low, high []byte) (r keyspace.ScoreRange, ok bool) {
	if r.Min, r.MinExcluded, ok = parseScoreEnd(low); ok {
		r.Max, r.MaxExcluded, ok = parseScoreEnd(high)
	}
	return r, ok
}

func parseScoreEnd(text []byte) (score float64, excluded, ok bool) {
	if len(text) > 0 && text[0] == '(' {
		text, excluded = text[1:], true
	}
	text = engine.CString(text, math.MaxInt)
	score, n, _ := engine.ParseDouble(text)
	return score, excluded, n == len(text) && !math.IsNaN(score)
}

// lexRange is a range of members with equal scores. It is empty if it starts after "+" or ends before "-".
type lexRange struct {
	keyspace.LexRange
	empty bool
}

// parseLexRange parses the bounds of a lexicographical range: "-" and "+", or a name after "[" or "(".
func parseLexRange(low, high []byte) (r lexRange, ok bool) {
	if r.Min, ok = parseLexEnd(low); ok {
		r.Max, ok = parseLexEnd(high)
	}
	r.empty = ok && (low[0] == '+' || high[0] == '-')
	return r, ok
}

func parseLexEnd(text []byte) (end keyspace.LexBound, ok bool) {
	if len(text) == 0 {
		return end, false
	}
	switch text[0] {
	case '-', '+':
		return end, len(text) == 1
	case '(', '[':
		return keyspace.LexBound{Bounded: true, Member: text[1:], Excluded: text[0] == '('}, true
	}
	return end, false
}

// ranks returns the ranks of the range.
func (r *lexRange) ranks(z *keyspace.ZSet) (from, to int) {
	if r.empty {
		return 0, 0
	}
	return z.RanksByLex(r.LexRange)
}

func zrange(c *engine.Call, q zrangeQuery) {
	if !q.parse(c, 2) {
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	switch {
	case !ok:
	case z == nil:
		c.Reply.Array(0)
	default:
		from, to := q.within(z)
		replyScored(c, to-from, q.withScores, z.ByRank(from, to, q.reverse))
	}
}

// replyScored replies with n members and, if requested, their scores; in RESP3, as pairs.
func replyScored(c *engine.Call, n int, withScores bool, members iter.Seq2[[]byte, float64]) {
	pairs := withScores && c.Reply.Proto == 3
	if withScores && !pairs {
		n *= 2
	}
	c.Reply.Array(n)
	for member, score := range members {
		if pairs {
			c.Reply.Array(2)
		}
		c.Reply.Bulk(member)
		if withScores {
			c.Reply.Double(score)
		}
	}
}

func zrangestore(c *engine.Call) {
	q := zrangeQuery{openKind: true, openDirection: true, store: true}
	if !q.parse(c, 3) {
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[2])
	if !ok {
		return
	}
	result := keyspace.NewZSet()
	if z != nil {
		from, to := q.within(z)
		for member, score := range z.ByRank(from, to, q.reverse) {
			result.Set(member, score)
		}
	}
	storeScored(c, result)
}

// storeScored stores a result in the first key, and replies with the number of members.
func storeScored(c *engine.Call, result *keyspace.ZSet) {
	if c.StoreObject(c.Args[1], result) {
		c.Changed(1)
	}
	c.Reply.Int(int64(result.Len()))
}

// countRange is ZCOUNT and ZLEXCOUNT.
func countRange(c *engine.Call, kind rangeKind) {
	q := zrangeQuery{kind: kind, limit: -1}
	if !q.parseEnds(c, 2, 3) {
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	switch {
	case !ok:
	case z == nil:
		c.Reply.Int(0)
	default:
		from, to := q.within(z)
		c.Reply.Int(int64(to - from))
	}
}

// removeRange is ZREMRANGEBYRANK and its variants.
func removeRange(c *engine.Call, kind rangeKind) {
	q := zrangeQuery{kind: kind, limit: -1}
	if !q.parseEnds(c, 2, 3) {
		return
	}
	key := c.Args[1]
	z, ok := engine.WriteObject[keyspace.ZSet](c, key)
	switch {
	case !ok:
		return
	case z == nil:
		c.Reply.Int(0)
		return
	}
	removed := z.RemoveRanks(q.within(z))
	if removed > 0 {
		c.Modified(key, z)
	}
	c.Changed(removed)
	c.Reply.Int(int64(removed))
}
