package workload

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// maxRedirections bounds the redirections of one command. While a cluster settles, a few are normal.
const maxRedirections = 200

// ClusterClient follows the Redis Cluster specification for clients: it remembers the node that MOVED names for a slot,
// follows ASK for one command, and retries after TRYAGAIN.
type ClusterClient struct {
	Ctx   context.Context
	trace func(node string, e wire.Exchange)
	start string          // the node for slots without a known owner
	nodes []string        // further start nodes, used in turn
	route cluster.SlotMap // slot to address
	conns map[string]*wire.Conn
	// Database is selected on each new connection.
	Database int
	// Numbers of MOVED, ASK and TRYAGAIN replies.
	Moved, Ask, TryAgain int
	// Careful makes it an error if the node that ASK has named answers MOVED. In Traffic, such a client reads each key
	// before it overwrites it, so that no lost write goes unseen.
	Careful bool
	// ReadsPairs makes Get also ask for the key of the last call, if the two are in one slot.
	ReadsPairs bool
	lastRead   string
}

// NewClusterClient returns a client that knows only one address. trace gets its exchanges, and may be nil.
func NewClusterClient(ctx context.Context, start string, trace func(string, wire.Exchange)) *ClusterClient {
	return &ClusterClient{Ctx: ctx, trace: trace, start: start, conns: map[string]*wire.Conn{}}
}

// Learn fills the slot map from CLUSTER SLOTS.
func (c *ClusterClient) Learn(entries []wire.SlotEntry, addr func(wire.SlotNode) string) {
	for _, e := range entries {
		c.route.Set(wire.SlotRange{From: e.From, To: e.To}, addr(e.Nodes[0]))
		c.nodes = append(c.nodes, addr(e.Nodes[0]))
	}
}

// Do sends a command to the known owner of the key's slot and follows redirections.
func (c *ClusterClient) Do(key string, args ...string) (wire.Value, error) {
	slot := wire.SlotOf(key)
	addr, asking := c.addr(slot), false
	for range maxRedirections {
		value, err := c.send(addr, asking, args)
		if err != nil {
			return value, err
		}
		next := strings.Fields(value.Text)
		switch code := value.ErrorCode(); {
		case code == "MOVED" && asking && c.Careful:
			return value, fmt.Errorf("%s was answered by %s after ASK and ASKING", show.Command(args), value)
		case code == "MOVED" && len(next) == 3:
			c.Moved++
			c.route.Set(wire.SlotRange{From: slot, To: slot}, next[2])
			addr, asking = next[2], false
		case code == "ASK" && len(next) == 3:
			c.Ask++
			addr, asking = next[2], true
		case code == "TRYAGAIN":
			c.TryAgain++
			addr, asking = c.addr(slot), false
			time.Sleep(cluster.PollInterval)
		default:
			return value, nil
		}
	}
	return wire.Value{}, fmt.Errorf("%s was redirected %d times", show.Command(args), maxRedirections)
}

// Set implements KeyValueClient.
func (c *ClusterClient) Set(key, value string) error {
	reply, err := c.Do(key, "SET", key, value)
	if err == nil && reply.IsError() {
		err = fmt.Errorf("SET %s was answered by %s", key, reply)
	}
	return err
}

// BatchClient is a cluster client that writes in pipelines.
type BatchClient struct{ *ClusterClient }

func (c BatchClient) setAll(keys []string, value string) error {
	replies, err := c.Pipeline(keys, func(key string) []string { return []string{"SET", key, value} })
	for i, reply := range replies {
		if reply.IsError() {
			return fmt.Errorf("SET %s was answered by %s", keys[i], reply)
		}
	}
	return err
}

// Get implements KeyValueClient.
func (c *ClusterClient) Get(key string) (string, error) {
	request := []string{"GET", key}
	if c.ReadsPairs && c.lastRead != "" && c.lastRead != key && wire.SlotOf(c.lastRead) == wire.SlotOf(key) {
		request = []string{"MGET", key, c.lastRead}
	}
	c.lastRead = key
	reply, err := c.Do(key, request...)
	if err == nil && reply.IsError() {
		err = fmt.Errorf("%s %s was answered by %s", request[0], key, reply)
	}
	if len(reply.Items) > 0 {
		reply = reply.Items[0]
	}
	return reply.Text, err
}

func (c *ClusterClient) addr(slot int) string {
	if addr := c.route.Of(slot); addr != "" {
		return addr
	}
	return c.start
}

// send sends a command, after ASKING if asking is set.
func (c *ClusterClient) send(addr string, asking bool, args []string) (wire.Value, error) {
	ctx, cancel := context.WithTimeout(c.Ctx, cluster.ClientLimit)
	defer cancel()
	conn, err := c.conn(ctx, addr)
	if err != nil {
		return wire.Value{}, err
	}
	if !asking {
		return conn.Do(ctx, args...)
	}
	values, err := conn.Pipeline(ctx, []string{"ASKING"}, args)
	if err != nil {
		return wire.Value{}, err
	}
	return values[1], nil
}

func (c *ClusterClient) conn(ctx context.Context, addr string) (*wire.Conn, error) {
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
	if err := Select(ctx, conn, c.Database); err != nil {
		return nil, err
	}
	c.conns[addr] = conn
	return conn, nil
}

// Select selects a database on a new connection, and closes the connection if it cannot.
func Select(ctx context.Context, conn *wire.Conn, database int) error {
	if database == 0 {
		return nil
	}
	reply, err := conn.Do(ctx, "SELECT", strconv.Itoa(database))
	if err == nil && reply.IsError() {
		err = fmt.Errorf("SELECT %d was answered by %s", database, reply)
	}
	if err != nil {
		conn.Close()
	}
	return err
}

// Pipeline sends commands about keys in batches, one pipeline per node, and follows redirections one by one.
func (c *ClusterClient) Pipeline(keys []string, command func(key string) []string) ([]wire.Value, error) {
	const batch = 500
	values := make([]wire.Value, len(keys))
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

func (c *ClusterClient) batch(
	addr string, indexes []int, keys []string, command func(string) []string, values []wire.Value,
) error {
	ctx, cancel := context.WithTimeout(c.Ctx, cluster.ClientLimit)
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
			if values[i], err = c.Do(keys[i], commands[n]...); err != nil {
				return err
			}
		}
	}
	return nil
}

// Forget closes all connections, clears the slot map and continues with another start node.
func (c *ClusterClient) Forget() {
	c.Close()
	clear(c.conns)
	c.route = cluster.SlotMap{}
	if len(c.nodes) > 0 {
		c.start = c.nodes[0]
		c.nodes = append(c.nodes[1:], c.start)
	}
}

// Close closes all connections.
func (c *ClusterClient) Close() {
	for _, conn := range c.conns {
		conn.Close()
	}
}
