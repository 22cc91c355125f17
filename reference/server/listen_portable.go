package server

import (
	"net"
	"slices"

	"github.com/clusterspec/clusterspec/reference/node"
)

func (l *portable) listenOn(listeners []net.Listener) error {
	l.listeners = append(l.listeners, listeners...)
	for _, listener := range listeners {
		go l.accept(listener, node.Client)
	}
	return nil
}

func (l *portable) stopListening(port int) {
	l.listeners = slices.DeleteFunc(l.listeners, func(listener net.Listener) bool {
		if portOf(listener.Addr()) != port || port == 0 {
			return false
		}
		listener.Close()
		return true
	})
}
