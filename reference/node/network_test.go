package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/virtual"
)

// network has nodes and clients on a virtual network, on which data arrives in pieces. Runs with the same seed are
// identical.
type network struct {
	*virtual.Network
	t     testing.TB
	hosts []*simHost
	procs []*proc
}

// wallStart is the wall clock at virtual time zero.
const wallStart clock.Millis = 1_700_000_000_000

func newNetwork(t testing.TB, seed uint64) *network {
	n := &network{t: t, Network: virtual.New(rand.New(rand.NewPCG(seed, 7)))}
	n.InPieces = true
	return n
}

func (n *network) now() clock.Instant {
	return clock.Instant{Mono: 1, Wall: wallStart}.Add(clock.Millis(n.Now.Milliseconds()))
}

func duration(d clock.Millis) time.Duration { return time.Duration(d) * time.Millisecond }

// simHost is the host of one node: its disk and its driver. It implements virtual.Process.
type simHost struct {
	*virtual.Host
	net     *network
	name    string
	node    *Node
	options map[string]string
	disk    []byte // nodes.conf
	turns   int    // so far; only the last one wakes the node
	// bytesLeft, if not negative, is how many bytes the node can still write before it is killed.
	bytesLeft int
	log       []string
}

// run advances the time until cond holds. It fails the test after limit.
func (n *network) run(limit clock.Millis, what string, cond func() bool) {
	n.t.Helper()
	for end := n.Now + duration(limit); !cond(); {
		if !n.Step(end) {
			n.fatalf("after %d ms still waiting: %s", limit, what)
		}
		n.resumeProcs()
	}
}

// pass advances the time by a duration.
func (n *network) pass(d clock.Millis) {
	n.t.Helper()
	over := false
	n.After(duration(d), func() { over = true })
	n.run(d+1, "time to pass", func() bool { return over })
}

func (n *network) fatalf(format string, args ...any) {
	n.t.Helper()
	for _, r := range n.hosts {
		for _, line := range r.log[max(0, len(r.log)-25):] {
			n.t.Logf("%s: %s", r.name, line)
		}
	}
	n.t.Fatalf("at %d ms: "+format, append([]any{n.now().Mono}, args...)...)
}

// add adds a host and starts its node.
func (n *network) add(name string, port int, nodesConf []byte, options map[string]string) *simHost {
	r := &simHost{net: n, name: name, options: options, disk: nodesConf}
	r.Host = n.Add(port, r)
	n.hosts = append(n.hosts, r)
	r.start()
	return r
}

// start starts the node with the files on its disk.
func (r *simHost) start() {
	n := r.net
	options := config.New()
	options.SetAtStart("save", "") // snapshots have tests of their own
	for name, value := range r.options {
		if err := options.SetAtStart(name, value); err != nil {
			n.t.Fatal(err)
		}
	}
	node, err := New(Config{Options: options, NodesConf: r.disk, Port: uint16(r.Port),
		BusPort: uint16(r.Port + virtual.BusPortOffset), Seed: n.Chance.Uint64(), Now: n.now()})
	if err != nil {
		n.t.Fatal(err)
	}
	r.node, r.Up, r.bytesLeft = node, true, -1
	r.turn()
}

func (r *simHost) addr() string { return virtual.Address(r.Port).String() }

// at returns the running host with an address for clients, or nil.
func (n *network) at(addr string) *simHost {
	for _, r := range n.hosts {
		if r.Up && r.addr() == addr {
			return r
		}
	}
	return nil
}

// kill ends the node at once.
func (r *simHost) kill() {
	r.log = append(r.log, fmt.Sprintf("%d killed", r.net.now().Mono))
	r.net.TakeDown(r.Host)
}

// turn is the driver's loop described in the package comment.
func (r *simHost) turn() {
	n := r.net
	e := r.node.Turn(n.now())
	for _, line := range e.Log {
		r.log = append(r.log, fmt.Sprintf("%d %s", n.now().Mono, line.Text))
	}
	if e.Save != nil {
		r.disk = slices.Clone(e.Save)
		r.node.Saved(n.now(), nil)
	}
	for _, c := range e.Write {
		r.write(c)
		if !r.Up {
			return
		}
	}
	for _, c := range e.Close {
		if end, ok := c.Shell.(*virtual.End); ok {
			end.Close()
		}
	}
	for _, c := range e.Dial {
		c.Shell = n.Dial(r.Host, c, c.Addr)
	}
	if e.Exit != nil {
		r.kill()
		return
	}
	r.turns++
	last := r.turns
	n.After(duration(e.Deadline-n.now().Mono), func() {
		if r.Up && r.turns == last {
			r.turn()
		}
	})
}

// write takes all of Out, or as much as the node may still write before it is killed.
func (r *simHost) write(c *Conn) {
	for out := c.Out(); len(out) > 0; out = c.Out() {
		killed := r.bytesLeft >= 0 && r.bytesLeft < len(out)
		if killed {
			out = out[:r.bytesLeft]
		}
		if e, ok := c.Shell.(*virtual.End); ok {
			e.Send(out)
		}
		if killed {
			r.kill()
			return
		} else if r.bytesLeft >= 0 {
			r.bytesLeft -= len(out)
		}
		r.node.Wrote(r.net.now(), c, len(out))
	}
}

func (r *simHost) Accept(e *virtual.End, isBus bool, local, remote netip.AddrPort) any {
	kind := Client
	if isBus {
		kind = BusIn
	}
	c := r.node.Accept(r.net.now(), kind, local, remote)
	c.Shell = e
	r.turn()
	return c
}

func (r *simHost) Connected(e *virtual.End, local, remote netip.AddrPort) {
	r.node.Connected(r.net.now(), e.Conn.(*Conn), local, remote)
	r.turn()
}

func (r *simHost) Receive(e *virtual.End, data []byte) {
	r.node.Receive(r.net.now(), e.Conn.(*Conn), data)
	r.turn()
}

func (r *simHost) Closed(e *virtual.End) {
	r.node.Closed(r.net.now(), e.Conn.(*Conn), "closed by the other side")
	r.turn()
}

func addrPort(text string) netip.AddrPort { return netip.MustParseAddrPort(text) }

// clientAddr is the remote address of all connections.
func clientAddr() netip.AddrPort { return netip.MustParseAddrPort("127.0.0.1:50000") }
