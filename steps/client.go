package steps

import (
	"context"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// clientLimit bounds one command of a client. It is long, because WAIT and MIGRATE take seconds.
const clientLimit = 15 * time.Second

// client sends a scenario's requests to the nodes that the steps name, and follows no redirections. It keeps one
// connection to each node, so that READONLY, ASKING and MULTI stay in effect.
type client struct {
	w       *World
	conns   map[*member]*wire.Conn
	pending pendingReply // the request that was sent without waiting
}

// client returns the client with a name, and creates it on first use.
func (w *World) client(name string) *client {
	if w.clients[name] == nil {
		w.clients[name] = &client{w: w, conns: map[*member]*wire.Conn{}}
	}
	return w.clients[name]
}

// conn returns the connection to a node, and opens it if needed.
func (c *client) conn(ctx context.Context, m *member) (*wire.Conn, error) {
	if conn := c.conns[m]; conn != nil {
		return conn, nil
	}
	conn, err := wire.Dial(access.With(ctx, m.access), m.Addr())
	if err != nil {
		return nil, err
	}
	conn.Trace(func(e wire.Exchange) { c.w.trace.add(m.name, e) })
	c.conns[m] = conn
	return conn, nil
}

// do sends a command to a node and returns the reply.
func (c *client) do(m *member, args ...string) (wireValue, error) {
	ctx, cancel := context.WithTimeout(c.w.ctx, clientLimit)
	defer cancel()
	conn, err := c.conn(ctx, m)
	if err != nil {
		return wireValue{}, c.w.noAnswer(m, err)
	}
	value, err := conn.Do(ctx, m.adaptRequest(args)...)
	if err == nil {
		err = m.loginAgain(ctx, conn, args)
	}
	if err != nil {
		c.drop(m)
		return wireValue{}, c.w.noAnswer(m, err)
	}
	c.w.last = reply{m, args, value}
	if c.w.cluster != nil && c.w.cluster.shape.Nodes() == 1 && len(args) > 1 {
		m.keyRequests = append(m.keyRequests, args)
	}
	return value, nil
}

// pipeline sends several commands in one write.
func (c *client) pipeline(m *member, commands ...[]string) ([]wireValue, error) {
	ctx, cancel := context.WithTimeout(c.w.ctx, clientLimit)
	defer cancel()
	conn, err := c.conn(ctx, m)
	if err != nil {
		return nil, c.w.noAnswer(m, err)
	}
	sent := slices.Clone(commands)
	for i, args := range commands {
		sent[i] = m.adaptRequest(args)
	}
	values, err := conn.Pipeline(ctx, sent...)
	if err != nil {
		c.drop(m)
	}
	return values, c.w.noAnswer(m, err)
}

// drop closes the connection to a node.
func (c *client) drop(m *member) {
	if conn := c.conns[m]; conn != nil {
		conn.Close()
		delete(c.conns, m)
	}
}

func (c *client) close() {
	for m := range c.conns {
		c.drop(m)
	}
}

// checkAccepted checks that the reply to a request is not an error.
func (w *World) checkAccepted(m *member, request []string, reply wireValue) error {
	return w.check(m.name, !reply.IsError(), brief(reply)+" in answer to "+commandText(request), "no error")
}
