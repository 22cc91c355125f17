package server

import (
	"net"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/reference/node"
)

func (l *epoll) listenOn(listeners []net.Listener) error {
	for _, listener := range listeners {
		if err := l.addListener(listener, node.Client); err != nil {
			return err
		}
	}
	return nil
}

func (l *epoll) stopListening(port int) {
	for _, s := range l.sockets {
		if s == nil || !s.accepts || s.kind != node.Client {
			continue
		}
		switch addr, _ := unix.Getsockname(s.fd); addr := addr.(type) {
		case *unix.SockaddrInet4:
			if addr.Port == port {
				l.release(s)
			}
		case *unix.SockaddrInet6:
			if addr.Port == port {
				l.release(s)
			}
		}
	}
}
