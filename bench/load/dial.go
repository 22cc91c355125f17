package load

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// dials are the results of connecting, which goroutines do so that the loop need not wait.
type dials struct {
	some   atomic.Bool // checked by the loop in every turn
	mu     sync.Mutex
	ready  []dialed
	closed bool
}

// dialed is the result of an attempt to connect.
type dialed struct {
	conn    *conn
	attempt int
	plain   net.Conn
	secured *secured // nil: plain text
	err     error
}

// connect starts connecting.
func (g *Generator) connect(c *conn) {
	c.attempt++
	c.state, c.retryAt = connecting, g.now()+int64(retryInterval)
	d, addr := dialed{conn: c, attempt: c.attempt}, c.node.addr
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), g.config.Timeout)
		defer cancel()
		d.plain, d.secured, d.err = g.dial(ctx, addr)
		g.dials.add(d)
	}()
}

// dial connects, with the TLS handshake and the password if there are any.
func (g *Generator) dial(ctx context.Context, addr string) (plain net.Conn, s *secured, err error) {
	var below *transport
	c, err := g.way.DialThrough(ctx, addr, func(plain net.Conn) net.Conn {
		below = &transport{Conn: plain, received: g.received}
		return below
	})
	if err != nil {
		return nil, nil, err
	}
	if err := wire.Login(ctx, c, addr, g.way); err != nil {
		c.Close()
		return nil, nil, err
	}
	if g.way.TLS != nil {
		s = &secured{c.(*tls.Conn), below}
	}
	return below.Conn, s, below.SetDeadline(time.Time{})
}

func (all *dials) add(d dialed) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.closed {
		d.drop()
		return
	}
	all.ready = append(all.ready, d)
	all.some.Store(true)
}

// take returns the results since the last call.
func (all *dials) take() (ready []dialed) {
	if !all.some.Load() {
		return nil
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	ready, all.ready = all.ready, nil
	all.some.Store(false)
	return ready
}

// close closes connections that arrive too late.
func (all *dials) close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.closed = true
	for _, d := range all.ready {
		d.drop()
	}
	all.ready = nil
}

func (d dialed) drop() {
	if d.plain != nil {
		d.plain.Close()
	}
}

// adoptConnections starts using the connections that were made. Requests for one that failed continue to wait.
func (g *Generator) adoptConnections() {
	for _, d := range g.dials.take() {
		c := d.conn
		if c.state != connecting || c.attempt != d.attempt {
			d.drop()
			continue
		}
		if d.err == nil {
			c.socket, d.err = g.network.adopt(d.plain, c.tag)
		}
		if d.err != nil {
			d.drop()
			c.state, g.refused = down, d.err
			g.refreshSlots(g.now())
			continue
		}
		if c.state, c.secured = up, d.secured; c.secured != nil {
			c.secured.transport.socket = c.socket
		}
		g.dirty = append(g.dirty, c)
		g.takeTurn(c, g.now())
	}
}
