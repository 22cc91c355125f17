package steps

import (
	_ "embed" // for data_values.txt
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps that compare everything that commands read of each key before and after an event, such as a restart.

func (w *World) portraitActions() []sentence {
	return []sentence{
		{`node ` + one + ` has the results of every write command, and awkward values of every type`, w.fillForPortraits},
		{`each key on node ` + one + ` is replaced by its (copy|restored dump)`, w.replaceEach},
		{`every key and function on node ` + one + ` is noted`, w.notePortraits},
		{`node ` + one + ` loses the keys that an append-only file of commands cannot keep`, w.deleteUnwritable},
	}
}

func (w *World) portraitStatements() []sentence {
	return []sentence{
		{`every key and function on node ` + one + ` is as it was`,
			w.isAsItWas},
		{`every key and function on node ` + one + ` is as the same writes leave it`, w.hasTheSameWrites},
		{`every key on node ` + one + ` is as it was`,
			func(name string) error { return w.keysAreAsTheyWere(name, 0) }},
		{`every key on node ` + one + ` is as it was, but may expire a second later`,
			func(name string) error { return w.keysAreAsTheyWere(name, expirySlack) }},
	}
}

//go:embed data_values.txt
var valuesText string

// awkwardTexts returns strings that a server may take for numbers, or that are at the limits of how it stores strings.
func awkwardTexts() []string {
	texts := slices.Concat(numbers, []string{
		"01234", "+49", "1e5", "0.1", "1.0", "-", "1 ", "0x10", "inf", "-inf", "nan", "00", "-01", "63", "64", "127",
		"128", "-4096", "8388608", "2147483648", "-9223372036854775809", "18446744073709551615", "18446744073709551616",
		"a\x00b", "\x00", "\r\n", "\xff\xfe",
	})
	for _, size := range []int{20, 21, 44, 45, 63, 64, 4095, 4096, 16383, 16384} {
		texts = append(texts, strings.Repeat("a", size))
		var mixed strings.Builder // cannot be compressed
		for i, n := 0, uint32(size); i < size; i++ {
			n = n*1664525 + 1013904223
			mixed.WriteByte(byte(n >> 24))
		}
		texts = append(texts, mixed.String())
	}
	return texts
}

// awkwardWrites creates one key of each type for each text, and one of each type with all texts.
func awkwardWrites(tag string) (all [][]string) {
	var together [5][]string
	for n, text := range awkwardTexts() {
		items := [][]string{{text}, {text}, {text, text}, {itoa(n), text}, {text, text}}
		all = append(all, []string{"SET", fmt.Sprintf("{%s}SET:%d", tag, n), text})
		for i, command := range []string{"RPUSH", "SADD", "HSET", "ZADD", "XADD"} {
			together[i] = append(together[i], items[i]...)
			key := []string{command, fmt.Sprintf("{%s}%s:%d", tag, command, n)}
			if command == "XADD" {
				key = append(key, "1-1")
			}
			if len(text) < 100 { // the long ones are with all others
				all = append(all, append(key, items[i]...))
			}
			if n%3 == i%3 {
				all = append(all, []string{"PEXPIREAT", key[1], itoa(4102444800000 + n)})
			}
		}
	}
	for i, command := range []string{"RPUSH", "SADD", "HSET", "ZADD", "XADD"} {
		key := []string{command, fmt.Sprintf("{%s}%s:all", tag, command)}
		if command == "XADD" {
			key = append(key, "1-1")
		}
		all = append(all, append(key, together[i]...))
	}
	return all
}

// fillForPortraits writes the keys, and notes what they are.
func (w *World) fillForPortraits(name string) error {
	m, tag, err := w.nodeWithTag(name)
	if err != nil {
		return err
	}
	known, err := w.knownSequences(m)
	if err != nil {
		return err
	}
	names, err := w.commandsOf(m)
	if err != nil {
		return err
	}
	for _, s := range sequencesIn(valuesText) {
		if !slices.ContainsFunc(s.commands, func(name string) bool { return !names[name] }) {
			known = append(known, s)
		}
	}
	b := &batch{w: w, m: m}
	for n, s := range known {
		for _, request := range s.requests {
			b.add(request, fmt.Sprintf("{%s}%d:", tag, n))
		}
	}
	b.requests = append(b.requests, awkwardWrites(tag)...)
	if err := b.send(); err != nil {
		return err
	}
	if err := w.notePortraits(name); err != nil {
		return err
	}
	const least = 400
	return w.check(name, len(w.noted) > least, fmt.Sprintf("%d keys", len(w.noted)), fmt.Sprintf("over %d keys", least))
}

func (w *World) notePortraits(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	w.noted, err = w.portraits(m)
	return err
}

// batch collects requests of sequences for one pipeline.
type batch struct {
	w        *World
	m        *member
	requests [][]string
	err      error
}

// add adds a request. If it depends on the reply to another one, the earlier ones are sent first.
func (b *batch) add(request, keys string) {
	if strings.Contains(request, `"<`) {
		b.err = b.send()
	}
	b.words(request, keys)
}

// words adds a request after looking up the reply that it depends on, if any.
func (b *batch) words(request, keys string) {
	if b.err != nil {
		return
	}
	args, err := sequenceWords(request)
	if err != nil {
		b.err = err
		return
	}
	for i, arg := range args {
		args[i] = sequenceKey.ReplaceAllString(arg, keys+"${1}")
		question, isOne := strings.CutPrefix(args[i], "<")
		if !isOne {
			continue
		}
		reply, err := b.w.client("first").do(b.m, strings.Fields(strings.TrimSuffix(question, ">"))...)
		if err != nil {
			b.err = err
			return
		}
		args[i] = reply.Text
	}
	b.requests = append(b.requests, args)
}

// send sends the requests, none of which may fail.
func (b *batch) send() error {
	if b.err != nil || len(b.requests) == 0 {
		return b.err
	}
	replies, err := b.w.client("first").pipeline(b.m, b.requests...)
	for i := 0; i < len(replies) && err == nil; i++ {
		err = b.w.checkAccepted(b.m, b.requests[i], replies[i])
	}
	b.requests = nil
	return err
}

// portrait is what commands read of a key.
type portrait struct {
	text  string
	times []int64 // when the key expires, and then each field of a hash
	// a stream has pending entries that were deleted; XCLAIM, which servers write to the file, does not create these
	dangling bool
}

// functionsKey stands for the functions among the portraits, which no key of a cluster's scenario is named like.
const functionsKey = " functions"

// portraits reads all keys of a node, and its functions.
func (w *World) portraits(m *member) (map[string]portrait, error) {
	names, err := w.commandsOf(m)
	if err != nil {
		return nil, err
	}
	held, err := w.held([]*member{m})
	if err != nil {
		return nil, err
	}
	all, err := w.portraitsOf(m, held[m], names["hpexpiretime"])
	if err != nil {
		return nil, err
	}
	libraries, err := w.ask(m, "FUNCTION", "LIST", "WITHCODE")
	var texts []string
	for _, library := range libraries.Items {
		texts = append(texts, sortItems(library, 0).String())
	}
	slices.Sort(texts)
	all[functionsKey] = portrait{text: strings.Join(texts, ", ")}
	return all, err
}

// typeReads lists the requests that read a whole value of each type.
var typeReads = map[string][][]string{
	"string": {{"GET"}, {"STRLEN"}},
	"list":   {{"LRANGE", "0", "-1"}, {"LLEN"}, {"LINDEX", "-1"}},
	"set":    {{"SMEMBERS"}, {"SCARD"}},
	"hash":   {{"HGETALL"}, {"HLEN"}},
	"zset":   {{"ZRANGE", "0", "-1", "WITHSCORES"}, {"ZCARD"}, {"ZREVRANGE", "0", "-1"}},
	"stream": {{"XINFO STREAM", "FULL", "COUNT", "0"}, {"XLEN"}},
}

// readsOf returns the requests for a key.
func readsOf(kind, key string) (all [][]string) {
	for _, read := range typeReads[kind] {
		all = append(all, slices.Concat(strings.Fields(read[0]), []string{key}, read[1:]))
	}
	if all == nil && kindNamed(kind) != nil {
		all = [][]string{kindNamed(kind).read(key)}
	}
	return all
}

// elementReads returns the requests that look for each element by its name.
func elementReads(kind, key string, first wireValue, fieldsExpire bool) [][]string {
	var elements []string
	for i, item := range first.Items {
		if kind == "set" || i%2 == 0 {
			elements = append(elements, item.Text)
		}
	}
	if len(elements) == 0 {
		return nil
	}
	slices.Sort(elements)
	switch kind {
	case "set":
		return [][]string{append([]string{"SMISMEMBER", key}, elements...)}
	case "zset":
		return [][]string{append([]string{"ZMSCORE", key}, elements...)}
	case "hash":
		all := [][]string{append([]string{"HMGET", key}, elements...)}
		if fieldsExpire {
			all = append(all, append([]string{"HPEXPIRETIME", key, "FIELDS", itoa(len(elements))}, elements...))
		}
		return all
	}
	return nil
}

// portraitsOf reads the keys in three pipelines: types, values, and elements by their names.
func (w *World) portraitsOf(m *member, keys []string, fieldsExpire bool) (map[string]portrait, error) {
	c := w.client("portraits")
	requests := [][]string{{"READONLY"}}
	for _, key := range keys {
		requests = append(requests, []string{"TYPE", key}, []string{"PEXPIRETIME", key})
	}
	heads, err := c.pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	heads = heads[1:]
	requests = [][]string{{"READONLY"}}
	for i, key := range keys {
		requests = append(requests, readsOf(heads[2*i].Text, key)...)
	}
	values, err := c.pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	all, byName := map[string]portrait{}, [][]string{{"READONLY"}}
	values = values[1:]
	for i, key := range keys {
		kind := heads[2*i].Text
		at, _ := heads[2*i+1].Int()
		n := len(readsOf(kind, key))
		text := kind
		for _, value := range values[:n] {
			text += " " + withoutOrder(kind, value).String()
		}
		if n > 0 {
			byName = append(byName, elementReads(kind, key, values[0], fieldsExpire)...)
		}
		all[key], values = portrait{text, []int64{at}, kind == "stream" && isDangling(values[0])}, values[n:]
	}
	found, err := c.pipeline(m, byName...)
	if err != nil {
		return nil, err
	}
	for i, value := range found {
		if i == 0 {
			continue
		}
		p := all[byName[i][1]]
		if byName[i][0] == "HPEXPIRETIME" {
			for _, item := range value.Items {
				at, _ := item.Int()
				p.times = append(p.times, at)
			}
		} else {
			p.text += " " + value.String()
		}
		all[byName[i][1]] = p
	}
	return all, nil
}

// isDangling reports whether a stream has pending entries that were deleted, by the reply to XINFO STREAM FULL.
func isDangling(stream wireValue) bool {
	entries, _ := stream.Get("entries")
	groups, _ := stream.Get("groups")
	exists := map[string]bool{}
	for _, entry := range entries.Items {
		exists[entry.Items[0].Text] = true
	}
	for _, group := range groups.Items {
		pending, _ := group.Get("pending")
		if slices.ContainsFunc(pending.Items, func(p wireValue) bool { return !exists[p.Items[0].Text] }) {
			return true
		}
	}
	return false
}

// idempotent is in the portrait of a stream with settings that Valkey's atomic migration does not know (XCFGSET).
const idempotent = `bulk "idmp-maxsize", integer 10,`

// deleteUnwritable also deletes vector sets, on which Redis 8.8 fails.
func (w *World) deleteUnwritable(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	request := []string{"DEL"}
	for key, p := range w.noted {
		if p.dangling || strings.HasPrefix(p.text, "vectorset") || strings.Contains(p.text, idempotent) {
			request = append(request, key)
			delete(w.noted, key)
		}
	}
	reply, err := w.client("first").do(m, request...)
	if err != nil {
		return err
	}
	return w.checkEqual(name, reply.Text, itoa(len(request)-1))
}

// withoutOrder returns the reply without what may differ between two nodes with the same data.
func withoutOrder(kind string, v wireValue) wireValue {
	switch kind {
	case "set":
		return sortItems(v, 1)
	case "hash":
		return sortItems(v, 2)
	case "stream":
		return withoutTimes(v)
	}
	return v
}

// sortItems sorts groups of items by their text. With 0 it sorts the items of a map and of all values in it.
func sortItems(v wireValue, group int) wireValue {
	if v.Kind != wire.Array || len(v.Items) == 0 {
		return v
	}
	if group == 0 {
		var items []wireValue
		for _, item := range v.Items {
			items = append(items, sortItems(item, 0))
		}
		slices.SortFunc(items, func(a, b wireValue) int { return strings.Compare(a.String(), b.String()) })
		v.Items = items
		return v
	}
	groups := slices.Collect(slices.Chunk(v.Items, group))
	slices.SortFunc(groups, func(a, b []wireValue) int { return strings.Compare(a[0].Text, b[0].Text) })
	v.Items = slices.Concat(groups...)
	return v
}

// ownFields lists what XINFO STREAM tells that depends on how and when the node got the stream.
var ownFields = []string{"radix-tree-keys", "radix-tree-nodes", "seen-time", "active-time",
	"iids-added", "iids-duplicates"}

func withoutTimes(v wireValue) wireValue {
	var items []wireValue
	for i := 0; i < len(v.Items); i++ {
		if v.Items[i].Kind == wire.Bulk && slices.Contains(ownFields, v.Items[i].Text) {
			i++
			continue
		}
		items = append(items, withoutTimes(v.Items[i]))
	}
	v.Items = items
	return v
}

// isAsItWas compares a node's keys and functions with those that were noted.
func (w *World) isAsItWas(name string) error {
	got, err := w.portraitsFor(name)
	if err != nil {
		return err
	}
	return w.checkPortraits(name, got, w.noted, 0)
}

// keysAreAsTheyWere compares the keys alone. Times may differ by slack milliseconds.
func (w *World) keysAreAsTheyWere(name string, slack int64) error {
	got, err := w.portraitsFor(name)
	if err != nil {
		return err
	}
	got[functionsKey] = w.noted[functionsKey]
	return w.checkPortraits(name, got, w.noted, slack)
}

// portraitsFor reads a node to compare it with what was noted.
func (w *World) portraitsFor(name string) (map[string]portrait, error) {
	m, err := w.node(name)
	if err != nil {
		return nil, err
	}
	if w.noted == nil {
		return nil, nonsense("nothing was noted")
	}
	return w.portraits(m)
}

// readCounts matches what XINFO STREAM tells of how many entries a group has read. Servers need not tell replicas.
var readCounts = regexp.MustCompile(`bulk "(entries-read|lag)", (integer -?\d+|null bulk)`)

// hasTheSameWrites compares a node that has run the same writes, such as a replica, with what was noted.
func (w *World) hasTheSameWrites(name string) error {
	got, err := w.portraitsFor(name)
	if err != nil {
		return err
	}
	return w.checkPortraits(name, withoutCounts(got), withoutCounts(w.noted), 0)
}

func withoutCounts(all map[string]portrait) map[string]portrait {
	found := map[string]portrait{}
	for key, p := range all {
		if strings.HasPrefix(p.text, "stream") {
			p.text = readCounts.ReplaceAllString(p.text, "")
		}
		found[key] = p
	}
	return found
}

func (w *World) checkPortraits(name string, got, want map[string]portrait, slack int64) error {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		g, x := got[key], want[key]
		found, wanted := fromDifference(g.text, x.text)
		if err := w.check(name, g.text == x.text, cut(fmt.Sprintf("key %q: %s", key, found)),
			cut(fmt.Sprintf("key %q: %s", key, wanted))); err != nil {
			return err
		}
		same := slices.EqualFunc(g.times, x.times, func(a, b int64) bool { return max(a-b, b-a) <= slack })
		if err := w.check(name, same, fmt.Sprintf("key %q expires at %d", key, g.times),
			fmt.Sprintf("key %q expires at %d", key, x.times)); err != nil {
			return err
		}
	}
	return w.checkEqual(name, fmt.Sprintf("%d keys", len(got)), fmt.Sprintf("%d keys", len(want)))
}

