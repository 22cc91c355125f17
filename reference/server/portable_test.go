package server

import (
	"net"
	"syscall"
	"testing"

	"github.com/clusterspec/clusterspec/reference/node"
)

// failingListener fails a number of times, as when the process has no file descriptors left.
type failingListener struct {
	net.Listener
	failures int
}

func (l *failingListener) Accept() (net.Conn, error) {
	if l.failures--; l.failures >= 0 {
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	}
	return l.Listener.Accept()
}

func TestPortableAcceptsAfterAnError(t *testing.T) {
	s := startServer(t, true, t.TempDir())
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		s.loop.(*portable).accept(&failingListener{listener, 3}, node.Client)
	}()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	newClient(t, conn).do(t, "+PONG", "PING")
	listener.Close()
	<-ended
}
