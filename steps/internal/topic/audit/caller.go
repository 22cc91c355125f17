package audit

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

// mostRedirections bounds the redirections of one request. After that, it counts as refused.
const mostRedirections = 5

// expectedErrors are the codes with which a node may refuse a write while its cluster changes. One to several keys may
// also get TRYAGAIN.
var expectedErrors = []string{"MOVED", "ASK", "CLUSTERDOWN", "LOADING", "READONLY", "MASTERDOWN", "NOREPLICAS",
	"UNBLOCKED"}

// caller has the connections of one goroutine, and follows redirections.
type caller struct {
	*audit
	database int
	random   *rand.Rand
	at       int                // the node that it takes for the owner
	conns    map[int]*wire.Conn // by node
	// strayed is set by every request that the first node has not served, and by a connection that breaks.
	strayed bool

	// blocks is set if its requests may take any time. It is called before each of them.
	blocks    func(node int, conn *wire.Conn)
	tolerated []string // codes of errors, besides expectedErrors
}

func newCaller(a *audit, database int, random *rand.Rand) *caller {
	return &caller{audit: a, database: database, random: random, conns: map[int]*wire.Conn{}}
}

// another returns a caller for the same database, with connections and random numbers of its own.
func (c *caller) another() *caller {
	return newCaller(c.audit, c.database, rand.New(rand.NewPCG(c.random.Uint64(), 0)))
}

// do sends one command or a transaction for a key, and follows redirections. It returns the last reply or the first
// error, and its node.
func (c *caller) do(key string, commands ...[]string) (reply wire.Value, node int, o outcome) {
	node, send := c.at, c.send
	for range mostRedirections {
		replies, o := send(node, commands...)
		if o != acknowledged {
			return wire.Value{}, node, c.tryAnother(o)
		}
		first := slices.IndexFunc(replies, wire.Value.IsError) // the cause of EXECABORT
		if first < 0 {
			reply = replies[len(replies)-1]
			// Some servers check the slot of each command again in EXEC, and put the errors into its reply.
			if i := slices.IndexFunc(reply.Items, wire.Value.IsError); i >= 0 && c.redirection(reply.Items[i]) >= 0 {
				return reply, node, c.tryAnother(unknown)
			}
			return reply, node, acknowledged
		}
		reply, c.strayed = replies[first], true
		next := c.redirection(reply)
		switch code := reply.ErrorCode(); {
		case code == "MOVED" && next >= 0:
			node, send, c.at = next, c.send, next
		case code == "ASK" && next >= 0:
			c.observeOnce(record.Asked, c.nodes[node].name)
			c.noteAsk(key, c.nodes[node].name, c.nodes[next].name)
			node, send = next, c.sendAsking(key)
		case code == "TRYAGAIN" && (len(commands) > 1 || c.movesByAdapter), slices.Contains(c.tolerated, code):
			return reply, node, refused
		default:
			c.noteRefusal(c.nodes[node].name, reply, commands[0])
			return reply, node, c.tryAnother(refused)
		}
	}
	return reply, node, c.tryAnother(refused)
}

// sendAsking returns a send that begins with ASKING. It ends with the same read twice: if a node serves only the first
// of them, then ASKING has outlasted its request. A blocking request gets none, since they would wait for it.
func (c *caller) sendAsking(key string) func(int, ...[]string) ([]wire.Value, outcome) {
	var reads [][]string
	if c.blocks == nil {
		reads = [][]string{{"EXISTS", key}, {"EXISTS", key}}
	}
	return func(node int, commands ...[]string) ([]wire.Value, outcome) {
		replies, o := c.send(node, slices.Concat([][]string{{"ASKING"}}, commands, reads)...)
		if o != acknowledged {
			return nil, o
		}
		replies, after := replies[:1+len(commands)], replies[1+len(commands):]
		if len(after) > 0 && !after[0].IsError() && after[1].ErrorCode() == "MOVED" {
			c.noteBreach(breaks(ruleAsking, "%s from node %s in answer to %s, which came after ASKING and %s", after[0],
				c.nodes[node].name, show.Command(reads[0]), show.Command(commands[len(commands)-1])))
		}
		return replies, o
	}
}

// tryAnother makes the caller ask another node next, and returns its argument.
func (c *caller) tryAnother(o outcome) outcome {
	c.at, c.strayed = c.random.IntN(len(c.nodes)), true
	return o
}

// redirection returns the node whose address ends an error, or -1. The host may be missing.
func (c *caller) redirection(reply wire.Value) int {
	addr := reply.Text[strings.LastIndexByte(reply.Text, ' ')+1:]
	moved := ""
	if c.proxy != nil {
		moved = c.proxy.NodeWithPort(addr[strings.LastIndexByte(addr, ':')+1:])
	}
	return slices.IndexFunc(c.nodes, func(n node) bool {
		return n.addr == addr || n.name == moved || strings.HasPrefix(addr, ":") && strings.HasSuffix(n.addr, addr)
	})
}

// send sends commands in one write. The outcome is acknowledged if all got a reply.
func (c *caller) send(node int, commands ...[]string) ([]wire.Value, outcome) {
	ctx, cancel := context.WithTimeout(c.ctx, c.nodeTimeout)
	defer cancel()
	if c.conns[node] == nil && c.connect(ctx, node) != nil {
		return nil, refused
	}
	if c.blocks != nil {
		ctx = c.ctx
		c.blocks(node, c.conns[node])
	}
	replies, err := c.conns[node].Pipeline(ctx, commands...)
	if err != nil {
		c.conns[node].Close()
		delete(c.conns, node)
		c.strayed = true
		return nil, unknown
	}
	return replies, acknowledged
}

func (c *caller) connect(ctx context.Context, node int) error {
	conn, err := wire.Dial(ctx, c.nodes[node].addr)
	if err != nil {
		return err
	}
	if c.trace != nil {
		conn.Trace(func(e wire.Exchange) { c.trace(c.nodes[node].name, e) })
	}
	if err := workload.Select(ctx, conn, c.database); err != nil {
		return fmt.Errorf("selecting database %d: %w", c.database, err)
	}
	c.conns[node] = conn
	return nil
}

func (c *caller) disconnect() {
	for _, conn := range c.conns {
		conn.Close()
	}
	clear(c.conns)
}
