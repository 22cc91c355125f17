package engine

import (
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// transactionCommands are MULTI, EXEC, DISCARD and WATCH.
var transactionCommands = []Command{
	{
		Name: "multi", Arity: 1, Flags: NoScript | Loading | Stale | Fast | AllowBusy | NotQueued,
		Group: "transactions", Since: "1.2.0",
		Complexity: "O(1)", Summary: "Starts a transaction, which queues commands until EXEC", Run: multi,
	},
	{
		Name: "exec", Arity: 1, Flags: NoScript | Loading | Stale | SkipSlowlog | NotQueued,
		Group: "transactions", Since: "1.2.0",
		Complexity: "Depends on the queued commands",
		Summary:    "Runs the queued commands of a transaction", Run: execute,
	},
	{
		Name: "discard", Arity: 1, Flags: NoScript | Loading | Stale | Fast | AllowBusy | NotQueued,
		Group: "transactions", Since: "2.0.0",
		Complexity: "O(N) in the number of queued commands",
		Summary:    "Ends a transaction without running its commands", Run: discard,
	},
	{
		Name: "watch", Arity: -2, Flags: NoScript | Loading | Stale | Fast | AllowBusy | NotQueued,
		Group: "transactions", Since: "2.2.0",
		Keys: AllKeys(1, ReadKey), Complexity: "O(1) for each key",
		Summary: "Makes the next EXEC fail if one of the keys has changed by then", Run: watch,
	},
	{
		Name: "unwatch", Arity: 1, Flags: NoScript | Loading | Stale | Fast | AllowBusy,
		Group: "transactions", Since: "2.2.0",
		Complexity: "O(1)", Summary: "Clears the watched keys of this connection", Run: unwatch,
	},
}

// queue is a transaction between MULTI and EXEC.
type queue struct {
	requests []request
	flags    Flags // union of the flags of all requests
	lacks    Flags // flags that at least one request does not have
	broken   bool  // a command was rejected: EXEC will fail

	words [][]byte // arguments of all requests
	text  []byte   // memory of the arguments
}

// keptText is the largest text buffer that is reused for the next transaction.
const keptText = 16 << 10

// newQueue starts a transaction, in the memory of the last one.
func (e *Engine) newQueue() *queue {
	q := e.lastQueue
	if q == nil {
		return new(queue)
	}
	e.lastQueue = nil
	clear(q.requests)
	clear(q.words)
	*q = queue{requests: q.requests[:0], words: q.words[:0], text: q.text[:0]}
	return q
}

// endQueue keeps the memory of a finished transaction.
func (e *Engine) endQueue(q *queue) {
	if cap(q.text) <= keptText {
		e.lastQueue = q
	}
}

// request is a queued command. Its args are copies.
type request struct {
	cmd  *Command
	args [][]byte
}

// add queues a request with its flags, unless EXEC will fail anyway.
func (q *queue) add(cmd *Command, args [][]byte, flags Flags) {
	if q.broken {
		return
	}
	first := len(q.words)
	for _, arg := range args { // earlier arguments keep their memory when the slices grow
		at := len(q.text)
		q.text = append(q.text, arg...)
		q.words = append(q.words, q.text[at:len(q.text):len(q.text)])
	}
	q.requests = append(q.requests, request{cmd, q.words[first:len(q.words):len(q.words)]})
	q.flags |= flags
	q.lacks |= ^flags
}

// bytes returns the memory of the requests.
func (q *queue) bytes() int {
	if q == nil {
		return 0
	}
	return len(q.text)
}

// wordBytes returns the total length of the arguments.
func wordBytes(args [][]byte) (n int) {
	for _, arg := range args {
		n += len(arg)
	}
	return n
}

// copyWords copies the arguments of a request.
func copyWords(args [][]byte) [][]byte {
	buf := make([]byte, 0, wordBytes(args))
	words := make([][]byte, len(args))
	for i, arg := range args {
		at := len(buf)
		buf = append(buf, arg...)
		words[i] = buf[at:len(buf):len(buf)]
	}
	return words
}

func multi(c *Call) {
	if c.Session.queue != nil && !c.Defects.Has(defect.NestedMultiClearsQueue) {
		c.Error("ERR MULTI calls can not be nested")
		return
	}
	c.Session.queue = c.newQueue()
	c.OK()
}

func discard(c *Call) {
	if c.Session.queue == nil {
		c.Error("ERR DISCARD without MULTI")
		return
	}
	if c.Defects.Has(defect.DiscardKeepsWatch) {
		c.Session.queue = nil
	} else {
		c.discard(c.Session)
	}
	c.OK()
}

// discard ends a transaction, and unwatches its keys.
func (e *Engine) discard(s *Session) {
	s.queue = nil
	if !e.Defects.Has(defect.WatchOutlivesExec) {
		e.unwatch(s)
	}
}

// execute runs the queue. All its keys were routed together before.
func execute(c *Call) {
	s := c.Session
	if s.queue == nil {
		c.Error("ERR EXEC without MULTI")
		return
	}
	q := s.queue
	touched := s.watchBroken || c.watchedExpired(s)
	if q.broken && c.Defects.Has(defect.AbortKeepsWatch) {
		s.queue = nil
	} else {
		c.discard(s)
	}
	if q.broken {
		c.Error(errExecAbort)
		return
	}
	if touched {
		if c.Defects.Has(defect.BrokenExecGoesOn) {
			s.queue = c.newQueue()
		}
		c.Reply.NullArray()
		return
	}
	c.Reply.Array(len(q.requests))
	if c.Defects.Has(defect.ExecInRESP2) {
		defer func(proto int) { c.Reply.Proto = proto }(c.Reply.Proto)
		c.Reply.Proto = oldestProtocol
	}
	for i := range q.requests {
		inner := c.newCall(s, q.requests[i].cmd, q.requests[i].args)
		inner.InTransaction = true
		if s.guarded && !c.Defects.Has(defect.ExecKeepsRights) && inner.forbiddenAtExec() {
			continue
		}
		mark := len(c.Reply.Buf)
		if status := c.run(inner); status == Closing {
			c.status = Closing
		}
		if c.Defects.Has(defect.WaitersServedInExec) {
			c.serveWaits()
		}
		if c.Defects.Has(defect.ExecStopsAtError) && isError(c.Reply.Buf[mark:]) {
			for range q.requests[i+1:] {
				c.Reply.Null()
			}
			break
		}
	}
	c.endQueue(q)
}

// watchedKey is a key of WATCH. Deleting a key that had expired before WATCH does not count as a change.
type watchedKey struct {
	database int
	name     string
	expired  bool
}

func watch(c *Call) {
	s := c.Session
	if s.queue != nil && !c.Defects.Has(defect.WatchInMulti) {
		c.Error("ERR WATCH inside MULTI is not allowed")
		return
	}
	if c.Defects.Has(defect.WatchForgetsChanges) {
		s.watchBroken = false
	}
	if !s.watchBroken {
		for i, key := range c.Args[1:] {
			if i > 0 && c.Defects.Has(defect.WatchesFirst) {
				break
			}
			c.watch(s, key)
		}
	}
	c.OK()
}

func unwatch(c *Call) {
	if !c.Defects.Has(defect.UnwatchIgnored) {
		c.unwatch(c.Session)
	}
	c.OK()
}

// watch adds a key whose change aborts the session's next transaction.
func (e *Engine) watch(s *Session, key []byte) {
	if s.watched(e.selected, key) != nil {
		return
	}
	at := e.SlotOf(key)
	_, there := e.DB.Get(at, key)
	name := string(key)
	s.watching = append(s.watching, watchedKey{e.selected, name, there && !e.exists(at, key)})
	e.watched[name] = append(e.watched[name], s)
}

// unwatch removes all watched keys, and whether one has changed.
func (e *Engine) unwatch(s *Session) {
	e.forgetWatched(s)
	s.watchBroken = false
}

// forgetWatched removes the session's watched keys.
func (e *Engine) forgetWatched(s *Session) {
	for _, w := range s.watching {
		sessions := e.watched[w.name]
		remove(&sessions, s)
		if len(sessions) == 0 {
			delete(e.watched, w.name)
		} else {
			e.watched[w.name] = sessions
		}
	}
	s.watching = s.watching[:0]
}

// watchedExpired reports whether a watched key has expired since WATCH.
func (e *Engine) watchedExpired(s *Session) bool {
	for _, w := range s.watching {
		key := []byte(w.name)
		at, keys := e.SlotOf(key), e.database(w.database).keys
		if exec := &e.call[0]; exec.first != nil && e.Defects.Has(defect.WatchedInOneSlot) {
			at = exec.firstSlot
		}
		if v, there := keys.Get(at, key); there && !w.expired && e.isExpired(v.ExpireAt) {
			return !e.Defects.Has(defect.ExpiredUnwatched) && !e.Defects.Has(defect.UndeletedUnwatched)
		}
	}
	return false
}

// touch reports a change of a key to WATCH, client-side caching and blocked clients.
func (e *Engine) touch(key []byte) {
	if len(e.waits.sessions) > 0 && !e.wakesNobody() {
		e.KeyChanged(key)
	}
	if e.caches.clients > 0 {
		e.invalidate(key)
	}
	if len(e.watched) > 0 {
		e.touchWatched(key)
	}
}

// touchWatched aborts the transactions of all clients that watch a key.
func (e *Engine) touchWatched(key []byte) {
	if e.overlooksChange(key) {
		return
	}
	_, there := e.DB.Get(e.SlotOf(key), key)
	for _, s := range append([]*Session(nil), e.watched[string(key)]...) {
		w := s.watched(e.selected, key)
		if w == nil || s == e.caller && e.Defects.Has(defect.OwnWritesUnwatched) {
			continue
		}
		if w.expired && !there {
			w.expired = false // it had expired before WATCH, so deleting it changes nothing
			continue
		}
		if w.expired {
			break // as in Redis
		}
		s.watchBroken = true
		e.forgetWatched(s)
		if e.Defects.Has(defect.OneWatcherAborted) {
			break
		}
	}
}

// touchAll is touch for all keys of the selected database, which will be deleted.
func (e *Engine) touchAll() {
	e.allKeysChanged()
	if !e.Defects.Has(defect.FlushedStaysCached) {
		e.invalidateAll()
	}
	if !e.Defects.Has(defect.FlushUnwatched) {
		e.touchReplaced(nil)
	}
}

// touchReplaced aborts transactions when the keys of the selected database are replaced (touchAllWatchedKeysInDb).
func (e *Engine) touchReplaced(by *keyspace.DB) {
	for name, sessions := range e.watched {
		key := []byte(name)
		at := e.SlotOf(key)
		_, there := e.DB.Get(at, key)
		var next keyspace.Value
		comes := false
		if by != nil {
			next, comes = by.Get(at, key)
		}
		if !there && !comes {
			continue
		}
		for _, s := range sessions {
			w := s.watched(e.selected, key)
			switch {
			case w == nil:
			case w.expired && !comes:
				w.expired = false
			case comes && e.isExpired(next.ExpireAt) && (w.expired || !there):
				w.expired = true // for the client it still does not exist
			default:
				s.watchBroken = true
			}
		}
	}
}

// watched returns the session's entry for a watched key, or nil.
func (s *Session) watched(database int, key []byte) *watchedKey {
	for i := range s.watching {
		if s.watching[i].database == database && s.watching[i].name == string(key) {
			return &s.watching[i]
		}
	}
	return nil
}
