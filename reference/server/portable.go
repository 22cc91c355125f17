package server

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"time"

	"github.com/clusterspec/clusterspec/reference/node"
)

// portable is the loop for package net. The goroutine of run owns the node. Every connection has a goroutine for
// reading and one for writing, which pass functions to the owner.
type portable struct {
	*driver
	listeners []net.Listener
	calls     chan func() // unbuffered: a function that was accepted is also called
	ended     chan struct{}
	open      map[*stream]struct{}
}

// stream is a connection. Its goroutines end when it is closed.
type stream struct {
	net  net.Conn
	conn *node.Conn
	out  chan []byte // data for the writing goroutine, one batch at a time
	busy bool        // a batch is being written
	last bool        // close it when all data is written

	held  bool   // its link is cut
	later func() // handles data that was read while the link was cut
	err   error  // write error while the link was cut
}

func newPortable(d *driver, client, bus []net.Listener) loop {
	l := &portable{driver: d, calls: make(chan func()), ended: make(chan struct{}), open: make(map[*stream]struct{})}
	l.listeners = append(l.listeners, client...)
	l.listeners = append(l.listeners, bus...)
	for _, listener := range client {
		go l.accept(listener, node.Client)
	}
	for _, listener := range bus {
		go l.accept(listener, node.BusIn)
	}
	return l
}

func (l *portable) do(f func()) bool {
	select {
	case l.calls <- f:
		return true
	case <-l.ended:
		return false
	}
}

func (l *portable) run() {
	defer l.closeAll()
	for sleep := time.Duration(0); !l.over(); sleep = l.turn(l) {
		timer := time.NewTimer(sleep)
		select {
		case f := <-l.calls:
			f()
			l.callWaiting()
		case <-timer.C:
		}
		timer.Stop()
		if l.killed {
			return
		}
	}
}

// callWaiting calls all waiting functions, so that one turn serves them all.
func (l *portable) callWaiting() {
	const callsMax = 128
	for range callsMax {
		select {
		case f := <-l.calls:
			f()
		default:
			return
		}
	}
}

// accept accepts connections until the listener is closed. Other errors pass, such as the lack of file descriptors.
func (l *portable) accept(listener net.Listener, kind node.Kind) {
	const pause = 10 * time.Millisecond
	for {
		accepted, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			select {
			case <-time.After(pause):
				continue
			case <-l.ended:
				return
			}
		}
		_, forTLS := listener.(tlsListener)
		taken := l.do(func() {
			if !forTLS && (kind != node.BusIn || !l.config.Bool("tls-cluster")) {
				l.admit(accepted, kind, false)
				return
			}
			l.acceptSecured(accepted, kind)
		})
		if !taken {
			accepted.Close()
			return
		}
	}
}

// admit adds an accepted connection to the node.
func (l *portable) admit(accepted net.Conn, kind node.Kind, secured bool) {
	c := l.node.Accept(l.now(), kind, addrPortOf(accepted.LocalAddr()), addrPortOf(accepted.RemoteAddr()))
	if secured && kind == node.Client {
		c.Session.Secured = true
	}
	l.begin(accepted, c)
}

// acceptSecured adds a connection after its TLS handshake.
func (l *portable) acceptSecured(accepted net.Conn, kind node.Kind) {
	security := l.security.Load()
	if security == nil {
		accepted.Close()
		return
	}
	config := security.clients
	if kind == node.BusIn {
		config = security.peers
	}
	go func() {
		secured := tls.Server(accepted, config)
		if err := handshake(secured); err != nil || !l.do(func() { l.admit(secured, kind, true) }) {
			accepted.Close()
		}
	}()
}

// handshake runs a TLS handshake.
func handshake(c *tls.Conn) error {
	ctx, cancel := context.WithTimeout(context.Background(), handshakeMax)
	defer cancel()
	return c.HandshakeContext(ctx)
}

// begin starts the goroutines of a connection.
func (l *portable) begin(connection net.Conn, c *node.Conn) {
	under := connection
	if secured, ok := connection.(*tls.Conn); ok {
		under = secured.NetConn()
	}
	if tcp, ok := under.(*net.TCPConn); ok {
		k := keepAliveOf(l.config, c.Kind)
		tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: k.idle > 0, Idle: k.idle, Interval: k.probe,
			Count: keepAliveProbes})
	}
	s := &stream{net: connection, conn: c, out: make(chan []byte, 1), held: !l.links.Carries(c)}
	c.Shell = s
	l.open[s] = struct{}{}
	go l.read(s)
	go l.write(s)
}

