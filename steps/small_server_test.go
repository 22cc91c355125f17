package steps

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// smallServer is a cluster for strings that is right for its clients, but has no bus, files or replication of Redis:
// its nodes share their state. It is its own adapter. Its fields are the habits in which such servers differ.
type smallServer struct {
	operations []target.Operation // of its adapter; without Form, it has Redis's commands to form and promote
	without    []string           // commands that it lacks
	// refuse returns its error for a command that it lacks, and unconfigured is that for all until it has a topology.
	refuse       func(args []string) string
	unconfigured string
	nodesConf    string // "": it has no such file

	id, address string // formats: of a node's number; of its host and port in CLUSTER NODES
	lineEnd     string // in CLUSTER NODES
	epoch       int    // of all nodes, unless they are given one
	infoEpoch   int    // its own in CLUSTER INFO, if that is another
	longRanges  bool   // one slot is written 5-5
	noSlotIDs   bool   // CLUSTER SLOTS has only addresses
	replicaRole string // in INFO
	noOffsets   bool   // in INFO
	countsLate  bool   // DBSIZE is 0
	hangsUp     bool   // on the clients of a primary that becomes a replica

	losesKeys func(move int32) bool // no habit but a fault; moves count from 1

	moves    atomic.Int32
	clusters sync.Map // by the address of each node
}

func (s *smallServer) Spec() string { return "exec:small" }
func (s *smallServer) Kind() string { return "exec" }

func (s *smallServer) Start(_ context.Context, t target.Topology) (target.Cluster, error) {
	c := &smallCluster{smallServer: s, keys: map[string]smallValue{}}
	for i := range t.Nodes {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		n := &smallNode{c: c, index: i, listener: listener, epoch: s.epoch}
		c.nodes = append(c.nodes, n)
		s.clusters.Store(n.Addr(), c)
		go n.serve()
	}
	return c, nil
}

func (s *smallServer) Operations(context.Context) ([]target.Operation, error) {
	return s.operations, nil
}

// Apply takes the whole topology from the plan, whatever the operation.
func (s *smallServer) Apply(_ context.Context, change target.Change) error {
	found, _ := s.clusters.Load(change.Plan[0].Addr())
	c := found.(*smallCluster)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, p := range change.Plan {
		n := c.find(func(n *smallNode) bool { return n.Name() == p.Name })
		n.joined, n.primary = true, c.find(func(n *smallNode) bool { return n.Name() == p.ReplicaOf })
		for _, r := range p.Slots {
			for slot := r[0]; slot <= r[1]; slot++ {
				c.owners[slot] = n
			}
		}
	}
	if s.losesKeys != nil && change.Operation == target.Move && s.losesKeys(s.moves.Add(1)) {
		clear(c.keys)
	}
	return nil
}

type smallCluster struct {
	*smallServer
	mutex  sync.Mutex
	nodes  []*smallNode
	owners [wire.Slots]*smallNode
	keys   map[string]smallValue
}

// smallValue is a string with its time to live, which never passes.
type smallValue struct {
	text    string
	seconds int
}

func (c *smallCluster) Nodes() []target.Node { return target.NodesOf(c.nodes) }

func (c *smallCluster) Close() error {
	for _, n := range c.nodes {
		n.listener.Close()
	}
	return nil
}

func (c *smallCluster) find(is func(*smallNode) bool) *smallNode {
	if i := slices.IndexFunc(c.nodes, is); i >= 0 {
		return c.nodes[i]
	}
	return nil
}

type smallNode struct {
	c        *smallCluster
	index    int
	listener net.Listener
	joined   bool
	primary  *smallNode
	epoch    int
}

func (n *smallNode) Name() string                  { return target.Name(n.index) }
func (n *smallNode) Addr() string                  { return n.listener.Addr().String() }
func (n *smallNode) BusPort() int                  { return n.port() + target.BusPortOffset }
func (n *smallNode) Restart(context.Context) error { return nil }
func (n *smallNode) port() int                     { return n.listener.Addr().(*net.TCPAddr).Port }
func (n *smallNode) id() string                    { return fmt.Sprintf(cmp.Or(n.c.id, "%040x"), n.index+1) }

// NodesConf implements target.ConfReader.
func (n *smallNode) NodesConf() (string, error) {
	if n.c.nodesConf == "" {
		return "", fs.ErrNotExist
	}
	return n.c.nodesConf, nil
}

func (n *smallNode) serve() {
	for {
		conn, err := n.listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			in, client := bufio.NewReader(conn), &smallClient{smallNode: n}
			for reply := ok; reply != ""; {
				args, err := readCommand(in)
				if err != nil {
					return
				}
				reply = client.answer(args)
				io.WriteString(conn, reply)
			}
		}()
	}
}

// smallClient is a connection to a node.
type smallClient struct {
	*smallNode
	readOnly, hasWritten bool
}

func integerReply(n int) string { return fmt.Sprintf(":%d\r\n", n) }

func arrayReply(items ...string) string {
	return fmt.Sprintf("*%d\r\n%s", len(items), strings.Join(items, ""))
}

