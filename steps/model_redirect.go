package steps

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// routeModel is what a node knows of a client and of its own slots when it decides whether to redirect a request.
type routeModel struct {
	replica bool
	strict  bool // MULTI and WATCH in a transaction make EXEC fail, as in Valkey 9
	late    bool // only EXEC looks whether the keys of a transaction exist, as in Valkey 9
	empties bool // a command that fails empties the queue, so that EXEC is not redirected by it, as in Valkey 9
	keys    []routeKey
	data    map[string]string
	open    map[string]bool // by place: whether the slot is migrating or importing

	multi, aborted, touched, asking, readonly bool
	watched                                   []string
	queue                                     []routeCall
}

// routeKey is a key of one of four slots.
type routeKey struct {
	name  string
	place string // ours, leaving, arriving or theirs
	moved string // the error MOVED to the owner
	ask   string // the error ASK to the other node of a slot that is leaving
}

// routeCall is a command, and what it does if it is not redirected.
type routeCall struct {
	args   []string
	keys   []routeKey
	writes bool
	run    func() string
}

const replyTryAgain, replyCrossSlot, replyAbort = "TRYAGAIN", "CROSSSLOT", "EXECABORT"

// redirection returns the error for commands that are run together, or "". queued: they are only queued.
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
			case queued && m.late:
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
		return routeCall{line("PING"), nil, false, func() string { return "PONG" }}
	case 2, 3:
		return routeCall{line("GET", a), one, false, func() string { return value(a) }}
	case 4, 5:
		return routeCall{line("SET", a, text), one, true, func() string { m.write(a, text); return replyOK }}
	case 6:
		return routeCall{line("MGET", a, b), two, false,
			func() string { return replyArray([]string{value(a), value(b)}) }}
	case 7:
		return routeCall{line("MSET", a, text, b, text), two, true, func() string {
			m.write(a, text)
			m.write(b, text)
			return replyOK
		}}
	case 8:
		return routeCall{line("DEL", a), one, true, func() string {
			_, is := m.data[a]
			if is {
				m.write(a, "")
				delete(m.data, a)
			}
			return itoa(count01(is))
		}}
	case 9:
		return routeCall{line("EVAL", "return redis.call('GET', KEYS[1])", 2, a, b), two, false, script}
	case 10:
		return routeCall{line("FCALL", "route_read", 1, a, b), one, false, script}
	case 11:
		return routeCall{line("FCALL", "route_write", 1, a), one, true, script}
	case 12:
		return routeCall{line("READONLY"), nil, false, func() string { m.readonly = true; return replyOK }}
	}
	return routeCall{line("READWRITE"), nil, false, func() string { m.readonly = false; return replyOK }}
}

const routeLibrary = "#!lua name=routes\n" +
	"local function get(keys) return redis.call('GET', keys[1]) end\n" +
	"redis.register_function{function_name='route_read', callback=get, flags={'no-writes'}}\n" +
	"redis.register_function{function_name='route_write', callback=get}"

func (m *routeModel) write(key, value string) {
	m.data[key] = value
	m.touched = m.touched || slices.Contains(m.watched, key)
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
			return line("MULTI"), replyError
		}
		m.multi = true
		return line("MULTI"), replyOK
	case 2, 3:
		return line("EXEC"), m.exec()
	case 4:
		if r.IntN(3) > 0 {
			break
		}
		if !m.multi {
			return line("DISCARD"), replyError
		}
		m.forget()
		return line("DISCARD"), replyOK
	case 5:
		key := oneOf(r, m.keys...)
		request := line("WATCH", key.name)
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
		call := routeCall{line("ASKING"), nil, false, func() string { m.asking = true; return replyOK }}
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
	if m.aborted = m.multi; m.multi && m.empties {
		m.queue = nil
	}
}

// enqueue adds a command to the transaction, unless EXEC will fail anyway.
func (m *routeModel) enqueue(call routeCall) string {
	if !m.aborted && !m.touched {
		m.queue = append(m.queue, call)
	}
	return "QUEUED"
}

