package node

import (
	"math/rand/v2"
	"net/netip"
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// Node is one cluster node.
type Node struct {
	now      clock.Instant
	options  *config.Config
	rand     *rand.Rand
	source   *replication.Source
	engine   *command.Engine
	pager    Pager
	executor engine.Executor  // of the engine
	machine  *cluster.Machine // nil if cluster-enabled is no

	conns        []*Conn
	clients      map[*command.Session]*Conn // for lookups only, because the order of a map is random
	links        map[cluster.LinkID]*Conn   // likewise
	lastSession  uint64
	limits       limits
	clientMemory clientMemory
	pipeline     pipeline
	spares       freeBuffers

	frame      bus.Frame
	encoded    []byte // the last frame that was sent
	encodedOf  *bus.Frame
	upstream   upstream
	migrations migrations
	loading    *loading // nil when nothing is being loaded
	cron       cron
	turn       turn
	replicaOf  replicaOf // of REPLICAOF
}

// These types have the methods of replication that deliberate errors change, by the edits in defects.edits.
// internal/twin generates the methods of the embedded types from both.
type (
	core         struct{ *Node }
	coreUpstream struct{ *upstream }
	coreStream   struct{ *stream }
	coreLoader   struct{ *loader }
)

// Accept adds an accepted connection of kind Client or BusIn.
func (n *Node) Accept(now clock.Instant, k Kind, local, remote netip.AddrPort) *Conn {
	n.begin(now)
	c := &Conn{Kind: k, Local: local, Remote: remote, dialled: true}
	n.remember(c)
	if k == BusIn {
		n.acceptLink(c)
	} else {
		n.acceptClient(c)
	}
	return c
}

// Connected reports that c has been connected.
func (n *Node) Connected(now clock.Instant, c *Conn, local, remote netip.AddrPort) {
	if c.gone() {
		return
	}
	n.begin(now)
	c.Local, c.Remote, c.dialled = local, remote, true
	switch c.Kind {
	case BusOut:
		n.machine.Connected(now, c.link, hostOf(local))
		n.carryOut()
	case Primary:
		n.upstream.connected()
	case Target:
		n.migrations.connected(n, c)
	case Peer:
		n.engine.Called(c.Session)
	}
	if len(c.Out()) > 0 {
		n.write(c)
	}
}

// Room returns the buffer for the next read from c, which the driver must pass to Receive at once. It is shared, or the
// client's own buffer if a long argument is expected, which then does not have to be copied.
func (n *Node) Room(c *Conn, shared []byte) []byte {
	if n.ReceivesLong(c, len(shared)) {
		return c.in.room(c.expected(c.in.len()) + 1) // a full buffer would mean that more has arrived
	}
	if last := c.client.lastBytes; last > len(shared) && last < sharedBytesMax && c.in.len() == 0 {
		return n.spares.shared(last + last/8)
	}
	return shared
}

// ReceivesLong reports whether much of a long argument is missing, compared with a buffer of a size.
func (n *Node) ReceivesLong(c *Conn, usual int) bool {
	return c.Kind == Client && c.in.len() > 0 && !c.client.waiting && c.expected(c.in.len()) > usual/2
}

// Receive handles data received on c. It does not keep data.
func (n *Node) Receive(now clock.Instant, c *Conn, data []byte) {
	if c.gone() || len(data) == 0 {
		return
	}
	n.begin(now)
	switch c.Kind {
	case Client:
		n.engine.Traffic.Received(len(data), false)
		c.Session.In += len(data)
		n.engine.BeginWork()
		n.receiveClient(c, data)
	case BusIn, BusOut:
		n.receiveLink(c, data)
	case Primary:
		n.engine.Traffic.Received(len(data), true)
		n.upstream.receive(data)
	case Target:
		n.migrations.receive(n, c, data)
	case Peer:
		n.receivePeer(c, data)
	}
}

// Wrote reports that the first bytes of c.Out were written.
func (n *Node) Wrote(now clock.Instant, c *Conn, bytes int) {
	c.wrote(bytes)
	if c.gone() {
		return
	}
	n.begin(now)
	switch c.Kind {
	case Client:
		n.engine.Traffic.Sent(bytes, c.isReplica())
		c.Session.Out += bytes
		n.wroteClient(c)
	case Target:
		n.migrations.progressed(n, c)
	}
}

// Closed reports that c was closed or could not connect, and why.
func (n *Node) Closed(now clock.Instant, c *Conn, reason string) {
	if c.gone() {
		return
	}
	n.begin(now)
	n.forget(c)
	switch c.Kind {
	case BusIn, BusOut:
		n.machine.Closed(now, c.link)
		n.carryOut()
	case Primary:
		n.upstream.closed(reason)
	case Target:
		n.migrations.closed(n, c)
	case Peer:
		n.engine.HungUp(c.Session, reason)
	}
}

// Stop shuts the node down as SHUTDOWN does: a later Effects has the Exit, unless saving the snapshot fails.
func (n *Node) Stop(now clock.Instant) {
	n.StopAs(now, command.ShutdownHow{})
}

// StopAs is Stop with the options of SHUTDOWN.
func (n *Node) StopAs(now clock.Instant, how command.ShutdownHow) {
	n.begin(now)
	n.engine.Shutdown(how)
}

// Stopping reports whether the node is shutting down. That can still fail.
func (n *Node) Stopping() bool { return n.engine.Ending() }

// Loading reports whether the node is still loading its data.
func (n *Node) Loading() bool { return n.loading != nil }

// Close frees the Memory. The node must not be used afterwards.
func (n *Node) Close() { n.engine.CloseKeys() }

// Inject makes the node answer some requests with an error. See command.Injection.
func (n *Node) Inject(i *command.Injection) { n.engine.Inject(i) }

// Withdraw ends an injection.
func (n *Node) Withdraw(i *command.Injection) { n.engine.Withdraw(i) }

// SetRelays lets the node serve clients that an injected ASK has sent to it.
func (n *Node) SetRelays(all []*engine.Relay) { n.engine.SetRelays(all) }

// begin sets the time of an input.
func (n *Node) begin(now clock.Instant) {
	n.now = now
	n.engine.Now = now
}

// remember adds a Conn to the list.
func (n *Node) remember(c *Conn) {
	c.at = len(n.conns)
	n.conns = append(n.conns, c)
}

// forget removes all references to a Conn that has been or will be closed.
func (n *Node) forget(c *Conn) {
	last := n.conns[len(n.conns)-1]
	n.conns[c.at], last.at = last, c.at
	n.conns[len(n.conns)-1] = nil
	n.conns = n.conns[:len(n.conns)-1]
	c.at = -1
	switch c.Kind {
	case Client:
		n.clientMemory.used -= c.client.counted
		c.client.counted = 0
		n.engine.Close(c.Session)
		delete(n.clients, c.Session)
	case Peer:
		delete(n.clients, c.Session)
	case BusIn, BusOut:
		delete(n.links, c.link)
	}
}

// hangUp closes a Conn without writing the rest of its Out.
func (n *Node) hangUp(c *Conn) {
	if c.gone() {
		return
	}
	n.forget(c)
	if i := slices.Index(n.turn.next.Dial, c); i >= 0 {
		n.turn.next.Dial = slices.Delete(n.turn.next.Dial, i, i+1) // the driver does not know it yet
		return
	}
	n.turn.next.Close = append(n.turn.next.Close, c)
}

// dial opens a Conn.
func (n *Node) dial(c *Conn) {
	n.remember(c)
	n.turn.next.Dial = append(n.turn.next.Dial, c)
}

// write marks a Conn as having new data in Out. A Conn that is still connecting is marked by Connected.
func (n *Node) write(c *Conn) {
	if !c.dirty && c.dialled && (!c.gone() || c.CloseAfterWrite) {
		c.dirty = true
		n.turn.dirty = append(n.turn.dirty, c)
	}
}

// hostOf returns the IP address as text. IPv4-mapped addresses are shown as IPv4.
func hostOf(a netip.AddrPort) string { return a.Addr().Unmap().WithZone("").String() }

// joinHostPort joins host and port, with brackets around an IPv6 address.
func joinHostPort(host, port string) string {
	for i := range len(host) {
		if host[i] == ':' {
			return "[" + host + "]:" + port
		}
	}
	return host + ":" + port
}

// ClusterNodes returns the reply of CLUSTER NODES, valid until the next input; nil if the node is not in cluster mode.
func (n *Node) ClusterNodes() []byte {
	if n.machine == nil {
		return nil
	}
	return n.machine.Nodes()
}

// Meet does the same as CLUSTER MEET.
func (n *Node) Meet(now clock.Instant, ip string, port, busPort int) error {
	n.begin(now)
	err := n.machine.Meet(now, ip, port, busPort)
	n.carryOut()
	return err
}

// ListensOn changes the client port that the node announces.
func (n *Node) ListensOn(port uint16) { n.ListensAt(port, n.upstream.tlsPort) }

// ListensAt changes the client ports that the node announces, plain and TLS; 0 means none.
func (n *Node) ListensAt(port, tlsPort uint16) {
	n.upstream.port, n.upstream.tlsPort = port, tlsPort
	if n.machine != nil {
		n.machine.ListensAt(port, tlsPort)
	}
}
