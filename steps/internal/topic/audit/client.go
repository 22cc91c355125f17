package audit

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

const (
	// turnPause is the time between two writes of a client. It keeps the load small, so that many clusters can share a
	// machine.
	turnPause = 15 * time.Millisecond
	// mostRedirections bounds the redirections of one write. After that, it counts as refused.
	mostRedirections = 5
	// One write in waitEvery is followed by WAIT, with a timeout of waitMillis.
	waitEvery  = 8
	waitMillis = "30"
)

// expectedErrors are the codes with which a node may refuse a write while its cluster changes. One to several keys may
// also get TRYAGAIN.
var expectedErrors = []string{"MOVED", "ASK", "CLUSTERDOWN", "LOADING", "READONLY", "MASTERDOWN", "NOREPLICAS",
	"UNBLOCKED"}

// client writes the keys of one slot in one database, and never repeats a write.
type client struct {
	*audit
	slot     int
	database int
	keys     []*key
	random   *rand.Rand
	turns    int
	at       int                // the node that it takes for the owner
	conns    map[int]*wire.Conn // by node
	// unconfirmed has the latest writes, if one node has acknowledged all of them without anything in between.
	unconfirmed []*write
	surprise    string // describes the first reply of the round that only a loss explains

	writes atomic.Int64 // that were acknowledged in this round
	served atomic.Int64 // when its last acknowledged write was sent, in Unix nanoseconds
}

func (c *client) run() {
	defer c.disconnect()
	for c.ctx.Err() == nil {
		c.gate.RLock()
		c.turn()
		c.gate.RUnlock()
		time.Sleep(turnPause)
	}
}

// turn writes one key. It takes them in turn, so that all exist soon.
func (c *client) turn() {
	k := c.keys[c.turns%len(c.keys)]
	if c.turns++; k.isRetired() {
		return
	}
	if k.kind == register && !k.inDoubt && k.latest.expiry != soon {
		c.read(k)
	}
	w, commands := k.next(c.random, c.load)
	sent := time.Now()
	reply, node, outcome := c.do(commands)
	w.outcome, w.node, w.at = outcome, c.nodes[node].name, time.Now()
	k.add(w)
	if outcome == unknown {
		c.observeOnce(record.UnknownOutcome, w.node)
	}
	if outcome != acknowledged {
		return
	}
	c.writes.Add(1)
	c.served.Store(sent.UnixNano())
	c.expect(k.expectedReply(w), reply, node, commands)
	if len(c.unconfirmed) > 0 && c.unconfirmed[0].node != w.node {
		c.unconfirmed = nil
	}
	if c.unconfirmed = append(c.unconfirmed, w); c.random.IntN(waitEvery) == 0 {
		c.wait(node)
	}
}

// read checks that a register has the value of its last write.
func (c *client) read(k *key) {
	want := "null bulk"
	if k.latest.values != nil {
		want = fmt.Sprintf(`bulk "%d"`, k.latest.number())
	}
	commands := [][]string{k.readCommand(k.name)}
	if reply, node, outcome := c.do(commands); outcome == acknowledged {
		c.expect(want, reply, node, commands)
	}
}

// expect keeps the first reply that differs. The audit decides later whether a fault explains it.
func (c *client) expect(want string, reply wire.Value, node int, commands [][]string) {
	if got := reply.String(); want != "" && got != want && c.surprise == "" {
		c.surprise = fmt.Sprintf("%s instead of %s from node %s in answer to %s", got, want, c.nodes[node].name,
			show.Command(commands[min(1, len(commands)-1)]))
	}
}

// wait marks the latest writes as replicated if all replicas of the node have them.
func (c *client) wait(node int) {
	replicas := c.replicasOf(c.nodes[node].name)
	if replicas == 0 {
		return
	}
	replies, outcome := c.send(node, [][]string{{"WAIT", fmt.Sprint(replicas), waitMillis}})
	if outcome != acknowledged || replies[0].IsError() {
		c.unconfirmed = nil
	} else if n, _ := replies[0].Int(); int(n) >= replicas {
		for _, w := range c.unconfirmed {
			w.replicated = true
		}
		c.unconfirmed = nil
	}
}

// do sends one command or a transaction, and follows redirections. It returns the last reply and its node.
func (c *client) do(commands [][]string) (reply wire.Value, node int, o outcome) {
	node, sent := c.at, commands
	for range mostRedirections {
		replies, o := c.send(node, sent)
		if o != acknowledged {
			return reply, node, c.tryAnother(o)
		}
		if reply = replies[len(replies)-1]; !reply.IsError() {
			return reply, node, acknowledged
		}
		c.unconfirmed = nil
		reply = replies[slices.IndexFunc(replies, wire.Value.IsError)] // the cause of EXECABORT
		next := c.redirection(reply)
		switch code := reply.ErrorCode(); {
		case code == "MOVED" && next >= 0:
			node, sent, c.at = next, commands, next
		case code == "ASK" && next >= 0:
			c.observeOnce(record.Asked, c.nodes[node].name)
			node, sent = next, slices.Concat([][]string{{"ASKING"}}, commands)
		case code == "TRYAGAIN" && (len(commands) > 1 || c.movesByAdapter):
			return reply, node, refused
		default:
			c.noteRefusal(c.nodes[node].name, reply, commands[0])
			return reply, node, c.tryAnother(refused)
		}
	}
	return reply, node, c.tryAnother(refused)
}

// tryAnother makes the client ask another node next, and returns its argument.
func (c *client) tryAnother(o outcome) outcome {
	c.at, c.unconfirmed = c.random.IntN(len(c.nodes)), nil
	return o
}

// redirection returns the node whose address ends an error, or -1. The host may be missing.
func (c *client) redirection(reply wire.Value) int {
	addr := reply.Text[strings.LastIndexByte(reply.Text, ' ')+1:]
	return slices.IndexFunc(c.nodes, func(n node) bool {
		return n.addr == addr || strings.HasPrefix(addr, ":") && strings.HasSuffix(n.addr, addr)
	})
}

// send sends commands in one write. The outcome is acknowledged if all got a reply.
func (c *client) send(node int, commands [][]string) ([]wire.Value, outcome) {
	ctx, cancel := context.WithTimeout(c.ctx, c.nodeTimeout)
	defer cancel()
	if c.conns[node] == nil {
		conn, err := wire.Dial(ctx, c.nodes[node].addr)
		if err != nil {
			return nil, refused
		}
		if c.trace != nil {
			conn.Trace(func(e wire.Exchange) { c.trace(c.nodes[node].name, e) })
		}
		if workload.Select(ctx, conn, c.database) != nil {
			return nil, refused
		}
		c.conns[node] = conn
	}
	replies, err := c.conns[node].Pipeline(ctx, commands...)
	if err != nil {
		c.conns[node].Close()
		delete(c.conns, node)
		return nil, unknown
	}
	return replies, acknowledged
}

func (c *client) disconnect() {
	for _, conn := range c.conns {
		conn.Close()
	}
	clear(c.conns)
}

// begin starts a round. New connections keep a node's earlier restart from making an outcome unknown.
func (c *client) begin() {
	c.disconnect()
	c.unconfirmed, c.surprise = nil, ""
	c.writes.Store(0)
}
