package model

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Routes holds the state of a client and of a node's slots that decides whether a request is redirected.
type Routes struct {
	Replica      bool
	Strict       bool // MULTI and WATCH in a transaction make EXEC fail, as in Valkey 9
	ChecksAtExec bool // only EXEC checks whether the keys of a transaction exist, as in Valkey 9
	ClearsQueue  bool // a command that fails empties the queue, so that EXEC is not redirected by it, as in Valkey 9
	Keys         []RouteKey
	Data         map[string]string
	Open         map[string]bool // by place: whether the slot is migrating or importing

	multi, aborted, dirty, asking, readonly bool
	watched                                 []string
	queue                                   []routeCall
}

// RouteKey is a key of one of four slots.
type RouteKey struct {
	Name  string
	Place string // ours, leaving, arriving or theirs
	Moved string // the MOVED reply
	Ask   string // the ASK reply for a migrating slot
}

// routeCall is a command, and what it does if it is not redirected.
type routeCall struct {
	args   []string
	keys   []RouteKey
	writes bool
	run    func() string
}

const replyTryAgain, replyCrossSlot, ReplyAbort = "TRYAGAIN", "CROSSSLOT", "EXECABORT"

// redirection returns the error for commands that run together, or "". With queued, they are only added to a
// transaction.
func (m *Routes) redirection(queued bool, calls ...routeCall) string {
	var first *RouteKey
	several, missing, existing, writes := false, 0, 0, false
	for _, call := range calls {
		writes = writes || call.writes
		for _, key := range call.keys {
			switch {
			case first == nil:
				first = &key
			case first.Place != key.Place:
				return replyCrossSlot
			}
			several = several || first.Name != key.Name
			switch _, is := m.Data[key.Name]; {
			case queued && m.ChecksAtExec:
			case is:
				existing++
			default:
				missing++
			}
		}
	}
	switch {
	case first == nil:
		return ""
	case first.Place == "leaving" && m.Open["leaving"] && missing > 0:
		if existing > 0 {
			return replyTryAgain
		}
		return first.Ask
	case first.Place == "arriving" && m.Open["arriving"] && m.asking:
		if several && missing > 0 {
			return replyTryAgain
		}
		return ""
	case first.Place == "ours" && m.Replica && m.readonly && !writes:
		return ""
	case (first.Place == "ours" || first.Place == "leaving") && !m.Replica:
		return ""
	}
	return first.Moved
}

// command returns a random command.
func (m *Routes) command(r *rand.Rand) routeCall {
	key := OneOf(r, m.Keys...)
	second := OneOf(r, m.Keys...)
	for second.Place != key.Place && r.IntN(4) > 0 {
		second = OneOf(r, m.Keys...)
	}
	a, b := key.Name, second.Name
	value := func(name string) string {
		if v, is := m.Data[name]; is {
			return quotedReply(v)
		}
		return replyNull
	}
	one, two := []RouteKey{key}, []RouteKey{key, second}
	script := func() string { // a transaction may have deleted the key, or ended READONLY
		if m.redirection(false, routeCall{keys: one}) != "" {
			return replyError
		}
		return value(a)
	}
	text := strconv.Itoa(r.IntN(100))
	switch r.IntN(14) {
	case 0, 1:
		return routeCall{Argv("PING"), nil, false, func() string { return "PONG" }}
	case 2, 3:
		return routeCall{Argv("GET", a), one, false, func() string { return value(a) }}
	case 4, 5:
		return routeCall{Argv("SET", a, text), one, true, func() string { m.write(a, text); return ReplyOK }}
	case 6:
		return routeCall{Argv("MGET", a, b), two, false,
			func() string { return replyArray([]string{value(a), value(b)}) }}
	case 7:
		return routeCall{Argv("MSET", a, text, b, text), two, true, func() string {
			m.write(a, text)
			m.write(b, text)
			return ReplyOK
		}}
	case 8:
		return routeCall{Argv("DEL", a), one, true, func() string {
			_, is := m.Data[a]
			if is {
				m.write(a, "")
				delete(m.Data, a)
			}
			return strconv.Itoa(boolToInt(is))
		}}
	case 9:
		return routeCall{Argv("EVAL", "return redis.call('GET', KEYS[1])", 2, a, b), two, false, script}
	case 10:
		return routeCall{Argv("FCALL", "route_read", 1, a, b), one, false, script}
	case 11:
		return routeCall{Argv("FCALL", "route_write", 1, a), one, true, script}
	case 12:
		return routeCall{Argv("READONLY"), nil, false, func() string { m.readonly = true; return ReplyOK }}
	}
	return routeCall{Argv("READWRITE"), nil, false, func() string { m.readonly = false; return ReplyOK }}
}

