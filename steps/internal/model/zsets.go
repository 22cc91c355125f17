package model

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// zsetModel simulates the commands for sorted sets. All scores are multiples of 0.5, so that sums are exact.
type zsetModel struct {
	keys []string
	data map[string]map[string]float64
}

func newZSetModel(keys []string) *zsetModel {
	return &zsetModel{keys: keys, data: map[string]map[string]float64{}}
}

type scored struct {
	word  string
	score float64
}

// ordered returns the members by score and name.
func (m *zsetModel) ordered(key string) (all []scored) {
	for word, score := range m.data[key] {
		all = append(all, scored{word, score})
	}
	slices.SortFunc(all, func(a, b scored) int {
		return cmp.Or(cmp.Compare(a.score, b.score), strings.Compare(a.word, b.word))
	})
	return all
}

func (m *zsetModel) put(key string, v map[string]float64) {
	delete(m.data, key)
	if len(v) > 0 {
		m.data[key] = v
	}
}

func scoreText(score float64) string {
	switch {
	case math.IsInf(score, 1):
		return "inf"
	case math.IsInf(score, -1):
		return "-inf"
	}
	return strconv.FormatFloat(score, 'f', -1, 64)
}

// randomScore returns a multiple of 0.5, or sometimes infinity.
func randomScore(r *rand.Rand) float64 {
	if r.IntN(25) == 0 {
		return math.Inf(IntIn(r, -1, 0))
	}
	return float64(IntIn(r, -5, 9)) / 2
}

func scoredReply(all []scored, withScores bool) string {
	var texts []string
	for _, x := range all {
		texts = append(texts, x.word)
		if withScores {
			texts = append(texts, scoreText(x.score))
		}
	}
	return replyTexts(texts)
}

func (m *zsetModel) Next(r *rand.Rand) ([]string, string) {
	key, word := OneOf(r, m.keys...), OneOf(r, setWords...)
	v := maps.Clone(m.data[key])
	if v == nil {
		v = map[string]float64{}
	}
	if len(v) > 0 && r.IntN(4) > 0 {
		word = OneOf(r, m.ordered(key)...).word
	}
	score, is := v[word]
	switch r.IntN(20) {
	case 0, 1, 2, 3, 4, 5:
		return m.add(r, key, v)
	case 6:
		words, removed := someOf(r, 3, setWords...), 0
		for _, word := range words {
			_, is := v[word]
			removed += boolToInt(is)
			delete(v, word)
		}
		m.put(key, v)
		return Argv("ZREM", key, words), strconv.Itoa(removed)
	case 7:
		request := Argv(OneOf(r, "ZRANK", "ZREVRANK", "ZSCORE"), key, word)
		rank := slices.Index(m.ordered(key), scored{word, score})
		switch {
		case !is:
			return request, replyNull
		case request[0] == "ZSCORE":
			return request, quotedReply(scoreText(score))
		case request[0] == "ZREVRANK":
			rank = len(v) - 1 - rank
		}
		return request, strconv.Itoa(rank)
	case 8:
		for word := range v {
			v[word] = 0 // so that ranges of members are defined
		}
		m.put(key, v)
		return Argv("ZUNIONSTORE", key, 1, key, "WEIGHTS", 0), strconv.Itoa(len(v))
	case 9:
		return m.pop(r, key, v)
	case 10, 11, 12, 13:
		how, found := m.choose(r, key)
		if r.IntN(3) > 0 {
			withScores := r.IntN(2) == 0 && !slices.Contains(how, "BYLEX")
			request := Argv("ZRANGE", key, how)
			if withScores {
				request = append(request, "WITHSCORES")
			}
			return request, scoredReply(found, withScores)
		}
		to := OneOf(r, m.keys...)
		m.store(to, found)
		return Argv("ZRANGESTORE", to, key, how), strconv.Itoa(len(found))
	case 14, 15, 16:
		return m.within(r, key, v)
	}
	return m.combine(r, key)
}

func (m *zsetModel) store(key string, found []scored) {
	v := map[string]float64{}
	for _, x := range found {
		v[x.word] = x.score
	}
	m.put(key, v)
}

