package steps

import (
	"context"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// waiting is a connection that waits for a reply.
type waiting struct {
	on    *member
	conn  *wire.Conn
	spare *wire.Conn // for the next client that blocks on this node, or nil
	asked []string   // the request, or nil if it was sent as bytes
	got   *wireValue
	err   error // why the connection ended
}

func (x *waiting) close() {
	for _, conn := range []*wire.Conn{x.conn, x.spare} {
		if conn != nil {
			conn.Close()
		}
	}
}

// look reads the reply, if it arrives in time.
func (x *waiting) look(ctx context.Context, limit time.Duration) {
	if x.got != nil || x.err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	value, err := x.conn.Receive(ctx)
	switch {
	case err == nil:
		x.got = &value
	case isReset(err):
		x.err = err
	}
}

func (x *waiting) absence() string {
	if x.err != nil {
		return "no answer: " + x.err.Error()
	}
	return "no answer"
}

// waitingClient is a blocked client. Features use its name, and <name.client> for its client id.
type waitingClient struct {
	waiting
	name string
	id   string
}

// said describes the reply to a client, or that there is none.
func (x *waitingClient) said() string {
	if x.got != nil {
		return x.got.String()
	}
	return x.absence()
}

func (w *World) waiter(name string) *waitingClient {
	for _, x := range w.waiters {
		if x.name == name {
			return x
		}
	}
	return nil
}
