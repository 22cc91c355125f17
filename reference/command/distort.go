package command

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Implementations of defects that need more than an `if`.

// crashWith stops the node if it has the defect.
func (e *Engine) crashWith(d defect.Defect) {
	if e.Defects.Has(d) {
		e.host.Crash(d.Crash())
	}
}

// oldEnd returns the expiry of a key that is about to be replaced, for the defect that keeps it.
func (c *Call) oldEnd(key []byte) clock.Millis {
	if !c.Defects.Has(defect.ReplacedKeepTTL) {
		return 0
	}
	v, _ := c.LookupWrite(key)
	return v.ExpireAt
}

// watchedText returns the string of a watched key, for the defect that ignores writes of the same value.
func (c *Call) watchedText(key []byte) []byte {
	if len(c.watched) == 0 || !c.Defects.Has(defect.SameValueUnwatched) {
		return nil
	}
	v, _ := c.DB.Get(c.slotOf(key), key)
	return append([]byte(nil), v.Str...)
}

// distortRights removes from a request what a defect does not check.
func (e *Engine) distortRights(cmd *Command, r *acl.Request) *acl.Request {
	if e.Defects.Has(defect.FirstKeyGuarded) && len(r.Keys) > 1 {
		r.Keys = r.Keys[:1]
	}
	if e.Defects.Has(defect.ShardChannelsFree) && cmd.Flags.Has(ShardChannel) {
		r.Channels = nil
	}
	for i := range r.Keys {
		if e.Defects.Has(defect.ReadersWrite) && r.Keys[i].Writes {
			r.Keys[i].Writes, r.Keys[i].Reads = false, true
		}
		if e.Defects.Has(defect.WritersRead) && r.Keys[i].Writes {
			r.Keys[i].Reads = false
		}
	}
	return r
}

// keepRights keeps the old permissions of a user for its connected clients.
func (e *Engine) keepRights(user, before *acl.User) {
	for _, s := range e.allSessions() {
		if s.user == user && e.Defects.Has(defect.RightsAtLogin) {
			s.user = before
		}
	}
}

// keepsGiven reports whether the keys of slots that an atomic migration has taken away stay here.
func (e *Engine) keepsGiven(slots *slot.Set) bool {
	if e.Defects.Has(defect.AtomicKeepsSource) {
		for s := range slots.All() {
			return e.moveOf(s) != nil
		}
	}
	return false
}

// holdsOn reports whether a replica executes a write that was paused while it was a primary, and resets that.
func (e *Engine) holdsOn(s *Session) bool {
	held := s.held
	s.held = false
	return held
}

// distortDumped removes the parts of a value that the node does not dump.
func (e *Engine) distortDumped(v keyspace.Value) keyspace.Value {
	const most = 4096
	switch o := v.Object.(type) {
	case *keyspace.List:
		if o.Len() > most && e.Defects.Has(defect.LongListsCut) {
			cut := o.Clone().(*keyspace.List)
			cut.Remove(most, o.Len()-most)
			v.Object = cut
		}
	case *keyspace.Hash:
		if o.LenExpiring() > 0 && e.Defects.Has(defect.FieldTimesStay) {
			timeless := keyspace.Hash{}
			for field, value := range o.All() {
				timeless.Set(field, value)
			}
			v.Object = &timeless
		}
	case *keyspace.Stream:
		if len(o.Groups()) > 0 && e.Defects.Has(defect.GroupsStayBehind) {
			alone := o.Clone().(*keyspace.Stream)
			for _, g := range o.Groups() {
				alone.RemoveGroup(g.Name)
			}
			v.Object = alone
		}
	}
	return v
}

// keysListed returns the keys for GETKEYSINSLOT, with those that were listed before in the same migration.
func (e *Engine) keysListed(s slot.Slot, keys [][]byte) [][]byte {
	if e.Cluster.Migrating(s) == nil || !e.Defects.Has(defect.MigratedStayListed) {
		return keys
	}
	if e.listed == nil {
		e.listed = make(map[slot.Slot][][]byte)
	}
	for _, key := range keys {
		if !slices.ContainsFunc(e.listed[s], func(old []byte) bool { return string(old) == string(key) }) {
			e.listed[s] = append(e.listed[s], append([]byte(nil), key...))
		}
	}
	return e.listed[s]
}