func (l *portable) read(s *stream) {
	const readBytes = 16 << 10
	for {
		buffer := make([]byte, readBytes)
		n, err := s.net.Read(buffer)
		handled := make(chan struct{})
		handle := func() {
			defer close(handled)
			if _, open := l.open[s]; !open || s.last {
				return
			}
			if n > 0 {
				l.node.Receive(l.now(), s.conn, buffer[:n])
			}
			if err != nil {
				l.release(s)
				l.node.Closed(l.now(), s.conn, err.Error())
			}
		}
		taken := l.do(func() {
			if s.held {
				s.later = handle // read no more until the link is healed
				return
			}
			handle()
		})
		if !taken || err != nil {
			return
		}
		select { // back-pressure: a client that sends faster than it gets replies fills its own buffers, not ours
		case <-handled:
		case <-l.ended:
		}
	}
}

func (l *portable) write(s *stream) {
	for batch := range s.out {
		_, err := s.net.Write(batch)
		taken := l.do(func() {
			if _, open := l.open[s]; !open {
				return
			}
			switch {
			case err != nil && s.held: // the other side has closed it, which a cut link must not reveal
				s.err = err
				return
			case err != nil:
				l.lost(s, err)
				return
			}
			s.busy = false
			l.node.Wrote(l.now(), s.conn, len(batch))
			if !s.conn.AwaitsTurn() {
				l.flush(s.conn)
			}
		})
		if !taken {
			return
		}
	}
}

// lost reports the end of a connection to the node, unless the node has closed it.
func (l *portable) lost(s *stream, err error) {
	l.release(s)
	if !s.last {
		l.node.Closed(l.now(), s.conn, err.Error())
	}
}

// relink holds the connections of cut links and releases those of healed ones.
func (l *portable) relink() {
	for s := range l.open {
		s.held = !l.links.Carries(s.conn)
		later := s.later
		switch {
		case s.held:
		case s.err != nil:
			l.lost(s, s.err)
		case later != nil:
			s.later = nil
			later()
		}
	}
	l.redial(l)
}

func (l *portable) flush(c *node.Conn) {
	s, ok := c.Shell.(*stream)
	if !ok || s.busy {
		return
	}
	if _, open := l.open[s]; !open {
		return
	}
	out := c.Out()
	if len(out) == 0 {
		if s.last {
			l.release(s)
		}
		return
	}
	s.busy = true
	s.out <- append([]byte(nil), out...) // a copy, as the node may reuse its buffer
}

func (l *portable) hangup(c *node.Conn) {
	s, ok := c.Shell.(*stream)
	if !ok {
		c.Shell = nil
		return
	}
	if _, open := l.open[s]; !open {
		return
	}
	s.last = true
	if !c.CloseAfterWrite || !s.busy && len(c.Out()) == 0 {
		l.release(s)
	}
}

func (l *portable) dial(c *node.Conn) {
	if l.holdDial(c) {
		return
	}
	const patience = 15 * time.Second
	pending := new(int) // distinguishes this dial from none, after hangup
	c.Shell = pending
	from := l.config.String("bind-source-addr")
	go func() {
		connection, err := dialFrom(from, c.Addr, patience)
		taken := l.do(func() {
			if c.Shell != any(pending) {
				if err == nil {
					connection.Close()
				}
				return
			}
			if err != nil {
				l.node.Closed(l.now(), c, err.Error())
				return
			}
			local := addrPortOf(connection.LocalAddr())
			if !l.links.Established(c, local) {
				connection.Close()
				l.dial(c)
				return
			}
			c.Local = local
			if dialsSecured(l.config, c.Kind) {
				l.dialSecured(c, connection, pending)
				return
			}
			l.begin(connection, c)
			l.node.Connected(l.now(), c, local, addrPortOf(connection.RemoteAddr()))
		})
		if !taken && err == nil {
			connection.Close()
		}
	}()
}

// dialSecured completes a dial with the TLS handshake.
func (l *portable) dialSecured(c *node.Conn, connection net.Conn, pending *int) {
	config := l.security.Load().dials
	go func() {
		secured := tls.Client(connection, config)
		err := handshake(secured)
		taken := l.do(func() {
			switch {
			case c.Shell != any(pending):
				l.forgetDialled(c)
				connection.Close()
			case err != nil:
				l.forgetDialled(c)
				connection.Close()
				l.node.Closed(l.now(), c, "TLS: "+err.Error())
			default:
				l.begin(secured, c)
				l.node.Connected(l.now(), c, addrPortOf(connection.LocalAddr()), addrPortOf(connection.RemoteAddr()))
			}
		})
		if !taken {
			connection.Close()
		}
	}()
}

func (l *portable) release(s *stream) {
	delete(l.open, s)
	l.forgetDialled(s.conn)
	s.net.Close()
	if later := s.later; later != nil { // its goroutine waits for that
		s.later = nil
		later()
	}
	close(s.out)
}

func (l *portable) closeAll() {
	close(l.ended)
	for _, listener := range l.listeners {
		listener.Close()
	}
	for s := range l.open {
		l.release(s)
	}
}

func addrPortOf(a net.Addr) netip.AddrPort {
	if tcp, ok := a.(*net.TCPAddr); ok {
		p := tcp.AddrPort()
		return netip.AddrPortFrom(p.Addr().Unmap(), p.Port())
	}
	return netip.AddrPort{}
}
