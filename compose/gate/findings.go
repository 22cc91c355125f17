package gate

import (
	"fmt"
	"hash/maphash"
	"strings"
	"time"
)

// Findings is what the traffic of all clients has shown. The gates cannot tell clients apart, nor a library from the
// application that uses it.
type Findings struct {
	Connections      int `json:"connections"`
	Requests         int `json:"requests"`
	TopologyRequests int `json:"topologyRequests"`
	// WrongNode counts requests that were answered by MOVED. A few are normal after each change of the cluster.
	WrongNode Finding `json:"wrongNode"`
	// MissingAsking counts requests that followed ASK to another node without ASKING.
	MissingAsking Finding `json:"missingAsking"`
	// RepeatedWrites counts writes that were executed again while their reply was late, or soon after it was lost.
	RepeatedWrites Finding `json:"repeatedWrites"`
	// Spinning counts the seconds in which a request was refused SpinningRate times in a row, or a node was asked for
	// the topology as often.
	Spinning Finding `json:"spinning"`
}

// Finding is how often something has happened, with a description of the first time.
type Finding struct {
	Count int    `json:"count"`
	First string `json:"first,omitempty"`
}

// SpinningRate is the number of repetitions in a second from which they count as spinning.
const SpinningRate = 200

const (
	// repeatWindow is how long after a lost reply the same write counts as a repetition.
	repeatWindow = 10 * time.Second
	// mostRemembered bounds the requests of each kind that wait for a sequel.
	mostRemembered = 100_000
)

// String returns a line for each finding.
func (f Findings) String() string {
	text := fmt.Sprintf("%d requests on %d connections, %d of them for the topology\n", f.Requests, f.Connections,
		f.TopologyRequests)
	line := func(what string, found Finding) {
		text += fmt.Sprintf("  %-28s %d", what, found.Count)
		if found.Count > 0 {
			text += "  first: " + found.First
		}
		text += "\n"
	}
	line("requests at the wrong node", f.WrongNode)
	line("requests without ASKING", f.MissingAsking)
	line("repeated writes", f.RepeatedWrites)
	line("seconds of spinning", f.Spinning)
	return text
}

// add counts a request. It shows no more than the first argument, which is no value, and no password.
func (f *Finding) add(request []string, what string) {
	const longest = 60
	if f.Count++; f.Count > 1 {
		return
	}
	if name := strings.ToLower(request[0]); name == "auth" || len(request) < 2 {
		f.First = fmt.Sprintf("%.*q %s", longest, request[0], what)
		return
	}
	f.First = fmt.Sprintf("%.*q %s", longest, request[0]+" "+request[1], what)
}

// evaluation derives the findings from exchanges. It knows requests by a hash of their words.
type evaluation struct {
	Findings
	reads map[string]bool // by command
	seed  maphash.Seed

	asked    map[uint64]string // requests that were answered by ASK, with the node that did so
	inDoubt  map[uint64]doubt
	second   time.Time // when repeated was cleared
	repeated map[uint64]int
}

// doubt is a write whose client has no reply.
type doubt struct {
	connection int
	until      time.Time
}

func newEvaluation(reads map[string]bool) *evaluation {
	return &evaluation{reads: reads, seed: maphash.MakeSeed(), asked: map[uint64]string{},
		inDoubt: map[uint64]doubt{}, repeated: map[uint64]int{}}
}

func (v *evaluation) hash(words ...string) uint64 {
	var h maphash.Hash
	h.SetSeed(v.seed)
	for _, word := range words {
		maphash.WriteComparable(&h, word)
	}
	return h.Sum64()
}

func (v *evaluation) add(e *Exchange) {
	v.Requests++
	request := v.hash(e.Request...)
	v.noteRedirection(e, request)
	v.noteRepetition(e, request)
	for _, executed := range e.Executed() {
		if !v.reads[strings.ToLower(executed[0])] {
			v.noteWrite(e, executed)
		}
	}
}

func (v *evaluation) noteRedirection(e *Exchange, request uint64) {
	source, wasAsked := v.asked[request]
	delete(v.asked, request)
	switch code := e.Reply.ErrorCode(); {
	case code == "ASK":
		remember(v.asked, request, e.Node)
	case code == "MOVED" && wasAsked && source != e.Node && !e.Asking:
		v.MissingAsking.add(e.Request, "was answered by "+e.Reply.Text)
	case code == "MOVED" && e.Command() != "exec":
		v.WrongNode.add(e.Request, "was answered by "+e.Reply.Text)
	}
}

func (v *evaluation) noteRepetition(e *Exchange, request uint64) {
	if e.At.Sub(v.second) >= time.Second {
		v.second = e.At
		clear(v.repeated)
	}
	what := "was refused"
	switch {
	case e.AsksForTopology():
		v.TopologyRequests++
		request, what = v.hash(e.Node), "was sent to one node"
	case len(e.Executed()) > 0:
		delete(v.repeated, request)
		for _, queued := range e.Queued {
			delete(v.repeated, v.hash(queued...))
		}
		return
	case !e.Reply.IsError() && !e.Lost, e.Command() == "client": // libraries try CLIENT SETINFO on each connection
		return
	}
	if v.repeated[request]++; v.repeated[request] == SpinningRate {
		v.Spinning.add(e.Request, fmt.Sprintf("%s %d times in a second", what, SpinningRate))
	}
}

func (v *evaluation) noteWrite(e *Exchange, write []string) {
	request := v.hash(write...)
	// An equal write on the same connection was in the same pipeline.
	if d := v.inDoubt[request]; e.At.Before(d.until) && e.Connection != d.connection {
		v.RepeatedWrites.add(write, "was executed again, after its reply was lost or late")
	}
	switch delete(v.inDoubt, request); {
	case e.Lost:
		remember(v.inDoubt, request, doubt{e.Connection, e.At.Add(repeatWindow)})
	case !e.Due.IsZero():
		remember(v.inDoubt, request, doubt{e.Connection, e.Due})
	}
}

func remember[T any](all map[uint64]T, request uint64, value T) {
	if len(all) >= mostRemembered {
		clear(all)
	}
	all[request] = value
}