// answer returns the reply to a request, or "" to hang up.
func (n *smallClient) answer(args []string) string {
	n.c.mutex.Lock()
	defer n.c.mutex.Unlock()
	if n.c.hangsUp && n.hasWritten && n.primary != nil {
		return ""
	}
	if name := show.CommandName(args); !slices.Contains(n.c.without, name) {
		for _, answer := range []func(string, []string) string{n.aboutNode, n.aboutKeys, n.aboutTopology, n.operate} {
			if reply := answer(name, args); reply != "" {
				return reply
			}
		}
	}
	return "-" + n.c.refuse(args) + "\r\n"
}

func (n *smallClient) aboutNode(name string, args []string) string {
	var held []string
	if name == "KEYS" || name == "SCAN" || name == "DBSIZE" {
		for key := range n.c.keys {
			if n.c.owners[wire.SlotOf(key)] == cmp.Or(n.primary, n.smallNode) {
				held = append(held, bulkReply(key))
			}
		}
	}
	switch name {
	case "PING", "ECHO":
		if len(args) == 1 {
			return "+PONG\r\n"
		}
		return bulkReply(args[len(args)-1])
	case "READONLY", "READWRITE":
		n.readOnly = name == "READONLY"
		return ok
	case "INFO":
		return bulkReply("redis_version:7.2.0\r\nsmall_version:1.0\r\ncluster_enabled:1\r\n" + n.replication())
	case "FLUSHALL":
		clear(n.c.keys)
		return ok
	case "KEYS":
		return arrayReply(held...)
	case "SCAN":
		return arrayReply(bulkReply("0"), arrayReply(held...))
	case "DBSIZE":
		if n.c.countsLate {
			held = nil
		}
		return integerReply(len(held))
	}
	return ""
}

func (n *smallNode) replication() string {
	role, offset := "role:master\r\n", "master_repl_offset:1\r\n"
	if n.primary != nil {
		role, offset = "role:"+cmp.Or(n.c.replicaRole, "slave")+"\r\nmaster_link_status:up\r\n", "slave_repl_offset:1\r\n"
	} else if n.c.noOffsets {
		offset = ""
	}
	return role + offset
}

// smallCommands has for each command with keys whether it writes, and the distance between its keys; 0: it has one.
var smallCommands = map[string]struct {
	writes bool
	step   int
}{
	"GET": {}, "TTL": {}, "TYPE": {}, "MGET": {false, 1}, "EXISTS": {false, 1},
	"SET": {true, 0}, "INCR": {true, 0}, "EXPIRE": {true, 0}, "DEL": {true, 1}, "MSET": {true, 2},
}

func (n *smallClient) aboutKeys(name string, args []string) string {
	command, known := smallCommands[name]
	if !known || len(args) < 2 {
		return ""
	}
	slot := wire.SlotOf(args[1])
	for i := 1; command.step > 0 && i < len(args); i += command.step {
		if wire.SlotOf(args[i]) != slot {
			return "-CROSSSLOT the keys are in several slots\r\n"
		}
	}
	switch owner := n.c.owners[slot]; {
	case owner == nil:
		return "-" + cmp.Or(n.c.unconfigured, "CLUSTERDOWN nobody has this slot") + "\r\n"
	case owner != n.smallNode && (owner != n.primary || !n.readOnly || command.writes):
		return fmt.Sprintf("-MOVED %d %s\r\n", slot, owner.Addr())
	}
	n.hasWritten = n.hasWritten || command.writes
	return n.c.execute(name, args[1:])
}

func (c *smallCluster) execute(name string, args []string) string {
	value, found := c.keys[args[0]]
	last, _ := strconv.Atoi(args[len(args)-1])
	switch {
	case name == "SET" && len(args) == 4:
		c.keys[args[0]] = smallValue{args[1], last}
	case name == "SET", name == "MSET":
		for i := 0; i+1 < len(args); i += 2 {
			c.keys[args[i]] = smallValue{text: args[i+1]}
		}
	case name == "EXPIRE":
		c.keys[args[0]] = smallValue{value.text, last}
		return integerReply(1)
	case name == "TTL":
		return integerReply(cmp.Or(value.seconds, -1))
	case name == "TYPE":
		return map[bool]string{true: "+string\r\n", false: "+none\r\n"}[found]
	case name == "INCR":
		number, err := strconv.Atoi(cmp.Or(value.text, "0"))
		if err != nil {
			return "-ERR not a number\r\n"
		}
		c.keys[args[0]] = smallValue{strconv.Itoa(number + 1), value.seconds}
		return integerReply(number + 1)
	default:
		return c.executeOnEach(name, args)
	}
	return ok
}

func (c *smallCluster) executeOnEach(name string, keys []string) string {
	values, count := make([]string, len(keys)), 0
	for i, key := range keys {
		values[i] = "$-1\r\n"
		if value, found := c.keys[key]; found {
			values[i] = bulkReply(value.text)
			count++
		}
		if name == "DEL" {
			delete(c.keys, key)
		}
	}
	return cmp.Or(map[string]string{"GET": values[0], "MGET": arrayReply(values...)}[name], integerReply(count))
}
