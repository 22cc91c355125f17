package driven

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// call is a request to the driver, with its answer.
type call struct {
	protocol.Request
	sent, answered time.Time
	answer         protocol.Line
}

func (c *call) isAnswered() bool { return !c.answered.IsZero() }

// problem returns the first error of a call, or "" if all of it has succeeded.
func (c *call) problem() string {
	const longest = 300
	if !c.isAnswered() {
		return "no answer"
	}
	failed, isFailed := "", c.answer.Error != nil
	if isFailed {
		failed = *c.answer.Error
	}
	for i := 0; i < len(c.answer.Values) && !isFailed; i++ {
		failed, isFailed = errorIn(c.answer.Values[i])
	}
	if isFailed {
		return "the error " + strconv.Quote(text.OneLine(failed, longest))
	}
	return ""
}

func errorIn(value any) (string, bool) {
	fields, _ := value.(map[string]any)
	failed, isFailed := fields["error"]
	return fmt.Sprint(failed), isFailed
}

// readScript is the only script that drivers get.
const readScript = "return redis.call('GET', KEYS[1])"

// parseCommand reads a command of a step. "EVAL key" stands for readScript.
func parseCommand(line string) ([]string, error) {
	words := strings.Fields(line)
	switch n := len(words); {
	case n == 2 && words[0] == "EVAL":
		return []string{"EVAL", readScript, "1", words[1]}, nil
	case n == 2 && (words[0] == "GET" || words[0] == "INCR"), n == 3 && words[0] == "SET", n > 1 && words[0] == "MGET":
		return words, nil
	}
	return nil, verdict.InvalidStep("drivers know GET KEY, SET KEY VALUE, INCR KEY, MGET KEY... and EVAL KEY, not %q",
		line)
}

// judge checks that an answer is true, and that the library keeps its promise.
func (t *topic) judge(c *call) error {
	if c.answer.Error == nil && c.answer.Values == nil && len(c.Commands) > 0 {
		return fmt.Errorf(`the driver's answer to request %d has neither "error" nor "values"`, c.ID)
	}
	if c.answer.Error == nil && len(c.answer.Values) != len(c.Commands) && len(c.Commands) > 0 {
		return t.demand(false, fmt.Sprintf("a false answer: %s", asJSON(c.answer.Values)),
			fmt.Sprintf("an error, or %s", text.Plural(len(c.Commands), "value")))
	}
	for i, command := range c.Commands {
		if c.answer.Error != nil {
			break
		}
		if _, isFailed := errorIn(c.answer.Values[i]); isFailed {
			continue
		}
		if want, isTrue := t.isTrue(c, command, c.answer.Values[i]); !isTrue {
			return t.demand(false, fmt.Sprintf("a false answer to %s: %s", command[0], asJSON(c.answer.Values[i])),
				"an error, or "+want)
		}
	}
	if n := t.mostExecutions(c); t.Library.Greeting.AtMostOnce && n > 1 {
		return t.demand(false, "a write that was executed "+times(n), "at most once, as the driver promises")
	}
	return nil
}

// isTrue reports whether a command may have this value. Keys that are read are never written, so theirs is known.
func (t *topic) isTrue(c *call, command []string, value any) (want string, isTrue bool) {
	stored := func(key string) any {
		if value, exists := t.Data.Values[key]; exists {
			return value
		}
		return nil
	}
	switch key := command[len(command)-1]; command[0] {
	case "SET":
		return "a write that a node has executed", t.executions(command[1], c.sent) > 0
	case "INCR":
		n, err := strconv.Atoi(strings.Trim(asJSON(value), `"`))
		most := t.executions(key, time.Time{})
		return fmt.Sprintf("the result of one of the %d increments that nodes have executed", most),
			err == nil && n >= 1 && n <= most && t.executions(key, c.sent) > 0
	case "MGET":
		var values []any
		for _, key := range command[1:] {
			values = append(values, stored(key))
		}
		want = asJSON(values)
	default:
		want = asJSON(stored(key))
	}
	return want, asJSON(value) == want
}

func asJSON(value any) string {
	encoded, _ := json.Marshal(value) // it came as JSON
	return string(encoded)
}

// isWrite reports whether a request on the wire is a write of a driver. Libraries may send INCRBY for INCR.
func isWrite(request []string) bool {
	return len(request) > 1 && slices.Contains([]string{"SET", "INCR", "INCRBY"}, strings.ToUpper(request[0]))
}

// executions returns how many writes to a key the nodes have executed since a time.
func (t *topic) executions(key string, since time.Time) (n int) {
	for _, e := range t.exchangesSince(since) {
		for _, request := range e.Executed() {
			if isWrite(request) && request[1] == key {
				n++
			}
		}
	}
	return n
}

// mostExecutions returns how often a write of a call was executed, at most. It is 0 if another call may have done that.
func (t *topic) mostExecutions(c *call) (most int) {
	if slices.ContainsFunc(t.calls, func(other *call) bool {
		return other != c && (!other.isAnswered() || other.answered.After(c.sent))
	}) {
		return 0
	}
	for _, command := range c.Commands {
		if isWrite(command) {
			most = max(most, t.executions(command[1], c.sent))
		}
	}
	return most
}

// describe returns the outcome of a call in a few words, for the table of policies.
func (t *topic) describe(c *call) string {
	outcome := cmp.Or(map[string]string{"": "ok", "no answer": "no answer"}[c.problem()], "error")
	if n := t.mostExecutions(c); n > 1 {
		return outcome + ", executed " + times(n)
	}
	return outcome
}

func times(n int) string { return cmp.Or(map[int]string{2: "twice"}[n], text.Times(n)) }
