package model

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
)

// streamModel simulates the commands for a stream with a consumer group.
type streamModel struct {
	key       string
	exists    bool
	entries   []streamEntry
	last      entryID
	delivered entryID            // the last one of the group
	pending   map[entryID]string // consumer by entry
}

type entryID struct{ ms, seq int }

type streamEntry struct {
	id    entryID
	value string
}

func newStreamModel(key string) *streamModel {
	return &streamModel{key: key, pending: map[entryID]string{}}
}

func (id entryID) String() string { return fmt.Sprintf("%d-%d", id.ms, id.seq) }

func compareIDs(a, b entryID) int { return cmp.Or(cmp.Compare(a.ms, b.ms), cmp.Compare(a.seq, b.seq)) }

func (e streamEntry) reply() string {
	return replyArray([]string{quotedReply(e.id.String()), replyTexts([]string{"f", e.value})})
}

func entriesReply(entries []streamEntry) string {
	var items []string
	for _, e := range entries {
		items = append(items, e.reply())
	}
	return replyArray(items)
}

func idsReply(ids []entryID) string {
	var texts []string
	for _, id := range ids {
		texts = append(texts, id.String())
	}
	return replyTexts(texts)
}

// near returns the ID of a pending or existing entry, or one close to it.
func (m *streamModel) near(r *rand.Rand) entryID {
	ids := m.waiting(entryID{}, "")
	for _, e := range m.entries {
		ids = append(ids, e.id)
	}
	id := OneOf(r, append(ids, entryID{}, m.last)...)
	return entryID{id.ms, max(id.seq+OneOf(r, 0, 0, 0, -1, 1), 0)}
}

