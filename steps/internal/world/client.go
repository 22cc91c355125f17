package world

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Client sends a scenario's requests to the nodes that the steps name, and follows no redirections. It keeps one
// connection to each node, so that READONLY, ASKING and MULTI stay in effect.
type Client struct {
	w       *World
	Conns   map[*cluster.Member]*wire.Conn
	Pending PendingReply // the request that was sent without waiting
}

// Client returns the client with a name, and creates it on first use.
func (w *World) Client(name string) *Client {
	if w.clients[name] == nil {
		w.clients[name] = &Client{w: w, Conns: map[*cluster.Member]*wire.Conn{}}
	}
	return w.clients[name]
}

// Conn returns the connection to a node, and opens it if needed.
func (c *Client) Conn(ctx context.Context, m *cluster.Member) (*wire.Conn, error) {
	if conn := c.Conns[m]; conn != nil {
		return conn, nil
	}
	conn, err := wire.Dial(access.With(ctx, m.Access), m.Addr())
	if err != nil {
		return nil, err
	}
	conn.Trace(func(e wire.Exchange) { c.w.Trace.Add(m.Name, e) })
	c.Conns[m] = conn
	return conn, nil
}

// Do sends a command to a node and returns the reply.
func (c *Client) Do(m *cluster.Member, args ...string) (wire.Value, error) {
	ctx, cancel := context.WithTimeout(c.w.Ctx, cluster.ClientLimit)
	defer cancel()
	conn, err := c.Conn(ctx, m)
	if err != nil {
		return wire.Value{}, c.w.NoAnswer(m, err)
	}
	c.w.announceFailover(m, args)
	sent := time.Now()
	value, err := conn.Do(ctx, m.AdaptRequest(args)...)
	if err == nil {
		err = m.LoginAgain(ctx, conn, args)
	}
	if err != nil {
		c.Drop(m)
		return wire.Value{}, c.w.NoAnswer(m, err)
	}
	c.w.Last = Reply{m, args, value}
	c.w.written.note(c.w.Last)
	c.w.expiries.note(args, value, sent)
	if c.w.Cluster != nil && c.w.Cluster.Shape.Nodes() == 1 && len(args) > 1 {
		m.KeyRequests = append(m.KeyRequests, args)
	}
	return value, nil
}

// Pipeline sends several commands in one write.
func (c *Client) Pipeline(m *cluster.Member, commands ...[]string) ([]wire.Value, error) {
	ctx, cancel := context.WithTimeout(c.w.Ctx, cluster.ClientLimit)
	defer cancel()
	conn, err := c.Conn(ctx, m)
	if err != nil {
		return nil, c.w.NoAnswer(m, err)
	}
	sent := slices.Clone(commands)
	for i, args := range commands {
		sent[i] = m.AdaptRequest(args)
		c.w.announceFailover(m, args)
	}
	began := time.Now()
	values, err := conn.Pipeline(ctx, sent...)
	for i, value := range values {
		c.w.written.note(Reply{m, commands[i], value})
		c.w.expiries.note(commands[i], value, began)
	}
	if err != nil {
		c.Drop(m)
	}
	return values, c.w.NoAnswer(m, err)
}

// Drop closes the connection to a node.
func (c *Client) Drop(m *cluster.Member) {
	if conn := c.Conns[m]; conn != nil {
		conn.Close()
		delete(c.Conns, m)
	}
}

func (c *Client) close() {
	for m := range c.Conns {
		c.Drop(m)
	}
}

// CheckAccepted checks that the reply to a request is not an error.
func (w *World) CheckAccepted(m *cluster.Member, request []string, reply wire.Value) error {
	return w.Check(m.Name, !reply.IsError(), show.Reply(reply)+" in answer to "+show.Command(request), "no error")
}

// CheckReply compares a reply with what the step expects, or with the replacement in the target's profile.
func (w *World) CheckReply(m *cluster.Member, value wire.Value, text string) error {
	text = cmp.Or(w.OtherReplies[text], text)
	resolved, err := w.Resolve(text)
	if err != nil {
		return err
	}
	want, err := expect.Parse(m.AdaptExpectation(resolved, value))
	if err != nil {
		return err
	}
	err = w.Check(m.Name, want.Matches(value), value.String(), want.Text)
	if err != nil {
		err = w.classifyReply(m, value, want.Matches, err)
		err = cmp.Or(w.expiries.excuse(w.Last.Request, value, want.Text, time.Now()), err)
	}
	// a request with a wrong number of arguments does not show that the command is missing
	if f, failed := err.(*verdict.Failure); failed && !strings.Contains(want.Text, "wrong number of arguments") {
		f.Absent = m.Wording.MissingCommandIn(w.Last.Request, value)
		if verdict.MalformedRequest.MatchString(want.Text) { // a server's own words may be those for any bad request
			f.Absent = verdict.MissingCommandIn(w.Last.Request, value)
		}
	}
	if f, failed := err.(*verdict.Failure); failed && f.Absent == "" {
		f.Wording = want.DiffersInWording(value)
	}
	return w.tolerateWording(err)
}

// Gives sends a command from the first client to a node, and checks the reply.
func (w *World) Gives(command, name, want string) error {
	m, args, err := w.NodeAndCommand(name, command)
	if err != nil {
		return err
	}
	value, err := w.Client("first").Request(m, args...)
	if err != nil {
		return err
	}
	return w.CheckReply(m, value, want)
}

// Succeeds sends a command whose reply must not be an error, and returns its words.
func (w *World) Succeeds(m *cluster.Member, command string) ([]string, error) {
	args, err := w.Command(command)
	if err != nil {
		return nil, err
	}
	reply, err := w.Client("first").Do(m, args...)
	if err != nil {
		return nil, err
	}
	return args, w.CheckAccepted(m, args, reply)
}

// Disconnect closes the connections of the harness and of all clients to a node.
func (w *World) Disconnect(m *cluster.Member) {
	m.Disconnect()
	for _, c := range w.clients {
		c.Drop(m)
	}
}
