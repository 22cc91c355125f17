package world

import (
	"context"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// PendingReply is a connection whose reply is read by a later step.
type PendingReply struct {
	On      *cluster.Member
	Conn    *wire.Conn
	Spare   *wire.Conn // for the next client that blocks on this node, or nil
	Request []string   // the request, or nil if it was sent as bytes
	Got     *wire.Value
	Err     error // why the connection ended
}

// Close closes its connections.
func (x *PendingReply) Close() {
	for _, conn := range []*wire.Conn{x.Conn, x.Spare} {
		if conn != nil {
			conn.Close()
		}
	}
}

// Receive reads the reply, if it arrives in time.
func (x *PendingReply) Receive(ctx context.Context, limit time.Duration) {
	if x.Got != nil || x.Err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	value, err := x.Conn.Receive(ctx)
	switch {
	case err == nil:
		x.Got = &value
	case cluster.IsReset(err):
		x.Err = err
	}
}

// WhyNoReply describes a reply that has not arrived.
func (x *PendingReply) WhyNoReply() string {
	if x.Err != nil {
		return "no answer: " + x.Err.Error()
	}
	return "no answer"
}

// NamedClient is a client that features refer to by name, and by <name.client> for its client id.
type NamedClient struct {
	PendingReply
	Name string
	ID   string
}

// Describe describes the reply to a client, or that there is none.
func (x *NamedClient) Describe() string {
	if x.Got != nil {
		return x.Got.String()
	}
	return x.WhyNoReply()
}

// FindNamedClient returns the client with a name, or nil.
func (w *World) FindNamedClient(name string) *NamedClient {
	for _, x := range w.NamedClients {
		if x.Name == name {
			return x
		}
	}
	return nil
}

// AddBlockedClient sends a request from a new named client, and waits until the node has blocked it.
func (w *World) AddBlockedClient(m *cluster.Member, name string, args []string) error {
	before, err := m.Info(w.Ctx, "INFO", "clients")
	if err != nil {
		return w.NoAnswer(m, err)
	}
	ctx, cancel := w.CommandContext()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return w.NoAnswer(m, err)
	}
	x := &NamedClient{PendingReply: PendingReply{On: m, Conn: conn, Request: args}, Name: name}
	w.NamedClients = append(w.NamedClients, x)
	conn.Trace(func(e wire.Exchange) { w.Trace.Add(m.Name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	if err != nil {
		return w.NoAnswer(m, err)
	}
	x.ID = id.Text
	if err := conn.Send(args...); err != nil {
		return w.NoAnswer(m, err)
	}
	for deadline := time.Now().Add(cluster.AskLimit); time.Now().Before(deadline); {
		now, err := m.Info(w.Ctx, "INFO", "clients")
		if err != nil {
			return w.NoAnswer(m, err)
		}
		if parse.Number(now["blocked_clients"]) > parse.Number(before["blocked_clients"]) {
			return nil
		}
		x.Receive(w.Ctx, cluster.PollInterval)
		if x.Got != nil || x.Err != nil {
			break
		}
	}
	return w.Check(m.Name, false, x.Describe(), "client "+name+" waits")
}

// NoReply returns the failure for a reply that has not arrived.
func (w *World) NoReply(x *PendingReply, got, want string) error {
	return verdict.With(verdict.Unanswered(x.Err), w.Check(x.On.Name, false, got, want))
}