// add simulates ZADD with any valid options.
func (m *zsetModel) add(r *rand.Rand, key string, v map[string]float64) ([]string, string) {
	options := OneOf(r, nil, nil, []string{"NX"}, []string{"XX"}, []string{"GT"}, []string{"LT"}, []string{"XX", "GT"},
		[]string{"LT", "XX"})
	increases, added, changed, last := r.IntN(4) == 0, 0, 0, replyNull
	request := Argv("ZADD", key, options)
	counts := r.IntN(2) == 0
	if counts {
		request = append(request, "CH")
	}
	words := someOf(r, 8, setWords...)
	if increases {
		request, words = append(request, "INCR"), words[:1]
	}
	has := func(option string) bool { return slices.Contains(options, option) }
	for _, word := range words {
		score := randomScore(r)
		request = append(request, scoreText(score), word)
		before, is := v[word]
		if increases && is {
			score += before
		}
		switch {
		case has("NX") && is || has("XX") && !is:
			continue
		case math.IsNaN(score):
			return request, replyError
		case is && (has("GT") && score <= before || has("LT") && score >= before):
			continue
		}
		added, changed = added+boolToInt(!is), changed+boolToInt(is && score != before)
		v[word], last = score, quotedReply(scoreText(score))
	}
	m.put(key, v)
	switch {
	case increases:
		return request, last
	case counts:
		return request, strconv.Itoa(added + changed)
	}
	return request, strconv.Itoa(added)
}

func (m *zsetModel) pop(r *rand.Rand, key string, v map[string]float64) ([]string, string) {
	all, count := m.ordered(key), IntIn(r, 0, 3)
	request := Argv("ZPOPMIN", key, count)
	if r.IntN(2) == 0 {
		request[0] = "ZPOPMAX"
		slices.Reverse(all)
	}
	all = all[:min(count, len(all))]
	for _, x := range all {
		delete(v, x.word)
	}
	m.put(key, v)
	return request, scoredReply(all, true)
}

// limit is one end of a range of scores or members.
type limit struct {
	text    string
	compare func(x scored) int // of a member with the limit; never 0 if the limit is excluded
}

// limits returns a random range in the syntax of ZRANGEBYSCORE or, if all scores are the same, of ZRANGEBYLEX.
func (m *zsetModel) limits(r *rand.Rand, all []scored, lex bool) (first, last limit) {
	scores, words := []int{IntIn(r, -4, 8), IntIn(r, -4, 8)}, []string{OneOf(r, setWords...), OneOf(r, setWords...)}
	if r.IntN(5) > 0 { // otherwise the range is often empty
		slices.Sort(scores)
		slices.Sort(words)
	}
	end := func(i, excluded int) limit { // excluded: what the comparison gives for a member at an excluded limit
		score, word, open := float64(scores[i])/2, words[i], r.IntN(2) == 0
		switch any := r.IntN(9); {
		case lex && any == 0:
			return limit{"-", func(scored) int { return 1 }}
		case lex && any == 1:
			return limit{"+", func(scored) int { return -1 }}
		case any == 0:
			score = math.Inf(2*i - 1)
		case any == 1:
			score = math.Inf(1 - 2*i)
		}
		compare := func(x scored) int { return cmp.Compare(x.score, score) }
		text := scoreText(score)
		if lex {
			compare, text = func(x scored) int { return strings.Compare(x.word, word) }, "["+word
		}
		if !open {
			return limit{text, compare}
		}
		return limit{"(" + strings.TrimPrefix(text, "["), func(x scored) int { return cmp.Or(compare(x), excluded) }}
	}
	return end(0, -1), end(1, 1)
}

// sameScores reports whether all scores are the same, as ranges of members require.
func sameScores(all []scored) bool {
	return len(all) == 0 || all[0].score == all[len(all)-1].score
}

func inLimits(all []scored, first, last limit) (found []scored) {
	for _, x := range all {
		if first.compare(x) >= 0 && last.compare(x) <= 0 {
			found = append(found, x)
		}
	}
	return found
}

// choose returns random arguments for ZRANGE, and the members that it returns.
func (m *zsetModel) choose(r *rand.Rand, key string) (how []string, found []scored) {
	all, reversed := m.ordered(key), r.IntN(2) == 0
	if r.IntN(3) == 0 {
		first, last := IntIn(r, -14, 14), IntIn(r, -14, 14)
		how = Argv(first, last)
		if reversed {
			how = append(how, "REV")
			slices.Reverse(all)
		}
		return how, subrange(all, first, last)
	}
	lex := sameScores(all) && r.IntN(3) > 0
	first, last := m.limits(r, all, lex)
	found = inLimits(all, first, last)
	how = []string{first.text, last.text, "BYSCORE"}
	if lex {
		how[2] = "BYLEX"
	}
	if reversed {
		how = append(how, "REV")
		how[0], how[1] = how[1], how[0]
		slices.Reverse(found)
	}
	if r.IntN(2) == 0 {
		var limit []string
		limit, found = randomLimit(r, found, 4)
		how = append(how, limit...)
	}
	return how, found
}

