package storm

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reference/node"
)

// busPortOffset is the distance of a node's bus port from its port for clients.
const busPortOffset = 10000

// network behaves like TCP: data arrives in order, and a path that is cut only delays it.
type network struct {
	ends []*end
	cut  map[path]bool
	slow map[*machine]bool // what these send to other nodes is late
}

type path struct{ from, to *machine }

// end is one end of a connection.
type end struct {
	world  *world
	owner  *machine   // nil for a client
	conn   *node.Conn // of the owner; nil until it has accepted
	other  *end
	inbox  []packet
	closed bool
	isBus  bool
	isHeld bool // nothing arrives, although the path is not cut
	// These are for the end of a client.
	receive func(data []byte)
	lost    func()
}

type packet struct {
	at     time.Duration
	arrive func()
}

func address(port int) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), uint16(port))
}

// connect opens a connection from an end to a port. connected is called if a node accepts it.
func (w *world) connect(from *end, port int, connected func(local, remote netip.AddrPort)) {
	kind, clientPort := node.Client, port
	if port >= firstPort+busPortOffset {
		kind, clientPort = node.BusIn, port-busPortOffset
	}
	index := slices.IndexFunc(w.machines, func(m *machine) bool { return m.port == clientPort })
	if index < 0 {
		fail("a node connects only to nodes", "a connection to port %d", port)
	}
	const anyPort = 50000
	to := &end{world: w, owner: w.machines[index], other: from}
	from.world, from.other, from.isBus = w, to, kind == node.BusIn
	w.network.ends = append(slices.DeleteFunc(w.network.ends, func(e *end) bool { return e.closed }), from, to)
	to.expect(func() {
		if !to.owner.isUp {
			to.close()
			return
		}
		n, now := to.owner.Node()
		to.conn = n.Accept(now, kind, address(port), address(anyPort))
		to.conn.Shell = to
		from.expect(func() { connected(address(anyPort), address(port)) })
	})
}

// expect adds what the other end has sent.
func (e *end) expect(arrive func()) {
	w := e.world
	delay := 100*time.Microsecond + w.upTo(time.Millisecond)
	if w.network.slow[e.other.owner] && e.owner != nil {
		delay += w.upTo(nodeTimeout / 4)
	}
	if !e.closed {
		e.inbox = append(e.inbox, packet{w.now + delay, arrive})
		w.after(delay, e.deliver)
	}
}

// deliver hands over what is due, unless the path is cut or the node is paused.
func (e *end) deliver() {
	w, m := e.world, e.owner
	for len(e.inbox) > 0 && e.inbox[0].at <= w.now && !e.closed && !w.network.cut[path{e.other.owner, m}] &&
		(m == nil || !m.isPaused) && !e.isHeld {
		next := e.inbox[0]
		e.inbox = e.inbox[1:]
		if next.arrive(); m != nil && m.isUp {
			m.wake()
		}
	}
}

func (e *end) send(data []byte) {
	w, to := e.world, e.other
	data = slices.Clone(data)
	w.digest.Write(binary.LittleEndian.AppendUint64(nil, uint64(w.now)))
	w.digest.Write(data)
	to.expect(func() {
		if to.owner == nil {
			to.receive(data)
			return
		}
		n, now := to.owner.Node()
		n.Receive(now, to.conn, data)
	})
}

// close closes this end. The other learns of it after the data that is on its way.
func (e *end) close() {
	if !e.closed {
		e.closed = true
		e.other.expect(e.other.breakOff)
	}
}

// breakOff closes this end, and tells its owner.
func (e *end) breakOff() {
	e.close()
	if e.owner == nil {
		e.lost()
	} else if e.conn != nil && e.owner.isUp {
		n, now := e.owner.Node()
		n.Closed(now, e.conn, "Connection reset by peer")
		e.owner.wake()
	}
}

// reset breaks off some connections.
func (n *network) reset(which func(*end) bool) {
	for _, e := range slices.Clone(n.ends) {
		if !e.closed && which(e) {
			e.breakOff()
		}
	}
}

// release delivers what has been held back.
func (n *network) release() {
	for _, e := range slices.Clone(n.ends) {
		e.deliver()
	}
}

func (n *network) heal() {
	n.cut, n.slow = map[path]bool{}, map[*machine]bool{}
	n.release()
}

// Write implements server.VirtualNetwork.
func (m *machine) Write(c *node.Conn, data []byte) {
	if e, open := c.Shell.(*end); open && !e.closed {
		e.send(data)
	}
}

// Close implements server.VirtualNetwork.
func (m *machine) Close(c *node.Conn) {
	if e, open := c.Shell.(*end); open {
		e.close()
	}
}

// Dial implements server.VirtualNetwork.
func (m *machine) Dial(c *node.Conn) {
	to, _ := netip.ParseAddrPort(c.Addr) // port 0 if it is none
	e := &end{owner: m, conn: c}
	c.Shell = e
	m.world.connect(e, int(to.Port()), func(local, remote netip.AddrPort) {
		n, now := m.Node()
		n.Connected(now, c, local, remote)
	})
}
