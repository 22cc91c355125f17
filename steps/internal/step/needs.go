package step

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/parse"
)

// A step declares what it needs of a server. The runner reads that before a scenario starts: it skips the scenario if
// the server lacks a command, or if the cluster belongs to others and the scenario would change it.

// Use is a step in a scenario.
type Use struct {
	Captures []string   // from 1, as in package regexp
	Table    [][]string // the rows below the header
}

// Request is a request that a step sends.
type Request struct {
	Text  string // as features write it, with placeholders
	Reply string // what the scenario expects, or "" if the step does not say
	IsRaw bool   // Text is bytes in quotes
}

type needs struct {
	requests   func(Use) []Request
	reply      string
	anyShape   func(Use) bool
	writesKeys bool
}

// Sends declares the requests without which the step makes no sense: "CLUSTER SLOTS", or "$1" for its first capture.
// The runner tries them on a spare node. A missing command that is not declared still ends the scenario as
// unsupported, but only when the step is reached.
func (s Sentence) Sends(requests ...string) Sentence {
	return s.SendsBy(func(u Use) (all []Request) {
		for _, text := range requests {
			all = append(all, Request{Text: u.expand(text)})
		}
		return all
	})
}

// SendsTable declares that a column of the step's table has requests, and the next one their replies.
func (s Sentence) SendsTable(column int) Sentence {
	return s.SendsBy(func(u Use) (all []Request) {
		for _, row := range u.Table {
			if column+1 < len(row) && row[column] != "" {
				all = append(all, Request{Text: row[column], Reply: row[column+1]})
			}
		}
		return all
	})
}

// SendsBytes declares that a capture has the bytes that the step sends, in quotes.
func (s Sentence) SendsBytes(capture int) Sentence {
	return s.SendsBy(func(u Use) []Request { return []Request{{Text: u.Captures[capture], IsRaw: true}} })
}

// SendsBy declares requests that a function derives from the step.
func (s Sentence) SendsBy(requests func(Use) []Request) Sentence {
	s.needs.requests = requests
	return s
}

// Expects declares the capture, such as "$1", with the expected reply to the last request: of this step if it sends
// one, otherwise of the step before.
func (s Sentence) Expects(reply string) Sentence {
	s.needs.reply = reply
	return s
}

// OnAnyShape declares that the step holds on a cluster of any size that others use too, because it refers to nodes,
// keys and slots only by their role in the scenario.
func (s Sentence) OnAnyShape() Sentence {
	s.needs.anyShape = func(Use) bool { return true }
	return s
}

// OnAnyShapeIf is OnAnyShape for the uses in which a capture has one of the values.
func (s Sentence) OnAnyShapeIf(capture int, values ...string) Sentence {
	s.needs.anyShape = func(u Use) bool { return slices.Contains(values, u.Captures[capture]) }
	return s
}

// WritesKeys declares that a step for any shape writes keys, with requests that it does not declare.
func (s Sentence) WritesKeys() Sentence {
	s.needs.writesKeys = true
	return s
}

// Needs is what a step has declared, for one use.
type Needs struct {
	Requests   []Request
	Reply      string // expected for the last request, or ""
	AnyShape   bool
	WritesKeys bool
}

// Needs returns the declarations of the step for a use.
func (s Sentence) Needs(u Use) Needs {
	n := Needs{Reply: u.expand(s.needs.reply), WritesKeys: s.needs.writesKeys}
	if s.needs.requests != nil {
		n.Requests = s.needs.requests(u)
	}
	n.AnyShape = s.needs.anyShape != nil && s.needs.anyShape(u)
	return n
}

// expand returns the capture for "$1", and any other text as it is.
func (u Use) expand(text string) string {
	if number, isCapture := strings.CutPrefix(text, "$"); isCapture {
		return u.Captures[parse.Number(number)]
	}
	return text
}
