package steps

import (
	"regexp"
	"slices"
	"strings"
)

// Steps that run every command in several ways, or on several nodes, and compare the results.

func (w *World) executionModeStatements() []sentence {
	return []sentence{
		{`every write command on node ` + one + ` does the same in MULTI, a script and a function as alone`,
			w.sameInEveryWay},
	}
}

// ways lists how a request can be sent: the names are prefixes of keys.
var ways = []string{"alone:", "transaction:", "script:", "function:"}

const (
	callAny = `return redis.call(unpack(ARGV))`
	// callLibrary has a function that does the same.
	callLibrary = "#!lua name=everyway\n" +
		`redis.register_function('everyway', function(keys, args) return redis.call(unpack(args)) end)`
)

// inWay returns the requests that send args in one of the ways. The last one has the reply.
func inWay(way int, args, keys []string) [][]string {
	switch way {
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
	// byChance matches requests whose effect is random.
	byChance = regexp.MustCompile(`(?m)^SPOP|^XADD \S+ IDMP`)
	// blocks matches requests that Redis 7.0 refuses in scripts.
	blocks = regexp.MustCompile(`(?m)^B(L|R|Z)`)
	// clockTimes matches times in milliseconds and the stream IDs made from them, which differ between two calls.
	clockTimes = regexp.MustCompile(`\b1[789]\d{11}(-\d+)?\b`)
	nullArray  = regexp.MustCompile(`null array`) // scripts reply with the other null of RESP2
)

// sameInEveryWay runs the sequences of data_writes.txt in each way, on keys of its own, and compares replies and keys.
func (w *World) sameInEveryWay(name string) error {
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
		if byChance.MatchString(strings.Join(requests, "\n")) {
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
		return w.inEveryWay(m, prefix, requests, names["hpexpiretime"])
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

// wayResult is what the requests of a sequence did in one way. "$" stands for the prefix of the keys.
type wayResult struct {
	replies []string
	keys    map[string]portrait
}

// inEveryWay compares the results of each way with those of the first.
func (w *World) inEveryWay(m *member, prefix string, requests []string, fieldsExpire bool) error {
	var alone wayResult
	for way, label := range ways {
		if way >= 2 && blocks.MatchString(strings.Join(requests, "\n")) {
			return nil
		}
		got, err := w.inOneWay(m, way, prefix+label, requests, fieldsExpire)
		if err != nil {
			return err
		}
		if way == 0 {
			alone = got
			continue
		}
		for i, request := range requests {
			if err := w.check(m.name, got.replies[i] == alone.replies[i],
				cut(got.replies[i])+" in answer to "+request+" in a "+label, cut(alone.replies[i])); err != nil {
				return err
			}
		}
		if err := w.checkPortraits(m.name, got.keys, alone.keys, muchLater); err != nil {
			return inRow([]string{strings.Join(requests, "; "), "in a", label}, err)
		}
	}
	return nil
}

// inOneWay sends the requests in as few pipelines as possible: some depend on the replies to earlier ones.
func (w *World) inOneWay(m *member, way int, prefix string, requests []string, fieldsExpire bool) (wayResult, error) {
	result := wayResult{keys: map[string]portrait{}}
	plain := func(text string) string {
		text = strings.ReplaceAll(text, prefix, "$")
		return nullArray.ReplaceAllString(clockTimes.ReplaceAllString(text, "TIME"), "null bulk")
	}
	keys := []string{prefix + "1", prefix + "2", prefix + "3"}
	var sent [][]string
	send := func() error {
		replies, err := w.client("first").pipeline(m, sent...)
		for i, reply := range replies {
			if way == 1 && i%3 != 2 { // to MULTI, or QUEUED
				continue
			}
			if way == 1 && len(reply.Items) == 1 {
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
		if b.words(request, prefix); b.err != nil {
			return result, b.err
		}
		sent = append(sent, inWay(way, b.requests[0], keys)...)
	}
	if err := send(); err != nil {
		return result, err
	}
	portraits, err := w.portraitsOf(m, keys, fieldsExpire)
	for key, p := range portraits {
		p.text = plain(p.text)
		result.keys[plain(key)] = p
	}
	return result, err
}

// muchLater is how much later, in milliseconds, the same request may run in another way. Times to live in data_writes.txt
// are longer.
const muchLater = 100_000
