package faults

import (
	"net"
	"sync"
	"sync/atomic"
)

// link is a connection to a node through the proxy: both of its halves.
type link struct {
	near, node net.Conn
	at         string // the node
	isStream   bool   // to its client port, not to its bus
	once       sync.Once
	done       chan struct{}

	isAnonymous bool // it has carried bytes that are not frames, and its dialer was not found; under the proxy's lock

	sincePSYNC atomic.Int32 // the number of its requests, from PSYNC on

	mutex sync.Mutex
	who   string // the node that connected; "" for a client, and until the node has identified itself
}

func (l *link) peer() string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.who
}

// ends returns the sender and the receiver of a direction. Inward is towards the node that was dialed.
func (l *link) ends(inward bool) (from, to string) {
	if inward {
		return l.peer(), l.at
	}
	return l.at, l.peer()
}

func (l *link) learn(who string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.who = who
}

func (l *link) close() {
	l.once.Do(func() {
		close(l.done)
		l.near.Close()
		l.node.Close()
	})
}
