package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Client-side caching. A client with CLIENT TRACKING gets an invalidation when a key that it has read changes, once per
// read, or when any key with one of its prefixes changes (BCAST) (Redis: tracking.c).

// tracking has the options of CLIENT TRACKING.
type tracking struct {
	redirect uint64 // id of the client that gets the invalidations; 0: this one
	broken   bool   // that client is gone, as the last invalidation has shown
	bcast    bool
	optIn    bool // only reads after CLIENT CACHING yes are tracked
	optOut   bool // all reads are tracked, except after CLIENT CACHING no
	noLoop   bool // no invalidations for its own changes
	caching  bool // CLIENT CACHING applies to the next command
	prefixes []string
}

// caches is the tracking table.
type caches struct {
	clients  int                            // number of clients with tracking
	readers  map[string]map[uint64]struct{} // ids of the clients that have read a key since its last invalidation
	items    int                            // total number of ids in readers
	prefixes map[string]*prefixAudience
	changed  bool     // some prefix has changed keys
	flushed  bool     // all keys were deleted at least once
	own      [][]byte // invalidations to send after the reply of the running command; nil: all keys
	left     bool     // CLIENT CACHING that a defect keeps when tracking ends

	served     *Session // blocked client that is being served
	servedKeys [][]byte // invalidations to send to it after the reply
}

// prefixAudience has the clients of a BCAST prefix, and the changed keys with the client that changed each.
type prefixAudience struct {
	clients map[*Session]struct{}
	changed map[string]*Session
}

// trackingCommands are the subcommands of CLIENT about client-side caching.
var trackingCommands = []Command{
	{
		Name: "client|caching", Arity: 3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "6.0.0",
		Complexity: "O(1)",
		Syntax:     "(YES|NO)",
		Summary:    "Sets whether the keys of the next command are tracked, in modes OPTIN and OPTOUT",
		Run:        clientCaching,
	},
	{
		Name: "client|getredir", Arity: 2, Flags: NoScript | Loading | Stale, Group: "connection", Since: "6.0.0",
		Complexity: "O(1)",
		Summary:    "Returns the id of the connection that gets the invalidations: 0 for this one, -1 without tracking",
		Run:        clientGetredir,
	},
	{
		Name: "client|tracking", Arity: -3, Flags: NoScript | Loading | Stale, Group: "connection", Since: "6.0.0",
		Complexity: "O(1)",
		Syntax:     "(ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]] [OPTIN] [OPTOUT] [NOLOOP]",
		Summary:    "Turns invalidation messages for changed keys on or off, for client-side caching",
		Run:        clientTracking,
	},
	{
		Name: "client|trackinginfo", Arity: 2, Flags: NoScript | Loading | Stale, Group: "connection", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Returns the tracking options of this connection", Run: clientTrackinginfo,
	},
}

func clientTracking(c *Call) {
	var wish tracking
	for i := 3; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch word := c.Args[i]; {
		case Is(word, "REDIRECT") && more:
			i++
			if wish.redirect != 0 {
				c.Error("ERR A client can only redirect to a single other client")
				return
			}
			id, ok := c.IntArg(i)
			if !ok {
				return
			}
			if c.sessions[uint64(id)] == nil {
				c.Error("ERR The client ID you want redirect to does not exist")
				return
			}
			wish.redirect = uint64(id)
		case Is(word, "BCAST"):
			wish.bcast = true
		case Is(word, "OPTIN"):
			wish.optIn = true
		case Is(word, "OPTOUT"):
			wish.optOut = true
		case Is(word, "NOLOOP"):
			wish.noLoop = true
		case Is(word, "PREFIX") && more:
			i++
			wish.prefixes = append(wish.prefixes, string(c.Args[i]))
		default:
			c.Error(ErrSyntax)
			return
		}
	}
	switch s := c.Session; {
	case Is(c.Args[2], "ON"):
		if problem := wish.conflictWith(s.tracking); problem != "" {
			c.Error(problem)
			return
		}
		c.track(s, wish)
	case Is(c.Args[2], "OFF"):
		c.untrack(s)
	default:
		c.Error(ErrSyntax)
		return
	}
	c.OK()
}

