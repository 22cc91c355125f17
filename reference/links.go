package reference

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"

	"github.com/clusterspec/clusterspec/reference/node"
)

// Link is a type of connection between nodes. Clients other than nodes are not affected by cuts; use Pause for them.
type Link uint8

const (
	// BusLink is the cluster bus: gossip, failure detection and votes.
	BusLink Link = 1 << iota
	// DataLink is connections from nodes to client ports: replication and MIGRATE.
	DataLink
)

// Cut cuts the links between two nodes in both directions, until heal is called; without links, all types. A cut link
// behaves like an unplugged cable: connections stay open until they time out, sent data arrives after heal, and new
// connections wait for it too.
func (c *Cluster) Cut(a, b *Node, links ...Link) (heal func()) {
	return c.network.cut(links, func(from, to *Node) bool { return from == a && to == b || from == b && to == a })
}

// CutOneWay cuts the links in one direction: data from from to to does not arrive, the reverse does. New connections
// need both directions.
func (c *Cluster) CutOneWay(from, to *Node, links ...Link) (heal func()) {
	return c.network.cut(links, func(f, t *Node) bool { return f == from && t == to })
}

// Partition cuts these nodes off from all others, including those added later. They stay connected with each other.
func (c *Cluster) Partition(nodes ...*Node) (heal func()) {
	return c.network.cut(nil,
		func(from, to *Node) bool { return slices.Contains(nodes, from) != slices.Contains(nodes, to) })
}

// Heal heals all links.
func (c *Cluster) Heal() { c.network.heal(func(*cut) bool { return true }) }

// network has the connections between the nodes of a cluster, and what is cut.
type network struct {
	mu      sync.Mutex
	nodes   []*Node
	opening bool // set until all nodes listen; without it, each would try to dial each of them ten times a second
	cuts    []*cut
	dialled map[netip.AddrPort][]dial // by the local address of the connection
}

// dial is a connection between nodes. Several can have the same local address, as long as they go to different ports.
type dial struct {
	from *Node
	to   uint16 // port
}

// cut is a set of cut links.
type cut struct {
	links   Link
	between func(from, to *Node) bool
}

func (w *network) cut(links []Link, between func(from, to *Node) bool) (heal func()) {
	added := &cut{between: between}
	for _, link := range links {
		added.links |= link
	}
	if len(links) == 0 {
		added.links = BusLink | DataLink
	}
	w.change(func() { w.cuts = append(w.cuts, added) })
	return func() { w.heal(func(c *cut) bool { return c == added }) }
}

func (w *network) heal(which func(*cut) bool) {
	w.change(func() { w.cuts = slices.DeleteFunc(w.cuts, which) })
}

// change changes the cuts, and returns when every node has applied them.
func (w *network) change(f func()) {
	w.mu.Lock()
	f()
	nodes := slices.Clone(w.nodes)
	w.mu.Unlock()
	for _, n := range nodes {
		if s := n.running(); s != nil {
			s.Relink()
		}
	}
}

// passes reports whether data flows from one node to another. The caller holds the lock.
func (w *network) passes(link Link, from, to *Node) bool {
	return !slices.ContainsFunc(w.cuts, func(c *cut) bool { return c.links&link != 0 && c.between(from, to) })
}

// listener returns the node that listens at an address, and the port, or nil. The caller holds the lock.
func (w *network) listener(addr string) (*Node, uint16) {
	host, portText, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, 0
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return nil, 0
	}
	for _, n := range w.nodes {
		if (int(port) == n.port || int(port) == n.busPort) && (host == "127.0.0.1" || host == n.announced) {
			return n, uint16(port)
		}
	}
	return nil, 0
}

// nodeLinks implements server.Links for one node.
type nodeLinks struct {
	*network
	self *Node
}

func linkOf(c *node.Conn) Link {
	if c.Kind == node.BusIn || c.Kind == node.BusOut {
		return BusLink
	}
	return DataLink
}

func (l nodeLinks) MayDial(c *node.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mayDial(c)
}

func (l nodeLinks) mayDial(c *node.Conn) bool {
	peer, _ := l.listener(c.Addr)
	return peer == nil || !l.opening && l.passes(linkOf(c), l.self, peer) && l.passes(linkOf(c), peer, l.self)
}

func (l nodeLinks) Established(c *node.Conn, local netip.AddrPort) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.mayDial(c) {
		return false
	}
	open := l.dialled[local]
	if slices.ContainsFunc(open, func(d dial) bool { return d.from == l.self }) {
		return false // Ended could not tell the two apart; the next attempt gets another port
	}
	if to, port := l.listener(c.Addr); to != nil {
		l.dialled[local] = append(open, dial{l.self, port})
	}
	return true
}

func (l nodeLinks) Ended(local netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	open := slices.DeleteFunc(l.dialled[local], func(d dial) bool { return d.from == l.self })
	l.dialled[local] = open
	if len(open) == 0 {
		delete(l.dialled, local)
	}
}

func (l nodeLinks) Carries(c *node.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	var peer *Node
	if c.Addr != "" {
		peer, _ = l.listener(c.Addr)
	} else {
		for _, d := range l.dialled[c.Remote] {
			if d.to == c.Local.Port() {
				peer = d.from
			}
		}
	}
	return peer == nil || l.passes(linkOf(c), peer, l.self)
}
