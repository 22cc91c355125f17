package keyspace

import (
	"bytes"
	"iter"
	"math/rand/v2"
)

// ZSet is a sorted set. Members are sorted by score, and by their bytes if scores are equal. Ranks count from 0. Scores
// cannot be NaN, and -0 equals 0.
//
// Ranges of scores or members are first converted to ranks, and then counted, iterated over, or removed.
type ZSet struct {
	members dict[float64] // scores
	order   ranking
	acc     account
}

// zsetMemberBytes is the overhead of a member: an entry of the dict, and one of the ranking, which has some free room.
const zsetMemberBytes = entryBytes + 48

// NewZSet returns an empty sorted set.
func NewZSet() *ZSet { return new(ZSet) }

// Set sets the score of a member. It reports whether the member is new, and whether its score has changed.
func (z *ZSet) Set(member []byte, score float64) (added, changed bool) {
	if len(member) > z.acc.limits().ZSetBytes {
		z.members.addIndex()
	}
	if place := z.members.find(member); place >= 0 {
		e := &z.members.entries[place]
		if e.value == score {
			return false, false
		}
		z.members.changing(place)
		z.order.remove(ranked{e.value, e.key})
		z.order.insert(ranked{score, e.key})
		e.value = score
		return false, true
	}
	if z.Len() >= z.acc.limits().ZSetEntries {
		z.members.addIndex()
	}
	member = clone(member)
	z.members.add(member, score)
	z.order.insert(ranked{score, member})
	z.acc.add(len(member) + zsetMemberBytes)
	return true, false
}

// Remove removes a member and reports whether it existed.
func (z *ZSet) Remove(member []byte) bool {
	place := z.members.find(member)
	if place < 0 {
		return false
	}
	e := &z.members.entries[place]
	z.order.remove(ranked{e.value, e.key})
	z.members.remove(place)
	z.acc.add(-len(member) - zsetMemberBytes)
	return true
}

// Score returns the score of a member, if it exists.
func (z *ZSet) Score(member []byte) (float64, bool) {
	if place := z.members.find(member); place >= 0 {
		return z.members.entries[place].value, true
	}
	return 0, false
}

// Rank returns the rank of a member, from the end if reverse, if it exists.
func (z *ZSet) Rank(member []byte, reverse bool) (int, bool) {
	place := z.members.find(member)
	if place < 0 {
		return 0, false
	}
	e := &z.members.entries[place]
	rank := z.order.rank(ranked{e.value, e.key})
	if reverse {
		rank = z.Len() - 1 - rank
	}
	return rank, true
}

// Len returns the number of members.
func (z *ZSet) Len() int { return len(z.members.entries) }

// ByRank iterates over the members with from <= rank < to. If reverse, ranks count from the last member. The set must
// not change meanwhile.
func (z *ZSet) ByRank(from, to int, reverse bool) iter.Seq2[[]byte, float64] {
	return func(yield func(member []byte, score float64) bool) {
		left := min(to, z.Len()) - max(from, 0)
		if left <= 0 {
			return
		}
		visit := func(m ranked) bool {
			left--
			return yield(m.member, m.score) && left > 0
		}
		if reverse {
			z.order.root.descend(z.Len()-max(from, 0), visit)
		} else {
			z.order.root.ascend(max(from, 0), visit)
		}
	}
}

// All iterates over all members in order. The set must not change meanwhile.
func (z *ZSet) All() iter.Seq2[[]byte, float64] { return z.ByRank(0, z.Len(), false) }

// ScoreRange is a range of scores from Min to Max, each of which can be excluded.
type ScoreRange struct {
	Min, Max                 float64
	MinExcluded, MaxExcluded bool
}

// RanksByScore returns the ranks from <= rank < to of the members in r; from == to if there are none.
func (z *ZSet) RanksByScore(r ScoreRange) (from, to int) {
	from = z.order.before(func(m *ranked) bool { return m.score < r.Min || r.MinExcluded && m.score == r.Min })
	to = z.order.before(func(m *ranked) bool { return m.score < r.Max || !r.MaxExcluded && m.score == r.Max })
	return from, max(from, to)
}

// LexBound is a bound of a LexRange. The zero value means unbounded: "-" for Min, "+" for Max.
type LexBound struct {
	Bounded  bool
	Member   []byte
	Excluded bool // the range does not include Member itself
}

// LexRange is a range of members from Min to Max by their bytes. It is only meaningful if all scores are equal.
type LexRange struct{ Min, Max LexBound }

// RanksByLex returns the ranks from <= rank < to of the members in r; from == to if there are none.
func (z *ZSet) RanksByLex(r LexRange) (from, to int) {
	if r.Min.Bounded {
		from = z.order.before(func(m *ranked) bool {
			order := bytes.Compare(m.member, r.Min.Member)
			return order < 0 || r.Min.Excluded && order == 0
		})
	}
	to = z.Len()
	if r.Max.Bounded {
		to = z.order.before(func(m *ranked) bool {
			order := bytes.Compare(m.member, r.Max.Member)
			return order < 0 || !r.Max.Excluded && order == 0
		})
	}
	return from, max(from, to)
}

// RemoveRanks removes the members with from <= rank < to and returns their number.
func (z *ZSet) RemoveRanks(from, to int) (removed int) {
	var members [][]byte
	for member := range z.ByRank(from, to, false) {
		members = append(members, member)
	}
	for _, member := range members {
		z.Remove(member)
	}
	return len(members)
}

// Scan visits about count members and returns the next cursor, like DB.Scan. A small set is visited at once, in order.
// visit must not change the set.
func (z *ZSet) Scan(cursor uint64, count int, visit func(member []byte, score float64)) (next uint64) {
	if !z.members.indexed {
		for member, score := range z.All() {
			visit(member, score)
		}
		return 0
	}
	return z.members.scan(cursor, count, func(e *entry[float64]) { visit(e.key, e.value) })
}

// Random returns a uniformly random member of a set that is not empty.
func (z *ZSet) Random(r *rand.Rand) (member []byte, score float64) { return z.At(r.IntN(z.Len())) }

// At returns the member at a position from 0 to Len()-1. Positions are not ranks: they are arbitrary and change with
// the set. They are meant for choosing several random members.
func (z *ZSet) At(place int) (member []byte, score float64) {
	e := &z.members.entries[place]
	return e.key, e.value
}

// Type implements Object.
func (z *ZSet) Type() Type { return ZSetType }

// Encoding returns "listpack" while the limits were never exceeded, otherwise "skiplist".
func (z *ZSet) Encoding() string {
	if z.members.indexed {
		return "skiplist"
	}
	return "listpack"
}

// Clone returns a copy.
func (z *ZSet) Clone() Object {
	c := &ZSet{acc: z.acc.ofClone(), members: z.members.clone(func(score float64) float64 { return score })}
	for member, score := range z.All() {
		c.order.insert(ranked{score, member})
	}
	return c
}

func (z *ZSet) account() *account { return &z.acc }
