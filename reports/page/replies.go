package page

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// comparison shows the expected and the actual reply of an outcome, one below the other, so that bytes line up.
type comparison struct {
	*outcome
	Lines []comparedLine
	// Parts is the first byte in which the replies differ, counted from 1 within their texts; 0 if that is not
	// meaningful.
	Parts int
}

// comparedLine is one line of a comparison: want is an accepted reply, other the reply of another target, got the
// actual one.
type comparedLine struct {
	Kind, Label string
	Spans       []span
}

// compareAll makes the comparisons of a case.
func compareAll(outcomes []*outcome) []comparison {
	var list []comparison
	for _, o := range outcomes {
		f := o.Failure
		if f == nil || len(o.Expected) == 0 && len(o.Got) == 0 {
			continue
		}
		c := comparison{outcome: o}
		for i, spans := range o.Expected {
			label := "expected"
			if i > 0 {
				label = "or"
			}
			c.Lines = append(c.Lines, comparedLine{"want", label, spans})
		}
		c.Lines = append(c.Lines, repliesOfOthers(o, outcomes)...)
		c.Lines = append(c.Lines, comparedLine{"got", o.Column.Name, o.Got})
		if len(f.Expected) == 1 {
			c.Parts = firstDifference(f.Expected[0], f.Got)
		}
		list = append(list, c)
	}
	return list
}

// repliesOfOthers returns the replies to the same request from targets that did not fail there, with equal ones
// combined.
func repliesOfOthers(failed *outcome, outcomes []*outcome) []comparedLine {
	asked, nth, known := failedRequest(failed)
	if !known {
		return nil
	}
	var order []string
	who, replies := map[string][]string{}, map[string]string{}
	for _, o := range outcomes {
		if o == failed || o.Verdict != result.Pass {
			continue
		}
		same := sameRequests(o.Timeline.Exchanges, asked)
		if len(same) < nth {
			continue
		}
		reply := same[nth-1].Reply
		key := shape(reply)
		if who[key] == nil {
			order = append(order, key)
			replies[key] = reply
		}
		who[key] = append(who[key], o.Column.Name)
	}
	var lines []comparedLine
	for _, key := range order {
		lines = append(lines, comparedLine{"other", text.List(who[key]), plainSpan(replies[key])})
	}
	return lines
}

// failedRequest returns the request with the unexpected reply, and how often it had been sent until then.
func failedRequest(o *outcome) (asked result.Exchange, nth int, known bool) {
	exchanges := o.Failure.Exchanges
	for i := len(exchanges) - 1; i >= 0 && !known; i-- {
		asked = exchanges[i]
		known = asked.Reply == o.Failure.Got && (o.Failure.Request == "" || o.Failure.Request == asked.Request)
	}
	if !known {
		return asked, 0, false
	}
	for _, e := range sameRequests(o.Timeline.Exchanges, asked) {
		if e.AtMillis <= asked.AtMillis {
			nth++
		}
	}
	return asked, nth, nth > 0
}

// sameRequests returns the exchanges with the same request to the same node.
func sameRequests(list []result.Exchange, asked result.Exchange) []result.Exchange {
	var same []result.Exchange
	for _, e := range list {
		if e.Node == asked.Node && withoutIDsAndPorts(e.Request) == withoutIDsAndPorts(asked.Request) {
			same = append(same, e)
		}
	}
	return same
}

var idOrPort = regexp.MustCompile(`\b([0-9a-f]{40}|\d{5})\b`)

// withoutIDsAndPorts removes ids and ports from a request, which differ between targets.
func withoutIDsAndPorts(request string) string { return idOrPort.ReplaceAllString(request, "*") }

// firstDifference is the first byte in which two replies of the same type differ, counted from 1 within their texts,
// or 0.
func firstDifference(expected, got string) int {
	kind, a, ok := payload(expected)
	kindOfGot, b, okToo := payload(got)
	if !ok || !okToo || kind != kindOfGot {
		return 0
	}
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	if at == len(a) && at == len(b) {
		return 0
	}
	return at + 1
}

// payload splits `error "MOVED 1 x"` into the type of the reply and its text.
func payload(reply string) (kind, text string, ok bool) {
	kind, quoted, ok := strings.Cut(reply, " ")
	if !ok {
		return "", "", false
	}
	text, err := strconv.Unquote(quoted)
	return kind, text, err == nil
}