// fromDifference returns the parts of two texts around the first difference.
func fromDifference(a, b string) (string, string) {
	if a == b {
		return "", ""
	}
	at := 0
	for at < len(a) && at < len(b) && a[at] == b[at] {
		at++
	}
	const before = 40
	from := max(0, at-before)
	return a[from:], b[from:]
}

// replaceEach replaces each key by a copy of itself.
func (w *World) replaceEach(name, by string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	held, err := w.held([]*member{m})
	if err != nil {
		return err
	}
	b := &batch{w: w, m: m}
	if by == "copy" {
		for _, key := range held[m] {
			if !strings.HasPrefix(w.noted[key].text, "vectorset") { // Redis cannot copy these
				copied := key + ":copy"
				b.requests = append(b.requests, []string{"COPY", key, copied}, []string{"RENAME", copied, key})
			}
		}
		return b.send()
	}
	var reads [][]string
	for _, key := range held[m] {
		reads = append(reads, []string{"DUMP", key}, []string{"PEXPIRETIME", key})
	}
	replies, err := w.client("first").pipeline(m, reads...)
	if err != nil {
		return err
	}
	for i, key := range held[m] {
		at, _ := replies[2*i+1].Int()
		b.requests = append(b.requests,
			[]string{"RESTORE", key, fmt.Sprint(max(0, at)), replies[2*i].Text, "REPLACE", "ABSTTL"})
	}
	return b.send()
}
