package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/reference/node"
)

const (
	acceptsMax = 1000     // accepted connections per event, as in Redis
	readBytes  = 64 << 10 // per read from a socket
)

// epoll is the event loop for Linux. A single goroutine owns the node, the sockets and the read buffer, so a request
// never changes goroutines. System calls that cannot block are made raw, because notifying the Go scheduler costs more
// than the calls themselves.
type epoll struct {
	*driver
	poller
	wake    int // eventfd for do
	sockets []*socket
	buffer  [readBytes]byte
	plain   [readBytes]byte // decrypted data of TLS records
	resting *socket         // one with data that is not to be read yet (node.Conn.ReadAt); nil: none

	handshakes int // TLS handshakes in progress

	mu    sync.Mutex
	calls []func()
	ended bool
}

// socket is a file descriptor that the loop watches.
type socket struct {
	fd        int
	accepts   bool       // it is a listener
	kind      node.Kind  // type of the listener's connections
	forTLS    bool       // the listener accepts TLS
	conn      *node.Conn // nil for listeners
	dialling  bool
	writing   bool     // the send buffer of the kernel is full
	hangingUp bool     // close it when all data is sent
	held      bool     // its link is cut: do not read, and ignore errors
	secured   *secured // nil: no TLS
}

func newLoop(d *driver, client, bus []net.Listener) (loop, error) {
	l := &epoll{driver: d}
	if err := l.open(); err != nil {
		return nil, fmt.Errorf("preparing to wait for connections: %w", err)
	}
	for kind, listeners := range map[node.Kind][]net.Listener{node.Client: client, node.BusIn: bus} {
		for _, listener := range listeners {
			if err := l.addListener(listener, kind); err != nil {
				l.closeAll()
				return nil, err
			}
		}
	}
	return l, nil
}

// open creates the descriptors that the loop waits on.
func (l *epoll) open() (err error) {
	if err := l.poller.open(); err != nil {
		return err
	}
	if l.wake, err = unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC); err != nil {
		l.closeAll()
		return err
	}
	l.watch(&socket{fd: l.wake}, unix.EPOLLIN|unix.EPOLLET) // edge-triggered, so it need not be read
	if l.timer, err = unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC); err != nil {
		l.closeAll()
		return err
	}
	l.watch(&socket{fd: l.timer}, unix.EPOLLIN|unix.EPOLLET)
	return nil
}

// addListener takes a listener's file descriptor from package net, whose poller must not watch it.
func (l *epoll) addListener(listener net.Listener, kind node.Kind) error {
	file, err := listener.(interface{ File() (*os.File, error) }).File()
	if err != nil {
		return fmt.Errorf("taking over a listener: %w", err)
	}
	defer file.Close()
	fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("taking over a listener: %w", err)
	}
	listener.Close()
	if err := unix.SetNonblock(fd, true); err != nil {
		return fmt.Errorf("taking over a listener: %w", err)
	}
	_, forTLS := listener.(tlsListener)
	l.watch(&socket{fd: fd, accepts: true, kind: kind, forTLS: forTLS}, unix.EPOLLIN)
	return nil
}

// do runs f in the loop, and wakes it up.
func (l *epoll) do(f func()) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		return false
	}
	l.calls = append(l.calls, f)
	unix.Write(l.wake, []byte{1, 0, 0, 0, 0, 0, 0, 0})
	return true
}

func (l *epoll) run() {
	defer l.closeAll()
	for sleep := time.Duration(0); !l.over(); sleep = l.turn(l) {
		l.endRest()
		for _, event := range l.wait(sleep, l.alone && l.isBusy(l.at.Mono)) {
			if s := l.sockets[event.Fd]; s != nil {
				l.handle(s, event.Events)
			}
		}
		l.runCalls()
		if l.killed {
			return
		}
	}
}

// endRest continues to read from the resting socket when it is time.
func (l *epoll) endRest() {
	if s := l.resting; s != nil && s.conn.ReadAt <= l.at.Mono {
		l.resting = nil
		if l.sockets[s.fd] == s {
			l.rewatch(s)
		}
	}
}

func (l *epoll) runCalls() {
	l.mu.Lock()
	calls := l.calls
	l.calls = nil
	l.mu.Unlock()
	for _, f := range calls {
		f()
	}
}