// waiting returns the pending entries of a consumer, or of all, from an ID on.
func (m *streamModel) waiting(start entryID, of string) (ids []entryID) {
	for _, id := range slices.SortedFunc(maps.Keys(m.pending), compareIDs) {
		if compareIDs(id, start) >= 0 && (of == "" || m.pending[id] == of) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (m *streamModel) entry(id entryID) (streamEntry, bool) {
	i, is := slices.BinarySearchFunc(m.entries, id, func(e streamEntry, id entryID) int { return compareIDs(e.id, id) })
	if !is {
		return streamEntry{}, false
	}
	return m.entries[i], true
}

func (m *streamModel) Next(r *rand.Rand) ([]string, string) {
	if !m.exists {
		m.exists = true
		return Argv("XGROUP", "CREATE", m.key, "g", 0, "MKSTREAM"), ReplyOK
	}
	consumer, count := OneOf(r, "x", "y", "z"), IntIn(r, 1, 4)
	switch r.IntN(16) {
	case 0, 1, 2, 3:
		return m.add(r)
	case 4, 5:
		return m.find(r)
	case 6:
		ids, removed := []entryID{m.near(r), m.near(r)}, 0
		for _, id := range ids {
			_, is := m.entry(id)
			removed += boolToInt(is)
			m.entries = slices.DeleteFunc(m.entries, func(e streamEntry) bool { return e.id == id })
		}
		return Argv("XDEL", m.key, ids[0], ids[1]), strconv.Itoa(removed)
	case 7:
		size := len(m.entries)
		how := m.trim(r)
		return Argv("XTRIM", m.key, how), strconv.Itoa(size - len(m.entries))
	case 8, 9, 10:
		var found []streamEntry
		for _, e := range m.entries {
			if compareIDs(e.id, m.delivered) > 0 && len(found) < count {
				found = append(found, e)
			}
		}
		for _, e := range found {
			m.pending[e.id], m.delivered = consumer, e.id
		}
		return Argv("XREADGROUP", "GROUP", "g", consumer, "COUNT", count, "STREAMS", m.key, ">"), m.streamReply(found)
	case 11:
		return m.history(r, consumer, count)
	case 12:
		ids, removed := []entryID{m.near(r), m.near(r)}, 0
		for _, id := range ids {
			_, is := m.pending[id]
			removed += boolToInt(is)
			delete(m.pending, id)
		}
		return Argv("XACK", m.key, "g", ids[0], ids[1]), strconv.Itoa(removed)
	case 13:
		return Argv("XPENDING", m.key, "g"), m.summary()
	case 14:
		return m.claim(r, consumer)
	}
	return m.claimFrom(r, consumer, count)
}

func (m *streamModel) streamReply(found []streamEntry) string {
	if len(found) == 0 {
		return replyNull
	}
	return replyArray([]string{replyArray([]string{quotedReply(m.key), entriesReply(found)})})
}

func (m *streamModel) add(r *rand.Rand) ([]string, string) {
	id := entryID{m.last.ms + OneOf(r, 0, 0, 1, 3, -1), OneOf(r, m.last.seq+1, m.last.seq, m.last.seq+2, 0, 1)}
	text := id.String()
	if r.IntN(3) == 0 { // the node completes the ID
		text = strconv.Itoa(id.ms) + "-*"
		id.seq = 0
		if id.ms == m.last.ms {
			id.seq = m.last.seq + 1
		}
	}
	value := strconv.Itoa(r.IntN(1000))
	if id.ms < 0 || compareIDs(id, m.last) <= 0 {
		return Argv("XADD", m.key, text, "f", value), replyError
	}
	m.entries, m.last = append(m.entries, streamEntry{id, value}), id
	how := []string{}
	if r.IntN(5) == 0 {
		how = m.trim(r)
	}
	return Argv("XADD", m.key, how, text, "f", value), quotedReply(id.String())
}

// trim removes the oldest entries, and returns the options for that.
func (m *streamModel) trim(r *rand.Rand) []string {
	if r.IntN(2) == 0 {
		most := IntIn(r, 2, 12)
		m.entries = slices.Clone(m.entries[max(len(m.entries)-most, 0):])
		return Argv("MAXLEN", OneOf(r, nil, []string{"="}), most)
	}
	least := m.near(r)
	isOld := func(e streamEntry) bool { return compareIDs(e.id, least) < 0 }
	m.entries = slices.DeleteFunc(slices.Clone(m.entries), isOld)
	return Argv("MINID", "=", least)
}

// find simulates XRANGE and XREVRANGE.
func (m *streamModel) find(r *rand.Rand) ([]string, string) {
	first, last, count := m.near(r), m.near(r), IntIn(r, 1, 6)
	start, end := first.String(), last.String()
	least, most := 0, 0 // what the comparisons with the ends must give
	switch r.IntN(4) {
	case 0:
		start, first = "-", entryID{}
	case 1:
		start, least = "("+start, 1
	case 2:
		start, first = strconv.Itoa(first.ms), entryID{first.ms, 0}
	}
	switch r.IntN(4) {
	case 0:
		end, last = "+", entryID{math.MaxInt, 0}
	case 1:
		if last != (entryID{}) {
			end, most = "("+end, -1
		}
	case 2:
		end, last = strconv.Itoa(last.ms), entryID{last.ms, math.MaxInt}
	}
	var found []streamEntry
	for _, e := range m.entries {
		if compareIDs(e.id, first) >= least && compareIDs(e.id, last) <= most {
			found = append(found, e)
		}
	}
	if r.IntN(2) == 0 {
		slices.Reverse(found)
		return Argv("XREVRANGE", m.key, end, start, "COUNT", count), entriesReply(found[:min(count, len(found))])
	}
	return Argv("XRANGE", m.key, start, end, "COUNT", count), entriesReply(found[:min(count, len(found))])
}

// history simulates XREADGROUP with an ID: the consumer's pending entries after it, without values if they are deleted.
func (m *streamModel) history(r *rand.Rand, consumer string, count int) ([]string, string) {
	after := m.near(r)
	var items []string
	for _, id := range m.waiting(entryID{after.ms, after.seq + 1}, consumer) {
		if e, is := m.entry(id); is {
			items = append(items, e.reply())
		} else {
			items = append(items, replyArray([]string{quotedReply(id.String()), replyNull}))
		}
	}
	return Argv("XREADGROUP", "GROUP", "g", consumer, "COUNT", count, "STREAMS", m.key, after),
		replyArray([]string{replyArray([]string{quotedReply(m.key), replyArray(items[:min(count, len(items))])})})
}

// summary returns the reply to XPENDING.
func (m *streamModel) summary() string {
	all := m.waiting(entryID{}, "")
	if len(all) == 0 {
		return replyArray([]string{"0", replyNull, replyNull, replyNull})
	}
	var consumers []string
	for _, name := range []string{"x", "y", "z"} {
		if own := m.waiting(entryID{}, name); len(own) > 0 {
			consumers = append(consumers, replyTexts([]string{name, strconv.Itoa(len(own))}))
		}
	}
	return replyArray([]string{strconv.Itoa(len(all)), quotedReply(all[0].String()),
		quotedReply(all[len(all)-1].String()),
		replyArray(consumers)})
}

// claim simulates XCLAIM, which removes a deleted entry from the pending ones.
func (m *streamModel) claim(r *rand.Rand, consumer string) ([]string, string) {
	ids := []entryID{m.near(r), m.near(r)}
	var claimed []entryID
	for _, id := range ids {
		if _, is := m.pending[id]; !is {
			continue
		}
		if _, is := m.entry(id); is {
			m.pending[id], claimed = consumer, append(claimed, id)
		} else {
			delete(m.pending, id)
		}
	}
	return Argv("XCLAIM", m.key, "g", consumer, 0, ids[0], ids[1], "JUSTID"), idsReply(claimed)
}

// claimFrom simulates XAUTOCLAIM. Its reply begins with the ID to continue at.
func (m *streamModel) claimFrom(r *rand.Rand, consumer string, count int) ([]string, string) {
	start := m.near(r)
	all := m.waiting(start, "")
	var next entryID
	if len(all) > count {
		next = all[count]
	}
	var claimed, deleted []entryID
	for _, id := range all[:min(count, len(all))] {
		if _, is := m.entry(id); is {
			m.pending[id], claimed = consumer, append(claimed, id)
		} else {
			delete(m.pending, id)
			deleted = append(deleted, id)
		}
	}
	return Argv("XAUTOCLAIM", m.key, "g", consumer, 0, start, "COUNT", count, "JUSTID"),
		replyArray([]string{quotedReply(next.String()), idsReply(claimed), idsReply(deleted)})
}
