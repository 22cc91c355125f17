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
		{`node ` + one + ` has the results of every write command, and awkward values of every type`, w.fillForPortraits},
		{`each key on node ` + one + ` is replaced by its (copy|restored dump)`, w.replaceEach},
		{`every key and function on node ` + one + ` is noted`, w.notePortraits},
		{`node ` + one + ` loses the keys that an append-only file of commands cannot keep`, w.deleteUnwritable},
	}
}

func (w *World) keyStateStatements() []sentence {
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
