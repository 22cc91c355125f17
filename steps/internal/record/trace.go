package record

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Limits of the trace.
const (
	traceFirst = 30 // exchanges at the beginning of a scenario
	traceLast  = 30 // exchanges at its end
)

// Trace keeps the first and the last exchanges of the scenario's clients.
type Trace struct {
	mutex    sync.Mutex
	first    []tracedExchange
	last     []tracedExchange
	dropped  int
	lasting  atomic.Bool
	requests requests
	polled   map[string]string // while a step polls: the last reply to each request
	All      func(node string, e wire.Exchange)

	// Library takes the place of All for the exchanges of a library that is judged.
	Library func(node string, e wire.Exchange)
}

type tracedExchange struct {
	wire.Exchange
	node      string
	ofLibrary bool
}

// texts formats an exchange. That is done on demand, since most exchanges are dropped.
func (e tracedExchange) texts() (request, reply string) {
	request, reply = show.Text(show.Command(e.Request)), show.Reply(e.Reply)
	if len(e.Request) == 0 {
		request = pushMarker
	}
	if e.Err != nil {
		reply = e.Err.Error()
	}
	return request, reply
}

// pushMarker stands in for the request of a message that a node sent on its own.
const pushMarker = "(unasked)"

// Add adds an exchange with a node.
func (t *Trace) Add(node string, e wire.Exchange) {
	if t.All != nil {
		t.All(node, e)
	}
	if mayLast(e) {
		t.lasting.Store(true)
	}
	t.keep(tracedExchange{e, node, false})
}

// AddOfLibrary is Add for an exchange of the library that is judged.
func (t *Trace) AddOfLibrary(node string, e wire.Exchange) {
	if t.Library != nil {
		t.Library(node, e)
	}
	t.keep(tracedExchange{e, node, true})
}

func (t *Trace) keep(next tracedExchange) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.requests.note(next.node, next.Exchange)
	switch {
	case t.isRepeated(next):
	case len(t.first) < traceFirst:
		t.first = append(t.first, next)
	case len(t.last) < traceLast:
		t.last = append(t.last, next)
	default:
		t.last = append(t.last[1:], next)
		t.dropped++
	}
}

// isRepeated reports whether a poll got the same reply as before.
func (t *Trace) isRepeated(e tracedExchange) bool {
	if t.polled == nil || len(e.Request) == 0 {
		return false
	}
	request, reply := e.texts()
	before, asked := t.polled[e.node+" "+request]
	t.polled[e.node+" "+request] = reply
	return asked && before == reply
}

// Polling leaves out repeated exchanges until over is called.
func (t *Trace) Polling() (over func()) {
	set := func(polled map[string]string) {
		t.mutex.Lock()
		defer t.mutex.Unlock()
		t.polled = polled
	}
	set(map[string]string{})
	return func() { set(nil) }
}

// Since returns the exchanges with their times relative to began, and how many were dropped in between.
func (t *Trace) Since(began time.Time) (all []reports.Exchange, dropped int) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, part := range [][]tracedExchange{t.first, t.last} {
		for _, e := range part {
			request, reply := e.texts()
			all = append(all,
				reports.Exchange{AtMillis: MillisSince(began, e.At), Node: e.node, Request: request, Reply: reply,
					Library: e.ofLibrary})
		}
	}
	return all, t.dropped
}

// MillisSince returns the milliseconds from began to at, or 0 if at is earlier.
func MillisSince(began, at time.Time) int64 { return max(0, at.Sub(began).Milliseconds()) }
