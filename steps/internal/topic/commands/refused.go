package commands

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps that check that requests which are refused, or whose condition is not met, change nothing.

func (t *topic) refusedWriteStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`no write command on node `+step.Node+` changes anything if a condition is not met`,
			t.unmetChangesNothing),
		step.Define(`no write command on node `+step.Node+` changes anything if a key has another type, except:`,
			except(t.wrongTypeChangesNothing)),
		step.Define(`no write command on node `+step.Node+` changes anything if a key has another type`,
			released(t.wrongTypeChangesNothing, "V...")).Deprecated(),
	}
}

//go:embed refused.txt
var refusedText string

// changeDetector detects any effect of a request: on values, expiries, keyspace events, invalidations and the dirty
// counter.
type changeDetector struct {
	t *topic
	m *cluster.Member
	pushListener
	changes dirtyObserver
}

func (t *topic) newChangeDetector(m *cluster.Member) (*changeDetector, error) {
	q := &changeDetector{t: t, m: m, pushListener: pushListener{t: t}, changes: dirtyObserver{t: t}}
	return q, q.start(m, []string{"CLIENT", "TRACKING", "ON", "BCAST"}, []string{"PSUBSCRIBE", keyspacePrefix + "*"})
}

// expectNoChange sends requests, and checks that they have no effect.
func (q *changeDetector) expectNoChange(keys []string, requests [][]string) error {
	before, err := q.t.dumpKeys(q.m, keys)
	if err != nil {
		return err
	}
	if _, err := q.pushes(q.m); err != nil { // of earlier requests
		return err
	}
	if err := q.changes.watch(q.m, nil); err != nil {
		return err
	}
	if _, err := q.t.Client("first").Pipeline(q.m, requests...); err != nil {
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
	after, err := q.t.dumpKeys(q.m, keys)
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
		return q.t.Check(q.m.Name, found == "", "after "+show.Command(requests[0])+found, "no change")
	}
	var texts []string
	for _, request := range requests { // resend them one by one to find the culprit
		if err := q.expectNoChange(keys, [][]string{request}); err != nil {
			return err
		}
		texts = append(texts, show.Command(request))
	}
	return q.t.Check(q.m.Name, false, "after one of "+strings.Join(texts, ", ")+found, "no change")
}

// unmetChangesNothing sends the requests of refused.txt.
func (t *topic) unmetChangesNothing(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	known, err := t.CommandsOf(m)
	if err != nil {
		return err
	}
	tag, err := t.TagOn(m)
	if err != nil {
		return err
	}
	q, err := t.newChangeDetector(m)
	if err != nil {
		return err
	}
	for n, s := range sequencesIn(refusedText) {
		if slices.ContainsFunc(s.commands, func(name string) bool { return !known[name] }) {
			continue
		}
		prefix := fmt.Sprintf("{%s}%d:", tag, n)
		b, refused := &batch{t: t, m: m}, &batch{t: t, m: m}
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

// wrongTypeChangesNothing runs each request of writes.txt with a key of another type in place of each of its keys.
// A first run on copies of the keys shows which of these requests are refused.
func (t *topic) wrongTypeChangesNothing(name string, exempt exemptions) error {
	var q *changeDetector
	return t.eachSequence(name, func(m *cluster.Member, prefix string, requests []string) (err error) {
		if q == nil {
			if q, err = t.newChangeDetector(m); err != nil {
				return err
			}
		}
		for _, request := range requests {
			if !exempt.cover(request) {
				if err := t.withWrongTypes(q, request, prefix); err != nil {
					return err
				}
			}
			if _, err := t.sendOfSequence(m, request, prefix); err != nil {
				return err
			}
		}
		return nil
	})
}

// withWrongTypes tries one request with all types of keys. Each try has its own key prefix.
func (t *topic) withWrongTypes(q *changeDetector, request, prefix string) error {
	var tries, sent [][]string
	var keys []string
	b := &batch{t: t, m: q.m}
	for i := 1; i <= 3; i++ {
		if !strings.Contains(request, "$"+strconv.Itoa(i)) {
			continue
		}
		for n, create := range createByType {
			if create[0] == "ZADD" && strings.HasPrefix(request, "SORT ") {
				continue // SORT converts the encoding, which changes the dump
			}
			own := fmt.Sprintf("%stry:%d:%d:", prefix, i, n)
			for k := 1; k <= 3; k++ {
				key := own + strconv.Itoa(k)
				keys = append(keys, key)
				sent = append(sent, []string{"COPY", prefix + strconv.Itoa(k), key, "REPLACE"})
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
	if _, err := t.Client("first").Pipeline(q.m, sent...); err != nil {
		return err
	}
	replies, err := t.Client("first").Pipeline(q.m, tries...)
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
		if _, err := t.Client("first").Pipeline(q.m, sent...); err != nil { // as before the first try
			return err
		}
		if err := q.expectNoChange(keys, refused); err != nil {
			return err
		}
	}
	_, err = t.Client("first").Do(q.m, append([]string{"DEL"}, keys...)...)
	return err
}
