package zset

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// zalgebraCommands are intersections, unions and differences of sorted sets, and of sets, whose members have the score
// 1.
var zalgebraCommands = []engine.Command{
	{
		Name: "zunion", Arity: -3, Flags: engine.ReadOnly | engine.MovableKeys,
		Keys: engine.KeysAfterCount(1, engine.ReadKey|engine.ReturnsValue), Group: "sorted-set",
		Since: "6.2.0", Complexity: "O(N + M log M) with N members given and M in the result",
		Summary: "Returns the union of sorted sets",
		Run:     func(c *engine.Call) { combineScored(c, uniteScored, true) },
	},
	{
		Name: "zunionstore", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys,
		Keys:  engine.StoreAndCountedKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(N + M log M) with N members given and M in the result",
		Summary:    "Stores the union of sorted sets as a new sorted set",
		Run:        func(c *engine.Call) { storeCombined(c, uniteScored, true) },
	},
	{
		Name: "zinter", Arity: -3, Flags: engine.ReadOnly | engine.MovableKeys,
		Keys: engine.KeysAfterCount(1, engine.ReadKey|engine.ReturnsValue), Group: "sorted-set",
		Since: "6.2.0", Complexity: "O(N*K + M log M) with N members in the smallest of K sorted sets and M in the " +
			"result",
		Summary: "Returns the intersection of sorted sets",
		Run:     func(c *engine.Call) { combineScored(c, intersectScored, true) },
	},
	{
		Name: "zinterstore", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys,
		Keys:  engine.StoreAndCountedKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "sorted-set", Since: "2.0.0",
		Complexity: "O(N*K + M log M) with N members in the smallest of K sorted sets and M in the result",
		Summary:    "Stores the intersection of sorted sets as a new sorted set",
		Run:        func(c *engine.Call) { storeCombined(c, intersectScored, true) },
	},
	{
		Name: "zintercard", Arity: -3, Flags: engine.ReadOnly | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(1, engine.ReadKey|engine.ReturnsValue),
		Group: "sorted-set", Since: "7.0.0", Complexity: "O(N*K) with N members in the smallest of K sorted sets",
		Summary: "Counts the members in the intersection of sorted sets", Run: zintercard,
	},
	{
		Name: "zdiff", Arity: -3, Flags: engine.ReadOnly | engine.MovableKeys,
		Keys: engine.KeysAfterCount(1, engine.ReadKey|engine.ReturnsValue), Group: "sorted-set",
		Since: "6.2.0", Complexity: "O(N*K + M log M) with N members in the first of K sorted sets and M in the result",
		Summary: "Returns the difference between the first sorted set and all others",
		Run:     func(c *engine.Call) { combineScored(c, subtractScored, false) },
	},
	{
		Name: "zdiffstore", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys,
		Keys:  engine.StoreAndCountedKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "sorted-set", Since: "6.2.0",
		Complexity: "O(N*K + M log M) with N members in the first of K sorted sets and M in the result",
		Summary:    "Stores the difference between the first sorted set and all others as a new sorted set",
		Run:        func(c *engine.Call) { storeCombined(c, subtractScored, false) },
	},
}

// scored is a source value.
type scored struct {
	set    *keyspace.Set // one of the two is set
	zset   *keyspace.ZSet
	weight float64 // factor for its scores
}

// size returns the number of members.
func (s *scored) size() int {
	switch {
	case s.set != nil:
		return s.set.Len()
	case s.zset != nil:
		return s.zset.Len()
	}
	return 0
}

// all iterates over the members.
func (s *scored) all() iter.Seq2[[]byte, float64] {
	return func(yield func([]byte, float64) bool) {
		if s.zset != nil {
			s.zset.All()(yield)
			return
		}
		if s.set != nil {
			for member := range s.set.All() {
				if !yield(member, 1) {
					return
				}
			}
		}
	}
}

// score returns the score of a member, if it exists.
func (s *scored) score(member []byte) (float64, bool) {
	switch {
	case s.set != nil:
		return 1, s.set.Has(member)
	case s.zset != nil:
		return s.zset.Score(member)
	}
	return 0, false
}

// scoredQuery has the arguments of ZUNION and its variants.
type scoredQuery struct {
	sources    []scored
	aggregate  func(a, b float64) float64
	counts     bool // AGGREGATE COUNT: the score is the sum of the weights of the sets that have the member
	withScores bool
	limit      int64 // for ZINTERCARD; 0: none
}

// scoredOptions has the options that a command allows.
type scoredOptions struct{ weights, withScores, limit bool }

// parse parses the number of keys at a position, the keys and the options, or replies with an error.
func (q *scoredQuery) parse(c *engine.Call, at int, allowed scoredOptions) bool {
	n, ok := c.IntArg(at)
	if !ok {
		return false
	}
	if n < 1 {
		c.Error(fmt.Sprintf("ERR at least 1 input key is needed for '%s' command", c.Cmd.Name))
		return false
	}
	if n > int64(len(c.Args)-at-1) {
		c.Error(engine.ErrSyntax)
		return false
	}
	options := at + 1 + int(n)
	if q.sources, ok = readScored(c, c.Args[at+1:options]); !ok {
		return false
	}
	q.aggregate = sumScores
	for i := options; i < len(c.Args); {
		n := q.option(c, i, allowed)
		if n == 0 {
			return false
		}
		i += n
	}
	return true
}

// readScored returns the values of keys, or replies with an error.
func readScored(c *engine.Call, keys [][]byte) (sources []scored, ok bool) {
	for _, key := range keys {
		source := scored{weight: 1}
		v, found := c.LookupRead(key)
		switch o := v.Object.(type) {
		case *keyspace.Set:
			source.set = o
		case *keyspace.ZSet:
			source.zset = o
		default:
			if found {
				c.Error(engine.ErrWrongType)
				return nil, false
			}
		}
		sources = append(sources, source)
	}
	return sources, true
}