// conflictWith returns the error if the new options do not go with the old ones, otherwise an empty text.
func (t *tracking) conflictWith(old *tracking) string {
	switch {
	case !t.bcast && len(t.prefixes) > 0:
		return "ERR PREFIX option requires BCAST mode to be enabled"
	case old != nil && old.bcast != t.bcast:
		return "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then " +
			"re-enabling it with a different mode."
	case t.bcast && (t.optIn || t.optOut):
		return "ERR OPTIN and OPTOUT are not compatible with BCAST"
	case t.optIn && t.optOut:
		return "ERR You can't specify both OPTIN mode and OPTOUT mode"
	case old != nil && (t.optIn && old.optOut || t.optOut && old.optIn):
		return "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then " +
			"re-enabling it with a different mode."
	}
	for i, prefix := range t.prefixes {
		if old != nil {
			for _, existing := range old.prefixes {
				if overlap(prefix, existing) {
					return overlapError(prefix, "an existing prefix", existing)
				}
			}
		}
		for _, other := range t.prefixes[i+1:] {
			if overlap(prefix, other) {
				return overlapError(prefix, "another provided prefix", other)
			}
		}
	}
	return ""
}

// overlap reports whether one prefix is the beginning of the other.
func overlap(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

func overlapError(prefix, kind, other string) string {
	return "ERR Prefix '" + prefix + "' overlaps with " + kind + " '" + other +
		"'. Prefixes for a single client must not overlap."
}

// track switches tracking on or changes its options. In BCAST mode new prefixes are added; a client without prefixes
// gets all keys.
func (e *Engine) track(s *Session, wish tracking) {
	if s.tracking == nil {
		e.caches.clients++
		s.tracking = new(tracking)
	}
	added, kept := wish.prefixes, s.tracking.prefixes
	if wish.bcast && len(added) == 0 && len(kept) == 0 {
		added = []string{""}
	}
	wish.prefixes = append(kept, added...)
	wish.caching, e.caches.left = e.caches.left, false
	*s.tracking = wish
	for _, prefix := range added {
		e.caches.join(prefix, s)
	}
}

// join adds s to the clients of a prefix.
func (t *caches) join(prefix string, s *Session) {
	if t.prefixes == nil {
		t.prefixes = make(map[string]*prefixAudience)
	}
	a := t.prefixes[prefix]
	if a == nil {
		a = &prefixAudience{make(map[*Session]struct{}), make(map[string]*Session)}
		t.prefixes[prefix] = a
	}
	a.clients[s] = struct{}{}
}

// untrack switches tracking off. The keys that s has read are removed when they change.
func (e *Engine) untrack(s *Session) {
	if s.tracking == nil {
		return
	}
	e.caches.clients--
	for _, prefix := range s.tracking.prefixes {
		a := e.caches.prefixes[prefix]
		delete(a.clients, s)
		if len(a.clients) == 0 {
			delete(e.caches.prefixes, prefix)
		}
	}
	e.caches.left = s.tracking.caching && e.Defects.Has(defect.CachingOutlivesTracking)
	s.tracking = nil
}

// errNotTracking is the error of CLIENT CACHING without tracking.
const errNotTracking = "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or " +
	"OPTOUT mode enabled"

func clientCaching(c *Call) {
	t := c.Session.tracking
	switch yes, no := Is(c.Args[2], "YES"), Is(c.Args[2], "NO"); {
	case t == nil:
		c.Error(errNotTracking)
	case yes && !t.optIn:
		c.Error("ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.")
	case no && !t.optOut:
		c.Error("ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.")
	case !yes && !no:
		c.Error(ErrSyntax)
	default:
		t.caching = true
		c.OK()
	}
}

// redirection returns the client id for CLIENT GETREDIR: 0 for the client itself, -1 without tracking.
func (s *Session) redirection() int64 {
	if s.tracking == nil {
		return -1
	}
	return int64(s.tracking.redirect)
}

func clientGetredir(c *Call) { c.Reply.Int(c.Session.redirection()) }

func clientTrackinginfo(c *Call) {
	var t tracking
	flags := []string{"off"}
	if c.Session.tracking != nil {
		t = *c.Session.tracking
		flags[0] = "on"
	}
	for _, flag := range []struct {
		name string
		set  bool
	}{
		{"bcast", t.bcast}, {"optin", t.optIn}, {"caching-yes", t.optIn && t.caching}, {"optout", t.optOut},
		{"caching-no", t.optOut && t.caching}, {"noloop", t.noLoop}, {"broken_redirect", t.broken},
	} {
		if flag.set {
			flags = append(flags, flag.name)
		}
	}
	w := c.Reply
	w.Map(3)
	w.BulkString("flags")
	w.Set(len(flags))
	for _, flag := range flags {
		w.BulkString(flag)
	}
	w.BulkString("redirect")
	w.Int(c.Session.redirection())
	w.BulkString("prefixes")
	w.Array(len(t.prefixes))
	for _, prefix := range slices.Sorted(slices.Values(t.prefixes)) {
		w.BulkString(prefix)
	}
}

// noteReads adds the keys of a request to the tracking table. For a script, these are its declared keys, if it reads
// any key.
func (c *Call) noteReads() {
	if c.Cmd.Group == "scripting" {
		return // its commands report whether it reads
	}
	if c.InScript {
		if c.Defects.Has(defect.ScriptsUncached) {
			return
		}
		if !c.Differs(release.ScriptsTrackReads) {
			c = c.script
		}
	}
	t := c.Session.tracking
	if c.caches.flushed && c.Defects.Has(defect.FlushEndsTracking) {
		return
	}
	if t.bcast || t.optIn && !t.caching || t.optOut && t.caching || c.Cmd.Flags.Has(ShardChannel) {
		return
	}
	all := &c.caches
	if all.readers == nil {
		all.readers = make(map[string]map[uint64]struct{})
	}
	var keys keyWalk
	keys.enter(c.Cmd, c.Args)
	for key, ok := keys.next(); ok; key, ok = keys.next() {
		readers := all.readers[string(key)]
		if readers == nil {
			readers = make(map[uint64]struct{})
			all.readers[string(key)] = readers
		}
		if _, known := readers[c.Session.ID]; !known {
			readers[c.Session.ID] = struct{}{}
			all.items++
		}
		if c.Defects.Has(defect.FirstReadTracked) {
			break
		}
	}
}

// invalidate sends invalidations for a changed key. The client of the running command gets its own after the reply.
func (e *Engine) invalidate(key []byte) {
	if e.replica && e.Defects.Has(defect.ReplicaStaysCached) {
		return
	}
	for prefix, subscribers := range e.caches.prefixes {
		if strings.HasPrefix(string(key), prefix) {
			subscribers.changed[string(key)] = cmp.Or(e.caches.served, e.caller)
			e.caches.changed = true
		}
	}
	e.invalidateReaders(key)
}

// invalidateReaders notifies the clients that have read a key, and removes the key from the table.
func (e *Engine) invalidateReaders(key []byte) {
	readers := e.caches.readers[string(key)]
	if readers == nil {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(readers)) {
		s := e.sessions[id]
		switch {
		case s == nil || s.tracking == nil || s.tracking.bcast:
		case s == e.caches.served:
			if !s.tracking.noLoop {
				e.caches.servedKeys = append(e.caches.servedKeys, append([]byte{}, key...))
			}
		case s != e.caller || e.Defects.Has(defect.OwnChangesFirst):
			e.sendInvalidation(s, func(w *resp.Writer) { writeKeys(w, key) })
		case !s.tracking.noLoop || e.call[0].Cmd.Group == "scripting" && e.Defects.Has(defect.NoLoopNotInScripts):
			e.caches.own = append(e.caches.own, append([]byte{}, key...))
		}
	}
	e.caches.items -= len(readers)
	delete(e.caches.readers, string(key))
}

// invalidateAll notifies all tracking clients that all keys are gone.
func (e *Engine) invalidateAll() {
	if e.caches.clients > 0 {
		for _, s := range e.allSessions() {
			switch {
			case s.tracking == nil:
			case s == e.caller:
				e.caches.own = append(e.caches.own, nil)
			default:
				e.sendInvalidation(s, e.writeAllKeys)
			}
		}
	}
	e.caches.readers, e.caches.items, e.caches.flushed = nil, 0, true
}

// invalidateOwn notifies a client of changes by its own command, after the reply.
func (e *Engine) invalidateOwn(s *Session) {
	for _, key := range e.caches.own {
		switch {
		case s.tracking == nil:
		case key == nil:
			e.sendInvalidation(s, e.writeAllKeys)
		default:
			e.sendInvalidation(s, func(w *resp.Writer) { writeKeys(w, key) })
		}
	}
	e.caches.own = e.caches.own[:0]
}

// invalidateServed notifies a client that was unblocked of changes by its own command.
func (e *Engine) invalidateServed(s *Session) {
	e.caches.served = nil
	for _, key := range e.caches.servedKeys {
		e.sendInvalidation(s, func(w *resp.Writer) { writeKeys(w, key) })
	}
	e.caches.servedKeys = e.caches.servedKeys[:0]
}

// broadcastInvalidations notifies the clients in BCAST mode of the changes since the last turn.
func (e *Engine) broadcastInvalidations() {
	if !e.caches.changed {
		return
	}
	e.caches.changed = false
	for _, prefix := range slices.Sorted(maps.Keys(e.caches.prefixes)) {
		a := e.caches.prefixes[prefix]
		keys := slices.Sorted(maps.Keys(a.changed))
		for _, s := range slices.SortedFunc(maps.Keys(a.clients), bySessionID) {
			invalid := keys
			if s.tracking.noLoop {
				invalid = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return a.changed[key] == s })
			}
			if len(invalid) > 0 {
				e.sendInvalidation(s, func(w *resp.Writer) { writeKeys(w, invalid...) })
				if e.Defects.Has(defect.BroadcastReachesOne) {
					break
				}
			}
		}
		clear(a.changed)
	}
}

