package virtual

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// BusPortOffset is the distance of a host's bus port from its port for clients.
const BusPortOffset = 10000

// Network behaves like TCP: data arrives in order, and a path that is cut only delays it.
type Network struct {
	Clock
	// InPieces splits what is sent at random places.
	InPieces bool
	// Sent, unless nil, sees all data.
	Sent func(from *End, data []byte)

	hosts []*Host
	ends  []*End
	cut   map[path]bool
}

type path struct{ from, to *Host }

// New returns a network without hosts.
func New(chance *rand.Rand) *Network {
	return &Network{Clock: Clock{Chance: chance}, cut: map[path]bool{}}
}

// Host is a machine with a port for clients and one for the bus.
type Host struct {
	Port   int
	Up     bool
	Paused bool          // nothing arrives
	Late   time.Duration // what it sends to other hosts is late by up to this

	process Process
}

// Process is what runs on a host. It gets inputs only while that is up.
type Process interface {
	// Accept returns the connection, for End.Conn.
	Accept(e *End, isBus bool, local, remote netip.AddrPort) (conn any)
	Connected(e *End, local, remote netip.AddrPort)
	Receive(e *End, data []byte)
	Closed(e *End)
}

// Add adds a host, which is down.
func (n *Network) Add(port int, p Process) *Host {
	h := &Host{Port: port, process: p}
	n.hosts = append(n.hosts, h)
	return h
}

// Address returns the address of a port. All hosts have the same IP address.
func Address(port int) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), uint16(port))
}

// End is one end of a connection.
type End struct {
	Host  *Host // nil for a client, and where no host has the port
	Conn  any   // of the host's process; nil until it has accepted
	Other *End
	IsBus bool
	Held  bool // nothing arrives, although the path is not cut
	// These are for the end of a client.
	Received func(data []byte)
	Lost     func()

	network *Network
	inbox   []packet
	closed  bool
}

type packet struct {
	at     time.Duration
	arrive func()
}

// Connect opens a client's connection, on which it may send at once. The caller sets Received and Lost.
func (n *Network) Connect(port int) *End { return n.open(&End{}, port) }

// Dial opens a connection of a host.
func (n *Network) Dial(from *Host, conn any, addr string) *End {
	to, _ := netip.ParseAddrPort(addr) // port 0 if it is none
	return n.open(&End{Host: from, Conn: conn}, int(to.Port()))
}

func (n *Network) open(from *End, port int) *End {
	const anyPort = 50000
	to := &End{network: n, Other: from}
	for _, h := range n.hosts {
		if h.Port == port || h.Port+BusPortOffset == port {
			to.Host, to.IsBus = h, h.Port != port
		}
	}
	from.network, from.Other, from.IsBus = n, to, to.IsBus
	n.ends = append(slices.DeleteFunc(n.ends, (*End).Closed), from, to)
	to.expect(func() {
		if to.Host == nil || !to.Host.Up {
			to.Close()
			return
		}
		if from.Host != nil {
			from.expect(func() { from.Host.process.Connected(from, Address(anyPort), Address(port)) })
		}
		to.Conn = to.Host.process.Accept(to, to.IsBus, Address(port), Address(anyPort))
	})
	return from
}

// expect adds what the other end has sent.
func (e *End) expect(arrive func()) {
	n := e.network
	delay := 100*time.Microsecond + n.UpTo(time.Millisecond)
	if from := e.Other.Host; from != nil && from.Late > 0 && e.Host != nil {
		delay += n.UpTo(from.Late)
	}
	if !e.closed {
		e.inbox = append(e.inbox, packet{n.Now + delay, arrive})
		n.After(delay, e.deliver)
	}
}

// deliver hands over what is due, unless the path is cut or the host is paused.
func (e *End) deliver() {
	n := e.network
	for len(e.inbox) > 0 && e.inbox[0].at <= n.Now && !e.closed && !e.Held && !n.cut[path{e.Other.Host, e.Host}] &&
		(e.Host == nil || !e.Host.Paused) {
		next := e.inbox[0]
		e.inbox = e.inbox[1:]
		next.arrive()
	}
}

// Send sends a copy of data, unless this end is closed.
func (e *End) Send(data []byte) {
	n, to := e.network, e.Other
	if e.closed {
		return
	}
	if n.Sent != nil {
		n.Sent(e, data)
	}
	for data = slices.Clone(data); len(data) > 0; {
		piece := data
		if n.InPieces && n.Chance.IntN(4) == 0 {
			piece = data[:1+n.Chance.IntN(len(data))]
		}
		data = data[len(piece):]
		to.expect(func() {
			if to.Host == nil {
				to.Received(piece)
			} else {
				to.Host.process.Receive(to, piece)
			}
		})
	}
}

// Close closes this end. The other learns of it after the data that is on its way.
func (e *End) Close() {
	if !e.closed {
		e.closed = true
		e.Other.expect(e.Other.BreakOff)
	}
}

// Closed reports whether this end is closed.
func (e *End) Closed() bool { return e.closed }

// BreakOff closes this end, and tells its owner.
func (e *End) BreakOff() {
	e.Close()
	if e.Lost != nil {
		e.Lost()
	} else if e.Conn != nil && e.Host.Up {
		e.Host.process.Closed(e)
	}
}

// Ends returns the open ends of a host.
func (n *Network) Ends(h *Host) []*End {
	return slices.DeleteFunc(slices.Clone(n.ends), func(e *End) bool { return e.closed || e.Host != h })
}

// TakeDown closes the connections of a host whose process has ended. What it has sent still arrives.
func (n *Network) TakeDown(h *Host) {
	h.Up = false
	for _, e := range n.Ends(h) {
		e.Close()
	}
}

// Cut holds back what one host sends to another.
func (n *Network) Cut(from, to *Host) { n.cut[path{from, to}] = true }

// Heal ends all cuts, delays, holds and pauses, and delivers what they have held back.
func (n *Network) Heal() {
	clear(n.cut)
	for _, h := range n.hosts {
		h.Late, h.Paused = 0, false
	}
	for _, e := range slices.Clone(n.ends) {
		e.Held = false
		e.deliver()
	}
}
