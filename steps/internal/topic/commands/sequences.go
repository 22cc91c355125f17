package commands

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file reads and sends the sequences of requests in the *.txt files. writes.txt describes their format.

//go:embed writes.txt
var writesText string

// writeSequence is a list of requests that belong together, and the commands that they test.
type writeSequence struct {
	commands []string
	requests []string
}

// writeSequences returns the sequences of writes.txt.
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

// knownSequences returns the sequences whose commands all these nodes know.
func (t *topic) knownSequences(members ...*cluster.Member) (known []writeSequence, err error) {
	knownBy := map[string]int{} // number of nodes by command
	for _, m := range members {
		names, err := t.CommandsOf(m)
		if err != nil {
			return nil, err
		}
		for name := range names {
			knownBy[name]++
		}
	}
	count := 0
	for _, s := range writeSequences() {
		if !slices.ContainsFunc(s.commands, func(name string) bool { return knownBy[name] < len(members) }) {
			known, count = append(known, s), count+len(s.commands)
		}
	}
	const least = 90 // Redis 6.2 has more
	return known, t.Check(members[0].Name, count >= least, fmt.Sprintf("%d known write commands", count),
		fmt.Sprintf("%d", least))
}

// eachSequence calls do with each sequence that the node supports, and a prefix for its keys. It skips those for
// functions.
func (t *topic) eachSequence(name string, do func(m *cluster.Member, keys string, requests []string) error) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	known, err := t.knownSequences(m)
	if err != nil {
		return err
	}
	tag, err := t.TagOn(m)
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

var sequenceKey = regexp.MustCompile(`\$([1-3])`)

// sendOfSequence sends one request of a sequence. keys is the prefix of its keys. The reply must not be an error.
func (t *topic) sendOfSequence(m *cluster.Member, request, keys string) (reply wire.Value, err error) {
	args, err := sequenceWords(request)
	if err != nil {
		return reply, err
	}
	for i, arg := range args {
		args[i] = sequenceKey.ReplaceAllString(arg, keys+"${1}")
		if question, isOne := strings.CutPrefix(args[i], "<"); isOne {
			reply, err := t.Client("first").Do(m, strings.Fields(strings.TrimSuffix(question, ">"))...)
			if err != nil {
				return reply, err
			}
			args[i] = reply.Text
		}
	}
	if reply, err = t.Client("first").Do(m, args...); err != nil {
		return reply, err
	}
	return reply, t.CheckAccepted(m, args, reply)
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
			return nil, verdict.InvalidStep("%s has an unclosed quote", request)
		}
		word, err := strconv.Unquote(quoted)
		if err != nil {
			return nil, verdict.InvalidStep("%s: %v", request, err)
		}
		all, rest = append(all, word), rest[len(quoted):]
	}
	return all, nil
}

// batch collects requests of sequences for one pipeline.
type batch struct {
	t        *topic
	m        *cluster.Member
	requests [][]string
	err      error
}

// add adds a request. If it depends on the reply to another one, the earlier ones are sent first.
func (b *batch) add(request, keys string) {
	if strings.Contains(request, `"<`) {
		b.err = b.send()
	}
	b.addResolved(request, keys)
}

// addResolved adds a request, and replaces an argument such as "<DUMP $1>" by the reply to that command.
func (b *batch) addResolved(request, keys string) {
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
		reply, err := b.t.Client("first").Do(b.m, strings.Fields(strings.TrimSuffix(question, ">"))...)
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
	replies, err := b.t.Client("first").Pipeline(b.m, b.requests...)
	for i := 0; i < len(replies) && err == nil; i++ {
		err = b.t.CheckAccepted(b.m, b.requests[i], replies[i])
	}
	b.requests = nil
	return err
}