// option parses the option at a position and returns its number of arguments, or replies with an error.
func (q *scoredQuery) option(c *engine.Call, i int, allowed scoredOptions) int {
	word, left := c.Args[i], len(c.Args)-i
	switch {
	case allowed.weights && left > len(q.sources) && engine.Is(word, "WEIGHTS"):
		for n := range q.sources {
			var ok bool
			if q.sources[n].weight, ok = c.ScoreArg(i+1+n, "ERR weight value is not a float"); !ok {
				return 0
			}
		}
		return 1 + len(q.sources)
	case allowed.weights && left > 1 && engine.Is(word, "AGGREGATE"):
		q.counts = engine.Is(c.Args[i+1], "COUNT") && !c.Lacks(release.AggregateCount)
		q.aggregate = aggregateNamed(c.Args[i+1])
		if q.counts {
			q.aggregate = sumScores
		}
		if q.aggregate == nil {
			c.Error(engine.ErrSyntax)
			return 0
		}
		return 2
	case allowed.withScores && engine.Is(word, "WITHSCORES"):
		q.withScores = true
		return 1
	case allowed.limit && left > 1 && engine.Is(word, "LIMIT"):
		var ok bool
		if q.limit, ok = datatype.LimitArg(c, i+1); !ok {
			return 0
		}
		return 2
	}
	c.Error(engine.ErrSyntax)
	return 0
}

// aggregateNamed returns the function for AGGREGATE.
func aggregateNamed(word []byte) func(a, b float64) float64 {
	switch {
	case engine.Is(word, "SUM"):
		return sumScores
	case engine.Is(word, "MIN"):
		return func(a, b float64) float64 {
			if b < a { // false for NaN
				return b
			}
			return a
		}
	case engine.Is(word, "MAX"):
		return func(a, b float64) float64 {
			if b > a {
				return b
			}
			return a
		}
	}
	return nil
}

// sumScores adds scores. The sum of opposite infinities is 0.
func sumScores(a, b float64) float64 { return zeroIfNaN(a + b) }

// zeroIfNaN converts NaN, such as infinity times 0, to 0.
func zeroIfNaN(score float64) float64 {
	if math.IsNaN(score) {
		return 0
	}
	return score
}

// scoredCombination combines the sources to a sorted set.
type scoredCombination func(q *scoredQuery) *keyspace.ZSet

// combineScored replies with a combination; weighted allows WEIGHTS and AGGREGATE.
func combineScored(c *engine.Call, combine scoredCombination, weighted bool) {
	var q scoredQuery
	if !q.parse(c, 1, scoredOptions{weights: weighted, withScores: true}) {
		return
	}
	result := combine(&q)
	replyScored(c, result.Len(), q.withScores, result.All())
}

// storeCombined stores a combination.
func storeCombined(c *engine.Call, combine scoredCombination, weighted bool) {
	var q scoredQuery
	if !q.parse(c, 2, scoredOptions{weights: weighted}) {
		return
	}
	result := keyspace.NewZSet()
	for member, score := range combine(&q).All() {
		result.Set(member, withoutMinus(score))
	}
	storeScored(c, result)
}

func zintercard(c *engine.Call) {
	var q scoredQuery
	if !q.parse(c, 1, scoredOptions{limit: true}) {
		return
	}
	found := int64(0)
	q.eachCommon(func([]byte, float64) bool {
		found++
		return found != q.limit
	})
	c.Reply.Int(found)
}

// weightedScore returns the weighted score of a member in a source.
func (q *scoredQuery) weightedScore(source *scored, score float64) float64 {
	if q.counts {
		return source.weight
	}
	return score * source.weight
}

// bySize sorts the sources by size, as Redis does: the order affects the rounding of sums.
func (q *scoredQuery) bySize() {
	slices.SortStableFunc(q.sources, func(a, b scored) int { return a.size() - b.size() })
}

func uniteScored(q *scoredQuery) *keyspace.ZSet {
	q.bySize()
	result := keyspace.NewZSet()
	for i := range q.sources {
		source := &q.sources[i]
		for member, score := range source.all() {
			score = zeroIfNaN(q.weightedScore(source, score))
			if before, there := result.Score(member); there {
				score = q.aggregate(before, score)
			}
			result.Set(member, score)
		}
	}
	return result
}

func intersectScored(q *scoredQuery) *keyspace.ZSet {
	result := keyspace.NewZSet()
	q.eachCommon(func(member []byte, score float64) bool { result.Set(member, score); return true })
	return result
}

// eachCommon visits the members that are in all sources, with their aggregated scores, until visit returns false.
func (q *scoredQuery) eachCommon(visit func(member []byte, score float64) bool) {
	q.bySize()
	first := &q.sources[0]
next:
	for member, score := range first.all() {
		score = zeroIfNaN(q.weightedScore(first, score))
		for i := range q.sources[1:] {
			source := &q.sources[1+i]
			more, there := source.score(member)
			if !there {
				continue next
			}
			score = q.aggregate(score, q.weightedScore(source, more))
		}
		if !visit(member, score) {
			return
		}
	}
}

func subtractScored(q *scoredQuery) *keyspace.ZSet {
	result := keyspace.NewZSet()
next:
	for member, score := range q.sources[0].all() {
		for i := range q.sources[1:] {
			if _, there := q.sources[1+i].score(member); there {
				continue next
			}
		}
		result.Set(member, score)
	}
	return result
}
