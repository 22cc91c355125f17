package steps

import (
	_ "embed" // for data_values.txt
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Steps that compare everything that commands read of each key before and after an event, such as a restart.

func (w *World) keyStateActions() []sentence {
	return []sentence{
		{`node ` + one + ` has the results of every write command, and awkward values of every type`, w.writeAllValues},
		{`each key on node ` + one + ` is replaced by its (copy|restored dump)`, w.replaceEach},
		{`every key and function on node ` + one + ` is noted`, w.noteKeyStates},
		{`node ` + one + ` loses the keys that an append-only file of commands cannot keep`, w.deleteKeysLostInAOF},
	}
}

func (w *World) keyStateStatements() []sentence {
	return []sentence{
		{`every key and function on node ` + one + ` is as it was`,
			w.keysAndFunctionsUnchanged},
		{`every key and function on node ` + one + ` is as the same writes leave it`, w.matchesNotedWrites},
		{`every key on node ` + one + ` is as it was`,
			func(name string) error { return w.keysUnchanged(name, 0) }},
		{`every key on node ` + one + ` is as it was, but may expire a second later`,
			func(name string) error { return w.keysUnchanged(name, expirySlack) }},
	}
}

//go:embed data_values.txt
var valuesText string

// edgeStrings returns strings that look like numbers, or whose length is at the limit of an encoding.
func edgeStrings() []string {
	texts := slices.Concat(edgeNumbers, []string{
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

// edgeWrites creates one key of each type for each text, and one of each type with all texts.
func edgeWrites(tag string) (all [][]string) {
	var together [5][]string
	for n, text := range edgeStrings() {
		items := [][]string{{text}, {text}, {text, text}, {itoa(n), text}, {text, text}}
		all = append(all, []string{"SET", fmt.Sprintf("{%s}SET:%d", tag, n), text})
		for i, command := range []string{"RPUSH", "SADD", "HSET", "ZADD", "XADD"} {
			together[i] = append(together[i], items[i]...)
			key := []string{command, fmt.Sprintf("{%s}%s:%d", tag, command, n)}
			if command == "XADD" {
				key = append(key, "1-1")
			}
			if len(text) < 100 { // long texts go only into the combined keys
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

// writeAllValues sends every write command, writes edge cases of every type, and saves the state of all keys.
func (w *World) writeAllValues(name string) error {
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
	b.requests = append(b.requests, edgeWrites(tag)...)
	if err := b.send(); err != nil {
		return err
	}
	if err := w.noteKeyStates(name); err != nil {
		return err
	}
	const least = 400
	return w.check(name, len(w.notedKeys) > least, fmt.Sprintf("%d keys", len(w.notedKeys)),
		fmt.Sprintf("over %d keys", least))
}

func (w *World) noteKeyStates(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	w.notedKeys, err = w.keyStates(m)
	return err
}

// idempotent appears in the state of a stream with XCFGSET settings, which Valkey's atomic migration does not know.
const idempotent = `bulk "idmp-maxsize", integer 10,`

// deleteKeysLostInAOF deletes the keys that commands cannot recreate, and vector sets, on which Redis 8.8 fails.
func (w *World) deleteKeysLostInAOF(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	request := []string{"DEL"}
	for key, p := range w.notedKeys {
		if p.dangling || strings.HasPrefix(p.text, "vectorset") || strings.Contains(p.text, idempotent) {
			request = append(request, key)
			delete(w.notedKeys, key)
		}
	}
	reply, err := w.client("first").do(m, request...)
	if err != nil {
		return err
	}
	return w.checkEqual(name, reply.Text, itoa(len(request)-1))
}

// keysAndFunctionsUnchanged compares a node's keys and functions with the saved state.
func (w *World) keysAndFunctionsUnchanged(name string) error {
	got, err := w.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	return w.checkKeyStates(name, got, w.notedKeys, 0)
}

// keysUnchanged compares only the keys. Expiry times may differ by slack milliseconds.
func (w *World) keysUnchanged(name string, slack int64) error {
	got, err := w.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	got[functionsKey] = w.notedKeys[functionsKey]
	return w.checkKeyStates(name, got, w.notedKeys, slack)
}

// keyStatesToCompare reads a node's keys. It fails if no state was saved before.
func (w *World) keyStatesToCompare(name string) (map[string]keyState, error) {
	m, err := w.node(name)
	if err != nil {
		return nil, err
	}
	if w.notedKeys == nil {
		return nil, invalidStep("no step has noted the keys")
	}
	return w.keyStates(m)
}

// readCounts matches the read counters of a group in XINFO STREAM, which servers need not replicate.
var readCounts = regexp.MustCompile(`bulk "(entries-read|lag)", (integer -?\d+|null bulk)`)

// matchesNotedWrites compares the saved state with a node that ran the same writes, such as a replica.
func (w *World) matchesNotedWrites(name string) error {
	got, err := w.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	return w.checkKeyStates(name, withoutCounts(got), withoutCounts(w.notedKeys), 0)
}

func withoutCounts(all map[string]keyState) map[string]keyState {
	found := map[string]keyState{}
	for key, p := range all {
		if strings.HasPrefix(p.text, "stream") {
			p.text = readCounts.ReplaceAllString(p.text, "")
		}
		found[key] = p
	}
	return found
}

// replaceEach replaces each key by a copy of itself.
func (w *World) replaceEach(name, by string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	held, err := w.keysHeld([]*member{m})
	if err != nil {
		return err
	}
	b := &batch{w: w, m: m}
	if by == "copy" {
		for _, key := range held[m] {
			if !strings.HasPrefix(w.notedKeys[key].text, "vectorset") { // Redis cannot copy these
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
