package load

import (
	"context"
	"net"
	"time"
)

// network moves the bytes of a generator, and wakes its loop: with epoll on Linux, or with package net anywhere.
type network interface {
	// adopt takes over a connection. Its events have the tag.
	adopt(c net.Conn, tag int32) (socket, error)
	// wait sleeps until a socket is ready, but no longer than limit and maxWait. It may return early without events.
	wait(limit time.Duration) []event
	// account begins to count what the generator costs. The function that it returns adds that to a sample.
	account() func(*Sample)
	close()
}

// socket is a connection that does not block. Its methods report whether it is still alive.
type socket interface {
	// send passes on as many bytes as there is room for.
	send(b []byte) (n int, alive bool)
	// receive returns bytes that have arrived, if any. What does not fit causes another event.
	receive(into []byte) (n int, alive bool)
	// wantRoom sets whether room to send is an event.
	wantRoom(want bool) (alive bool)
	close()
}

// event says that a socket is ready. A broken one is readable.
type event struct {
	tag                int32
	readable, writable bool
}

// maxWait limits how long a network sleeps.
const maxWait = 5 * time.Millisecond

// portableKey is the context key of WithPortable.
type portableKey struct{}

// WithPortable returns a context in which Open uses package net, as it does on systems without epoll.
func WithPortable(ctx context.Context) context.Context {
	return context.WithValue(ctx, portableKey{}, true)
}

// IsPortable reports whether Open uses package net with this context.
func IsPortable(ctx context.Context) bool { return !hasEpoll || ctx.Value(portableKey{}) != nil }

func newNetwork(ctx context.Context) (network, error) {
	if IsPortable(ctx) {
		return newPortable(), nil
	}
	return newEpoll()
}
