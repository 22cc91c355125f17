package steps

import (
	"context"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// pendingReply is a connection whose reply is read by a later step.
type pendingReply struct {
	on      *member
	conn    *wire.Conn
	spare   *wire.Conn // for the next client that blocks on this node, or nil
	request []string   // the request, or nil if it was sent as bytes
	got     *wireValue
	err     error // why the connection ended
}

func (x *pendingReply) close() {
	for _, conn := range []*wire.Conn{x.conn, x.spare} {
		if conn != nil {
			conn.Close()
		}
	}
}

// receive reads the reply, if it arrives in time.
func (x *pendingReply) receive(ctx context.Context, limit time.Duration) {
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

func (x *pendingReply) whyNoReply() string {
	if x.err != nil {
		return "no answer: " + x.err.Error()
	}
	return "no answer"
}

// namedClient is a client that features refer to by name, and by <name.client> for its client id.
type namedClient struct {
	pendingReply
	name string
	id   string
}

// describe describes the reply to a client, or that there is none.
func (x *namedClient) describe() string {
	if x.got != nil {
		return x.got.String()
	}
	return x.whyNoReply()
}

func (w *World) findNamedClient(name string) *namedClient {
	for _, x := range w.namedClients {
		if x.name == name {
			return x
		}
	}
	return nil
}
