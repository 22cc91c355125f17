package steps

import (
	_ "embed" // for data_writes.txt
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) everyWriteActions() []sentence {
	return []sentence{
		{`every write command that nodes ` + one + ` and ` + one + ` know goes to node ` + one, w.sendEveryWrite},
	}
}

func (w *World) everyWriteStatements() []sentence {
	return []sentence{
		{`the fields of hashes expire on nodes ` + one + ` and ` + one + ` at the same times`, w.fieldsExpireAlike},
	}
}

//go:embed data_writes.txt
var writesText string

// writeSequence is a list of requests that belong together, and the commands that they test.
type writeSequence struct {
	commands []string
	requests []string
}

// writeSequences returns those of data_writes.txt, which describes its format.
func writeSequences() []writeSequence { return sequencesIn(writesText) }

func sequencesIn(text string) (all []writeSequence) {
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\n")
		switch {
		case strings.HasPrefix(line, "#") || line == "":
		case strings.HasPrefix(line, " "):
			last := &all[len(all)-1]
			last.requests = append(last.requests, strings.TrimSpace(line))
		default:
			all = append(all, writeSequence{commands: strings.Fields(line)})
		}
	}
	return all
}

// commandsOf returns the names of a node's commands and subcommands.
func (w *World) commandsOf(m *member) (map[string]bool, error) {
	reply, err := w.ask(m, "COMMAND")
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	var add func(rows []wireValue)
	add = func(rows []wireValue) {
		for _, row := range rows {
			if len(row.Items) == 0 {
				continue
			}
			names[strings.ToLower(row.Items[0].Text)] = true
			if len(row.Items) > 9 {
				add(row.Items[9].Items)
			}
		}
	}
	add(reply.Items)
	return names, nil
}

// knownSequences returns the sequences whose commands all these nodes know.
func (w *World) knownSequences(members ...*member) (known []writeSequence, err error) {
	knownBy := map[string]int{} // number of nodes by command
	for _, m := range members {
		names, err := w.commandsOf(m)
		if err != nil {
			return nil, err
		}
		for name := range names {
			knownBy[name]++
		}
	}
	told := 0
	for _, s := range writeSequences() {
		if !slices.ContainsFunc(s.commands, func(name string) bool { return knownBy[name] < len(members) }) {
			known, told = append(known, s), told+len(s.commands)
		}
	}
	const least = 90 // Redis 6.2 has more
	return known, w.check(members[0].name, told >= least, fmt.Sprintf("%d known write commands", told),
		fmt.Sprintf("%d", least))
}

// tagOn returns a hash tag of a slot that the node owns.
func (w *World) tagOn(m *member) (string, error) {
	v, err := w.view(m)
	if err != nil {
		return "", err
	}
	line, _ := v.line(m.name)
	if len(line.Slots) == 0 {
		return "", nonsense("node %s has no slots", m.name)
	}
	return keyOfSlot(line.Slots[0].From), nil
}

// nodeWithTag returns a node, and a hash tag of a slot that it owns.
func (w *World) nodeWithTag(name string) (*member, string, error) {
	m, err := w.node(name)
	if err != nil {
		return nil, "", err
	}
	tag, err := w.tagOn(m)
	return m, tag, err
}

// eachSequence calls do with the requests of each sequence about keys that a node knows, and a prefix for the keys.
func (w *World) eachSequence(name string, do func(m *member, keys string, requests []string) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	known, err := w.knownSequences(m)
	if err != nil {
		return err
	}
	tag, err := w.tagOn(m)
	if err != nil {
		return err
	}
	for n, s := range known {
		if strings.HasPrefix(s.commands[0], "function|") {
			continue
		}
		if err := do(m, fmt.Sprintf("{%s}%d:", tag, n), s.requests); err != nil {
			return err
		}
	}
	return nil
}

