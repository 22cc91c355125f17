package audit

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

const (
	// group is the name of the consumer group of a stream, and of its only consumer.
	group = "audit"
	// Before one write in dismissEvery, the waiter of the key is disconnected.
	dismissEvery = 4
)

// waiter is a blocked client. It takes the elements of one key, one at a time, and waits for each without a timeout.
type waiter struct {
	*caller
	key      *key   // only its name and kind
	lastID   string // of a stream
	servedBy string // the node of the last element

	taking    sync.Mutex
	taken     takings
	node      int        // to which it has sent its last request
	conn      *wire.Conn // on which
	dismissed *wire.Conn // one that was closed while nothing was on its way

	// isKnown says that a node has found its connection by the address. Only the writer of the key uses it.
	isKnown bool
}

// takings is what a waiter has got in a round.
type takings struct {
	elements []*write // each with the node that has handed it out
	// unanswered counts the requests whose connection has ended. Each may have taken an element.
	unanswered int
}

func newWaiter(c *caller, k *key) *waiter {
	w := &waiter{caller: c, key: k, lastID: "0-0"}
	c.blocks = func(node int, conn *wire.Conn) {
		w.taking.Lock()
		defer w.taking.Unlock()
		w.node, w.conn = node, conn
	}
	if k.kind == groupStream {
		c.tolerated = []string{"NOGROUP", "BUSYGROUP"}
	}
	return w
}

func (w *waiter) run() {
	defer w.disconnect()
	for w.ctx.Err() == nil {
		if !w.take() {
			time.Sleep(retryPause)
		}
	}
}

func (w *waiter) command() []string {
	switch name := w.key.name; w.key.kind {
	case listQueue:
		return []string{"BLPOP", name, "0"}
	case zsetQueue:
		return []string{"BZPOPMIN", name, "0"}
	case tailedStream:
		return []string{"XREAD", "COUNT", "1", "BLOCK", "0", "STREAMS", name, w.lastID}
	default:
		return []string{"XREADGROUP", "GROUP", group, group, "COUNT", "1", "BLOCK", "0", "STREAMS", name, ">"}
	}
}

// take waits for one element, and reports whether it has got one.
func (w *waiter) take() bool {
	command := w.command()
	reply, node, o := w.do(w.key.name, command)
	name := w.nodes[node].name
	switch code := reply.ErrorCode(); {
	case o == acknowledged:
		if w.servedBy != "" && w.servedBy != name {
			w.observeOnce(record.BlockedRedirected, name)
		}
		w.servedBy = name
		w.receive(reply, name)
		return true
	case o == unknown:
		w.taking.Lock()
		defer w.taking.Unlock()
		if w.conn != w.dismissed {
			w.taken.unanswered++
		}
		w.conn = nil // after a reset, another client may have its address, and CLIENT KILL would hit that one
	case code == "NOGROUP":
		w.do(w.key.name, []string{"XGROUP", "CREATE", w.key.name, group, "0", "MKSTREAM"})
	case code == "UNBLOCKED":
		w.disconnect()
		if w.key.kind != groupStream { // whose reader is also unblocked when the key leaves
			w.noteUnblocked(fmt.Sprintf("%s from node %s in answer to %s", reply, name, show.Command(command)))
		}
	}
	return false
}

// receive records the element in a reply. A group leaves every other entry pending.
func (w *waiter) receive(reply wire.Value, node string) {
	value := item(reply, 1)
	if w.key.kind.isStream() {
		entry := item(reply, 0, 1, 0)
		w.lastID, value = cmp.Or(item(entry, 0).Text, w.lastID), item(entry, 1, 1)
	}
	element := &write{number: numberIn(value), node: node, at: time.Now()}
	if element.number < 0 {
		w.noteBreach(breaks(ruleWritten, "%s from node %s for a client that waits for %s", reply, node, w.key.name))
		time.Sleep(retryPause)
		return
	}
	w.taking.Lock()
	w.taken.elements = append(w.taken.elements, element)
	w.taking.Unlock()
	if w.key.kind == groupStream && element.number%2 == 0 {
		w.do(w.key.name, []string{"XACK", w.key.name, group, w.lastID})
	}
}

// has reports whether the waiter has got the element of a write in this round.
func (w *waiter) has(written *write) bool {
	w.taking.Lock()
	defer w.taking.Unlock()
	return slices.ContainsFunc(w.taken.elements, func(e *write) bool { return e.number == written.number })
}

// place says where the waiter waits.
func (w *waiter) place() string {
	w.taking.Lock()
	defer w.taking.Unlock()
	return w.nodes[w.node].name
}

// dismiss lets the writer of the key end the waiter's connection, if that has got all there is. So this excuses no
// loss. Either the waiter leaves or the node sends it away; CLIENT KILL makes sure that the node knows.
func (w *waiter) dismiss(writer *caller) {
	if slices.ContainsFunc(w.key.writes, func(x *write) bool { return x.outcome == acknowledged && !w.has(x) }) {
		return
	}
	w.taking.Lock()
	node, conn := w.node, w.conn
	if conn == nil || conn == w.dismissed || node != writer.at {
		w.taking.Unlock()
		return
	}
	w.dismissed = conn
	w.taking.Unlock()
	leaves := w.isKnown && writer.random.IntN(4) > 0
	if leaves {
		conn.Close()
		writer.send(node, []string{"PING"}) // time to notice it
	}
	replies, o := writer.send(node, []string{"CLIENT", "KILL", "ADDR", conn.LocalAddr()})
	if o == acknowledged && !replies[0].IsError() && (leaves || replies[0].String() == "integer 1") {
		w.isKnown = true
		return
	}
	w.taking.Lock()
	defer w.taking.Unlock()
	w.dismissed = nil
	if leaves {
		w.taken.unanswered++
	}
}

// endRound returns what the waiter has got, and forgets it.
func (w *waiter) endRound() (t takings) {
	w.taking.Lock()
	defer w.taking.Unlock()
	t, w.taken = w.taken, takings{}
	return t
}