func (l *epoll) handle(s *socket, events uint32) {
	switch {
	case s.accepts:
		l.accept(s)
	case s.conn == nil && s.secured != nil, s.dialling && s.secured != nil:
		l.continueHandshake(s, events)
	case s.conn == nil: // the timer or the eventfd, which only had to wake us up
	case s.dialling:
		l.dialled(s)
	case s.held:
		l.writable(s)
	default:
		if events&unix.EPOLLOUT != 0 {
			l.writable(s)
		}
		if events&(unix.EPOLLIN|unix.EPOLLHUP|unix.EPOLLERR) != 0 && l.sockets[s.fd] == s {
			l.read(s, events&(unix.EPOLLRDHUP|unix.EPOLLHUP|unix.EPOLLERR) != 0)
		}
	}
}

func (l *epoll) accept(listener *socket) {
	for range acceptsMax {
		fd, from, err := unix.Accept4(listener.fd, unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC)
		if err != nil {
			return // no more connections, or no file descriptor is left: they stay in the backlog
		}
		prepare(fd, keepAliveOf(l.config, listener.kind))
		s := &socket{fd: fd}
		if listener.forTLS || listener.kind == node.BusIn && l.config.Bool("tls-cluster") {
			l.acceptSecured(s, listener.kind, from)
			continue
		}
		s.conn = l.node.Accept(l.now(), listener.kind, localAddr(fd), addrPort(from))
		s.conn.Shell, s.conn.Descriptor = s, fd
		l.watch(s, s.events())
		l.holdIfCut(s)
	}
}

// prepare sets the options of TCP connections: no Nagle algorithm, and keep-alive. Errors are ignored.
func prepare(fd int, k keepAlive) {
	unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1)
	if k.idle > 0 {
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE, 1)
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPIDLE, int(k.idle/time.Second))
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPINTVL, int(k.probe/time.Second))
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPCNT, keepAliveProbes)
	}
	if k.unacked > 0 {
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(k.unacked/time.Millisecond))
	}
}

// read receives data. It reads again only if there may be more without another event: when the buffer was full, or when
// the connection has ended.
func (l *epoll) read(s *socket, ends bool) {
	if s.conn.ReadAt > l.at.Mono {
		l.resting = s
		return
	}
	if s.secured != nil {
		l.readSecured(s, ends)
		return
	}
	for {
		arrived, more := l.receive(s, l.node.Room(s.conn, l.buffer[:]))
		if len(arrived) == 0 && !more {
			return
		}
		if len(arrived) > 0 && !s.hangingUp { // then further requests are ignored
			l.node.Receive(l.now(), s.conn, arrived)
		}
		if more && !ends && !s.hangingUp && l.node.ReceivesLong(s.conn, len(l.buffer)) {
			continue // the rest of a long argument follows
		}
		if ends || more {
			l.rewatch(s)
		}
		return
	}
}

// receive reads into a buffer. There may be more without another event if the buffer is full or the call was
// interrupted. If nothing has arrived and there is no more, the connection may be lost.
func (l *epoll) receive(s *socket, buffer []byte) (arrived []byte, more bool) {
	n, _, errno := unix.RawSyscall(unix.SYS_READ, uintptr(s.fd), uintptr(unsafe.Pointer(&buffer[0])),
		uintptr(len(buffer)))
	switch {
	case errno == unix.EAGAIN:
		return nil, false
	case errno == unix.EINTR:
		return nil, true
	case errno != 0:
		l.lost(s, errno.Error())
		return nil, false
	case n == 0:
		l.lost(s, "closed by the other side")
		return nil, false
	}
	return buffer[:n], int(n) == len(buffer)
}

// writable continues to send when the kernel accepts more.
func (l *epoll) writable(s *socket) {
	l.now()
	if s.conn.AwaitsTurn() {
		s.writing = false
		l.rewatch(s)
		return
	}
	l.write(s)
}

