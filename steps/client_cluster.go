package steps

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// maxRedirections bounds the redirections of one command. While a cluster settles, a few are normal.
const maxRedirections = 200

// clusterClient follows the Redis Cluster specification for clients: it remembers the node that MOVED names for a slot,
// follows ASK for one command, and retries after TRYAGAIN.
type clusterClient struct {
	ctx   context.Context
	trace func(node string, e wire.Exchange)
	start string   // the node for slots without a known owner
	nodes []string // further start nodes, used in turn
	route slotMap  // slot to address
	conns map[string]*wire.Conn
	// Numbers of MOVED, ASK and TRYAGAIN replies.
	moved, ask, tryAgain int
}

func newClusterClient(ctx context.Context, start string, trace func(string, wire.Exchange)) *clusterClient {
	return &clusterClient{ctx: ctx, trace: trace, start: start, conns: map[string]*wire.Conn{}}
}

// learn fills the slot map from CLUSTER SLOTS.
func (c *clusterClient) learn(entries []wire.SlotEntry, addr func(wire.SlotNode) string) {
	for _, e := range entries {
		c.route.set(wire.SlotRange{From: e.From, To: e.To}, addr(e.Nodes[0]))
		c.nodes = append(c.nodes, addr(e.Nodes[0]))
	}
}

// do sends a command to the known owner of the key's slot and follows redirections.
func (c *clusterClient) do(key string, args ...string) (wireValue, error) {
	slot := wire.SlotOf(key)
	addr, asking := c.addr(slot), false
	for range maxRedirections {
		value, err := c.send(addr, asking, args)
		if err != nil {
			return value, err
		}
		next := strings.Fields(value.Text)
		switch code := value.ErrorCode(); {
		case code == "MOVED" && len(next) == 3:
			c.moved++
			c.route.set(wire.SlotRange{From: slot, To: slot}, next[2])
			addr, asking = next[2], false
		case code == "ASK" && len(next) == 3:
			c.ask++
			addr, asking = next[2], true
		case code == "TRYAGAIN":
			c.tryAgain++
			addr, asking = c.addr(slot), false
			time.Sleep(pollInterval)
		default:
			return value, nil
		}
	}
	return wireValue{}, fmt.Errorf("%s was redirected %d times", commandText(args), maxRedirections)
}

func (c *clusterClient) set(key, value string) error {
	reply, err := c.do(key, "SET", key, value)
	if err == nil && reply.IsError() {
		err = fmt.Errorf("SET %s was answered by %s", key, reply)
	}
	return err
}

// batchClient is a cluster client that writes in pipelines.
type batchClient struct{ *clusterClient }

func (c batchClient) setAll(keys []string, value string) error {
	replies, err := c.pipeline(keys, func(key string) []string { return []string{"SET", key, value} })
	for i, reply := range replies {
		if reply.IsError() {
			return fmt.Errorf("SET %s was answered by %s", keys[i], reply)
		}
	}
	return err
}

func (c *clusterClient) get(key string) (string, error) {
	reply, err := c.do(key, "GET", key)
	if err == nil && reply.IsError() {
		err = fmt.Errorf("GET %s was answered by %s", key, reply)
	}
	return reply.Text, err
}

func (c *clusterClient) addr(slot int) string {
	if addr := c.route.of(slot); addr != "" {
		return addr
	}
	return c.start
}

// send sends a command, after ASKING if asking is set.
func (c *clusterClient) send(addr string, asking bool, args []string) (wireValue, error) {
	ctx, cancel := context.WithTimeout(c.ctx, clientLimit)
	defer cancel()
	conn, err := c.conn(ctx, addr)
	if err != nil {
		return wireValue{}, err
	}
	if !asking {
		return conn.Do(ctx, args...)
	}
	values, err := conn.Pipeline(ctx, []string{"ASKING"}, args)
	if err != nil {
		return wireValue{}, err
	}
	return values[1], nil
}

func (c *clusterClient) conn(ctx context.Context, addr string) (*wire.Conn, error) {
	if conn := c.conns[addr]; conn != nil {
		return conn, nil
	}
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	if c.trace != nil {
		conn.Trace(func(e wire.Exchange) { c.trace(addr, e) })
	}
	c.conns[addr] = conn
	return conn, nil
}

// pipeline sends commands about keys in batches, one pipeline per node, and follows redirections one by one.
func (c *clusterClient) pipeline(keys []string, command func(key string) []string) ([]wireValue, error) {
	const batch = 500
	values := make([]wireValue, len(keys))
	byAddr := map[string][]int{}
	for i, key := range keys {
		addr := c.addr(wire.SlotOf(key))
		byAddr[addr] = append(byAddr[addr], i)
	}
	for addr, indexes := range byAddr {
		for len(indexes) > 0 {
			some := indexes[:min(batch, len(indexes))]
			indexes = indexes[len(some):]
			if err := c.batch(addr, some, keys, command, values); err != nil {
				return nil, err
			}
		}
	}
	return values, nil
}

func (c *clusterClient) batch(
	addr string, indexes []int, keys []string, command func(string) []string, values []wireValue,
) error {
	ctx, cancel := context.WithTimeout(c.ctx, clientLimit)
	defer cancel()
	conn, err := c.conn(ctx, addr)
	if err != nil {
		return err
	}
	var commands [][]string
	for _, i := range indexes {
		commands = append(commands, command(keys[i]))
	}
	replies, err := conn.Pipeline(ctx, commands...)
	if err != nil {
		return err
	}
	for n, i := range indexes {
		values[i] = replies[n]
		if code := replies[n].ErrorCode(); code == "MOVED" || code == "ASK" || code == "TRYAGAIN" {
			if values[i], err = c.do(keys[i], commands[n]...); err != nil {
				return err
			}
		}
	}
	return nil
}

// forget closes all connections, clears the slot map and continues with another start node.
func (c *clusterClient) forget() {
	c.close()
	clear(c.conns)
	c.route = slotMap{}
	if len(c.nodes) > 0 {
		c.start = c.nodes[0]
		c.nodes = append(c.nodes[1:], c.start)
	}
}

func (c *clusterClient) close() {
	for _, conn := range c.conns {
		conn.Close()
	}
}
