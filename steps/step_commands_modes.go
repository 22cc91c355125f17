package steps

import (
	"regexp"
	"slices"
	"strings"
)

// Steps that check that every write command does the same alone, in a transaction, in a script and in a function.

func (w *World) executionModeStatements() []sentence {
	return []sentence{
		{`every write command on node ` + one + ` does the same in MULTI, a script and a function as alone`,
			w.sameInEveryMode},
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
		return [][]string{slices.Concat([]string{"EVAL", callAny, itoa(len(keys))}, keys, args)}
	case 3:
		return [][]string{slices.Concat([]string{"FCALL", "everyway", itoa(len(keys))}, keys, args)}
	}
	return [][]string{args}
}

var (
	// randomEffect matches requests whose effect is random.
	randomEffect = regexp.MustCompile(`(?m)^SPOP|^XADD \S+ IDMP`)
	// blocks matches requests that Redis 7.0 refuses in scripts.
	blocks = regexp.MustCompile(`(?m)^B(L|R|Z)`)
	// clockTimes matches times in milliseconds and the stream IDs made from them, which differ between two calls.
	clockTimes = regexp.MustCompile(`\b1[789]\d{11}(-\d+)?\b`)
	nullArray  = regexp.MustCompile(`null array`) // scripts reply with the other null of RESP2
)

// sameInEveryMode runs the sequences of data_writes.txt in each mode on separate keys, and compares replies and keys.
func (w *World) sameInEveryMode(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	names, err := w.commandsOf(m)
	if err != nil {
		return err
	}
	loaded := false
	err = w.eachSequence(name, func(m *member, prefix string, requests []string) error {
		if randomEffect.MatchString(strings.Join(requests, "\n")) {
			return nil
		}
		if strings.HasPrefix(requests[len(requests)-1], "FLUSH") {
			return nil
		}
		if !loaded {
			loaded = true
			if reply, err := w.client("first").do(m, "FUNCTION", "LOAD", "REPLACE", callLibrary); err != nil ||
				reply.IsError() {
				return w.checkEqual(name, reply.String(), "a library")
			}
		}
		return w.compareModes(m, prefix, requests, names["hpexpiretime"])
	})
	if err != nil {
		return err
	}
	reply, err := w.client("first").do(m, "FUNCTION", "DELETE", "everyway")
	if err != nil {
		return err
	}
	return w.checkEqual(name, reply.String(), `simple "OK"`)
}

// modeResult has the replies and keys of a sequence in one mode. "$" stands for the prefix of the keys.
type modeResult struct {
	replies []string
	keys    map[string]keyState
}

// compareModes compares the result of each mode with that of the first.
func (w *World) compareModes(m *member, prefix string, requests []string, fieldsExpire bool) error {
	var alone modeResult
	for mode, label := range executionModes {
		if mode >= 2 && blocks.MatchString(strings.Join(requests, "\n")) {
			return nil
		}
		got, err := w.runInMode(m, mode, prefix+label, requests, fieldsExpire)
		if err != nil {
			return err
		}
		if mode == 0 {
			alone = got
			continue
		}
		for i, request := range requests {
			if err := w.check(m.name, got.replies[i] == alone.replies[i],
				truncate(got.replies[i])+" in answer to "+request+" in a "+label,
				truncate(alone.replies[i])); err != nil {
				return err
			}
		}
		if err := w.checkKeyStates(m.name, got.keys, alone.keys, ttlTolerance); err != nil {
			return inRow([]string{strings.Join(requests, "; "), "in a", label}, err)
		}
	}
	return nil
}

// runInMode sends the requests in as few pipelines as possible: some depend on the replies to earlier ones.
func (w *World) runInMode(
	m *member, mode int, prefix string, requests []string, fieldsExpire bool,
) (modeResult, error) {
	result := modeResult{keys: map[string]keyState{}}
	plain := func(text string) string {
		text = strings.ReplaceAll(text, prefix, "$")
		return nullArray.ReplaceAllString(clockTimes.ReplaceAllString(text, "TIME"), "null bulk")
	}
	keys := []string{prefix + "1", prefix + "2", prefix + "3"}
	var sent [][]string
	send := func() error {
		replies, err := w.client("first").pipeline(m, sent...)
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
		b := &batch{w: w, m: m}
		if b.addResolved(request, prefix); b.err != nil {
			return result, b.err
		}
		sent = append(sent, wrapInMode(mode, b.requests[0], keys)...)
	}
	if err := send(); err != nil {
		return result, err
	}
	states, err := w.readKeyStates(m, keys, fieldsExpire)
	for key, p := range states {
		p.text = plain(p.text)
		result.keys[plain(key)] = p
	}
	return result, err
}

// ttlTolerance is by how many milliseconds expiry times may differ between modes. The times to live in data_writes.txt
// are longer.
const ttlTolerance = 100_000
