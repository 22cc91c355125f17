package engine

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Clients blocked on keys. They are served after the request or transaction that changed the key, in the order in which
// they blocked.

// keyWait is the state of a session blocked on keys.
type keyWait struct {
	Wants func(key []byte, v keyspace.Value) bool // reports whether the client can be served with this value
	cmd   *Command
	Args  [][]byte // a copy of the request
	keys  [][]byte // the keys in args that it waits for
	serve func(c *Call, key []byte)
	typ   keyspace.Type
	ends  bool                // a deleted key unblocks it too
	again func() clock.Millis // when to check a key even if it has not changed (mono); nil: never
}

// keyWaits has the sessions blocked on keys.
type keyWaits struct {
	sessions  map[string][]*Session // by key, in the order in which they blocked
	ready     []readyKey            // changed keys with blocked sessions
	forEnds   int                   // number of sessions that a deleted key unblocks
	lastCheck clock.Millis          // mono
}

// readyKey is a key in a database.
type readyKey struct {
	database int
	name     string
}

// WaitForKeys blocks the client until one of n arguments, from the i-th on, is the key of a value of this type. serve
// then replies to the original request. At the deadline (mono; 0: none) expired replies. Set wants in the returned
// keyWait for further conditions.
func (c *Call) WaitForKeys(
	i, n int, typ keyspace.Type, deadline clock.Millis, serve func(c *Call, key []byte), expired func(*Session),
) *keyWait {
	args := copyWords(c.Args)
	if c.Defects.Has(defect.WaitsForFirst) {
		n = 1
	}
	w := &keyWait{cmd: c.Cmd, Args: args, keys: args[i : i+n], serve: serve, typ: typ}
	w.Wants = func(_ []byte, v keyspace.Value) bool { return v.Kind == typ }
	c.Block(deadline, expired)
	s := c.Session
	s.wait.keys = w
	if len(c.waits.sessions) == 0 {
		c.waits.lastCheck = c.Now.Mono
	}
	for _, key := range w.keys {
		removeFrom(c.waits.sessions, string(key), s) // a key may be listed twice
		c.waits.sessions[string(key)] = append(c.waits.sessions[string(key)], s)
	}
	return w
}

// WasBlocked reports whether the request is served after it has waited.
func (c *Call) WasBlocked() bool { return c.Session.wait.blocked }

// Recheck makes a blocked client look at its keys at the times (mono) that next returns, even if they have not changed.
func (c *Call) Recheck(w *keyWait, next func() clock.Millis) {
	w.again, c.Session.wait.recheckAt = next, next()
}

// WaitForEnd also unblocks a session when a key is deleted.
func (e *Engine) WaitForEnd(w *keyWait) {
	w.ends = true
	e.waits.forEnds++
}

// endKeyWait removes a session from all lists.
func (e *Engine) endKeyWait(s *Session) {
	if s.wait.keys == nil {
		return
	}
	if s.wait.keys.ends {
		e.waits.forEnds--
	}
	for _, key := range s.wait.keys.keys {
		removeFrom(e.waits.sessions, string(key), s)
	}
	s.wait.keys, s.wait.recheckAt = nil, 0
}

// removeFrom removes s from one list of the map, and the list if it is empty.
func removeFrom(lists map[string][]*Session, name string, s *Session) {
	list := lists[name]
	remove(&list, s)
	if len(list) == 0 {
		delete(lists, name)
	} else {
		lists[name] = list
	}
}

// KeyChanged marks a key with blocked clients as ready (signalKeyAsReady).
func (e *Engine) KeyChanged(key []byte) {
	if len(e.waits.sessions[string(key)]) > 0 {
		e.waits.ready = append(e.waits.ready, readyKey{e.selected, string(key)})
	}
}

// wakesNobody reports whether a defect keeps the running command from unblocking clients.
func (e *Engine) wakesNobody() bool {
	cmd := e.call[0].Cmd
	return e.replica && e.Defects.Has(defect.ReplicaDoesNotUnblock) ||
		cmd != nil && e.Defects.Has(defect.RestoreDoesNotUnblock) &&
			(strings.HasPrefix(cmd.Name, "restore") || cmd.Name == "rename") ||
		cmd != nil && e.Defects.Has(defect.LMoveDoesNotUnblock) && strings.HasSuffix(cmd.Name, "lmove") ||
		cmd != nil && e.Defects.Has(defect.ScriptsDoNotUnblock) && cmd.Group == "scripting"
}

