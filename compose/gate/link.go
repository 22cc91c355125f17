package gate

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

const (
	// drainLimit is how long a node may still answer after its client has gone.
	drainLimit = 2 * time.Second
	// mostHeldReplies is how many replies wait for a slow client, or for a delay, before the node has to wait.
	mostHeldReplies = 1024
)

// refusal takes the place of a request that a fault refuses. The node's error keeps the replies in order, and aborts a
// transaction as any refusal does.
var refusal = wire.AppendCommand(nil, "CLUSTERSPEC-REFUSED")

// link is a client's connection through a gate. Three goroutines pass on the requests, read the replies, and deliver
// them.
type link struct {
	gates        *Gates
	gate         *gate
	client, node net.Conn
	number       int

	replies chan heldReply
	gone    chan struct{} // closed when nothing more is delivered
	leave   sync.Once
	// isBlind is set when replies can no longer be matched with requests. The rest is passed on as it is.
	isBlind atomic.Bool

	mutex   sync.Mutex
	pending []*request // in order
}

// request is an exchange that waits for its reply.
type request struct {
	Exchange
	fault Fault
	// confirmations is how many channels of a SUBSCRIBE or its like have yet to be confirmed.
	confirmations int
}

// heldReply is a reply on its way to the client. One without bytes ends the connection.
type heldReply struct {
	bytes []byte
	due   time.Time
}

// serve passes on the traffic of a client until both ends have closed.
func (g *Gates) serve(one *gate, client net.Conn) {
	defer client.Close()
	node, err := g.dial(one.node)
	if err != nil {
		return
	}
	defer node.Close()
	l := &link{gates: g, gate: one, client: client, node: node, gone: make(chan struct{}),
		replies: make(chan heldReply, mostHeldReplies)}
	defer context.AfterFunc(g.ctx, func() { l.hangUp(); node.Close() })()
	g.mutex.Lock()
	g.evaluation.Connections++
	l.number, g.links[l] = g.evaluation.Connections, true
	g.mutex.Unlock()

	var running sync.WaitGroup
	running.Go(l.passRequests)
	running.Go(l.readReplies)
	l.deliver()
	running.Wait()

	g.mutex.Lock()
	delete(g.links, l)
	g.mutex.Unlock()
	for _, r := range l.pending {
		r.Lost = true
		g.record(&r.Exchange)
	}
}

// hangUp closes the client's connection. The replies that the node still sends are recorded as lost.
func (l *link) hangUp() {
	l.leave.Do(func() {
		close(l.gone)
		_ = l.client.SetDeadline(time.Now()) // Close of a TLS connection would wait for the client
		l.client.Close()
	})
}

func (l *link) isGone() bool {
	select {
	case <-l.gone:
		return true
	default:
		return false
	}
}

func (l *link) passRequests() {
	out := bufio.NewWriter(l.node)
	in := &stream{from: l.client, beforeWait: out.Flush}
	defer func() {
		out.Flush()
		_ = l.node.SetReadDeadline(time.Now().Add(drainLimit))
		_ = l.node.(interface{ CloseWrite() error }).CloseWrite() // which also ends a command that blocks
	}()
	var state session
	var atExec Fault
	for !l.isBlind.Load() {
		words, raw, err := in.nextRequest()
		if errors.As(err, new(*wire.ProtocolError)) {
			break // the node will say what is wrong
		} else if err != nil {
			return
		} else if len(words) == 0 {
			continue
		}
		r := &request{Exchange: Exchange{At: time.Now(), Node: l.gate.node, Connection: l.number, Request: words}}
		state.note(&r.Exchange)
		switch r.fault = l.gates.faultFor(&r.Exchange); {
		case r.fault.Drop:
			l.hangUp()
			r.Lost = true
			l.gates.record(&r.Exchange)
			return
		case r.fault.Error != "" && r.Command() == "exec":
			raw = wire.AppendCommand(nil, "DISCARD") // a refused EXEC ends its transaction
		case r.fault.Error != "":
			raw = refusal
		case state.inTransaction && r.fault != Fault{}:
			atExec, r.fault = r.fault, Fault{}
		case !state.inTransaction && atExec != Fault{}:
			r.fault, atExec = atExec, Fault{}
		}
		l.await(r)
		out.Write(raw) // an error shows at the next flush
	}
	l.isBlind.Store(true)
	if out.Flush() == nil {
		_, _ = io.Copy(l.node, in.rest())
	}
}

