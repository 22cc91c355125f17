package model

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// longWord is too long for the compact forms of small lists, sets and sorted sets.
var longWord = strings.Repeat("long", 20)

var modelWords = []string{"a", "b", "c", "1", "2", "10", longWord}

// listModel simulates the commands for lists, and SORT.
type listModel struct {
	keys []string
	data map[string][]string
}

// put stores a list, or deletes the key if it is empty.
func (m *listModel) put(key string, v []string) {
	delete(m.data, key)
	if len(v) > 0 {
		m.data[key] = slices.Clone(v)
	}
}

func (m *listModel) Next(r *rand.Rand) ([]string, string) {
	key, word := OneOf(r, m.keys...), OneOf(r, modelWords...)
	v := m.data[key]
	switch r.IntN(12) {
	case 0, 1, 2:
		how, words := OneOf(r, "LPUSH", "RPUSH", "RPUSH", "LPUSHX", "RPUSHX"), someOf(r, 5, modelWords...)
		request := Argv(how, key, words)
		if len(v) == 0 && how[len(how)-1] == 'X' {
			return request, "0"
		}
		if how[0] == 'L' {
			slices.Reverse(words)
			m.put(key, append(words, v...))
		} else {
			m.put(key, append(slices.Clone(v), words...))
		}
		return request, strconv.Itoa(len(m.data[key]))
	case 3:
		return m.pop(r, key, v)
	case 4:
		i := IntIn(r, -12, 12)
		if found := subrange(v, i, i); len(found) == 1 && i >= -len(v) {
			return Argv("LINDEX", key, i), quotedReply(found[0])
		}
		return Argv("LINDEX", key, i), replyNull
	case 5:
		i := IntIn(r, -9, 9)
		at := i
		if i < 0 {
			at += len(v)
		}
		if at < 0 || at >= len(v) {
			return Argv("LSET", key, i, word), replyError
		}
		v[at] = word
		return Argv("LSET", key, i, word), ReplyOK
	case 6:
		first, last := IntIn(r, -12, 12), IntIn(r, -12, 12)
		return Argv("LRANGE", key, first, last), replyTexts(subrange(v, first, last))
	case 7:
		first, last := IntIn(r, -15, 4), IntIn(r, -4, 15)
		m.put(key, subrange(v, first, last))
		return Argv("LTRIM", key, first, last), ReplyOK
	case 8:
		return m.remove(r, key, word, v)
	case 9:
		pivot, after := OneOf(r, modelWords...), IntIn(r, 0, 1)
		request := Argv("LINSERT", key, []string{"BEFORE", "AFTER"}[after], pivot, word)
		at := slices.Index(v, pivot)
		switch {
		case len(v) == 0:
			return request, "0"
		case at < 0:
			return request, "-1"
		}
		m.put(key, slices.Insert(slices.Clone(v), at+after, word))
		return request, strconv.Itoa(len(v) + 1)
	case 10:
		return m.find(r, key, word, v)
	}
	if r.IntN(2) == 0 {
		return m.sort(r, key, v)
	}
	return m.move(r, key, v)
}

func (m *listModel) pop(r *rand.Rand, key string, v []string) ([]string, string) {
	left, count := r.IntN(2) == 0, IntIn(r, -1, 4)
	request, most := Argv("RPOP", key), max(count, 0)
	if left {
		request = Argv("LPOP", key)
	}
	if count < 0 {
		most = 1
	} else {
		request = append(request, strconv.Itoa(count))
	}
	if len(v) == 0 {
		return request, replyNull
	}
	most = min(most, len(v))
	taken, rest := slices.Clone(v[:most]), v[most:]
	if !left {
		taken, rest = slices.Clone(v[len(v)-most:]), v[:len(v)-most]
		slices.Reverse(taken)
	}
	m.put(key, rest)
	if count < 0 {
		return request, quotedReply(taken[0])
	}
	return request, replyTexts(taken)
}

func (m *listModel) remove(r *rand.Rand, key, word string, v []string) ([]string, string) {
	count := IntIn(r, -3, 3)
	rest, removed := slices.Clone(v), 0
	if count < 0 {
		slices.Reverse(rest)
	}
	rest = slices.DeleteFunc(rest, func(other string) bool {
		if other != word || count != 0 && removed == max(count, -count) {
			return false
		}
		removed++
		return true
	})
	if count < 0 {
		slices.Reverse(rest)
	}
	m.put(key, rest)
	return Argv("LREM", key, count, word), strconv.Itoa(removed)
}

func (m *listModel) find(r *rand.Rand, key, word string, v []string) ([]string, string) {
	rank, count, most := OneOf(r, 1, 1, 2, 3, -1, -2), IntIn(r, -1, 3), IntIn(r, 0, 6)
	request := Argv("LPOS", key, word, "RANK", rank, "MAXLEN", most)
	var found []string
	matches := 0
	for i := range v {
		at := i
		if rank < 0 {
			at = len(v) - 1 - i
		}
		if most > 0 && i == most {
			break
		}
		if v[at] == word {
			if matches++; matches >= max(rank, -rank) {
				found = append(found, strconv.Itoa(at))
			}
		}
	}
	if count < 0 {
		return request, append(found, replyNull)[0]
	}
	if count > 0 {
		found = found[:min(len(found), count)]
	}
	return append(request, "COUNT", strconv.Itoa(count)), replyArray(found)
}

func (m *listModel) move(r *rand.Rand, key string, v []string) ([]string, string) {
	to, takes, puts := OneOf(r, m.keys...), OneOf(r, "LEFT", "RIGHT"), OneOf(r, "LEFT", "RIGHT")
	request := Argv("LMOVE", key, to, takes, puts)
	if len(v) == 0 {
		return request, replyNull
	}
	word, rest := v[0], v[1:]
	if takes == "RIGHT" {
		word, rest = v[len(v)-1], v[:len(v)-1]
	}
	m.put(key, rest)
	if puts == "LEFT" {
		m.put(to, append([]string{word}, m.data[to]...))
	} else {
		m.put(to, append(slices.Clone(m.data[to]), word))
	}
	return request, quotedReply(word)
}

func (m *listModel) sort(r *rand.Rand, key string, v []string) ([]string, string) {
	request, sorted := Argv("SORT", key, "ALPHA"), slices.Clone(v)
	slices.Sort(sorted)
	if r.IntN(2) == 0 {
		request = append(request, "DESC")
		slices.Reverse(sorted)
	}
	if r.IntN(2) == 0 {
		var limit []string
		limit, sorted = randomLimit(r, sorted, 5)
		request = append(request, limit...)
	}
	if r.IntN(3) > 0 {
		return request, replyTexts(sorted)
	}
	to := OneOf(r, m.keys...)
	m.put(to, sorted)
	return append(request, "STORE", to), strconv.Itoa(len(sorted))
}