// sendEveryWrite sends the sequences whose commands both nodes know: once to keys without an expiry, and once to keys
// with one, since some commands keep it and others remove it. No request may fail.
func (w *World) sendEveryWrite(first, second, to string) error {
	members, err := w.nodes(first + ", " + second + ", " + to)
	if err != nil {
		return err
	}
	known, err := w.knownSequences(members[:2]...)
	if err != nil {
		return err
	}
	tag, err := w.tagOn(members[2])
	if err != nil {
		return err
	}
	for n, s := range known {
		for _, expiring := range []bool{false, true} {
			keys := fmt.Sprintf("{%s}%d:", tag, n)
			if expiring {
				keys += "expiring:"
			}
			for _, request := range s.requests {
				if err := w.expireAll(members[2], keys, expiring); err != nil {
					return err
				}
				if _, err := w.sendOfSequence(members[2], request, keys); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// expireAll gives the keys of a sequence an expiry if they have none.
func (w *World) expireAll(m *member, keys string, expiring bool) error {
	for i := 1; i <= 3 && expiring; i++ {
		if _, err := w.client("first").do(m, "EXPIRE", keys+itoa(i), "5000", "NX"); err != nil {
			return err
		}
	}
	return nil
}

var sequenceKey = regexp.MustCompile(`\$([1-3])`)

// sendOfSequence sends one request of a sequence. keys is the prefix of its keys. The reply must not be an error.
func (w *World) sendOfSequence(m *member, request, keys string) (reply wireValue, err error) {
	args, err := sequenceWords(request)
	if err != nil {
		return reply, err
	}
	for i, arg := range args {
		args[i] = sequenceKey.ReplaceAllString(arg, keys+"${1}")
		if question, isOne := strings.CutPrefix(args[i], "<"); isOne {
			reply, err := w.client("first").do(m, strings.Fields(strings.TrimSuffix(question, ">"))...)
			if err != nil {
				return reply, err
			}
			args[i] = reply.Text
		}
	}
	if reply, err = w.client("first").do(m, args...); err != nil {
		return reply, err
	}
	return reply, w.checkAccepted(m, args, reply)
}

// sequenceWords splits a request. Quoted words have the syntax of Go.
func sequenceWords(request string) (all []string, err error) {
	for rest := request; rest != ""; rest = strings.TrimLeft(rest, " ") {
		if rest[0] != '"' {
			word, after, _ := strings.Cut(rest, " ")
			all, rest = append(all, word), after
			continue
		}
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return nil, nonsense("%s has a quote that does not end", request)
		}
		word, err := strconv.Unquote(quoted)
		if err != nil {
			return nil, nonsense("%s: %v", request, err)
		}
		all, rest = append(all, word), rest[len(quoted):]
	}
	return all, nil
}

// fieldsExpireAlike compares the expiry of all hash fields, if both nodes know HPEXPIRETIME.
func (w *World) fieldsExpireAlike(first, second string) error {
	members, err := w.nodes(first + ", " + second)
	if err != nil {
		return err
	}
	for _, m := range members {
		if known, err := w.commandsOf(m); err != nil || !known["hpexpiretime"] {
			return err
		}
	}
	held, err := w.held(members[:1])
	if err != nil {
		return err
	}
	for _, key := range held[members[0]] {
		var times [2]string
		for i, m := range members {
			if times[i], err = w.fieldTimes(m, key); err != nil {
				return err
			}
		}
		found := fmt.Sprintf("key %q: %s", key, times[1])
		if err := w.check(second, times[0] == times[1], found, times[0]); err != nil {
			return err
		}
	}
	return nil
}

// fieldTimes returns the expiry of a hash's fields as text, or "" for any other key.
func (w *World) fieldTimes(m *member, key string) (string, error) {
	reader := nodeReader{w, m}
	fields, err := reader.pipeline([]string{key}, func(key string) []string { return []string{"HKEYS", key} })
	if err != nil || fields[0].Kind != wire.Array || len(fields[0].Items) == 0 {
		return "", err
	}
	names := textsOf(fields[0])
	slices.Sort(names)
	times, err := reader.pipeline([]string{key}, func(key string) []string {
		return append([]string{"HPEXPIRETIME", key, "FIELDS", itoa(len(names))}, names...)
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%q expire at %q", names, textsOf(times[0])), nil
}

// textsOf returns the elements of an array and of its nested arrays.
func textsOf(v wireValue) (all []string) {
	for _, item := range v.Items {
		if item.Kind == wire.Array {
			all = append(all, textsOf(item)...)
		} else {
			all = append(all, item.Text)
		}
	}
	return all
}
