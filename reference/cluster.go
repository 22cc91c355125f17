// Package reference starts Redis clusters inside the calling process, for tests and experiments: complete nodes with
// real ports and files.
//
// A test calls StartCluster, any other program Start:
//
//	cluster := reference.StartCluster(t, reference.Options{Primaries: 3, Replicas: 1})
//	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: cluster.Addrs()})
//
// With Options.TLS the client also needs TLSConfig: cluster.TLS().
//
// Tests can kill, restart and pause nodes (Node), add and remove them, cut links (Cut, CutOneWay, Partition), fail over
// to a replica (Failover), move slots or leave them open (MoveSlots, BeginMove), and reply to requests with MOVED, ASK,
// TRYAGAIN, CLUSTERDOWN or any other error (Inject). WaitAgreed waits until all nodes agree.
package reference

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"

	"github.com/clusterspec/clusterspec/reference/ports"
	"github.com/clusterspec/clusterspec/reference/server"
)

// Options describe a cluster. The zero value is three primaries.
type Options struct {
	// Primaries is the number of primaries, which share the slots equally; 0: three, unless Nodes is set.
	Primaries int
	// Replicas is the number of replicas per primary.
	Replicas int
	// Nodes is the number of nodes without slots that do not know each other, if Primaries is 0. CLUSTER MEET can join
	// them.
	Nodes int
	// Ports are the client ports, one per node; empty: free ports.
	Ports []int
	// BusPorts are the ports of the cluster bus, one for each of Ports; empty: the client ports plus 10000.
	BusPorts []int
	// AnnounceIP is the announced address; empty: 127.0.0.1.
	AnnounceIP string
	// AnnouncePorts are the announced client ports, one per node, for nodes behind a proxy or port mapping; empty: the
	// real ones.
	AnnouncePorts []int
	// AnnounceBusOffset is the distance of the announced bus ports from AnnouncePorts; 0: 10000.
	AnnounceBusOffset int
	// Dir has a folder with files for each node; empty: a temporary folder that Close removes.
	Dir string
	// TLS makes the nodes accept only TLS, also from each other. Clients use Cluster.TLS.
	TLS bool
	// Certificates is the folder with the certificates for TLS, which are created if there are none; empty: tls in Dir.
	// Config may name others (tls-cert-file and related options).
	Certificates string
	// Config has options of redis-server for every node, such as cluster-node-timeout.
	Config map[string]string
	// ConfigFile is the name of a configuration file in each node's folder, for CONFIG REWRITE; empty: none. A node
	// whose file has been written starts from it, without Config.
	ConfigFile string
}

// Cluster is a running cluster. Its methods may be called from any goroutine.
type Cluster struct {
	options Options
	dir     string
	remove  bool // dir is temporary
	network network
	tls     *tls.Config         // for clients; nil without TLS
	files   server.Certificates // created for the cluster

	mu     sync.Mutex
	nodes  []*Node
	panics []error // of nodes that have stopped
}

// drawPorts is ports.Free. A test replaces it, to get ports that are taken.
var drawPorts = ports.Free

// Start starts a cluster. With Primaries, it is up when Start returns. If a chosen port is taken by another process
// before the node starts, Start tries other ports, unless Options.Ports is set.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	const tries = 10
	for try := 1; ; try++ {
		c, err := start(ctx, o)
		if err == nil {
			return c, nil
		}
		if len(o.Ports) > 0 || try == tries || !errors.Is(err, syscall.EADDRINUSE) {
			return nil, err
		}
	}
}

func start(ctx context.Context, o Options) (_ *Cluster, err error) {
	c, err := Prepare(o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.abandon())
		}
	}()
	if wanted, has := Descriptors(len(c.nodes)), server.DescriptorsMax(); has > 0 && wanted > has {
		return nil, fmt.Errorf(
			"starting a cluster: the links among %d nodes need %d open files, and this process may have %d (ulimit -n)",
			len(c.nodes), wanted, has)
	}
	c.network.opening = true
	for _, n := range c.nodes {
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("starting a cluster: %w", err)
		}
		if err := n.startOnce(); err != nil {
			return nil, err
		}
	}
	c.network.change(func() { c.network.opening = false })
	if c.options.Primaries > 0 {
		return c, c.WaitAgreed(ctx)
	}
	return c, nil
}

