// Package remote is the target for a cluster that runs already: `addr:` and one or more nodes,
// `addr:10.0.0.5:7000,10.0.0.6:7000`, or a URL, `addr:rediss://user:@10.0.0.5:7000`. It finds the other nodes by
// CLUSTER NODES.
//
// The nodes have no abilities, and the options of a topology are not applied, so nothing here changes the cluster.
// Nodes are named in this order: primaries by their lowest slot, then those without slots, then the replicas in the
// order of their primaries.
package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Target is a cluster that runs already.
type Target struct {
	spec  string
	seeds []string
	way   access.Access
}

// New makes the target of a list of addresses, the part of spec after "addr:".
func New(spec, list string) (*Target, error) { return With(spec, list, access.Access{}) }

// With is New with settings for the connection, which URLs in the list override. The target's Spec contains no
// password.
func With(spec, list string, way access.Access) (*Target, error) {
	spec = access.Hide(spec)
	seeds, way, err := access.Parse(list, way)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", spec, err)
	}
	return &Target{spec, seeds, way}, nil
}

// Access implements target.Accessed.
func (t *Target) Access() access.Access { return t.way }

// Spec implements target.Target.
func (t *Target) Spec() string { return t.spec }

// Kind implements target.Target.
func (t *Target) Kind() string { return "addr" }

// Describe implements target.Describer.
func (t *Target) Describe(ctx context.Context) (target.Description, error) {
	ctx = access.With(ctx, t.way)
	var errs error
	for _, seed := range t.seeds {
		d, err := target.DescribeNode(ctx, seed)
		if err == nil {
			return d, nil
		}
		errs = errors.Join(errs, err)
	}
	return target.Description{}, errs
}

// Start implements target.Target. It only finds the nodes and checks that they are reachable.
func (t *Target) Start(ctx context.Context, topology target.Topology) (target.Cluster, error) {
	ctx = access.With(ctx, t.way)
	if topology.MeetsNeighbours() {
		return nil, &target.Unavailable{Reason: "the nodes of a running cluster cannot be made to announce other " +
			"ports, and may not be able to reach the suite's proxies and simulated nodes"}
	}
	if topology.OwnDisks {
		return nil, &target.Unavailable{Reason: "the files of a running cluster cannot be moved"}
	}
	if topology.BusElsewhere {
		return nil, &target.Unavailable{Reason: "the bus ports of a running cluster cannot be changed"}
	}
	lines, err := t.discover(ctx)
	if err != nil {
		return nil, err
	}
	if len(lines) < topology.Nodes {
		return nil, &target.Unavailable{Reason: fmt.Sprintf("the cluster at %s has %d nodes, but %d are needed", t.spec,
			len(lines), topology.Nodes)}
	}
	c := &Cluster{dir: topology.Dir}
	for i, line := range lines {
		if err := checkReachable(ctx, line); err != nil {
			return nil, err
		}
		c.nodes = append(c.nodes, &Node{target.Name(i), line.Addr, line.Host, line.BusPort})
	}
	return c, nil
}

// discover asks the first seed that answers for all nodes.
func (t *Target) discover(ctx context.Context) ([]wire.NodeLine, error) {
	var errs error
	for _, seed := range t.seeds {
		reply, err := target.Ask(ctx, seed, "CLUSTER", "NODES")
		if err == nil {
			err = target.Refusal(seed, reply)
		}
		if err == nil && reply.IsError() {
			err = fmt.Errorf("CLUSTER NODES on %s returned %s", seed, reply)
		}
		if err != nil {
			errs = errors.Join(errs, err)
			continue
		}
		lines, err := wire.Lenient.Nodes(reply.Text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", seed, err)
		}
		return inOrder(usable(endpoints(ctx, lines, seed), seed)), nil
	}
	return nil, errs
}

