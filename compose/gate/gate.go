// Package gate stands between the clients and the nodes of any Redis Cluster. It can lose or delay the reply to a
// request that was executed, refuse requests, close connections and give nodes new addresses, and it tells what the
// clients did wrong.
//
//	gates, err := gate.Open(cluster.Addrs(), gate.Options{})
//	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: gates.Addrs()})
//	gates.Inject(gate.Fault{Key: "counter", LoseReply: true, Times: 1})
//	client.Incr(ctx, "counter")
//	fmt.Print(gates.Findings())
//
// The nodes do not know of their gates. These replace the addresses in redirections and in CLUSTER SLOTS, SHARDS and
// NODES, so a client that starts at one gate stays with them. A gate refuses connections while its node does. Nodes are
// named by their own addresses.
//
//	gate.go       the gates of a cluster; listener.go has the ports of one
//	link.go       a client's connection; stream.go reads it
//	fault.go      what can be injected
//	addresses.go  replaces addresses in replies
//	exchange.go   a request with its reply; findings.go evaluates them
package gate

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Options say where gates listen, and how they reach their nodes. The zero value takes free ports of 127.0.0.1.
type Options struct {
	// Hosts are the addresses to listen on; none: 127.0.0.1.
	Hosts []string
	// Ports has a port for each node; none: free ports.
	Ports []int
	// Announce returns the host that a client is told; nil: the one to which it has connected.
	Announce func(client net.Conn) string
	// AnnouncePort returns the port that a client is told for that of a gate; nil: the same.
	AnnouncePort func(client net.Conn, port int) int
	// ClientTLS is for connections from clients, and NodeTLS for those to nodes; nil: plain text.
	ClientTLS, NodeTLS *tls.Config
	// Password lets the gates ask a node which commands only read. Clients log in by themselves.
	Password string
	// AlterTopology returns what a client gets for CLUSTER SLOTS, SHARDS or NODES; nil: the true reply.
	AlterTopology func(Exchange) wire.Value
	// Observe gets each request when its reply has come, or can no longer come. It must not call the gates.
	Observe func(Exchange)
}

// Gates are the gates of one cluster. Their methods may be called from any goroutine.
type Gates struct {
	options Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mutex      sync.Mutex
	gates      []*gate
	links      map[*link]bool
	injections []*Injection
	evaluation *evaluation
}

// gate is the ports in front of a node.
type gate struct {
	node      string
	announced *listener
	aliases   []*listener
}

// Open puts a gate before each node. At least one of the nodes must answer.
func Open(nodes []string, o Options) (*Gates, error) {
	if len(o.Ports) > 0 && len(o.Ports) != len(nodes) {
		return nil, fmt.Errorf("opening gates: %d ports for %d nodes", len(o.Ports), len(nodes))
	}
	if len(o.Hosts) == 0 {
		o.Hosts = []string{"127.0.0.1"}
	}
	g := &Gates{options: o, links: map[*link]bool{}}
	g.ctx, g.stop = context.WithCancel(context.Background())
	reads, err := g.readingCommands(nodes)
	g.evaluation = newEvaluation(reads)
	for i := 0; i < len(nodes) && err == nil; i++ {
		port := 0
		if len(o.Ports) > 0 {
			port = o.Ports[i]
		}
		_, err = g.Add(nodes[i], port)
	}
	if err != nil {
		g.Close()
		return nil, fmt.Errorf("opening gates: %w", err)
	}
	return g, nil
}

// Add puts a gate before a node that has joined the cluster, and returns its address. Port 0 is any free port.
func (g *Gates) Add(node string, port int) (string, error) {
	isUp := g.accepts(node)
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if _, err := g.gateOf(node); err == nil {
		return "", fmt.Errorf("node %s has a gate already", node)
	}
	added := &gate{node: node}
	var err error
	if added.announced, err = g.listen(added, port); err != nil {
		return "", err
	}
	if !isUp {
		added.announced.close()
	}
	g.gates = append(g.gates, added)
	g.running.Go(func() { g.follow(added) })
	return g.addrOf(added.announced), nil
}

// Addrs returns the addresses of the gates, in the order of their nodes.
func (g *Gates) Addrs() (addrs []string) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, one := range g.gates {
		addrs = append(addrs, g.addrOf(one.announced))
	}
	return addrs
}

// Addr returns the address of a node's gate, or "" if it has none.
func (g *Gates) Addr(node string) string {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if found, err := g.gateOf(node); err == nil {
		return g.addrOf(found.announced)
	}
	return ""
}

// Alias returns another address of a node, which is never announced and never changes, like that of a load balancer.
func (g *Gates) Alias(node string) (string, error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	found, err := g.gateOf(node)
	if err != nil {
		return "", err
	}
	alias, err := g.listen(found, 0)
	if err != nil {
		return "", err
	}
	found.aliases = append(found.aliases, alias)
	return g.addrOf(alias), nil
}

// Readdress moves a node's gate to another port, and returns the new address. Port 0 is any free port. The connections
// to the node are closed, and its old address refuses new ones.
func (g *Gates) Readdress(node string, port int) (string, error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	found, err := g.gateOf(node)
	if err != nil {
		return "", err
	}
	moved, err := g.listen(found, port)
	if err != nil {
		return "", err
	}
	if !found.announced.isOpen() {
		moved.close()
	}
	found.announced.close()
	found.announced = moved
	g.disconnect(node)
	return g.addrOf(moved), nil
}

// Disconnect closes the connections of all clients to a node, or to every node if node is "".
func (g *Gates) Disconnect(node string) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.disconnect(node)
}

func (g *Gates) disconnect(node string) {
	for l := range g.links {
		if cmp.Or(node, l.gate.node) == l.gate.node {
			l.hangUp()
		}
	}
}

// Connections returns how many connections clients have open.
func (g *Gates) Connections() int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return len(g.links)
}

// Findings returns what the traffic has shown so far.
func (g *Gates) Findings() Findings {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.evaluation.Findings
}

// Close closes all ports and connections. It may be called again.
func (g *Gates) Close() {
	g.mutex.Lock()
	g.stop()
	for _, one := range g.gates {
		for _, l := range one.listeners() {
			l.close()
		}
	}
	g.mutex.Unlock()
	g.running.Wait()
}

func (g *Gates) gateOf(node string) (*gate, error) {
	i := slices.IndexFunc(g.gates, func(one *gate) bool { return one.node == node })
	if i < 0 {
		return nil, errors.New("there is no gate for node " + node)
	}
	return g.gates[i], nil
}

func (g *Gates) addrOf(l *listener) string {
	return net.JoinHostPort(g.options.Hosts[0], strconv.Itoa(l.port))
}
