package commands

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that compare everything that commands read of each key before and after an event, such as a restart.

func (t *topic) keyStateActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` has the results of every write command, and edge cases of every type`,
			t.writeAllValues).
			Formerly(`node ` + step.Node + ` has the results of every write command, and awkward values of every type`),
		step.Define(`each key on node `+step.Node+` is replaced by its (copy|restored dump)`, t.replaceEach),
		step.Define(`every key and function on node `+step.Node+` is noted`, t.noteKeyStates),
		step.Define(`node `+step.Node+` loses the keys that an append-only file of commands cannot keep`,
			t.deleteKeysLostInAOF),
	}
}

func (t *topic) keyStateStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every key and function on node `+step.Node+` is as it was`,
			t.keysAndFunctionsUnchanged),
		step.Define(`every key and function on node `+step.Node+` is as the same writes leave it`,
			t.matchesNotedWrites),
		step.Define(`every key on node `+step.Node+` is as it was`,
			func(name string) error { return t.keysUnchanged(name, 0) }),
		step.Define(`every key on node `+step.Node+` is as it was, but may expire a second later`,
			func(name string) error { return t.keysUnchanged(name, sample.ExpirySlack) }),
	}
}

//go:embed values.txt
var valuesText string

// edgeStrings returns strings that look like numbers, or whose length is at the limit of an encoding.
func edgeStrings() []string {
	texts := slices.Concat(sample.EdgeNumbers, []string{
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
		items := [][]string{{text}, {text}, {text, text}, {strconv.Itoa(n), text}, {text, text}}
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
				all = append(all, []string{"PEXPIREAT", key[1], strconv.Itoa(4102444800000 + n)})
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
func (t *topic) writeAllValues(name string) error {
	m, tag, err := t.NodeWithTag(name)
	if err != nil {
		return err
	}
	known, err := t.knownSequences(m)
	if err != nil {
		return err
	}
	names, err := t.CommandsOf(m)
	if err != nil {
		return err
	}
	for _, s := range sequencesIn(valuesText) {
		if !slices.ContainsFunc(s.commands, func(name string) bool { return !names[name] }) {
			known = append(known, s)
		}
	}
	b := &batch{t: t, m: m}
	for n, s := range known {
		for _, request := range s.requests {
			b.add(request, fmt.Sprintf("{%s}%d:", tag, n))
		}
	}
	b.requests = append(b.requests, edgeWrites(tag)...)
	if err := b.send(); err != nil {
		return err
	}
	if err := t.noteKeyStates(name); err != nil {
		return err
	}
	const least = 400
	return t.Check(name, len(t.notedKeys) > least, fmt.Sprintf("%d keys", len(t.notedKeys)),
		fmt.Sprintf("over %d keys", least))
}

func (t *topic) noteKeyStates(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	t.notedKeys, err = t.keyStates(m)
	return err
}

// idempotent appears in the state of a stream with XCFGSET settings, which Valkey's atomic migration does not know.
const idempotent = `bulk "idmp-maxsize", integer 10,`

// deleteKeysLostInAOF deletes the keys that commands cannot recreate, and vector sets, on which Redis 8.8 fails.
func (t *topic) deleteKeysLostInAOF(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	request := []string{"DEL"}
	for key, p := range t.notedKeys {
		if p.dangling || strings.HasPrefix(p.text, "vectorset") || strings.Contains(p.text, idempotent) {
			request = append(request, key)
			delete(t.notedKeys, key)
		}
	}
	reply, err := t.Client("first").Do(m, request...)
	if err != nil {
		return err
	}
	return t.CheckEqual(name, reply.Text, strconv.Itoa(len(request)-1))
}

// keysAndFunctionsUnchanged compares a node's keys and functions with the saved state.
func (t *topic) keysAndFunctionsUnchanged(name string) error {
	got, err := t.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	return t.checkKeyStates(name, got, t.notedKeys, 0)
}

// keysUnchanged compares only the keys. Expiry times may differ by slack milliseconds.
func (t *topic) keysUnchanged(name string, slack int64) error {
	got, err := t.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	got[functionsKey] = t.notedKeys[functionsKey]
	return t.checkKeyStates(name, got, t.notedKeys, slack)
}

// keyStatesToCompare reads a node's keys. It fails if no state was saved before.
func (t *topic) keyStatesToCompare(name string) (map[string]keyState, error) {
	m, err := t.Node(name)
	if err != nil {
		return nil, err
	}
	if t.notedKeys == nil {
		return nil, verdict.InvalidStep("no step has noted the keys")
	}
	return t.keyStates(m)
}

// readCounts matches the read counters of a group in XINFO STREAM, which servers need not replicate.
var readCounts = regexp.MustCompile(`bulk "(entries-read|lag)", (integer -?\d+|null bulk)`)

// matchesNotedWrites compares the saved state with a node that ran the same writes, such as a replica.
func (t *topic) matchesNotedWrites(name string) error {
	got, err := t.keyStatesToCompare(name)
	if err != nil {
		return err
	}
	return t.checkKeyStates(name, withoutCounts(got), withoutCounts(t.notedKeys), 0)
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
func (t *topic) replaceEach(name, by string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	held, err := t.KeysHeld([]*cluster.Member{m})
	if err != nil {
		return err
	}
	b := &batch{t: t, m: m}
	if by == "copy" {
		for _, key := range held[m] {
			if !strings.HasPrefix(t.notedKeys[key].text, "vectorset") { // Redis cannot copy these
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
	replies, err := t.Client("first").Pipeline(m, reads...)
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
