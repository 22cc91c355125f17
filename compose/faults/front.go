package faults

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
)

// front is the proxy's listeners for one node, which announces them as its own address.
type front struct {
	name      string
	ports     []*target.Port // the announced ones, then those that it had before it moved
	addr      string         // the node's own client address
	busAddr   string         // the node's own bus address
	listeners []net.Listener
}

// Announce implements target.Front. A node that had to move to another port is announced again, and keeps its front.
func (p *Proxy) Announce(name, addr string, busPort int) (port int, err error) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return 0, err
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	f := p.fronts[name]
	if f == nil {
		f = &front{name: name}
		if err := p.open(f); err != nil {
			return 0, err
		}
		p.fronts[name] = f
	}
	f.addr, f.busAddr = addr, net.JoinHostPort(host, strconv.Itoa(busPort))
	return f.ports[0].Number, nil
}

// Move gives a node other ports to announce, and returns the one for clients. The next call brings back the first ones.
// The links to its former bus port break, and new ones are refused. Its former client port stays open.
func (p *Proxy) Move(name string) (port int, err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	f := p.fronts[name]
	if f == nil {
		return 0, fmt.Errorf("there is no proxy in front of node %s", name)
	}
	if len(f.ports) == 1 {
		if err := p.open(f); err != nil {
			return 0, err
		}
	}
	slices.Reverse(f.ports)
	for l := range p.links {
		if l.at == name && !l.isStream {
			l.close()
		}
	}
	return f.ports[0].Number, nil
}

// PortOf returns the client port that a node has to announce, or 0.
func (p *Proxy) PortOf(name string) int {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if f := p.fronts[name]; f != nil {
		return f.ports[0].Number
	}
	return 0
}

// open reserves further ports for a front and listens on them.
func (p *Proxy) open(f *front) error {
	const tries = 5
	var last error
	for range tries {
		port, err := target.ReservePort()
		if err != nil {
			return fmt.Errorf("opening the proxy in front of node %s: %w", f.name, err)
		}
		clients, peers, err := listen(port.Number)
		if err != nil { // another program took the port
			last = errors.Join(err, port.Release())
			continue
		}
		f.ports, f.listeners = append(f.ports, port), append(f.listeners, clients, peers)
		p.serving.Go(func() { p.accept(f, clients, p.stream) })
		p.serving.Go(func() {
			p.accept(f, peers, func(f *front, conn net.Conn) {
				if p.PortOf(f.name) != port.Number {
					conn.Close()
					return
				}
				p.busLink(f, conn)
			})
		})
		return nil
	}
	return fmt.Errorf("opening the proxy in front of node %s: %w", f.name, last)
}

func listen(port int) (clients, peers net.Listener, err error) {
	if clients, err = net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port))); err != nil {
		return nil, nil, err
	}
	if peers, err = net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port+busOffset))); err != nil {
		return nil, nil, errors.Join(err, clients.Close())
	}
	return clients, peers, nil
}

// busOffset differs from the usual 10000, so that a node that guesses bus ports instead of using the announced one
// fails.
const busOffset = target.BusPortOffset + 5000

// BusPort implements target.Front.
func (p *Proxy) BusPort(port int) int { return port + busOffset }

func (f *front) close() (err error) {
	for _, l := range f.listeners {
		l.Close()
	}
	for _, port := range f.ports {
		err = errors.Join(err, port.Release())
	}
	return err
}

// accept serves the connections to a front until it is closed.
func (p *Proxy) accept(f *front, listener net.Listener, serve func(*front, net.Conn)) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		if p.serves != nil {
			conn = tls.Server(conn, p.serves)
		}
		p.serving.Go(func() { serve(f, conn) })
	}
}

func (f *front) has(port int) bool {
	return slices.ContainsFunc(f.ports, func(own *target.Port) bool { return own.Number == port })
}

// nodeAt returns the node that announces a bus port, or "".
func (p *Proxy) nodeAt(busPort int) string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, f := range p.fronts {
		if f.has(busPort - busOffset) {
			return f.name
		}
	}
	return ""
}

// NodeWithPort returns the node that has or announces a client port, or "".
func (p *Proxy) NodeWithPort(port string) string {
	number, _ := strconv.Atoi(port) // no node has port 0
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, f := range p.fronts {
		if strings.HasSuffix(f.addr, ":"+port) || f.has(number) {
			return f.name
		}
	}
	return ""
}
