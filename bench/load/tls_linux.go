package load

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// secured is the TLS state of a connection. crypto/tls reads received bytes from memory, and writes bytes to be sent to
// memory, so that the loop never blocks.
type secured struct {
	*tls.Conn
	transport *transport
}

const (
	recordMax    = 16<<10 + 256 // largest TLS record
	receivedMax  = 64 << 10     // read from the kernel at a time
	sealedAtOnce = 64 << 10
)

// transport is the connection under TLS. During the handshake it is a net.Conn. After that it has a file descriptor,
// and returns wouldBlock where it would block.
type transport struct {
	net.Conn
	fd       int // 0: not yet
	in       []byte
	out      []byte
	received []byte // shared by all connections, so that it stays in the processor's cache
}

// wouldBlock is a temporary error, after which crypto/tls can continue.
type wouldBlock struct{}

func (wouldBlock) Error() string   { return "nothing has arrived yet" }
func (wouldBlock) Timeout() bool   { return true }
func (wouldBlock) Temporary() bool { return true }

func (b *transport) Read(into []byte) (int, error) {
	if b.fd == 0 {
		return b.Conn.Read(into)
	}
	if len(b.in) == 0 {
		return 0, wouldBlock{}
	}
	n := copy(into, b.in)
	b.in = b.in[n:]
	return n, nil
}

func (b *transport) Write(text []byte) (int, error) {
	if b.fd == 0 {
		return b.Conn.Write(text)
	}
	b.out = append(b.out, text...)
	return len(text), nil
}

// detach takes the socket out of package net.
func (b *transport) detach() (err error) {
	raw, err := b.Conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	controlErr := raw.Control(func(fd uintptr) { b.fd, err = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0) })
	return errors.Join(err, controlErr, b.Conn.Close())
}

// hasUnsent reports whether there is encrypted data that was not sent.
func (s *secured) hasUnsent() bool { return s != nil && len(s.transport.out) > 0 }

// send encrypts and sends. The next call sends what the kernel did not accept; it may have no new data.
func (s *secured) send(b []byte) (taken int, errno syscall.Errno) {
	if errno := s.drain(); errno != 0 || len(b) == 0 {
		return 0, errno
	}
	taken = min(len(b), sealedAtOnce)
	if _, err := s.Write(b[:taken]); err != nil {
		return 0, unix.EPIPE
	}
	if errno := s.drain(); errno != 0 && !isTemporary(errno) {
		return 0, errno
	}
	return taken, 0
}

func (s *secured) drain() syscall.Errno {
	for len(s.transport.out) > 0 {
		n, errno := send(s.transport.fd, s.transport.out)
		if errno != 0 {
			return errno
		}
		s.transport.out = s.transport.out[:copy(s.transport.out, s.transport.out[n:])]
	}
	return 0
}

// receive reads once from the socket and decrypts all complete records. It reads no more than fits into the buffer
// after decryption, including the start of an earlier record.
func (s *secured) receive(into []byte) (n int, alive bool) {
	room := min(len(s.transport.received), max(1, len(into)-recordMax))
	got, errno := receive(s.transport.fd, s.transport.received[:room])
	if errno != 0 {
		return 0, isTemporary(errno)
	}
	s.transport.in = s.transport.received[:got]
	for n < len(into) {
		more, err := s.Read(into[n:])
		n += more
		if err == error(wouldBlock{}) {
			return n, got > 0
		}
		if err != nil {
			return n, false
		}
	}
	return n, true
}

// backgroundDials are connections made in the background, because a TLS handshake takes long.
type backgroundDials struct {
	some   atomic.Bool // checked by the loop in every turn
	mu     sync.Mutex
	ready  []dialedConn
	closed bool
}

// dialedConn is the result of a background connect.
type dialedConn struct {
	conn    *conn
	attempt int
	fd      int
	secured *secured // nil: plain text with a password
	err     error
}

// dialInBackground connects and authenticates in a goroutine of its own.
func (g *Generator) dialInBackground(c *conn) {
	c.attempt++
	c.state = connecting
	a := dialedConn{conn: c, attempt: c.attempt}
	addr := c.node.addr
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), g.config.Timeout)
		defer cancel()
		a.fd, a.secured, a.err = g.dialSecured(ctx, addr)
		g.backgroundDials.add(a)
	}()
}

// dialSecured makes a connection that never blocks afterwards.
func (g *Generator) dialSecured(ctx context.Context, addr string) (fd int, s *secured, err error) {
	var b *transport
	conn, err := g.way.DialThrough(ctx, addr, func(plain net.Conn) net.Conn {
		b = &transport{Conn: plain, received: g.received}
		return b
	})
	if err != nil {
		return 0, nil, err
	}
	if err := wire.Login(ctx, conn, addr, g.way); err != nil {
		conn.Close()
		return 0, nil, err
	}
	if err := b.detach(); err != nil {
		return 0, nil, err
	}
	if g.way.TLS == nil {
		return b.fd, nil, nil
	}
	return b.fd, &secured{conn.(*tls.Conn), b}, nil
}

func (d *backgroundDials) add(a dialedConn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		a.drop()
		return
	}
	d.ready = append(d.ready, a)
	d.some.Store(true)
}

// close closes connections that arrive too late.
func (d *backgroundDials) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	for _, a := range d.ready {
		a.drop()
	}
	d.ready = nil
}

func (a dialedConn) drop() {
	if a.err == nil {
		unix.Close(a.fd)
	}
}

// adoptConnections starts using the connections that were made in the background.
func (g *Generator) adoptConnections() {
	if !g.backgroundDials.some.Load() {
		return
	}
	g.backgroundDials.mu.Lock()
	ready := g.backgroundDials.ready
	g.backgroundDials.ready = nil
	g.backgroundDials.some.Store(false)
	g.backgroundDials.mu.Unlock()
	for _, a := range ready {
		c := a.conn
		if c.state != connecting || c.attempt != a.attempt {
			a.drop()
			continue
		}
		if a.err == nil {
			c.fd, c.secured, c.writable = a.fd, a.secured, false
			a.err = g.poller.watch(c.fd, c.tag, false, false)
		}
		if a.err != nil {
			g.refused = a.err
			g.disconnect(c)
			g.refreshSlots(g.now())
			continue
		}
		g.connectedNow(c)
	}
}