// broadcastDeadline returns when broadcastInvalidations is due.
func (e *Engine) broadcastDeadline() clock.Millis {
	if e.caches.changed {
		return e.Now.Mono
	}
	return Never
}

// writeKeys writes an array of keys.
func writeKeys[T []byte | string](w *resp.Writer, keys ...T) {
	w.Array(len(keys))
	for _, key := range keys {
		w.BulkString(string(key))
	}
}

// writeAllKeys writes null, which stands for all keys.
func (e *Engine) writeAllKeys(w *resp.Writer) {
	if e.Defects.Has(defect.FlushNamesNothing) {
		w.Array(0)
		return
	}
	w.Null()
}

// sendInvalidation sends a message to s or to the client that it redirects to: a push in RESP3, or a Pub/Sub message in
// RESP2 (sendTrackingMessage).
func (e *Engine) sendInvalidation(s *Session, content func(*resp.Writer)) {
	to := s
	if id := s.tracking.redirect; id != 0 {
		if to = e.sessions[id]; to == nil {
			s.tracking.broken = true
			if s.Reply.Proto == 3 && !e.Defects.Has(defect.BrokenRedirectUnsaid) {
				s.Reply.Push(2)
				s.Reply.BulkString("tracking-redir-broken")
				s.Reply.Int(int64(id))
				e.sends(s)
			}
			return
		}
	}
	switch {
	case to.Reply.Proto == 3:
		to.Reply.Push(2)
		to.Reply.BulkString("invalidate")
	case to != s && to.subscribed():
		to.Reply.Array(3)
		to.Reply.BulkString("message")
		to.Reply.BulkString("__redis__:invalidate")
	default:
		return // RESP2 without redirection cannot get it
	}
	content(&to.Reply)
	e.sends(to)
}

// limitCaches keeps the tracking table within tracking-table-max-keys. Keys above that are invalidated.
func (e *Engine) limitCaches() {
	limit := int(e.Config.Int("tracking-table-max-keys"))
	if limit == 0 || len(e.caches.readers) <= limit {
		return
	}
	for key := range e.caches.readers {
		if len(e.caches.readers) <= limit {
			return
		}
		e.invalidateReaders([]byte(key))
	}
}

// finishTracked runs after a request of a tracking client: it sends invalidations for its own changes and ends CLIENT
// CACHING, which applies to one command or transaction.
func (e *Engine) finishTracked(s *Session, cmd *Command) {
	e.invalidateOwn(s)
	if (s.queue == nil || e.Defects.Has(defect.MultiEndsCaching)) &&
		(cmd == nil || !strings.HasPrefix(cmd.Name, "client|")) &&
		!(s.tracking.optOut && e.Defects.Has(defect.CachingNoSticks)) {
		s.tracking.caching = false
	}
}