// write sends as much as the kernel accepts, and waits for the event if that was not all.
func (l *epoll) write(s *socket) {
	if s.secured != nil {
		l.writeSecured(s)
		return
	}
	out := s.conn.Out()
	for blocked := false; len(out) > 0 && !blocked; out = s.conn.Out() {
		n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, uintptr(s.fd), uintptr(unsafe.Pointer(&out[0])),
			uintptr(len(out)), unix.MSG_NOSIGNAL, 0, 0)
		if errno == unix.EAGAIN || errno == unix.EINTR {
			n, errno = 0, 0
		}
		switch {
		case errno != 0 && s.held: // the other side has closed it, which a cut link must not reveal
			s.writing = true
			unix.EpollCtl(l.fd, unix.EPOLL_CTL_DEL, s.fd, nil)
			return
		case errno != 0:
			l.lost(s, errno.Error())
			return
		}
		l.node.Wrote(l.at, s.conn, int(n))
		blocked = int(n) < len(out)
	}
	if len(out) == 0 && s.hangingUp {
		l.release(s)
		return
	}
	if wants := len(out) > 0; wants != s.writing {
		s.writing = wants
		l.rewatch(s)
	}
}

// lost reports the end of a connection to the node, unless the node has closed it.
func (l *epoll) lost(s *socket, reason string) {
	l.release(s)
	if !s.hangingUp {
		l.node.Closed(l.now(), s.conn, reason)
	}
}

func (l *epoll) flush(c *node.Conn) {
	if s, ok := c.Shell.(*socket); ok && !s.writing && !s.dialling && l.sockets[s.fd] == s {
		l.write(s)
	}
}

func (l *epoll) hangup(c *node.Conn) {
	s, ok := c.Shell.(*socket)
	if !ok || l.sockets[s.fd] != s {
		c.Shell = nil // discards a dial that is still resolving a name or waiting for its link
		return
	}
	s.hangingUp = true
	if c.CloseAfterWrite && len(c.Out()) > 0 {
		return // flush continues when the kernel accepts more
	}
	l.release(s)
}

// dial connects to an IP address at once, and to a name after resolving it.
func (l *epoll) dial(c *node.Conn) {
	if l.holdDial(c) {
		return
	}
	if to, err := netip.ParseAddrPort(c.Addr); err == nil {
		l.connect(c, to)
		return
	}
	pending := new(int) // distinguishes this dial from a later one, or from none after hangup
	c.Shell = pending
	go func() {
		to, err := resolve(c.Addr)
		l.do(func() {
			if c.Shell != any(pending) {
				return
			}
			if err != nil {
				l.node.Closed(l.now(), c, err.Error())
				return
			}
			l.connect(c, to)
		})
	}()
}

func resolve(addr string) (netip.AddrPort, error) {
	const patience = 5 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	host, service, err := net.SplitHostPort(addr)
	if err != nil {
		return netip.AddrPort{}, err
	}
	port, err := net.DefaultResolver.LookupPort(ctx, "tcp", service)
	if err != nil {
		return netip.AddrPort{}, err
	}
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return netip.AddrPort{}, err
	}
	return netip.AddrPortFrom(found[0].Unmap(), uint16(port)), nil
}

func (l *epoll) connect(c *node.Conn, to netip.AddrPort) {
	family, sockaddr := sockaddrOf(to)
	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		l.node.Closed(l.now(), c, err.Error())
		return
	}
	prepare(fd, keepAliveOf(l.config, c.Kind))
	if from := sourceOf(l.config, to.Addr()); from.IsValid() {
		_, source := sockaddrOf(netip.AddrPortFrom(from, 0))
		// If this fails, the system chooses, as in Redis. The port is chosen when the destination is known.
		unix.SetsockoptInt(fd, unix.SOL_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1)
		unix.Bind(fd, source)
	}
	if err := unix.Connect(fd, sockaddr); err != nil && err != unix.EINPROGRESS {
		unix.Close(fd)
		l.node.Closed(l.now(), c, err.Error())
		return
	}
	s := &socket{fd: fd, conn: c, dialling: true}
	c.Shell = s
	l.watch(s, unix.EPOLLOUT)
}

