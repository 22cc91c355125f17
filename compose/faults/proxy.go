// Package faults puts a proxy into every link of a cluster that the harness has started. The nodes announce the proxy's
// ports instead of their own, so all clients and other nodes connect through it. It can cut nodes off from each other,
// and drop, delay and record frames of the bus, without privileges and without support from the server.
//
//	rules.go     decides what happens to traffic; pure
//	proxy.go     the links to the nodes
//	front.go     the ports that the nodes announce
//	buslink.go   a link of the bus, frame by frame
//	opaque.go    a link of a bus with another format
//	dialers.go   which node has opened such a link
//	stream.go    a connection to a client port, from a client, a replica, or a node that migrates keys
//	queue.go     delayed frames
//	commands.go  the requests in a stream
//
// The proxy learns from the traffic which node is at the other end of a link: a bus frame contains the port that its
// sender announces, a replica sends its port (REPLCONF listening-port), and a node that sends keys (RESTORE-ASKING) has
// received the MIGRATE for them through the proxy. If the bus has another format, it asks the operating system.
package faults

import (
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// maxLinks limits the links of one proxy. A cluster of ten nodes has two hundred.
const maxLinks = 4096

// Proxy forwards all connections to the nodes of one cluster. It is safe for concurrent use.
type Proxy struct {
	// Log records every frame that passed through.
	Log bus.Log

	serving sync.WaitGroup
	dialers Dialers

	dials, serves *tls.Config // TLS for outgoing and incoming connections; nil: plain text

	mutex    sync.Mutex
	rules    Rules
	changed  chan struct{} // closed when the rules change
	fronts   map[string]*front
	links    map[*link]bool
	migrates map[string]string // source of the last MIGRATE, by target node
	watchers map[*func(bus.Seen)]bool
	closed   bool

	knewBusLink bool // both ends of a bus link have been known
}

// dialLimit ends the attempt to reach a paused node with a full accept queue.
const dialLimit = 5 * time.Second

// New makes a proxy without nodes.
func New() *Proxy {
	return &Proxy{changed: make(chan struct{}), fronts: map[string]*front{}, links: map[*link]bool{},
		migrates: map[string]string{}, watchers: map[*func(bus.Seen)]bool{}}
}

// Secured makes a proxy for nodes that speak TLS. It terminates TLS on both sides, to be able to read the traffic;
// dials and serves need certificates that nodes accept from each other.
func Secured(dials, serves *tls.Config) *Proxy {
	p := New()
	p.dials, p.serves = dials, serves
	return p
}

// connect connects to the node behind a front. If the node is down, it closes the connection.
func (p *Proxy) connect(f *front, conn net.Conn, isStream bool) *link {
	p.mutex.Lock()
	to := f.busAddr
	if isStream {
		to = f.addr
	}
	p.mutex.Unlock()
	node, err := net.DialTimeout("tcp", to, dialLimit)
	if err != nil {
		conn.Close()
		return nil
	}
	if p.dials != nil {
		node = tls.Client(node, p.dials)
	}
	l := &link{near: conn, node: node, at: f.name, isStream: isStream, done: make(chan struct{})}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.closed || len(p.links) >= maxLinks {
		l.close()
		return nil
	}
	p.links[l] = true
	return l
}

func (p *Proxy) forget(l *link) {
	l.close()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	delete(p.links, l)
}

// Change edits the rules under the proxy's lock, and wakes up the links that wait for them.
func (p *Proxy) Change(change func(*Rules)) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	change(&p.rules)
	close(p.changed)
	p.changed = make(chan struct{})
}

// Break closes all current links between two nodes.
func (p *Proxy) Break(a, b string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for l := range p.links {
		if who := l.peer(); l.at == a && who == b || l.at == b && who == a {
			l.close()
		}
	}
}

// Nodes returns the names of the nodes, sorted.
func (p *Proxy) Nodes() []string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var names []string
	for name := range p.fronts {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// Close closes all links, releases the ports and waits for all goroutines.
func (p *Proxy) Close() error {
	p.mutex.Lock()
	p.closed = true
	var errs []error
	for _, f := range p.fronts {
		errs = append(errs, f.close())
	}
	for l := range p.links {
		l.close()
	}
	p.mutex.Unlock()
	p.serving.Wait()
	return errors.Join(errs...)
}