// serveWaits serves the clients blocked on changed keys (handleClientsBlockedOnKeys). Serving one may change further
// keys. The changes of a script are visible only after it has ended.
func (e *Engine) serveWaits() {
	if e.scripts.running != nil {
		return
	}
	for len(e.waits.ready) > 0 {
		ready := e.waits.ready[0]
		e.waits.ready = e.waits.ready[1:]
		key := []byte(ready.name)
		waiting := append([]*Session(nil), e.waits.sessions[ready.name]...)
		if e.Defects.Has(defect.LastWaiterFirst) {
			slices.Reverse(waiting)
		}
		for _, s := range waiting {
			if s.database != ready.database {
				continue
			}
			if e.Defects.Has(defect.BlockTimeoutRestarts) && s.wait.deadline != Never {
				s.wait.deadline += e.Now.Mono - s.lastActive.Mono
			}
			e.Select(ready.database)
			var v keyspace.Value
			ok := e.lookup(e.SlotOf(key), key, &v, false, true)
			if e.depth == 0 {
				e.flushOutgoing() // the key may have expired, which is propagated separately
			}
			if !ok && (e.waits.forEnds == 0 || e.Defects.Has(defect.GroupReadersWaitOn)) {
				break
			}
			if !ok && s.wait.keys.ends && e.Cluster != nil && e.Cluster.Migrating(e.SlotOf(key)) != nil {
				e.CrashWith(defect.MigratedStreamCrashes)
			}
			if s.wait.keys.Wants(key, v) && (ok || !e.redirectWait(s)) {
				e.serveWait(s, key)
			} else if ok && s.wait.keys != nil && e.Defects.Has(defect.OtherTypeEndsWait) {
				s.lateReply().Error(ErrWrongType)
				e.Unblock(s)
			}
		}
	}
}

// serveWait serves one session, unless a key of its request is being migrated.
func (e *Engine) serveWait(s *Session, key []byte) {
	w := s.wait.keys
	c := e.newCall(s, w.cmd, w.Args)
	if e.freezes() && e.touchesFrozen(c) {
		return
	}
	e.measureServing(s.wait.measured)
	mark := len(c.Reply.Buf)
	if s.guarded && !e.Lacks(release.BlockedRequestsRestart) {
		if text := e.forbids(s, w.cmd, w.Args); text != "" {
			c.Error(text)
			e.stats.countError(c.Reply.Buf[mark:])
			e.Unblock(s)
			return
		}
	}
	e.depth++
	muted := e.outgoing.muted
	e.outgoing.muted = muted || e.Defects.Has(defect.BlockedPopsNotReplicated) ||
		e.Defects.Has(defect.BlockedReadsNotReplicated) && w.cmd.Name == "xreadgroup"
	e.caches.served = s
	w.serve(c, e.firstKey(w, key))
	e.invalidateServed(s)
	e.outgoing.muted = muted
	e.depth--
	if len(c.Reply.Buf) > mark && c.Reply.Buf[mark] == '-' {
		e.stats.of(c.Cmd).failed++
		e.stats.countError(c.Reply.Buf[mark:])
	}
	e.conclude(c)
	e.countServed(s.wait.costs, len(c.Reply.Buf)-mark)
	e.Unblock(s)
}

// firstKey returns the key that serves a session when one of its keys is ready: the first one of its request that
// exists, as if it had asked now. Before Redis 7.2, it was the key that was ready first.
func (e *Engine) firstKey(w *keyWait, ready []byte) []byte {
	if w.typ == keyspace.StreamType || e.Lacks(release.BlockedRequestsRestart) { // XREAD reads all keys
		return ready
	}
	for _, key := range w.keys {
		var v keyspace.Value
		if e.lookup(e.SlotOf(key), key, &v, false, true) {
			return key
		}
	}
	return ready
}

// allKeysChanged checks all blocked sessions again.
func (e *Engine) allKeysChanged() {
	for _, name := range slices.Sorted(maps.Keys(e.waits.sessions)) {
		for _, s := range e.waits.sessions[name] {
			if key := (readyKey{s.database, name}); !slices.Contains(e.waits.ready, key) {
				e.waits.ready = append(e.waits.ready, key)
			}
		}
	}
}

// waitDeadline returns when Tick is due for clients blocked on keys (mono).
func (e *Engine) waitDeadline() clock.Millis {
	if len(e.waits.ready) > 0 { // a key changed outside a request
		return e.Now.Mono
	}
	return e.waitCheckDeadline()
}