// endpoints replaces the nodes' addresses by those in CLUSTER SLOTS, which clients use: these can be host names, or the
// address that was asked. Nodes without slots keep theirs, and so do nodes that share an endpoint: that is a load
// balancer, which may lead to any of them.
func endpoints(ctx context.Context, lines []wire.NodeLine, seed string) []wire.NodeLine {
	told := map[string]wire.SlotNode{}
	if reply, err := target.Ask(ctx, seed, "CLUSTER", "SLOTS"); err == nil && !reply.IsError() {
		entries, _ := wire.Lenient.Slots(reply) // scenarios judge an invalid reply
		for _, e := range entries {
			for _, n := range e.Nodes {
				told[n.ID] = n
			}
		}
	}
	asked, _, _ := net.SplitHostPort(seed)
	byEndpoint := map[string][]*wire.NodeLine{}
	for i := range lines {
		line := &lines[i]
		host, port := line.Host, line.Port
		switch n, known := told[line.ID]; {
		case known && n.Unknown: // cluster-preferred-endpoint-type unknown-endpoint
			host, port = asked, n.Port
		case known && n.Endpoint != "" && n.Endpoint != nameless:
			host, port = n.Endpoint, n.Port
		case host == "" && line.Hostname != nameless:
			host = line.Hostname
		}
		if host != "" {
			endpoint := net.JoinHostPort(host, strconv.Itoa(port))
			byEndpoint[endpoint] = append(byEndpoint[endpoint], line)
		}
	}
	for endpoint, sharing := range byEndpoint {
		up := slices.DeleteFunc(sharing, func(line *wire.NodeLine) bool { return line.HasFlag("fail") })
		for _, line := range up {
			if len(up) == 1 || line.Host == "" {
				line.Addr = endpoint
			}
		}
	}
	return lines
}

// nameless replaces the host name of a node without one.
const nameless = "?"

// usable drops nodes that are down or have no address. Only the node that was asked may not know its own address.
func usable(lines []wire.NodeLine, seed string) (nodes []wire.NodeLine) {
	for _, n := range lines {
		host, _, _ := net.SplitHostPort(n.Addr)
		if host == "" && n.HasFlag("myself") {
			n.Addr = seed
		} else if host == "" || n.HasFlag("handshake") || n.HasFlag("noaddr") || n.HasFlag("fail") {
			continue
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func checkReachable(ctx context.Context, line wire.NodeLine) error {
	_, err := target.Ask(ctx, line.Addr, "PING")
	if err == nil {
		return nil
	}
	return &target.Unavailable{Reason: fmt.Sprintf("node %.8s announces %s, which cannot be reached from here: %v; "+
		"clients are redirected there, so set cluster-announce-ip (or -hostname) and its port to an address that "+
		"both clients and nodes can reach", line.ID, line.Addr, err)}
}

// inOrder sorts the nodes as the package comment says.
func inOrder(lines []wire.NodeLine) []wire.NodeLine {
	rank := make(map[string]int) // lowest slot by id of the primary
	for _, n := range lines {
		if n.PrimaryID == "" {
			rank[n.ID] = lowestSlot(n)
		}
	}
	slices.SortFunc(lines, func(a, b wire.NodeLine) int {
		return cmp.Or(
			cmp.Compare(len(a.PrimaryID), len(b.PrimaryID)), // empty for primaries, which come first
			cmp.Compare(rank[cmp.Or(a.PrimaryID, a.ID)], rank[cmp.Or(b.PrimaryID, b.ID)]),
			cmp.Compare(a.Addr, b.Addr),
		)
	})
	return lines
}

func lowestSlot(n wire.NodeLine) int {
	lowest := wire.Slots
	for _, r := range n.Slots {
		lowest = min(lowest, r.From)
	}
	return lowest
}

// Cluster is a cluster that this program did not start.
type Cluster struct {
	dir   string
	nodes []target.Node
}

// Nodes implements target.Cluster.
func (c *Cluster) Nodes() []target.Node { return slices.Clone(c.nodes) }

// Existing implements target.Existing.
func (c *Cluster) Existing() bool { return true }

// Close implements target.Cluster. It only removes the scratch folder.
func (c *Cluster) Close() error {
	if c.dir == "" {
		return nil
	}
	return os.RemoveAll(c.dir)
}

// Node is a node of such a cluster.
type Node struct {
	name    string
	addr    string
	ip      string
	busPort int
}

// IP is the node's IP address if Addr may be a host name; empty if unknown.
func (n *Node) IP() string { return n.ip }

// Name implements target.Node.
func (n *Node) Name() string { return n.name }

// Addr implements target.Node.
func (n *Node) Addr() string { return n.addr }

// BusPort implements target.Node.
func (n *Node) BusPort() int { return n.busPort }
