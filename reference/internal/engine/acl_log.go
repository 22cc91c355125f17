package engine

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// aclLogEntries holds the entries of ACL LOG, newest first.
type aclLogEntries struct {
	entries []denied
	most    int // acllog-max-len
	next    int // number of the next entry
}

// denied is an entry for one or several equal denials.
type denied struct {
	number      int
	times       int
	reason      acl.Reason
	where       denialContext
	object      string // the command, key or channel
	user        string
	client      string       // a line of CLIENT LIST
	first, last clock.Millis // wall
}

// denialContext is the context of a denied request: top level, MULTI, script or module.
type denialContext string

// The contexts in ACL LOG.
const (
	atTop   denialContext = "toplevel"
	inMulti denialContext = "multi"
	inLua   denialContext = "lua"
)

// contextOf returns the context of a client's own request.
func contextOf(s *Session) denialContext {
	if s.queue != nil {
		return inMulti
	}
	return atTop
}

// Equal denials share an entry if it is recent and among the newest.
const (
	alikeWithin  = 60_000 // ms
	alikeEntries = 10
)

// noteDenial counts a denial and adds it to ACL LOG. user is the name that the client sent, or that of the session's
// user.
func (e *Engine) noteDenial(s *Session, d acl.Denial, where denialContext, user string) {
	e.stats.denials[d.Reason]++
	l := &e.aclLog
	if l.most == 0 {
		l.entries = nil
		return
	}
	entry := denied{
		number: l.next, times: 1, reason: d.Reason, where: where, object: string(d.Object), user: user,
		client: string(e.describe(nil, s)), first: e.Now.Wall, last: e.Now.Wall,
	}
	entry.client = entry.client[:len(entry.client)-1]
	for i := range l.entries[:min(alikeEntries, len(l.entries))] {
		known := l.entries[i]
		if known.reason == d.Reason && known.where == where && known.object == entry.object && known.user == user &&
			entry.last-known.last <= alikeWithin {
			entry.number, entry.times, entry.first = known.number, known.times+1, known.first
			l.entries = slices.Delete(l.entries, i, i+1)
			break
		}
	}
	l.entries = slices.Insert(l.entries, 0, entry)
	if entry.times == 1 { // as in Redis, a lower limit applies from the next new entry on
		l.next++
		l.entries = l.entries[:min(len(l.entries), l.most)]
	}
}

func aclLog(c *Call) {
	count := int64(10)
	switch {
	case len(c.Args) > 3:
		c.BadSubcommand()
		return
	case len(c.Args) == 3 && Is(c.Args[2], "RESET"):
		c.aclLog.entries = nil
		c.OK()
		return
	case len(c.Args) == 3:
		var ok bool
		if count, ok = c.IntArg(2); !ok {
			return
		}
	}
	entries := c.aclLog.entries
	entries = entries[:min(max(count, 0), int64(len(entries)))]
	c.Reply.Array(len(entries))
	for i := range entries {
		c.writeDenied(&entries[i])
	}
}

// writeDenied writes an entry with the fields of Redis 7.2.
func (c *Call) writeDenied(entry *denied) {
	w := c.Reply
	w.Map(10)
	w.BulkString("count")
	w.Int(int64(entry.times))
	for _, field := range [][2]string{
		{"reason", [...]string{acl.DeniedDatabase: "database", acl.DeniedCommand: "command", acl.DeniedKey: "key",
			acl.DeniedChannel: "channel", acl.DeniedLogin: "auth"}[entry.reason]},
		{"context", string(entry.where)}, {"object", entry.object}, {"username", entry.user},
	} {
		w.BulkString(field[0])
		w.BulkString(field[1])
	}
	w.BulkString("age-seconds")
	w.Double(float64(c.Now.Wall-entry.last) / 1000)
	w.BulkString("client-info")
	w.BulkString(entry.client)
	w.BulkString("entry-id")
	w.Int(int64(entry.number))
	w.BulkString("timestamp-created")
	w.Int(int64(entry.first))
	w.BulkString("timestamp-last-updated")
	w.Int(int64(entry.last))
}
