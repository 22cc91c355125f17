package node

import (
	"net/netip"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Kind is the type of a connection.
type Kind uint8

const (
	// Client is a connection from a client: an application, a tool, or a replica.
	Client Kind = iota
	// BusIn was accepted on the cluster bus port.
	BusIn
	// BusOut was opened to another node's cluster bus port.
	BusOut
	// Primary was opened to our primary's client port for replication.
	Primary
	// Target was opened to another node's client port for MIGRATE.
	Target
	// Peer was opened to another node's client port for an atomic slot migration.
	Peer
)

// Conn is a connection as the node sees it. The driver owns the socket and may store it in Shell; everything else
// belongs to the node.
type Conn struct {
	Kind   Kind
	Remote netip.AddrPort
	Local  netip.AddrPort
	// Addr is the address to dial, host:port. For a Target the host may be a name. It is empty for accepted
	// connections.
	Addr string
	// CloseAfterWrite, for a Conn in Effects.Close, means that Out has to be written first.
	CloseAfterWrite bool
	// ReadAt is when the driver should read on (mono); 0: at once. A driver may ignore it: only tests of slow replicas
	// need it.
	ReadAt clock.Millis
	// Descriptor is the file descriptor, for CLIENT LIST; the driver sets it if known.
	Descriptor int
	// Shell is for the driver's own use.
	Shell any

	// Session is set for the kinds Client and Peer. Its Reply.Buf is the last part to be written.
	Session *command.Session

	blocks  [][]byte // earlier replies, to be written before Reply.Buf
	out     []byte   // data to be written if there is no Session
	written int      // bytes written of the first of these buffers
	in      queue    // received, not yet consumed
	at      int      // index in Node.conns; -1 once the node has dropped this Conn
	dirty   bool     // it is in Node.turn.dirty
	dialled bool     // it is connected, as accepted ones always are

	link   cluster.LinkID // for links of the cluster bus
	skip   int            // for links: bytes still to be skipped of an unwanted frame
	target *target        // for Kind Target
	client clientState    // for Kind Client
}

// clientState is the additional state of a client.
type clientState struct {
	parser      resp.Parser
	waiting     bool         // the session is parked or blocked; received bytes are only stored
	resumed     bool         // it is in Node.turn.resumed
	closing     bool         // it is closed in this turn; received bytes are ignored
	activeAt    clock.Millis // time of the last request, or of the reply if it had to wait (mono)
	overLimitAt clock.Millis // since when the soft limit is exceeded (mono); 0: it is not
	lastBytes   int          // size of its last request
	executing   int          // bytes of its requests being executed
	counted     int          // memory counted in Node.clientMemory
	exemptBytes int          // bytes of a snapshot in Out, which do not count against a replica's limit
	isLink      bool         // it is a replica, and that was logged
}

// Out is the next data to be written, valid until the next call to the node. The driver writes from its start and calls
// Wrote. Once all of it is written, Out may return more.
func (c *Conn) Out() []byte {
	switch {
	case len(c.blocks) > 0:
		return c.blocks[0][c.written:]
	case c.Session != nil:
		return c.Session.Reply.Buf[c.written:]
	}
	return c.out[c.written:]
}

// unwritten is the number of bytes to be written.
func (c *Conn) unwritten() int {
	if c.Session == nil {
		return len(c.out) - c.written
	}
	return c.blockBytes() + len(c.Session.Reply.Buf) - c.written
}

// blockBytes is the size of the blocks.
func (c *Conn) blockBytes() (n int) {
	for _, block := range c.blocks {
		n += len(block)
	}
	return n
}

// setAsideBytes is the size at which a client's reply buffer is closed and a new one begun. A single buffer would be
// copied each time it grows, and could take much more memory than the unread replies of a slow client.
const setAsideBytes = 256 << 10

// setAside starts a new reply buffer if the current one is long enough.
func (c *Conn) setAside() {
	if c.Session != nil && len(c.Session.Reply.Buf) >= setAsideBytes {
		c.makeBlock()
	}
}

// makeBlock is separate so that setAside, which is called after every request, can be inlined.
func (c *Conn) makeBlock() {
	full := c.Session.Reply.Buf
	// the client reads slowly, so this may be kept for long: use no more memory than needed
	if len(c.blocks) > 0 && cap(full)-len(full) > len(full)/4 {
		tight := append(make([]byte, 0, len(full)), full...)
		c.in.spares.give(full)
		full = tight
	}
	c.blocks = append(c.blocks, full)
	const most = 32 << 10 // the usual size of one more reply
	c.Session.Reply.Buf = c.in.spares.take(setAsideBytes + most)
}

// wrote removes n bytes from the start of Out.
func (c *Conn) wrote(n int) {
	switch {
	case len(c.blocks) > 0:
		if c.written += n; c.written == len(c.blocks[0]) {
			c.in.spares.give(c.blocks[0])
			c.blocks[0] = nil
			c.blocks, c.written = c.blocks[1:], 0
		}
	case c.Session != nil:
		c.Session.Reply.Buf, c.written = c.in.spares.consumed(c.Session.Reply.Buf, c.written+n)
	default:
		c.out, c.written = c.in.spares.consumed(c.out, c.written+n)
	}
	c.client.exemptBytes = max(0, c.client.exemptBytes-n)
}

// buffers describes a client's buffers for CLIENT LIST.
func (c *Conn) buffers() command.Buffers {
	parsed := min(c.client.parser.Parsed(), c.in.len())
	return command.Buffers{
		Descriptor: c.Descriptor, Query: max(c.in.len()-parsed, c.client.executing), Arguments: parsed,
		QueryRoom: cap(c.in.buf) - len(c.in.buf),
		Reply:     c.unwritten() - c.blockBytes(), ReplyRoom: cap(c.Session.Reply.Buf),
		Blocks: len(c.blocks), BlockBytes: c.blockBytes(),
		Writing: len(c.Out()) > 0 && !c.dirty,
	}
}

// AwaitsTurn reports that Out has bytes from after the last Turn. They must not be written before the next one, which
// lists the Conn again.
func (c *Conn) AwaitsTurn() bool { return c.dirty }

// gone reports whether the node has dropped this Conn.
func (c *Conn) gone() bool { return c.at < 0 }

// isReplica reports whether the client is a replica of this node.
func (c *Conn) isReplica() bool { return c.Session != nil && c.Session.Replica != nil }
