package engine

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

func clientInfo(c *Call) { c.Reply.Verbatim("txt", c.describe(nil, c.Session)) }

func clientList(c *Call) {
	var text []byte
	switch {
	case len(c.Args) == 2:
		for _, s := range c.allSessions() {
			text = c.describe(text, s)
		}
	case len(c.Args) == 4 && Is(c.Args[2], "TYPE"):
		typ, ok := c.clientTypeArg(3)
		if !ok {
			return
		}
		for _, s := range c.allSessions() {
			if s.typ() == typ {
				text = c.describe(text, s)
			}
		}
	case len(c.Args) > 3 && Is(c.Args[2], "ID"):
		for i := 3; i < len(c.Args); i++ {
			id, ok := c.IntArgOr(i, "ERR Invalid client ID")
			if !ok {
				return
			}
			if s := c.sessions[uint64(id)]; s != nil {
				text = c.describe(text, s)
			}
		}
	default:
		c.Error(ErrSyntax)
		return
	}
	c.Reply.Verbatim("txt", text)
}

// allSessions returns the sessions by id.
func (e *Engine) allSessions() []*Session {
	return slices.SortedFunc(maps.Values(e.sessions), bySessionID)
}

// bySessionID compares by id.
func bySessionID(a, b *Session) int { return cmp.Compare(a.ID, b.ID) }

// clientType is the type of a client in CLIENT LIST and CLIENT KILL.
type clientType uint8

const (
	normalSession clientType = iota
	replicaSession
	pubsubSession
	primarySession
)

// typ returns the client type of a session.
func (s *Session) typ() clientType {
	switch {
	case s.Replica != nil:
		return replicaSession
	case s.subscribed():
		return pubsubSession
	}
	return normalSession
}

// clientTypeArg parses a client type, or replies with an error.
func (c *Call) clientTypeArg(i int) (clientType, bool) {
	word := c.Args[i]
	switch {
	case Is(word, "NORMAL"):
		return normalSession, true
	case Is(word, "REPLICA"), Is(word, "SLAVE"):
		return replicaSession, true
	case Is(word, "PUBSUB"):
		return pubsubSession, true
	case Is(word, "MASTER"):
		return primarySession, true
	}
	c.Error(fmt.Sprintf("ERR Unknown client type '%s'", CString(word, math.MaxInt)))
	return 0, false
}

// Buffers is the memory of a client's connection, in bytes.
type Buffers struct {
	Descriptor int  // file descriptor of the socket
	Query      int  // received and not yet parsed, or being executed
	Arguments  int  // parsed arguments of an incomplete request
	QueryRoom  int  // free space in the query buffer
	Reply      int  // unsent bytes in the reply buffer
	ReplyRoom  int  // size of the reply buffer
	ReplyPeak  int  // recent peak of Reply
	Blocks     int  // number of further blocks to be sent before the reply buffer
	BlockBytes int  // their total size
	Writing    bool // the socket's buffer is full
}

// used returns the bytes in the buffers, without free space.
func (b *Buffers) used() int { return b.Query + b.Arguments + b.Reply + b.BlockBytes }

// total returns the memory of all buffers.
func (b *Buffers) total() int {
	return b.Query + b.Arguments + b.QueryRoom + b.ReplyRoom + b.BlockBytes
}

// unread divides the unsent bytes as Redis would: 16 KB in the client's buffer, the rest in blocks.
func (b *Buffers) unread() (inBuffer, blocks, inBlocks int) {
	const own = 16 << 10
	all := b.Reply + b.BlockBytes
	if all <= own {
		return all, 0, 0
	}
	return own, max(b.Blocks, 1), all - own
}

// ClientBytes returns the memory of a client: buffers, transaction, and names of watched keys, tracked prefixes and
// subscriptions.
func (e *Engine) ClientBytes(s *Session) int {
	const perName = 64 // for the table entries
	b, names := e.Host.Buffers(s), len(s.watching)+s.globalCount()+len(s.subscriptions.shard)
	if s.tracking != nil {
		names += len(s.tracking.prefixes)
	}
	return b.total() + s.queue.bytes() + perName*names
}

