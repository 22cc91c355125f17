package node

import (
	"errors"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// acceptClient starts a session, or refuses the client.
func (n *Node) acceptClient(c *Conn) {
	n.lastSession++
	c.Session = &command.Session{ID: n.lastSession, Addr: c.Remote.String(), Laddr: c.Local.String(), Since: n.now}
	if !c.Remote.IsValid() {
		path := n.options.String("unixsocket") + ":0"
		c.Session.Addr, c.Session.Laddr, c.Session.Unix = path, path, true
	}
	c.client.activeAt = n.now.Mono
	c.in.spares, c.Session.Reply.Grow = &n.spares, n.spares.grow
	n.clients[c.Session] = c
	n.engine.Open(c.Session)
	switch {
	case len(n.clients)+n.engine.BusConnections() > n.limits.clients:
		n.engine.CountRefused()
		n.refuse(c, n.tooManyClients())
	case n.protected() && !c.Session.Unix && !c.Remote.Addr().Unmap().IsLoopback():
		n.refuse(c, "DENIED protected mode is on, no password is set, and you are not on this host. "+
			"Set requirepass, or protected-mode no, to accept connections from elsewhere.")
	}
}

func (n *Node) tooManyClients() string {
	if n.machine == nil {
		return "ERR max number of clients reached"
	}
	return "ERR max number of clients + cluster connections reached"
}

// protected reports whether only local clients may connect.
func (n *Node) protected() bool {
	return n.options.Bool("protected-mode") && n.engine.OpenToAll()
}

// refuse sends an error and closes the connection.
func (n *Node) refuse(c *Conn, text string) {
	c.Session.Reply.Error(text)
	n.dismiss(c)
}

// receiveClient executes requests, directly from data unless earlier bytes are left.
func (n *Node) receiveClient(c *Conn, data []byte) {
	if c.client.closing {
		return
	}
	c.client.activeAt = n.now.Mono
	switch {
	case c.client.waiting:
		c.in.add(data)
		if c.in.len() > n.limits.request.QueryBytes {
			n.log(Warning, "closing client %s: its requests that wait exceed client-query-buffer-limit", c.Session.Addr)
			n.engine.Traffic.LongQueries++
			n.hangUp(c)
		}
	case c.in.len() > 0:
		c.in.add(data)
		c.in.drop(n.execute(c, c.in.bytes()))
	default:
		if used := n.execute(c, data); used < len(data) {
			rest := data[used:]
			c.in.room(len(rest) + c.expected(len(rest)))
			c.in.add(rest)
		}
	}
	if !c.dirty { // otherwise counted when the turn has written what it can
		n.countClient(c)
	}
}

// expected is the size of the rest of an unfinished argument, for which room should be made, when have bytes of its
// request have arrived.
func (c *Conn) expected(have int) int {
	const growthMax = 16 // times what has arrived: a client gets no memory for an announced length alone
	return min(c.client.parser.Missing(have), growthMax*have)
}

// execute runs the requests at the start of buf, and returns their length. It stops at a request that is incomplete or
// has to be repeated later, and after one whose reply comes later.
func (n *Node) execute(c *Conn, buf []byte) (used int) {
	p := &c.client.parser
	for !c.client.closing && !c.client.waiting {
		p.Limits = n.limits.request
		p.Limits.Authenticated = c.Session.Authenticated()
		requests, err := n.pipeline.parse(p, buf[used:])
		n.executor.Prepare(requests)
		if len(requests) > 1 {
			n.engine.BeginWork() // so that the first one does not account for the time of all
		}
		for i := range requests {
			c.client.executing = len(buf) - used
			used += n.executeOne(c, &requests[i])
			if c.client.closing || c.client.waiting {
				p.Reset() // the remaining requests are parsed again later
				break
			}
		}
		if err != nil && !c.client.closing && !c.client.waiting {
			n.protocolError(c, err)
		}
		if len(requests) == 0 || used == len(buf) {
			break
		}
	}
	c.client.executing = 0
	n.pipeline.clear()
	n.replied(c)
	if c.client.closing {
		return len(buf)
	}
	return used
}

// executeOne runs one request, and returns how many bytes of it are done.
func (n *Node) executeOne(c *Conn, r *command.Request) (used int) {
	s := c.Session
	if n.clientMemory.limit > 0 {
		n.countClient(c)
		n.evictClients()
		if c.gone() {
			return 0
		}
	}
	if len(r.Args) == 0 {
		if s.Replica != nil {
			s.Replica.AckAt = n.now.Mono // a replica sends empty lines while it loads its snapshot
		}
		return r.Bytes
	}
	used, c.client.lastBytes = r.Bytes, r.Bytes
	switch n.executor.ExecutePrepared(s, r) {
	case command.Parked:
		c.client.waiting = true
		used = 0
	case command.Blocked:
		c.client.waiting = true
	case command.Closing:
		n.dismiss(c)
	}
	n.engine.RequestDone(s)
	n.carryOut()
	c.setAside()
	if n.clientMemory.limit > 0 && !c.client.closing && !c.gone() && n.overLimit(c) {
		c.client.closing = true
		n.closeSlowClient(c) // at once, so that its replies do not cost other clients their connections
	}
	return used
}

// replied marks a client's replies as ready to be written.
func (n *Node) replied(c *Conn) {
	if s := c.Session; s.Replica != nil && !c.client.isLink {
		c.client.isLink = true
		c.client.exemptBytes = c.unwritten()
		n.log(Notice, "Replica %s asks for synchronization", s.Addr)
	}
	if len(c.Out()) > 0 {
		n.write(c)
	}
}

// protocolError closes a client that sent invalid bytes. If its request was too long, it gets no reply.
func (n *Node) protocolError(c *Conn, err error) {
	var known *resp.ProtocolError
	if errors.As(err, &known) && !n.engine.Defects.Has(defect.ProtocolErrorUnsaid) {
		n.refuse(c, "ERR "+known.Text)
		return
	}
	n.log(Warning, "closing client %s: %v", c.Session.Addr, err)
	if errors.Is(err, resp.ErrQueryBytes) {
		n.engine.Traffic.LongQueries++
	}
	c.client.closing = true
	n.hangUp(c)
}

// dismiss closes a client after its replies were written. The session lives until the end of the turn, because the
// engine may be iterating over sessions.
func (n *Node) dismiss(c *Conn) {
	if !c.client.closing {
		c.client.closing = true
		n.turn.closing = append(n.turn.closing, c)
	}
}

// resume continues with clients that no longer have to wait.
func (n *Node) resume() {
	for len(n.turn.resumed) > 0 {
		resumed := n.turn.resumed
		n.turn.resumed = nil
		for _, c := range resumed {
			c.client.resumed, c.client.waiting = false, false
			n.engine.BeginWork()
			if !c.gone() && !c.client.closing {
				c.in.drop(n.execute(c, c.in.bytes()))
			}
		}
	}
}

// wroteClient checks whether a client has caught up with its replies, and gives a replica the next part of the stream.
// A replica that is receiving its snapshot cannot send acknowledgements yet.
func (n *Node) wroteClient(c *Conn) {
	if c.client.exemptBytes > 0 {
		c.Session.Replica.AckAt = n.now.Mono
	}
	if c.isReplica() && !c.dirty && c.unwritten() == 0 && c.Session.Replica.WantsStream() {
		n.engine.FeedReplica(c.Session, n.turn.streamEnd)
	}
	if c.client.overLimitAt != 0 && n.unread(c) < n.outputLimit(c).SoftBytes {
		c.client.overLimitAt = 0
	}
}

// unauthenticatedUnread limits the unread replies of a client that has not authenticated. They are errors, so this is
// plenty.
const unauthenticatedUnread = 17 << 10

// outputLimit is a client's client-output-buffer-limit. For a replica it is at least the size of the backlog, which may
// be sent at once.
func (n *Node) outputLimit(c *Conn) config.OutputLimit {
	switch {
	case c.isReplica():
		limit := n.limits.output.Replica
		if limit.HardBytes > 0 {
			limit.HardBytes = max(limit.HardBytes, n.options.Int("repl-backlog-size"))
		}
		return limit
	case c.Session.Subscribed():
		return n.limits.output.PubSub
	case !c.Session.Authenticated():
		return config.OutputLimit{HardBytes: unauthenticatedUnread}
	}
	return n.limits.output.Normal
}

// unread is the size of a client's unread replies. The snapshot for a replica does not count.
func (n *Node) unread(c *Conn) int64 {
	unread := c.unwritten() - c.client.exemptBytes
	if c.isReplica() {
		unread += c.Session.Replica.HeldBack()
	}
	return int64(unread)
}

// overLimit reports whether a client exceeds its limit, or has exceeded the soft limit for too long.
func (n *Node) overLimit(c *Conn) bool {
	limit, unread := n.outputLimit(c), n.unread(c)
	if limit.HardBytes > 0 && unread >= limit.HardBytes {
		return true
	}
	if limit.SoftBytes == 0 || unread < limit.SoftBytes {
		c.client.overLimitAt = 0
		return false
	}
	if c.client.overLimitAt == 0 {
		c.client.overLimitAt = max(1, n.now.Mono)
	}
	// like Redis, which compares whole seconds, this may take up to one second more
	return n.now.Mono/1000-c.client.overLimitAt/1000 > clock.Millis(limit.SoftSeconds)
}

// checkClients closes clients with too many unread replies, and idle ones (Redis: clientsCron).
func (n *Node) checkClients() {
	for _, c := range n.clientList() {
		switch {
		case n.overLimit(c):
			n.closeSlowClient(c)
		case n.limits.idleMillis > 0 && n.idleFor(c) > n.limits.idleMillis:
			n.log(Verbose, "closing idle client %s", c.Session.Addr)
			n.hangUp(c)
		default:
			n.countClient(c)
		}
	}
	n.evictClients()
}

// idleFor is how long a client has been idle; 0 if it is waiting for a reply or for messages.
func (n *Node) idleFor(c *Conn) clock.Millis {
	if c.client.waiting || c.isReplica() || c.Session.Subscribed() || c.Session.Monitors() || c.Session.Moves() {
		return 0
	}
	return n.now.Mono - c.client.activeAt
}

// closeSlowClient closes a client with too many unread replies.
func (n *Node) closeSlowClient(c *Conn) {
	n.log(Warning, "closing client %s: it has left %d bytes unread", c.Session.Addr, c.unwritten())
	n.engine.Traffic.LongReplies++
	n.hangUp(c)
}

// clientList returns a copy of the list of clients, for loops that close some.
func (n *Node) clientList() []*Conn {
	var list []*Conn
	for _, c := range n.conns {
		if c.Kind == Client {
			list = append(list, c)
		}
	}
	return list
}
