package model

import (
	"math/rand/v2"
	"strconv"
)

// setModel simulates the commands for sets.
type setModel struct {
	keys []string
	data map[string]map[string]bool
}

var setWords = append([]string{"3", "4", "-5", "70000", "5000000000", "6", "7"}, modelWords...)

func (m *setModel) put(key string, v map[string]bool) {
	delete(m.data, key)
	if len(v) > 0 {
		m.data[key] = v
	}
}

func (m *setModel) reply(v map[string]bool) string {
	var items []string
	for word := range v {
		items = append(items, quotedReply(word))
	}
	return replySet(items)
}

func (m *setModel) Next(r *rand.Rand) ([]string, string) {
	key, of := OneOf(r, m.keys...), setWords[:OneOf(r, 7, len(setWords))] // often integers only
	v, changed, words := map[string]bool{}, 0, someOf(r, 6, of...)
	for word := range m.data[key] {
		v[word] = true
	}
	switch r.IntN(9) {
	case 0, 1:
		for _, word := range words {
			changed += boolToInt(!v[word])
			v[word] = true
		}
		m.put(key, v)
		return Argv("SADD", key, words), strconv.Itoa(changed)
	case 2:
		for _, word := range words {
			changed += boolToInt(v[word])
			delete(v, word)
		}
		m.put(key, v)
		return Argv("SREM", key, words), strconv.Itoa(changed)
	case 3:
		to, word := OneOf(r, m.keys...), words[0]
		request := Argv("SMOVE", key, to, word)
		if !v[word] {
			return request, "0"
		}
		delete(v, word)
		m.put(key, v)
		target := map[string]bool{word: true}
		for other := range m.data[to] {
			target[other] = true
		}
		m.put(to, target)
		return request, "1"
	case 4:
		var are []string
		for _, word := range words {
			are = append(are, strconv.Itoa(boolToInt(v[word])))
		}
		return Argv("SMISMEMBER", key, words), replyArray(are)
	case 5:
		return Argv("SMEMBERS", key), m.reply(v)
	}
	return m.combine(r, key)
}

// combine simulates SINTER, SUNION and SDIFF, their STORE forms, and SINTERCARD.
func (m *setModel) combine(r *rand.Rand, to string) ([]string, string) {
	how, of := OneOf(r, "SINTER", "SUNION", "SDIFF"), someOf(r, 4, m.keys...)
	result := map[string]bool{}
	for _, word := range setWords {
		first, others := m.data[of[0]][word], 0
		for _, key := range of[1:] {
			others += boolToInt(m.data[key][word])
		}
		if how == "SINTER" && first && others == len(of)-1 || how == "SUNION" && (first || others > 0) ||
			how == "SDIFF" && first && others == 0 {
			result[word] = true
		}
	}
	switch most := IntIn(r, 0, 4); {
	case how == "SINTER" && r.IntN(2) == 0:
		size := len(result)
		if most > 0 {
			size = min(size, most)
		}
		return Argv("SINTERCARD", len(of), of, "LIMIT", most), strconv.Itoa(size)
	case r.IntN(2) == 0:
		return Argv(how, of), m.reply(result)
	}
	m.put(to, result)
	return Argv(how+"STORE", to, of), strconv.Itoa(len(result))
}