// await notes that a request is sent.
func (l *link) await(r *request) {
	switch command := r.Command(); {
	case strings.HasSuffix(command, "subscribe"):
		r.confirmations = len(r.Request) - 1
	case command == "monitor", command == "sync", command == "psync",
		command == "client" && len(r.Request) > 1 && strings.EqualFold(r.Request[1], "reply"):
		l.isBlind.Store(true)
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.pending = append(l.pending, r)
}

func (l *link) readReplies() {
	defer close(l.replies)
	in := &stream{from: l.node}
	var due time.Time
	lost, subscribed := false, false
	for {
		reply, raw, err := in.next()
		if errors.As(err, new(*wire.ProtocolError)) && l.isBlind.Load() { // a snapshot
			_, _ = io.Copy(replyWriter{l}, in.rest())
		}
		if err != nil {
			return
		}
		if r := l.requestOf(reply, &subscribed); r != nil {
			before := due
			if late := max(r.fault.Delay, r.fault.Stall); late > 0 {
				due = time.Now().Add(late)
			}
			lost = lost || r.fault.LoseReply
			if time.Now().Before(due) {
				r.Due = due
			}
			r.Lost = lost || l.isGone()
			raw = l.answer(r, reply, raw)
			if r.fault.Stall > 0 && !lost {
				l.hold(heldReply{raw[:len(raw)/2], before})
				raw = raw[len(raw)/2:]
			}
		}
		if lost {
			raw = nil
		}
		l.hold(heldReply{raw, due})
	}
}

// answer records a reply, and returns the bytes that the client gets in its place.
func (l *link) answer(r *request, reply wire.Value, raw []byte) []byte {
	if r.fault.Error != "" {
		reply = wire.Value{Kind: wire.Error, Text: strings.Join(strings.Fields(r.fault.Error), " ")}
	}
	r.Reply = reply
	if r.fault.Error != "" || namesNodes(&r.Exchange) {
		r.Reply = l.gates.translator(l.client).reply(&r.Exchange)
		if alter := l.gates.options.AlterTopology; alter != nil && r.AsksForTopology() {
			r.Reply = alter(r.Exchange)
		}
		raw = appendValue(nil, r.Reply)
	}
	l.gates.record(&r.Exchange)
	return raw
}

// messages lists how the replies begin that a subscriber gets without a request.
var messages = []string{"message", "pmessage", "smessage", "sunsubscribe", "unsubscribe", "punsubscribe"}

// requestOf returns the request that a reply completes, or nil.
func (l *link) requestOf(reply wire.Value, subscribed *bool) *request {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if len(l.pending) == 0 {
		return nil
	}
	r, word := l.pending[0], ""
	if len(reply.Items) > 0 {
		word = reply.Items[0].Text
	}
	if strings.HasSuffix(word, "subscribe") && word == r.Command() {
		*subscribed = reply.Kind != wire.Push && reply.Items[len(reply.Items)-1].Text != "0"
		if r.confirmations--; r.confirmations > 0 {
			return nil
		}
	} else if reply.Kind == wire.Push || *subscribed && slices.Contains(messages, word) {
		return nil
	}
	l.pending[0], l.pending = nil, l.pending[1:]
	return r
}

func (l *link) hold(r heldReply) {
	select {
	case l.replies <- r:
	case <-l.gone:
	}
}

// replyWriter passes bytes on to the client.
type replyWriter struct{ *link }

func (w replyWriter) Write(b []byte) (int, error) {
	w.hold(heldReply{bytes: slices.Clone(b)})
	return len(b), nil
}

// deliver writes the replies to the client when they are due.
func (l *link) deliver() {
	defer l.hangUp()
	out := bufio.NewWriter(l.client)
	defer out.Flush()
	for r := range l.replies {
		if wait := time.Until(r.due); wait > 0 {
			out.Flush()
			select {
			case <-time.After(wait):
			case <-l.gone:
				return
			}
		}
		if r.bytes == nil {
			return
		}
		if _, err := out.Write(r.bytes); err != nil || len(l.replies) == 0 && out.Flush() != nil {
			return
		}
	}
}

// record evaluates an exchange that has ended.
func (g *Gates) record(e *Exchange) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.evaluation.add(e)
	if g.options.Observe != nil {
		g.options.Observe(*e)
	}
}