// dialled checks the result of a connect.
func (l *epoll) dialled(s *socket) {
	code, err := unix.GetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_ERROR)
	if err == nil && code != 0 {
		err = unix.Errno(code)
	}
	if err != nil {
		l.lost(s, err.Error())
		return
	}
	local := localAddr(s.fd)
	if !l.links.Established(s.conn, local) {
		l.release(s)
		l.dial(s.conn)
		return
	}
	s.conn.Local = local
	if dialsSecured(l.config, s.conn.Kind) {
		l.rewatch(s)
		l.startHandshake(s, tls.Client, l.security.Load().dials, func() { l.connected(s, local) })
		return
	}
	l.connected(s, local)
}

// connected reports a successful dial to the node.
func (l *epoll) connected(s *socket, local netip.AddrPort) {
	s.dialling = false
	l.rewatch(s)
	l.holdIfCut(s)
	peer, _ := unix.Getpeername(s.fd)
	l.node.Connected(l.now(), s.conn, local, addrPort(peer))
	l.write(s)
}

// relink holds the connections of cut links and releases those of healed ones.
func (l *epoll) relink() {
	for _, s := range l.sockets {
		if s != nil && s.conn != nil && !s.dialling {
			l.holdIfCut(s)
		}
	}
	l.redial(l)
}

// holdIfCut removes a connection from the loop while its link is cut. Only pending data is still sent.
func (l *epoll) holdIfCut(s *socket) {
	held := !l.links.Carries(s.conn)
	if held == s.held {
		return
	}
	s.held = held
	unix.EpollCtl(l.fd, unix.EPOLL_CTL_DEL, s.fd, nil) // otherwise epoll would report a hangup again and again
	if !held || s.writing {
		l.watch(s, s.events())
	}
}

func (l *epoll) watch(s *socket, events uint32) {
	for s.fd >= len(l.sockets) {
		l.sockets = append(l.sockets, nil)
	}
	l.sockets[s.fd] = s
	unix.EpollCtl(l.fd, unix.EPOLL_CTL_ADD, s.fd, &unix.EpollEvent{Events: events, Fd: int32(s.fd)})
}

func (l *epoll) rewatch(s *socket) {
	op := unix.EPOLL_CTL_MOD
	if s.held { // watch it only for pending data
		op = unix.EPOLL_CTL_DEL
		if s.writing {
			op = unix.EPOLL_CTL_ADD
		}
	}
	unix.EpollCtl(l.fd, op, s.fd, &unix.EpollEvent{Events: s.events(), Fd: int32(s.fd)})
}

// events returns the events to wait for. They are edge-triggered (EPOLLET), because otherwise the kernel checks each
// socket again after it was read, which is 2 % of all work for single requests.
func (s *socket) events() (events uint32) {
	events = unix.EPOLLET
	if !s.held {
		events |= unix.EPOLLIN | unix.EPOLLRDHUP
	}
	if s.writing {
		events |= unix.EPOLLOUT
	}
	return events
}

// release closes and removes a socket.
func (l *epoll) release(s *socket) {
	if s.secured != nil {
		l.sendCloseNotify(s)
	}
	l.sockets[s.fd] = nil
	if s.conn != nil {
		l.forgetDialled(s.conn)
	}
	unix.Close(s.fd)
}

func (l *epoll) closeAll() {
	l.mu.Lock()
	l.ended = true
	l.mu.Unlock()
	// listeners first, so that a client whose connection is closed cannot connect again
	for _, listeners := range []bool{true, false} {
		for _, s := range l.sockets {
			if s != nil && s.accepts == listeners {
				l.release(s)
			}
		}
	}
	l.poller.close()
}

func localAddr(fd int) netip.AddrPort {
	sa, err := unix.Getsockname(fd)
	if err != nil {
		return netip.AddrPort{}
	}
	return addrPort(sa)
}

func addrPort(sa unix.Sockaddr) netip.AddrPort {
	switch sa := sa.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(sa.Addr), uint16(sa.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(sa.Addr).Unmap(), uint16(sa.Port))
	}
	return netip.AddrPort{}
}

func sockaddrOf(a netip.AddrPort) (family int, sa unix.Sockaddr) {
	if a.Addr().Is4() {
		return unix.AF_INET, &unix.SockaddrInet4{Port: int(a.Port()), Addr: a.Addr().As4()}
	}
	return unix.AF_INET6, &unix.SockaddrInet6{Port: int(a.Port()), Addr: a.Addr().As16()}
}