// exec looks for a redirection first, and then for earlier errors and for watched keys that have changed.
func (m *routeModel) exec() string {
	if !m.multi {
		return replyError
	}
	queue, aborted, touched, to := m.queue, m.aborted, m.touched, m.redirection(false, m.queue...)
	m.forget()
	switch {
	case to != "":
		return to
	case aborted:
		return replyAbort
	case touched:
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
	m.multi, m.aborted, m.touched, m.watched, m.queue = false, false, false, nil, nil
}

// routeReply is replyText, with redirections as they are, and other errors of the cluster by their first word.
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

// redirectsLikeModel sends random requests to a node that has one slot, loses one and gets one, while these two open
// and close. A replica only has the first.
func (w *World) redirectsLikeModel(count int, name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	now, opens, err := w.routesOf(m)
	if err != nil {
		return err
	}
	r, other := w.chance(), w.client("other")
	var sent []string // the last requests
	for done := 0; done < count; {
		requests, want := make([][]string, 1+r.IntN(40)), []string{}
		for i := range requests {
			request, reply := now.next(r)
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
		if now.replica {
			continue
		}
		place := oneOf(r, "leaving", "arriving")
		request := opens[place]
		if now.open[place] = !now.open[place]; !now.open[place] {
			request = line(request[:3], "STABLE")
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
	return w.closeRoutes(m, now, opens)
}

// routesOf returns the model of a node, and the requests that open its two slots.
func (w *World) routesOf(m *member) (*routeModel, map[string][]string, error) {
	v, err := w.view(m)
	if err != nil {
		return nil, nil, err
	}
	self, _ := v.line(m.name)
	now := &routeModel{replica: self.HasFlag("slave"), data: map[string]string{}, open: map[string]bool{}}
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
			now.keys = append(now.keys, routeKey{"{" + keyOfSlot(slot) + "}" + end, place, moved, ask})
		}
		opens[place] = line("CLUSTER", "SETSLOT", slot, map[string]string{"leaving": "MIGRATING",
			"arriving": "IMPORTING"}[place], w.cluster.member(goes).id)
		return err
	}
	slotOf := func(name string, i int) int {
		line, _ := v.line(name)
		return line.Slots[0].From + i
	}
	err = add("ours", slotOf(primary, 1), primary, primary)
	if err == nil && !now.replica {
		err = add("leaving", slotOf(primary, 2), primary, others[0])
	}
	if err == nil && !now.replica {
		err = add("arriving", slotOf(others[0], 3), others[0], others[0])
	}
	if err == nil {
		err = add("theirs", slotOf(others[1], 4), others[1], others[1])
	}
	if err != nil {
		return nil, nil, err
	}
	requests := [][]string{line("FUNCTION", "LOAD", "REPLACE", routeLibrary), line("SET", now.keys[0].name, "7")}
	if now.replica {
		requests = append(requests, line("WAIT", 1, 5000))
	}
	now.data[now.keys[0].name] = "7"
	replies, err := w.client("other").pipeline(w.cluster.member(primary), requests...)
	for i, reply := range replies {
		if err == nil {
			err = w.checkAccepted(m, requests[i], reply)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	return now, opens, w.differsInTransactions(m, now, opens)
}

// differsInTransactions tries how the node treats commands in a transaction.
func (w *World) differsInTransactions(m *member, now *routeModel, opens map[string][]string) error {
	requests := [][]string{line("MULTI"), line("MULTI"), line("EXEC")}
	if !now.replica {
		leaving := opens["leaving"]
		requests = append(requests, leaving, line("MULTI"), line("GET", now.keys[2].name), line("DISCARD"),
			line(leaving[:3], "STABLE"), line("MULTI"), line("GET", now.keys[0].name), line("GET", now.keys[2].name),
			line("MGET", now.keys[0].name, now.keys[2].name), line("EXEC"))
	}
	replies, err := w.client("first").pipeline(m, requests...)
	if err != nil {
		return err
	}
	now.strict = replies[2].IsError()
	if !now.replica {
		now.late, now.empties = !replies[5].IsError(), routeReply(replies[len(replies)-1]) == replyAbort
	}
	return nil
}

// closeRoutes deletes the keys, and makes all slots stable.
func (w *World) closeRoutes(m *member, now *routeModel, opens map[string][]string) error {
	w.client("first").drop(m)
	if now.replica {
		return nil
	}
	requests := [][]string{opens["arriving"]}
	for _, key := range now.keys {
		if _, is := now.data[key.name]; is {
			requests = append(requests, line("ASKING"), line("DEL", key.name))
		}
	}
	for _, place := range []string{"leaving", "arriving"} {
		requests = append(requests, line(opens[place][:3], "STABLE"))
	}
	replies, err := w.client("other").pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = w.checkAccepted(m, requests[i], reply)
		}
	}
	return err
}