// MayEvict reports whether maxmemory-clients may close a client.
func (e *Engine) MayEvict(s *Session) bool { return !s.noEvict && s.Replica == nil }

// DescribeClient returns the line of a client in CLIENT LIST.
func (e *Engine) DescribeClient(s *Session) string {
	return strings.TrimSuffix(string(e.describe(nil, s)), "\n")
}

// describe appends a client's line of CLIENT LIST.
func (e *Engine) describe(dst []byte, s *Session) []byte {
	queued := -1
	if s.queue != nil {
		queued = len(s.queue.requests)
	}
	last := "NULL"
	if s.lastCommand != nil {
		last = s.lastCommand.Name
	}
	b, events := e.Host.Buffers(s), "r"
	if s.Replica != nil {
		b.BlockBytes += s.Replica.HeldBack()
	}
	if b.Writing {
		events = "rw"
	}
	arguments, queuedBytes, total := b.Arguments, s.queue.bytes(), e.ClientBytes(s)
	if s == e.caller && e.depth > 0 {
		arguments = wordBytes(e.call[e.depth-1].Args)
		total += arguments
	}
	inBuffer, blocks, inBlocks := b.unread()
	watching := ""
	if e.Differs(release.ClientKillMaxAge) {
		watching = fmt.Sprintf(" watch=%d", len(s.watching))
	}
	dst = fmt.Appendf(dst,
		"id=%d addr=%s laddr=%s fd=%d name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d ssub=%d multi=%d%s ",
		s.ID, s.Addr, s.Laddr, b.Descriptor, s.Name, seconds(e.Now.Mono-s.Since.Mono),
		seconds(e.Now.Mono-s.lastActive.Mono), s.letters(slices.Contains(e.parked, s)), s.database,
		len(s.subscriptions.channels), len(s.subscriptions.patterns), len(s.subscriptions.shard), queued, watching)
	dst = fmt.Appendf(dst,
		"qbuf=%d qbuf-free=%d argv-mem=%d multi-mem=%d rbs=%d rbp=%d obl=%d oll=%d omem=%d tot-mem=%d events=%s ",
		b.Query, b.QueryRoom, arguments, queuedBytes, b.ReplyRoom, b.ReplyPeak, inBuffer, blocks, inBlocks, total,
		events)
	dst = fmt.Appendf(dst, "cmd=%s user=%s redir=%d resp=%d lib-name=%s lib-ver=%s",
		last, s.user.Name, s.redirection(), max(s.Reply.Proto, oldestProtocol), s.library.name, s.library.version)
	if e.Differs(release.ClientListIOThread) {
		dst = append(dst, " io-thread=0"...) // there is one thread
	}
	if e.Differs(release.ClientListTraffic) {
		dst = fmt.Appendf(dst, " tot-net-in=%d tot-net-out=%d tot-cmds=%d", s.In, s.Out, s.requests)
	}
	return append(dst, '\n')
}

// seconds rounds a duration down.
func seconds(d clock.Millis) int64 { return int64(d) / 1000 }

// letters returns the client flags of CLIENT LIST, in Redis's order. In Redis, a parked client counts as blocked.
func (s *Session) letters(parked bool) string {
	var letters []byte
	for _, one := range []struct {
		letter byte
		set    bool
	}{
		{'O', s.monitors}, {'S', s.Replica != nil}, {'P', s.subscribed()}, {'x', s.queue != nil},
		{'b', parked || s.wait.blocked},
		{'t', s.tracking != nil}, {'R', s.tracking != nil && s.tracking.broken},
		{'B', s.tracking != nil && s.tracking.bcast},
		{'d', s.watchBroken}, {'c', s.closing}, {'U', s.Unix}, {'r', s.ReadOnly}, {'e', s.noEvict}, {'T', s.noTouch},
		{'I', s.importSource},
	} {
		if one.set {
			letters = append(letters, one.letter)
		}
	}
	if letters == nil {
		return "N"
	}
	return string(letters)
}
