// Package dialer lets a test replace the network on which the harness reaches nodes, such as by one in virtual time.
package dialer

import (
	"context"
	"net"
)

// Func opens a connection, as net.Dialer.DialContext does.
type Func func(ctx context.Context, network, addr string) (net.Conn, error)

type key struct{}

// With returns a context in which Dial calls dial.
func With(ctx context.Context, dial Func) context.Context { return context.WithValue(ctx, key{}, dial) }

// Dial opens a TCP connection.
func Dial(ctx context.Context, addr string) (net.Conn, error) {
	if dial, isReplaced := ctx.Value(key{}).(Func); isReplaced {
		return dial(ctx, "tcp", addr)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}