// overlooksChange reports whether a change of a key does not affect the clients that watch it.
func (e *Engine) overlooksChange(key []byte) bool {
	c := &e.call[0]
	switch {
	case e.replica && e.Defects.Has(defect.ReplicatedUnwatched):
		return true
	case c.Cmd == nil:
		return false
	case c.Cmd.Group == "scripting":
		return e.Defects.Has(defect.ScriptsUnwatched)
	}
	return strings.HasPrefix(c.Cmd.Name, "rename") && e.Defects.Has(defect.RenamedUnwatched) &&
		string(c.Args[2]) == string(key)
}

// scanByNumber is SCAN with the number of visited keys as cursor.
func (c *Call) scanByNumber(o *scanOptions, cursor uint64) (next uint64, found [][]byte) {
	passed := uint64(0)
	c.DB.Each(func(at slot.Slot, key []byte, v keyspace.Value) bool {
		switch {
		case c.DB.Hidden(at):
			return true
		case passed < cursor:
		case passed == cursor+uint64(o.visits()):
			next = passed
			return false
		case o.admits(key, v) && !c.isExpired(v.ExpireAt):
			found = append(found, append([]byte(nil), key...))
		}
		passed++
		return true
	})
	return next, found
}

// distortKeysTold changes the keys that COMMAND GETKEYS has found in a request.
func (e *Engine) distortKeysTold(cmd *Command, request, found [][]byte) [][]byte {
	after := func(word string) [][]byte { // the first one, wherever it stands
		return request[1+slices.IndexFunc(request, func(arg []byte) bool { return is(arg, word) }):]
	}
	switch has := e.Defects.Has; {
	case cmd.Name == "sort" && len(found) == 2 && has(defect.FirstStoreTold):
		found[1] = after("STORE")[0]
	case cmd.Name == "xreadgroup" && has(defect.GroupTakenForStreams):
		rest := after("STREAMS")
		return rest[:len(rest)/2]
	case cmd.Name == "migrate" && len(request[3]) == 0 && has(defect.PasswordTakenForKeys):
		return after("KEYS")
	case cmd.Name == "migrate" && len(request[3]) > 0 && has(defect.MigrateKeyUntold),
		cmd.Name == "sort_ro" && has(defect.SortROKeyUntold),
		cmd.Name == "lcs" && has(defect.LCSKeysUntold):
		return nil
	case cmd.Keys.First > 0 && cmd.Keys.Counted != nil && len(found) > 256 && has(defect.ManyKeysLoseFirst):
		found[0] = request[0]
	}
	return found
}

// crashAtRedirect implements the defect that crashes on an expired key of a migrating slot.
func (e *Engine) crashAtRedirect(c *Call, to destination) {
	if to.verdict == ask && e.Defects.Has(defect.ExpiredAskCrashes) && e.propagates() {
		if _, expired := e.DB.Get(to.slot, c.first); expired {
			e.crashWith(defect.ExpiredAskCrashes)
		}
	}
}

// crashAtObject implements the defect that crashes on OBJECT without a key.
func (e *Engine) crashAtObject(args [][]byte) {
	if len(args) == 2 && is(args[0], "OBJECT") {
		e.crashWith(defect.ObjectCrashes)
	}
}

// crashAtKill implements the defect that crashes on a killed subscriber of another slot.
func (c *Call) crashAtKill(killed *Session) {
	for name := range killed.subscriptions.shard {
		if c.outsideTransaction([]byte(name)) {
			c.crashWith(defect.KilledSubscriberCrashes)
		}
	}
}

// outsideTransaction reports whether the command is part of a transaction whose keys are in another slot than key.
func (c *Call) outsideTransaction(key []byte) bool {
	exec := &c.call[0]
	return c.inTransaction && exec.first != nil && exec.firstSlot != c.SlotOf(key)
}

// dropsWrite reports whether a defect applies min-replicas-to-write to a command from our primary.
func (e *Engine) dropsWrite(args [][]byte) bool {
	if !e.Defects.Has(defect.ReplicaNeedsReplicas) {
		return false
	}
	cmd, _ := e.names.lookup(args)
	return cmd != nil && cmd.Flags.Has(Write) && e.goodReplicas() < e.safety.replicas
}

// takesSlotBeyond reports whether a defect accepts the number after the last slot.
func (e *Engine) takesSlotBeyond(word []byte) bool {
	return e.Defects.Has(defect.SlotBeyondTaken) && string(word) == "16384"
}

// reviveExpired gives an expired key a little more time.
func (c *Call) reviveExpired(key []byte) {
	if v, there := c.DB.Get(c.slotOf(key), key); there && c.isExpired(v.ExpireAt) {
		c.DB.SetExpiry(c.slotOf(key), key, c.Now.Wall+1)
	}
}
