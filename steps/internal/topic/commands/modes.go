package commands

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check that every write command does the same alone, in a transaction, in a script and in a function.

func (t *topic) executionModeStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every write command on node `+step.Node+
			` does the same in MULTI, a script and a function as alone, except:`,
			except(t.sameInEveryMode)),
		step.Define(`every write command on node `+step.Node+
			` does the same in MULTI, a script and a function as alone`,
			released(t.sameInEveryMode, "SPOP ...", "XADD ... IDMP ...", "FLUSH...")).Deprecated(),
	}
}

// executionModes lists how a request can be sent. The names are also the prefixes of its keys.
var executionModes = []string{"alone:", "transaction:", "script:", "function:"}

const (
	callAny = `return redis.call(unpack(ARGV))`
	// callLibrary has a function that does the same.
	callLibrary = "#!lua name=everyway\n" +
		`redis.register_function('everyway', function(keys, args) return redis.call(unpack(args)) end)`
)

// wrapInMode returns the requests that run args in a mode. The last one has the reply.
func wrapInMode(mode int, args, keys []string) [][]string {
	switch mode {
	case 1:
		return [][]string{{"MULTI"}, args, {"EXEC"}}
	case 2:
		return [][]string{slices.Concat([]string{"EVAL", callAny, strconv.Itoa(len(keys))}, keys, args)}
	case 3:
		return [][]string{slices.Concat([]string{"FCALL", "everyway", strconv.Itoa(len(keys))}, keys, args)}
	}
	return [][]string{args}
}

var (
	// blocks matches requests that Redis 7.0 refuses in scripts.
	blocks = regexp.MustCompile(`(?m)^B(L|R|Z)`)
	// clockTimes matches times in milliseconds and the stream IDs made from them, which differ between two calls.
	clockTimes = regexp.MustCompile(`\b1[789]\d{11}(-\d+)?\b`)
	nullArray  = regexp.MustCompile(`null array`) // scripts reply with the other null of RESP2
)

// sameInEveryMode runs the sequences of writes.txt in each mode on separate keys, and compares replies and keys. It
// leaves out the sequences that have an exempt request.
func (t *topic) sameInEveryMode(name string, exempt exemptions) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	names, err := t.CommandsOf(m)
	if err != nil {
		return err
	}
	loaded := false
	err = t.eachSequence(name, func(m *cluster.Member, prefix string, requests []string) error {
		if exempt.cover(requests...) {
			return nil
		}
		if !loaded {
			loaded = true
			if reply, err := t.Client("first").Do(m, "FUNCTION", "LOAD", "REPLACE", callLibrary); err != nil ||
				reply.IsError() {
				return t.CheckEqual(name, reply.String(), "a library")
			}
		}
		return t.compareModes(m, prefix, requests, names["hpexpiretime"])
	})
	if err != nil {
		return err
	}
	reply, err := t.Client("first").Do(m, "FUNCTION", "DELETE", "everyway")
	if err != nil {
		return err
	}
	return t.CheckEqual(name, reply.String(), `simple "OK"`)
}

// modeResult has the replies and keys of a sequence in one mode. "$" stands for the prefix of the keys.
type modeResult struct {
	replies []string
	keys    map[string]keyState
}

// compareModes compares the result of each mode with that of the first.
func (t *topic) compareModes(m *cluster.Member, prefix string, requests []string, fieldsExpire bool) error {
	var alone modeResult
	for mode, label := range executionModes {
		if mode >= 2 && blocks.MatchString(strings.Join(requests, "\n")) {
			return nil
		}
		got, err := t.runInMode(m, mode, prefix+label, requests, fieldsExpire)
		if err != nil {
			return err
		}
		if mode == 0 {
			alone = got
			continue
		}
		for i, request := range requests {
			if err := t.Check(m.Name, got.replies[i] == alone.replies[i],
				show.Text(got.replies[i])+" in answer to "+request+" in a "+label,
				show.Text(alone.replies[i])); err != nil {
				return err
			}
		}
		if err := t.checkKeyStates(m.Name, got.keys, alone.keys, ttlTolerance); err != nil {
			return verdict.InRow([]string{strings.Join(requests, "; "), "in a", label}, err)
		}
	}
	return nil
}

// runInMode sends the requests in as few pipelines as possible: some depend on the replies to earlier ones.
func (t *topic) runInMode(
	m *cluster.Member, mode int, prefix string, requests []string, fieldsExpire bool,
) (modeResult, error) {
	result := modeResult{keys: map[string]keyState{}}
	plain := func(text string) string {
		text = strings.ReplaceAll(text, prefix, "$")
		return nullArray.ReplaceAllString(clockTimes.ReplaceAllString(text, "TIME"), "null bulk")
	}
	keys := []string{prefix + "1", prefix + "2", prefix + "3"}
	var sent [][]string
	send := func() error {
		replies, err := t.Client("first").Pipeline(m, sent...)
		for i, reply := range replies {
			if mode == 1 && i%3 != 2 { // to MULTI, or QUEUED
				continue
			}
			if mode == 1 && len(reply.Items) == 1 {
				reply = reply.Items[0]
			}
			result.replies = append(result.replies, plain(reply.String()))
		}
		sent = nil
		return err
	}
	for _, request := range requests {
		if strings.Contains(request, `"<`) && len(sent) > 0 {
			if err := send(); err != nil {
				return result, err
			}
		}
		b := &batch{t: t, m: m}
		b.addResolved(request, prefix)
		if b.err != nil {
			return result, b.err
		}
		sent = append(sent, wrapInMode(mode, b.requests[0], keys)...)
	}
	if err := send(); err != nil {
		return result, err
	}
	states, err := t.readKeyStates(m, keys, fieldsExpire)
	for key, p := range states {
		p.text = plain(p.text)
		result.keys[plain(key)] = p
	}
	return result, err
}

// ttlTolerance is by how many milliseconds expiry times may differ between modes. The times to live in writes.txt
// are longer.
const ttlTolerance = 100_000
