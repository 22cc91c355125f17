package steps

import (
	_ "embed" // for data_refused.txt
	"fmt"
	"slices"
	"strings"
)

// Steps that check that requests which are refused, or whose condition is not met, change nothing.

func (w *World) refusedWriteStatements() []sentence {
	return []sentence{
		{`no write command on node ` + one + ` changes anything if a condition is not met`, w.unmetChangesNothing},
		{`no write command on node ` + one + ` changes anything if a key has another type`, w.wrongTypeChangesNothing},
	}
}

//go:embed data_refused.txt
var refusedText string

// changeDetector detects any effect of a request: on values, expiries, keyspace events, invalidations and the dirty
// counter.
type changeDetector struct {
	w *World
	m *member
	pushListener
	changes dirtyObserver
}

func (w *World) newChangeDetector(m *member) (*changeDetector, error) {
	q := &changeDetector{w: w, m: m, pushListener: pushListener{w: w}, changes: dirtyObserver{w: w}}
	return q, q.start(m, []string{"CLIENT", "TRACKING", "ON", "BCAST"}, []string{"PSUBSCRIBE", keyspacePrefix + "*"})
}

// expectNoChange sends requests, and checks that they have no effect.
func (q *changeDetector) expectNoChange(keys []string, requests [][]string) error {
	before, err := q.w.dumpKeys(q.m, keys)
	if err != nil {
		return err
	}
	if _, err := q.pushes(q.m); err != nil { // of earlier requests
		return err
	}
	if err := q.changes.watch(q.m, nil); err != nil {
		return err
	}
	if _, err := q.w.client("first").pipeline(q.m, requests...); err != nil {
		return err
	}
	now, err := q.changes.count(q.m)
	if err != nil {
		return err
	}
	pushes, err := q.pushes(q.m)
	if err != nil {
		return err
	}
	after, err := q.w.dumpKeys(q.m, keys)
	if err != nil {
		return err
	}
	found := ""
	for i, key := range keys {
		if before[i] != after[i] {
			found += fmt.Sprintf("; %s has changed", key)
		}
	}
	if len(pushes) > 0 {
		found += "; " + pushes[0].String()
	}
	if now != q.changes.before {
		found += fmt.Sprintf("; %d changes", now-q.changes.before)
	}
	if found == "" || len(requests) == 1 {
		return q.w.check(q.m.name, found == "", "after "+commandText(requests[0])+found, "no change")
	}
	var texts []string
	for _, request := range requests { // resend them one by one to find the culprit
		if err := q.expectNoChange(keys, [][]string{request}); err != nil {
			return err
		}
		texts = append(texts, commandText(request))
	}
	return q.w.check(q.m.name, false, "after one of "+strings.Join(texts, ", ")+found, "no change")
}

// unmetChangesNothing sends the requests of data_refused.txt.
func (w *World) unmetChangesNothing(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	known, err := w.commandsOf(m)
	if err != nil {
		return err
	}
	tag, err := w.tagOn(m)
	if err != nil {
		return err
	}
	q, err := w.newChangeDetector(m)
	if err != nil {
		return err
	}
	for n, s := range sequencesIn(refusedText) {
		if slices.ContainsFunc(s.commands, func(name string) bool { return !known[name] }) {
			continue
		}
		prefix := fmt.Sprintf("{%s}%d:", tag, n)
		b, refused := &batch{w: w, m: m}, &batch{w: w, m: m}
		for _, request := range s.requests {
			if last, isLast := strings.CutPrefix(request, "| "); isLast {
				if err := b.send(); err != nil {
					return err
				}
				refused.addResolved(last, prefix)
			} else {
				b.add(request, prefix)
			}
		}
		if refused.err != nil {
			return refused.err
		}
		if err := q.expectNoChange([]string{prefix + "1", prefix + "2", prefix + "3"}, refused.requests); err != nil {
			return err
		}
	}
	return nil
}

// createByType has a request that creates a key of each type.
var createByType = [][]string{
	{"SET", "", "text"}, {"RPUSH", "", "a", "b"}, {"SADD", "", "a", "b"}, {"HSET", "", "a", "1", "b", "2"},
	{"ZADD", "", "1", "a", "2", "b"}, {"XADD", "", "1-1", "a", "1"},
}

// wrongTypeChangesNothing runs each request of data_writes.txt with a key of another type in place of each of its keys.
// A first run on copies of the keys shows which of these requests are refused.
func (w *World) wrongTypeChangesNothing(name string) error {
	var q *changeDetector
	return w.eachSequence(name, func(m *member, prefix string, requests []string) (err error) {
		if q == nil {
			if q, err = w.newChangeDetector(m); err != nil {
				return err
			}
		}
		for _, request := range requests {
			if err := w.withWrongTypes(q, request, prefix); err != nil {
				return err
			}
			if _, err := w.sendOfSequence(m, request, prefix); err != nil {
				return err
			}
		}
		return nil
	})
}

// withWrongTypes tries one request with all types of keys. Each try has its own key prefix.
func (w *World) withWrongTypes(q *changeDetector, request, prefix string) error {
	isOfVectors := request[0] == 'V' // Redis invalidates the key, although it refuses the request
	if strings.HasPrefix(request, "FLUSH") || isOfVectors {
		return nil
	}
	var tries, sent [][]string
	var keys []string
	b := &batch{w: w, m: q.m}
	for i := 1; i <= 3; i++ {
		if !strings.Contains(request, "$"+itoa(i)) {
			continue
		}
		for n, create := range createByType {
			if create[0] == "ZADD" && strings.HasPrefix(request, "SORT ") {
				continue // SORT converts the encoding, which changes the dump
			}
			own := fmt.Sprintf("%stry:%d:%d:", prefix, i, n)
			for k := 1; k <= 3; k++ {
				key := own + itoa(k)
				keys = append(keys, key)
				sent = append(sent, []string{"COPY", prefix + itoa(k), key, "REPLACE"})
				if k == i {
					sent = append(sent, []string{"DEL", key}, slices.Concat([]string{create[0], key}, create[2:]),
						[]string{"EXPIRE", key, "5000"})
				}
			}
			b.addResolved(request, own)
			if b.err != nil {
				return b.err
			}
			tries = append(tries, b.requests[len(b.requests)-1])
		}
	}
	if len(tries) == 0 {
		return nil
	}
	if _, err := w.client("first").pipeline(q.m, sent...); err != nil {
		return err
	}
	replies, err := w.client("first").pipeline(q.m, tries...)
	if err != nil {
		return err
	}
	var refused [][]string
	for i, reply := range replies {
		if reply.IsError() {
			refused = append(refused, tries[i])
		}
	}
	if len(refused) > 0 {
		if _, err := w.client("first").pipeline(q.m, sent...); err != nil { // as before the first try
			return err
		}
		if err := q.expectNoChange(keys, refused); err != nil {
			return err
		}
	}
	_, err = w.client("first").do(q.m, append([]string{"DEL"}, keys...)...)
	return err
}