// RouteLibrary has the functions that the requests of Routes call.
const RouteLibrary = "#!lua name=routes\n" +
	"local function get(keys) return redis.call('GET', keys[1]) end\n" +
	"redis.register_function{function_name='route_read', callback=get, flags={'no-writes'}}\n" +
	"redis.register_function{function_name='route_write', callback=get}"

func (m *Routes) write(key, value string) {
	m.Data[key] = value
	m.dirty = m.dirty || slices.Contains(m.watched, key)
}

// Next makes a random request, and returns the expected reply.
func (m *Routes) Next(r *rand.Rand) ([]string, string) {
	asked := false
	defer func() { m.asking = m.asking && (m.multi || asked) }()
	switch r.IntN(12) {
	case 0, 1:
		if m.multi {
			if m.Strict {
				m.abort()
			}
			return Argv("MULTI"), replyError
		}
		m.multi = true
		return Argv("MULTI"), ReplyOK
	case 2, 3:
		return Argv("EXEC"), m.exec()
	case 4:
		if r.IntN(3) > 0 {
			break
		}
		if !m.multi {
			return Argv("DISCARD"), replyError
		}
		m.forget()
		return Argv("DISCARD"), ReplyOK
	case 5:
		key := OneOf(r, m.Keys...)
		request := Argv("WATCH", key.Name)
		if m.multi && m.Strict {
			m.abort()
			return request, replyError
		}
		if to := m.redirection(m.multi, routeCall{keys: []RouteKey{key}}); to != "" {
			m.abort()
			return request, to
		}
		if m.multi {
			return request, replyError
		}
		m.watched = append(m.watched, key.Name)
		return request, ReplyOK
	case 6, 7:
		call := routeCall{Argv("ASKING"), nil, false, func() string { m.asking = true; return ReplyOK }}
		if m.multi {
			return call.args, m.enqueue(call)
		}
		asked = true
		return call.args, call.run()
	}
	call := m.command(r)
	if to := m.redirection(m.multi, call); to != "" {
		m.abort()
		return call.args, to
	}
	if m.multi {
		return call.args, m.enqueue(call)
	}
	return call.args, call.run()
}

// abort makes EXEC fail, if there is a transaction.
func (m *Routes) abort() {
	m.aborted = m.multi
	if m.multi && m.ClearsQueue {
		m.queue = nil
	}
}

// enqueue adds a command to the transaction, unless EXEC will fail anyway.
func (m *Routes) enqueue(call routeCall) string {
	if !m.aborted && !m.dirty {
		m.queue = append(m.queue, call)
	}
	return "QUEUED"
}

// exec looks for a redirection first, and then for earlier errors and for watched keys that have changed.
func (m *Routes) exec() string {
	if !m.multi {
		return replyError
	}
	queue, aborted, dirty, to := m.queue, m.aborted, m.dirty, m.redirection(false, m.queue...)
	m.forget()
	switch {
	case to != "":
		return to
	case aborted:
		return ReplyAbort
	case dirty:
		return replyNull
	}
	var replies []string
	for _, call := range queue {
		replies = append(replies, call.run())
	}
	return replyArray(replies)
}

// forget ends a transaction and its watches.
func (m *Routes) forget() {
	m.multi, m.aborted, m.dirty, m.watched, m.queue = false, false, false, nil, nil
}

// RouteReply formats a reply like ReplyText, but keeps redirections, and the code of other cluster errors.
func RouteReply(v wire.Value) string {
	if v.IsError() {
		switch code, _, _ := strings.Cut(v.Text, " "); code {
		case "MOVED", "ASK":
			return v.Text
		case replyTryAgain, replyCrossSlot, ReplyAbort:
			return code
		}
	}
	return ReplyText(v, false)
}