// within counts or removes the members of a range.
func (m *zsetModel) within(r *rand.Rand, key string, v map[string]float64) ([]string, string) {
	all, what := m.ordered(key), "SCORE"
	if sameScores(all) && r.IntN(3) > 0 {
		what = "LEX"
	}
	first, last := m.limits(r, all, what == "LEX")
	found := inLimits(all, first, last)
	if r.IntN(4) > 0 {
		name := map[string]string{"SCORE": "ZCOUNT", "LEX": "ZLEXCOUNT"}[what]
		return Argv(name, key, first.text, last.text), strconv.Itoa(len(found))
	}
	request := Argv("ZREMRANGEBY"+what, key, first.text, last.text)
	if r.IntN(2) == 0 {
		start, end := IntIn(r, -14, 14), IntIn(r, -14, 14)
		request, found = Argv("ZREMRANGEBYRANK", key, start, end), subrange(all, start, end)
	}
	for _, x := range found {
		delete(v, x.word)
	}
	m.put(key, v)
	return request, strconv.Itoa(len(found))
}

// combine simulates ZUNION, ZINTER and ZDIFF, their STORE forms, and ZINTERCARD.
func (m *zsetModel) combine(r *rand.Rand, to string) ([]string, string) {
	how, of := OneOf(r, "ZUNION", "ZINTER", "ZDIFF"), someOf(r, 3, m.keys...)
	infinite, large := false, false
	for _, key := range of {
		for _, score := range m.data[key] {
			infinite = infinite || math.IsInf(score, 0)
			large = large || math.Abs(score) > 10000 && !math.IsInf(score, 0)
		}
	}
	aggregate, weights := OneOf(r, "SUM", "MIN", "MAX"), make([]float64, len(of))
	if large || infinite && len(of) > 2 { // a sum would grow for ever, or depend on the order
		aggregate = OneOf(r, "MIN", "MAX")
	}
	weighted, texts := r.IntN(2) == 0, []string{}
	for i := range weights {
		weights[i] = 1
		if weighted && !large {
			weights[i] = float64(OneOf(r, 1, 2, -1, -3, 0))
		}
		if infinite && weights[i] == 0 { // 0 times infinity is NaN
			weights[i] = -1
		}
		texts = append(texts, scoreText(weights[i]))
	}
	var options []string
	if how != "ZDIFF" {
		options = Argv("AGGREGATE", aggregate)
		if weighted {
			options = append(options, Argv("WEIGHTS", texts)...)
		}
	}
	result := m.combined(how, of, weights, aggregate)
	switch most := IntIn(r, 0, 4); {
	case how == "ZINTER" && r.IntN(4) == 0:
		size := len(result)
		if most > 0 {
			size = min(size, most)
		}
		return Argv("ZINTERCARD", len(of), of, "LIMIT", most), strconv.Itoa(size)
	case r.IntN(2) == 0:
		before := m.data[to]
		m.put(to, result)
		reply := scoredReply(m.ordered(to), true)
		m.put(to, before)
		return Argv(how, len(of), of, options, "WITHSCORES"), reply
	}
	m.put(to, result)
	return Argv(how+"STORE", to, len(of), of, options), strconv.Itoa(len(result))
}

func (m *zsetModel) combined(how string, of []string, weights []float64, aggregate string) map[string]float64 {
	number := func(x float64) float64 {
		if math.IsNaN(x) {
			return 0
		}
		return x
	}
	result := map[string]float64{}
	for _, word := range setWords {
		in, total := 0, 0.0
		for i, key := range of {
			score, is := m.data[key][word]
			if !is {
				continue
			}
			score = number(score * weights[i])
			switch in++; {
			case in == 1:
				total = score
			case aggregate == "MIN":
				total = min(total, score)
			case aggregate == "MAX":
				total = max(total, score)
			default:
				total = number(total + score)
			}
		}
		first, inFirst := m.data[of[0]][word]
		switch {
		case how == "ZDIFF" && inFirst && in == 1:
			result[word] = first
		case how == "ZUNION" && in > 0 || how == "ZINTER" && in == len(of):
			result[word] = total
		}
	}
	return result
}

func (m *zsetModel) String() string {
	var all []string
	for _, key := range m.keys {
		all = append(all, fmt.Sprintf("%s: %s", key, scoredReply(m.ordered(key), true)))
	}
	return strings.Join(all, ", ")
}
