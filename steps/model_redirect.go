package steps

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// routeModel holds the state of a client and of a node's slots that decides whether a request is redirected.
type routeModel struct {
	replica      bool
	strict       bool // MULTI and WATCH in a transaction make EXEC fail, as in Valkey 9
	checksAtExec bool // only EXEC checks whether the keys of a transaction exist, as in Valkey 9
	clearsQueue  bool // a command that fails empties the queue, so that EXEC is not redirected by it, as in Valkey 9
	keys         []routeKey
	data         map[string]string
	open         map[string]bool // by place: whether the slot is migrating or importing

	multi, aborted, dirty, asking, readonly bool
	watched                                 []string
	queue                                   []routeCall
}

// routeKey is a key of one of four slots.
type routeKey struct {
	name  string
	place string // ours, leaving, arriving or theirs
	moved string // the MOVED reply
	ask   string // the ASK reply for a migrating slot
}

// routeCall is a command, and what it does if it is not redirected.
type routeCall struct {
	args   []string
	keys   []routeKey
	writes bool
	run    func() string
}

const replyTryAgain, replyCrossSlot, replyAbort = "TRYAGAIN", "CROSSSLOT", "EXECABORT"

// redirection returns the error for commands that run together, or "". With queued, they are only added to a
// transaction.
func (m *routeModel) redirection(queued bool, calls ...routeCall) string {
	var first *routeKey
	several, missing, existing, writes := false, 0, 0, false
	for _, call := range calls {
		writes = writes || call.writes
		for _, key := range call.keys {
			switch {
			case first == nil:
				first = &key
			case first.place != key.place:
				return replyCrossSlot
			}
			several = several || first.name != key.name
			switch _, is := m.data[key.name]; {
			case queued && m.checksAtExec:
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
	case first.place == "leaving" && m.open["leaving"] && missing > 0:
		if existing > 0 {
			return replyTryAgain
		}
		return first.ask
	case first.place == "arriving" && m.open["arriving"] && m.asking:
		if several && missing > 0 {
			return replyTryAgain
		}
		return ""
	case first.place == "ours" && m.replica && m.readonly && !writes:
		return ""
	case (first.place == "ours" || first.place == "leaving") && !m.replica:
		return ""
	}
	return first.moved
}

// command returns a random command.
func (m *routeModel) command(r *rand.Rand) routeCall {
	key := oneOf(r, m.keys...)
	second := oneOf(r, m.keys...)
	for second.place != key.place && r.IntN(4) > 0 {
		second = oneOf(r, m.keys...)
	}
	a, b := key.name, second.name
	value := func(name string) string {
		if v, is := m.data[name]; is {
			return quotedReply(v)
		}
		return replyNull
	}
	one, two := []routeKey{key}, []routeKey{key, second}
	script := func() string { // a transaction may have deleted the key, or ended READONLY
		if m.redirection(false, routeCall{keys: one}) != "" {
			return replyError
		}
		return value(a)
	}
	text := itoa(r.IntN(100))
	switch r.IntN(14) {
	case 0, 1:
		return routeCall{argv("PING"), nil, false, func() string { return "PONG" }}
	case 2, 3:
		return routeCall{argv("GET", a), one, false, func() string { return value(a) }}
	case 4, 5:
		return routeCall{argv("SET", a, text), one, true, func() string { m.write(a, text); return replyOK }}
	case 6:
		return routeCall{argv("MGET", a, b), two, false,
			func() string { return replyArray([]string{value(a), value(b)}) }}
	case 7:
		return routeCall{argv("MSET", a, text, b, text), two, true, func() string {
			m.write(a, text)
			m.write(b, text)
			return replyOK
		}}
	case 8:
		return routeCall{argv("DEL", a), one, true, func() string {
			_, is := m.data[a]
			if is {
				m.write(a, "")
				delete(m.data, a)
			}
			return itoa(boolToInt(is))
		}}
	case 9:
		return routeCall{argv("EVAL", "return redis.call('GET', KEYS[1])", 2, a, b), two, false, script}
	case 10:
		return routeCall{argv("FCALL", "route_read", 1, a, b), one, false, script}
	case 11:
		return routeCall{argv("FCALL", "route_write", 1, a), one, true, script}
	case 12:
		return routeCall{argv("READONLY"), nil, false, func() string { m.readonly = true; return replyOK }}
	}
	return routeCall{argv("READWRITE"), nil, false, func() string { m.readonly = false; return replyOK }}
}

const routeLibrary = "#!lua name=routes\n" +
	"local function get(keys) return redis.call('GET', keys[1]) end\n" +
	"redis.register_function{function_name='route_read', callback=get, flags={'no-writes'}}\n" +
	"redis.register_function{function_name='route_write', callback=get}"

func (m *routeModel) write(key, value string) {
	m.data[key] = value
	m.dirty = m.dirty || slices.Contains(m.watched, key)
}

// next makes a random request, and returns the expected reply.
func (m *routeModel) next(r *rand.Rand) ([]string, string) {
	asked := false
	defer func() { m.asking = m.asking && (m.multi || asked) }()
	switch r.IntN(12) {
	case 0, 1:
		if m.multi {
			if m.strict {
				m.abort()
			}
			return argv("MULTI"), replyError
		}
		m.multi = true
		return argv("MULTI"), replyOK
	case 2, 3:
		return argv("EXEC"), m.exec()
	case 4:
		if r.IntN(3) > 0 {
			break
		}
		if !m.multi {
			return argv("DISCARD"), replyError
		}
		m.forget()
		return argv("DISCARD"), replyOK
	case 5:
		key := oneOf(r, m.keys...)
		request := argv("WATCH", key.name)
		if m.multi && m.strict {
			m.abort()
			return request, replyError
		}
		if to := m.redirection(m.multi, routeCall{keys: []routeKey{key}}); to != "" {
			m.abort()
			return request, to
		}
		if m.multi {
			return request, replyError
		}
		m.watched = append(m.watched, key.name)
		return request, replyOK
	case 6, 7:
		call := routeCall{argv("ASKING"), nil, false, func() string { m.asking = true; return replyOK }}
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
func (m *routeModel) abort() {
	if m.aborted = m.multi; m.multi && m.clearsQueue {
		m.queue = nil
	}
}

// enqueue adds a command to the transaction, unless EXEC will fail anyway.
func (m *routeModel) enqueue(call routeCall) string {
	if !m.aborted && !m.dirty {
		m.queue = append(m.queue, call)
	}
	return "QUEUED"
}

// exec looks for a redirection first, and then for earlier errors and for watched keys that have changed.
func (m *routeModel) exec() string {
	if !m.multi {
		return replyError
	}
	queue, aborted, dirty, to := m.queue, m.aborted, m.dirty, m.redirection(false, m.queue...)
	m.forget()
	switch {
	case to != "":
		return to
	case aborted:
		return replyAbort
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
func (m *routeModel) forget() {
	m.multi, m.aborted, m.dirty, m.watched, m.queue = false, false, false, nil, nil
}

// routeReply formats a reply like replyText, but keeps redirections, and the code of other cluster errors.
func routeReply(v wireValue) string {
	if v.IsError() {
		switch code, _, _ := strings.Cut(v.Text, " "); code {
		case "MOVED", "ASK":
			return v.Text
		case replyTryAgain, replyCrossSlot, replyAbort:
			return code
		}
	}
	return replyText(v, false)
}

// redirectsLikeModel sends random requests to a node with a stable, a migrating and an importing slot, and opens and
// closes the last two at random. A replica has only the stable slot.
func (w *World) redirectsLikeModel(count int, name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	state, opens, err := w.routesOf(m)
	if err != nil {
		return err
	}
	r, other := w.random(), w.client("other")
	var sent []string // the last requests
	for done := 0; done < count; {
		requests, want := make([][]string, 1+r.IntN(40)), []string{}
		for i := range requests {
			request, reply := state.next(r)
			requests[i], want = request, append(want, reply)
		}
		replies, err := w.client("first").pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			sent, done = append(sent, strings.Join(requests[i], " ")), done+1
			if got := routeReply(reply); got != want[i] {
				return inRow(requests[i], w.check(name, false, fmt.Sprintf("%s, for request %d of --seed %d, after %s", got,
					done, w.seed, strings.Join(sent[max(len(sent)-30, 0):], "; ")), want[i]))
			}
			w.checks++
		}
		if state.replica {
			continue
		}
		place := oneOf(r, "leaving", "arriving")
		request := opens[place]
		if state.open[place] = !state.open[place]; !state.open[place] {
			request = argv(request[:3], "STABLE")
		}
		reply, err := other.do(m, request...)
		if err == nil {
			err = w.checkAccepted(m, request, reply)
		}
		if err != nil {
			return err
		}
		sent = append(sent, strings.Join(request, " "))
	}
	return w.closeRoutes(m, state, opens)
}

// routesOf returns the model of a node, and the requests that open its two slots.
func (w *World) routesOf(m *member) (*routeModel, map[string][]string, error) {
	v, err := w.view(m)
	if err != nil {
		return nil, nil, err
	}
	self, _ := v.line(m.name)
	state := &routeModel{replica: self.HasFlag("slave"), data: map[string]string{}, open: map[string]bool{}}
	opens := map[string][]string{}
	primary, others := m.name, []string{}
	for _, line := range v.lines {
		switch other := w.cluster.nameOf(line.ID); {
		case line.ID == self.PrimaryID:
			primary = other
		case len(line.Slots) > 0 && other != m.name:
			others = append(others, other)
		}
	}
	slices.Sort(others)
	add := func(place string, slot int, owner, goes string) error {
		moved, err := w.resolve(fmt.Sprintf("MOVED %d <%s.addr>", slot, owner))
		if err != nil {
			return err
		}
		ask, err := w.resolve(fmt.Sprintf("ASK %d <%s.addr>", slot, goes))
		for _, end := range []string{"1", "2"} {
			state.keys = append(state.keys, routeKey{"{" + keyOfSlot(slot) + "}" + end, place, moved, ask})
		}
		opens[place] = argv("CLUSTER", "SETSLOT", slot, map[string]string{"leaving": "MIGRATING",
			"arriving": "IMPORTING"}[place], w.cluster.member(goes).id)
		return err
	}
	slotOf := func(name string, i int) int {
		line, _ := v.line(name)
		return line.Slots[0].From + i
	}
	err = add("ours", slotOf(primary, 1), primary, primary)
	if err == nil && !state.replica {
		err = add("leaving", slotOf(primary, 2), primary, others[0])
	}
	if err == nil && !state.replica {
		err = add("arriving", slotOf(others[0], 3), others[0], others[0])
	}
	if err == nil {
		err = add("theirs", slotOf(others[1], 4), others[1], others[1])
	}
	if err != nil {
		return nil, nil, err
	}
	requests := [][]string{argv("FUNCTION", "LOAD", "REPLACE", routeLibrary), argv("SET", state.keys[0].name, "7")}
	if state.replica {
		requests = append(requests, argv("WAIT", 1, 5000))
	}
	state.data[state.keys[0].name] = "7"
	replies, err := w.client("other").pipeline(w.cluster.member(primary), requests...)
	for i, reply := range replies {
		if err == nil {
			err = w.checkAccepted(m, requests[i], reply)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	return state, opens, w.detectTransactionRules(m, state, opens)
}

// detectTransactionRules finds out how the server treats commands in a transaction, which differs between releases.
func (w *World) detectTransactionRules(m *member, state *routeModel, opens map[string][]string) error {
	requests := [][]string{argv("MULTI"), argv("MULTI"), argv("EXEC")}
	if !state.replica {
		leaving := opens["leaving"]
		requests = append(requests, leaving, argv("MULTI"), argv("GET", state.keys[2].name), argv("DISCARD"),
			argv(leaving[:3], "STABLE"), argv("MULTI"), argv("GET", state.keys[0].name),
			argv("GET", state.keys[2].name),
			argv("MGET", state.keys[0].name, state.keys[2].name), argv("EXEC"))
	}
	replies, err := w.client("first").pipeline(m, requests...)
	if err != nil {
		return err
	}
	state.strict = replies[2].IsError()
	if !state.replica {
		state.checksAtExec, state.clearsQueue = !replies[5].IsError(), routeReply(replies[len(replies)-1]) == replyAbort
	}
	return nil
}

// closeRoutes deletes the keys, and makes all slots stable.
func (w *World) closeRoutes(m *member, state *routeModel, opens map[string][]string) error {
	w.client("first").drop(m)
	if state.replica {
		return nil
	}
	requests := [][]string{opens["arriving"]}
	for _, key := range state.keys {
		if _, is := state.data[key.name]; is {
			requests = append(requests, argv("ASKING"), argv("DEL", key.name))
		}
	}
	for _, place := range []string{"leaving", "arriving"} {
		requests = append(requests, argv(opens[place][:3], "STABLE"))
	}
	replies, err := w.client("other").pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = w.checkAccepted(m, requests[i], reply)
		}
	}
	return err
}
