package server

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/storm"
)

// stage connects goroutines in a synctest bubble to whole reference nodes, which follow the bubble's clock.
type stage struct {
	nodes *storm.Stage
	calls chan func()
	over  chan struct{}
}

func newStage(t *testing.T, seed uint64) *stage {
	s := &stage{nodes: storm.NewStage(seed), calls: make(chan func()), over: make(chan struct{})}
	go s.run()
	t.Cleanup(func() {
		close(s.over)
		time.Sleep(time.Minute) // for the goroutines of closed clients
	})
	return s
}

func (s *stage) run() {
	began, timer := time.Now(), time.NewTimer(0)
	for {
		now := time.Since(began)
		timer.Reset(s.nodes.RunUntil(now) - now)
		select {
		case <-s.over:
			return
		case <-timer.C:
		case call := <-s.calls:
			s.nodes.RunUntil(time.Since(began))
			call()
		}
	}
}

// with runs a function that may use the nodes.
func (s *stage) with(use func(hosts)) {
	done := make(chan struct{})
	select {
	case s.calls <- func() { use(s.nodes); close(done) }:
		<-done
	case <-s.over:
	}
}

func (s *stage) dial(_ context.Context, _, address string) (net.Conn, error) {
	runs := false
	s.with(func(nodes hosts) { runs = nodes.Runs(int(netip.MustParseAddrPort(address).Port())) })
	if !runs {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	return s.tap(address, func([]byte) func() { return nil }), nil
}

// tap connects to a node. watch sees each request, and returns what is to be done before its reply is passed on.
func (s *stage) tap(address string, watch func(request []byte) (beforeReply func())) net.Conn {
	near, far := net.Pipe()
	conn := &stageConn{Conn: near, lost: make(chan struct{})}
	const backlog = 256
	replies, hooks := make(chan []byte, backlog), make(chan func(), backlog)
	var send func([]byte)
	var hangUp func()
	s.with(func(hosts) {
		send, hangUp = s.nodes.Connect(int(netip.MustParseAddrPort(address).Port()),
			func(data []byte) { replies <- data }, sync.OnceFunc(func() { close(conn.lost); replies <- nil }))
	})
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer s.with(func(hosts) { hangUp() })
		for request := make([]byte, buffer); ; {
			n, err := far.Read(request)
			if err != nil {
				return
			}
			if hook := watch(request[:n]); hook != nil {
				hooks <- hook
			}
			s.with(func(hosts) { send(request[:n]) })
		}
	}()
	go func() {
		defer far.Close()
		for {
			var reply []byte
			select {
			case <-ended:
				return
			case <-s.over:
				return
			case reply = <-replies:
			}
			for len(hooks) > 0 {
				(<-hooks)()
			}
			if reply == nil {
				return
			}
			_, _ = far.Write(reply) // the reader notices if it is closed
		}
	}()
	return conn
}

// stageConn lets go-redis see that an idle connection was closed, as it does with a socket.
type stageConn struct {
	net.Conn
	lost chan struct{}
}

func (c *stageConn) SyscallConn() (syscall.RawConn, error) {
	select {
	case <-c.lost:
		return nil, net.ErrClosed
	default:
		return idleSocket{}, nil
	}
}

type idleSocket struct{ syscall.RawConn }

func (idleSocket) Read(func(uintptr) bool) error { return nil }

// pipeListener is the API's listener in a bubble.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newPipeListener() *pipeListener {
	return &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (l *pipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 7070} }
func (l *pipeListener) Close() error   { l.once.Do(func() { close(l.closed) }); return nil }

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case l.conns <- far:
		return near, nil
	case <-l.closed:
		return nil, errors.New("the controller has stopped")
	}
}
