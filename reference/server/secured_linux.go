package server

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/reference/node"
)

// secured is the TLS state of a socket. crypto/tls uses a pipe, which the loop fills with received data and empties
// into the socket. The handshake blocks and needs much computation, so it runs in a goroutine. After that, the loop
// reads and writes without blocking.
type secured struct {
	*tls.Conn
	pipe    pipe
	shaking bool // handshake in progress
	sealed  int  // bytes of the node's Out that were encrypted and are not sent yet
}

const (
	// handshakeBytesMax limits the data received during a handshake.
	handshakeBytesMax = 1 << 20
	// sealedMax is how much of a node's Out is encrypted at a time.
	sealedMax = 64 << 10
)

// startHandshake starts the handshake on a watched socket. The loop calls then if it succeeds.
func (l *epoll) startHandshake(s *socket, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config, then func()) {
	t := &secured{shaking: true}
	t.pipe.open(func() { l.do(func() { l.flushPipe(s) }) })
	t.Conn = side(&t.pipe, config)
	s.secured = t
	l.handshakes++
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), handshakeMax)
		defer cancel()
		err := t.HandshakeContext(ctx)
		l.do(func() { l.handshakeDone(s, err, then) })
	}()
}

// acceptSecured adds an accepted connection to the node after its handshake.
func (l *epoll) acceptSecured(s *socket, kind node.Kind, from unix.Sockaddr) {
	security := l.security.Load()
	if security == nil || l.handshakes >= int(l.config.Int("maxclients")) {
		unix.Close(s.fd)
		return
	}
	config := security.clients
	if kind == node.BusIn {
		config = security.peers
	}
	l.watch(s, s.events())
	l.startHandshake(s, tls.Server, config, func() {
		s.conn = l.node.Accept(l.now(), kind, localAddr(s.fd), addrPort(from))
		s.conn.Shell, s.conn.Descriptor = s, s.fd
		if kind == node.Client {
			s.conn.Session.Secured = true
		}
		l.holdIfCut(s)
	})
}

// handshakeDone continues after a handshake.
func (l *epoll) handshakeDone(s *socket, err error, then func()) {
	l.handshakes--
	if l.sockets[s.fd] != s {
		return
	}
	s.secured.shaking = false
	s.secured.pipe.settle()
	if !l.flushPipe(s) && l.sockets[s.fd] != s {
		return
	}
	if err != nil {
		l.refuse(s, err.Error())
		return
	}
	then()
	if l.sockets[s.fd] == s {
		l.unseal(s, nil) // data that was received together with the end of the handshake
	}
}

// refuse closes a connection after a failed handshake.
func (l *epoll) refuse(s *socket, reason string) {
	if s.conn != nil {
		l.lost(s, "TLS: "+reason)
		return
	}
	l.release(s)
	l.log.print(node.Verbose, "Error accepting a client connection: "+reason)
}

// continueHandshake transfers data between a socket and its handshake.
func (l *epoll) continueHandshake(s *socket, events uint32) {
	if events&unix.EPOLLOUT != 0 && !l.flushPipe(s) && l.sockets[s.fd] != s {
		return
	}
	for {
		n, _, errno := unix.RawSyscall(unix.SYS_READ, uintptr(s.fd), uintptr(unsafe.Pointer(&l.buffer[0])),
			uintptr(len(l.buffer)))
		switch {
		case errno == unix.EAGAIN:
			return
		case errno == unix.EINTR:
		case errno != 0 || n == 0:
			s.secured.pipe.Close() // makes the handshake fail
			return
		case s.secured.pipe.arrive(l.buffer[:n]) > handshakeBytesMax:
			l.refuse(s, "more has arrived than a handshake is long")
			return
		}
	}
}

// flushPipe sends what crypto/tls has written. It returns false if data is left or the connection is lost.
func (l *epoll) flushPipe(s *socket) bool {
	if l.sockets[s.fd] != s {
		return false
	}
	err := s.secured.pipe.drain(func(b []byte) (int, error) {
		n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, uintptr(s.fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)),
			unix.MSG_NOSIGNAL, 0, 0)
		if errno != 0 {
			return 0, errno
		}
		return int(n), nil
	})
	switch {
	case err == nil:
		return true
	case errors.Is(err, unix.EAGAIN), errors.Is(err, unix.EINTR):
		s.writing = true
		l.rewatch(s)
	case s.held: // the other side has closed it, which a cut link must not reveal
		s.writing = true
		unix.EpollCtl(l.fd, unix.EPOLL_CTL_DEL, s.fd, nil)
	case s.secured.shaking:
		s.secured.pipe.Close()
	default:
		l.lost(s, err.Error())
	}
	return false
}

// readSecured is read for a connection with TLS.
func (l *epoll) readSecured(s *socket, ends bool) {
	arrived, more := l.receive(s, l.buffer[:])
	if len(arrived) == 0 && !more {
		return
	}
	if len(arrived) > 0 && !s.hangingUp {
		l.unseal(s, arrived)
	}
	if l.sockets[s.fd] == s && (ends || more) {
		l.rewatch(s)
	}
}

// unseal decrypts received records for the node.
func (l *epoll) unseal(s *socket, arrived []byte) {
	t := s.secured
	t.pipe.lend(arrived)
	for {
		buffer, n := l.node.Room(s.conn, l.plain[:]), 0
		var err error
		for err == nil && n < len(buffer) {
			var more int
			more, err = t.Read(buffer[n:])
			n += more
		}
		if n > 0 {
			l.node.Receive(l.now(), s.conn, buffer[:n])
		}
		if err == error(notYet{}) {
			break
		}
		if err != nil {
			t.pipe.Close()
			l.flushPipe(s) // sends the TLS alert with the reason
			if l.sockets[s.fd] == s {
				l.lost(s, "closed by the other side: "+err.Error())
			}
			return
		}
	}
	if t.pipe.holds() && !s.writing { // a TLS message, such as the reply to a key update
		l.flushPipe(s)
	}
}

// writeSecured is write for a connection with TLS. The node is told that data was written when all its records are
// sent.
func (l *epoll) writeSecured(s *socket) {
	t := s.secured
	for {
		if !l.flushPipe(s) {
			return
		}
		if t.sealed > 0 {
			l.node.Wrote(l.at, s.conn, t.sealed)
			t.sealed = 0
		}
		out := s.conn.Out()
		if len(out) == 0 {
			break
		}
		t.sealed = min(len(out), sealedMax)
		if _, err := t.Write(out[:t.sealed]); err != nil {
			l.lost(s, err.Error())
			return
		}
	}
	if s.hangingUp {
		l.release(s)
		return
	}
	if s.writing {
		s.writing = false
		l.rewatch(s)
	}
}

// sendCloseNotify sends close_notify before a socket is closed.
func (l *epoll) sendCloseNotify(s *socket) {
	t := s.secured
	if t.shaking {
		t.pipe.Close()
		return
	}
	if t.CloseWrite() == nil {
		t.pipe.drain(func(b []byte) (int, error) {
			return unix.SendmsgN(s.fd, b, nil, nil, unix.MSG_NOSIGNAL|unix.MSG_DONTWAIT)
		})
	}
}