// Descriptors estimates the open files of a process with a cluster of this size: each node has two links to each other.
func Descriptors(nodes int) int64 {
	const own = 10 // listeners, files and replication of a node
	return int64(nodes) * int64(own+2*(nodes-1))
}

// Prepare creates the folders of a cluster without starting nodes. Node.CommandLine returns the arguments to start them
// in other processes. Close removes the folders.
func Prepare(o Options) (_ *Cluster, err error) {
	if o.Primaries == 0 && o.Nodes == 0 {
		o.Primaries = 3
	}
	if o.Primaries < 0 || o.Replicas < 0 || o.Nodes < 0 {
		return nil, errors.New("starting a cluster: the number of primaries, replicas or nodes is negative")
	}
	c := &Cluster{options: o, dir: o.Dir, network: network{dialled: make(map[netip.AddrPort][]dial)}}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.abandon())
		}
	}()
	if c.dir == "" {
		if c.dir, err = os.MkdirTemp("", "clusterspec-"); err != nil {
			return nil, fmt.Errorf("starting a cluster: %w", err)
		}
		c.remove = true
	}
	if o.TLS {
		if err := c.secure(); err != nil {
			return nil, fmt.Errorf("starting a cluster: %w", err)
		}
	}
	count := o.Nodes
	if o.Primaries > 0 {
		count = o.Primaries * (1 + o.Replicas)
	}
	at := o.Ports
	if len(at) == 0 {
		if at, err = drawPorts(count); err != nil {
			return nil, fmt.Errorf("starting a cluster: %w", err)
		}
	}
	if len(at) != count {
		return nil, fmt.Errorf("starting a cluster: %d ports for %d nodes", len(at), count)
	}
	if n := len(o.BusPorts); n != 0 && n != len(o.Ports) {
		return nil, fmt.Errorf("starting a cluster: %d bus ports for %d ports", n, len(o.Ports))
	}
	if n := len(o.AnnouncePorts); n != 0 && n != count {
		return nil, fmt.Errorf("starting a cluster: %d ports to announce for %d nodes", n, count)
	}
	for i, port := range at {
		announced := 0
		if len(o.AnnouncePorts) > 0 {
			announced = o.AnnouncePorts[i]
		}
		busPort := port + BusPortOffset
		if len(o.BusPorts) > 0 {
			busPort = o.BusPorts[i]
		}
		n, err := c.newNode(port, busPort, announced)
		if err != nil {
			return nil, err
		}
		c.join(n)
	}
	if o.Primaries > 0 {
		if err := writeMaps(c.nodes, o); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// abandon stops a cluster that failed to start, and removes its files.
func (c *Cluster) abandon() (err error) {
	err = c.Close()
	for _, n := range c.nodes {
		if n.made {
			err = errors.Join(err, os.RemoveAll(n.dir))
		}
	}
	return err
}

// join adds a node to the list.
func (c *Cluster) join(n *Node) {
	c.mu.Lock()
	c.nodes = append(c.nodes, n)
	c.mu.Unlock()
	c.network.mu.Lock()
	c.network.nodes = append(c.network.nodes, n)
	c.network.mu.Unlock()
}

// leave removes a node from the list.
func (c *Cluster) leave(n *Node) {
	isIt := func(other *Node) bool { return other == n }
	c.mu.Lock()
	c.nodes = slices.DeleteFunc(c.nodes, isIt)
	c.mu.Unlock()
	c.network.mu.Lock()
	c.network.nodes = slices.DeleteFunc(c.network.nodes, isIt)
	c.network.mu.Unlock()
}

// Nodes returns the nodes: the primaries, then the first replica of each, and so on, and finally those that were added.
func (c *Cluster) Nodes() []*Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// Addrs returns the addresses of the nodes, for a cluster client.
func (c *Cluster) Addrs() (addrs []string) {
	for _, n := range c.Nodes() {
		addrs = append(addrs, n.addr)
	}
	return addrs
}

// Close kills all nodes and removes what Start has created. It may be called twice. If a node has ever stopped
// because of a panic, that is the error.
func (c *Cluster) Close() error {
	for _, n := range c.Nodes() {
		n.Kill()
	}
	c.mu.Lock()
	err := errors.Join(c.panics...)
	c.mu.Unlock()
	if c.remove {
		return errors.Join(err, os.RemoveAll(c.dir))
	}
	return err
}
