package engine

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Access to the keyspace. Commands use only these functions, which handle expiry, WATCH and propagation.

// lookup reads the value of a key into v, which must be zero, unless it has expired. On a primary it deletes an expired
// key and propagates that; a replica hides it until the primary deletes it, except from the primary's own commands
// (expireIfNeeded). uses updates the access time for OBJECT IDLETIME.
func (e core) lookup(at slot.Slot, key []byte, v *keyspace.Value, fromPrimary, uses bool) (ok bool) {
	if uses {
		ok = e.DB.Use(at, key, v)
	} else {
		*v, ok = e.DB.Get(at, key)
	}
	if !ok || !e.isExpired(v.ExpireAt) || fromPrimary {
		return ok
	}
	if e.importing && !e.replica && e.caller != nil && e.caller.importSource {
		return true
	}
	if !e.replica && !e.importing && !e.pauses.stopWrites() {
		e.expire(at, key)
	}
	*v = keyspace.Value{}
	return false
}

// exists reports whether a key exists and has not expired, without side effects.
func (e core) exists(at slot.Slot, key []byte) bool {
	v, ok := e.DB.Get(at, key)
	return ok && !e.isExpired(v.ExpireAt)
}

// isExpired reports whether an expiry time has passed.
func (e core) isExpired(expireAt clock.Millis) bool { return expireAt != 0 && e.Now.Wall > expireAt }

// expire deletes an expired key and propagates that.
func (e core) expire(at slot.Slot, key []byte) {
	e.stats.expired++
	e.propagate(WordDel, key)
	e.DB.Delete(at, key)
	if e.notifications.events != 0 {
		e.Notify(config.ExpiredEvents, "expired", key)
	}
	e.touch(key)
}

// LookupRead returns the value of a key for reading.
func (c *Call) LookupRead(key []byte) (v keyspace.Value, ok bool) {
	ok = c.LookupInto(key, &v)
	return v, ok
}

// LookupInto is LookupRead into v, which must be zero.
func (c coreCall) LookupInto(key []byte, v *keyspace.Value) bool {
	uses := !c.Cmd.Flags.Has(Peeks) && (!c.Session.noTouch || c.Cmd.Name == "touch") && !c.eviction.policy.readsApart
	ok := c.lookup(c.SlotOfKey(key), key, v, c.Session.Primary, uses)
	if ok {
		c.stats.hits++
	} else {
		c.stats.misses++
		if c.notifications.events&config.MissEvents != 0 && !c.Cmd.event.unmissed {
			c.Notify(config.MissEvents, "keymiss", key)
		}
	}
	return ok
}

// LookupWrite returns the value of a key for writing.
func (c coreCall) LookupWrite(key []byte) (v keyspace.Value, ok bool) {
	at := c.SlotOfKey(key)
	ok = c.lookup(at, key, &v, c.Session.Primary, !c.Session.noTouch)
	if v.Object != nil {
		c.DB.Changing(at) // it will be changed in place
	}
	return v, ok
}

// Store inserts or replaces a key. The expiry is part of the value.
func (c *Call) Store(key []byte, v keyspace.Value) { c.store(key, &v) }

// store takes the value by address, since each copy of it takes a tenth of the time of a SET.
func (c coreCall) store(key []byte, v *keyspace.Value) {
	replaced := keyspace.None
	if c.notifications.events != 0 {
		replaced = c.noteStore(key)
	}
	idle, keeps := c.idleToKeep(key)
	c.DB.Put(c.SlotOfKey(key), key, v)
	if keeps {
		c.DB.SetIdle(c.SlotOfKey(key), key, idle)
	}
	c.noteExpiring(key, v.ExpireAt)
	c.touch(key)
	if c.notifications.events != 0 {
		c.noteStored(key, replaced, v.Kind)
	}
}

// idleToKeep returns the idle time of an existing key if the client must not change it (CLIENT NO-TOUCH).
func (c coreCall) idleToKeep(key []byte) (seconds uint32, keeps bool) {
	if !c.Session.noTouch {
		return 0, false
	}
	trace, there := c.DB.Trace(c.SlotOfKey(key), key)
	return trace.Idle, there
}

// StoreExpiry changes the expiry of a key; 0 removes it.
func (c coreCall) StoreExpiry(key []byte, at clock.Millis) {
	idle, keeps := c.idleToKeep(key)
	c.DB.SetExpiry(c.SlotOfKey(key), key, at)
	if keeps {
		c.DB.SetIdle(c.SlotOfKey(key), key, idle)
	}
	c.noteExpiring(key, at)
	c.touch(key)
	if event := "expire"; c.notifications.events != 0 {
		if at == 0 {
			event = "persist"
		}
		c.Notify(config.GenericEvents, event, key)
	}
}

// Delete removes a key and reports whether it existed.
func (c coreCall) Delete(key []byte) bool {
	if !c.DB.Delete(c.SlotOfKey(key), key) {
		return false
	}
	c.touch(key)
	if c.notifications.events != 0 {
		c.noteDelete(key)
	}
	return true
}

// DeleteExpired deletes a key because its new expiry is in the past. Valkey publishes the event expired then, and Redis
// the event del.
func (c coreCall) DeleteExpired(key []byte) {
	if c.Differs(release.ExpiredAtOnce) && c.DB.Delete(c.SlotOfKey(key), key) {
		c.stats.expired++
		c.touch(key)
		c.Notify(config.ExpiredEvents, "expired", key)
		return
	}
	c.Delete(key)
}

// SlotOfKey is SlotOf, cached for the first key of the request.
func (c coreCall) SlotOfKey(key []byte) slot.Slot {
	if len(key) > 0 && len(key) == len(c.first) && &key[0] == &c.first[0] {
		return c.firstSlot
	}
	return c.SlotOf(key)
}
