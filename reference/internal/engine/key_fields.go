package engine

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Access to hashes, whose fields can expire. A primary deletes expired fields when a request accesses the hash, and
// between requests. A replica hides them until its primary has deleted them.

// ReadHash returns a hash for reading, like ReadObject. On a replica it may have expired fields: see field and shown.
func ReadHash(c *Call, key []byte) (*keyspace.Hash, bool) {
	hash, ok := ReadObject[keyspace.Hash](c, key)
	return c.current(key, hash), ok
}

// WriteHash returns a hash for writing.
func WriteHash(c *Call, key []byte) (*keyspace.Hash, bool) {
	hash, ok := WriteObject[keyspace.Hash](c, key)
	return c.current(key, hash), ok
}

// current deletes the expired fields of a hash, except on a replica. It returns nil if none is left.
func (c *Call) current(key []byte, hash *keyspace.Hash) *keyspace.Hash {
	if hash == nil || !c.isExpired(hash.NextExpiry()) || !c.expiresFields(key) || c.Session.Primary {
		return hash
	}
	at := c.SlotOfKey(key)
	c.DB.Changing(at)
	c.deleteOverdue(at, key, hash, math.MaxInt, true)
	if hash.Len() == 0 {
		return nil
	}
	return hash
}

// HashField returns the value of a field that has not expired. The hash may be nil.
func (c *Call) HashField(hash *keyspace.Hash, field []byte) (value []byte, ok bool) {
	if hash == nil {
		return nil, false
	}
	if value, ok = hash.Get(field); ok && c.HidesField(hash, field) {
		return nil, false
	}
	return value, ok
}

// HidesField reports whether a field has expired but still exists. Commands from our primary see it.
func (c *Call) HidesField(hash *keyspace.Hash, field []byte) bool {
	return hash.LenExpiring() > 0 && c.isExpired(hash.Expiry(field)) && !c.Session.Primary
}

// VisibleFields returns the hash without hidden fields. It may be a copy.
func (c *Call) VisibleFields(hash *keyspace.Hash) *keyspace.Hash {
	if hash == nil || !c.isExpired(hash.NextExpiry()) || c.Session.Primary {
		return hash
	}
	if hash = hash.Without(c.Now.Wall); hash.Len() == 0 {
		return nil
	}
	return hash
}

// expiresFields reports whether this node deletes expired fields of a key.
func (e *Engine) expiresFields(key []byte) bool {
	return !e.replica && !e.importing && e.loading == nil && !e.pauses.stopWrites() && !e.isMigrating(key)
}

// deleteOverdue deletes at most limit expired fields and propagates that, and deletes the hash with its last field. It
// returns the number of deleted fields.
func (e *Engine) deleteOverdue(at slot.Slot, key []byte, hash *keyspace.Hash, limit int, asked bool) int {
	words := [][]byte{WordHDel, key}
	for field := range hash.Overdue(e.Now.Wall) {
		hash.Delete(field)
		if words = append(words, field); len(words)-2 == limit {
			break
		}
	}
	e.stats.expiredFields += len(words) - 2
	e.propagate(words...)
	// when a request finds that the last field has expired, Redis only propagates the deletion of the key
	if hash.Len() > 0 || len(words) > 3 || !asked || e.Differs(release.LastFieldEvent) {
		e.NotifyFields(config.HashEvents, "hexpired", key, words[2:])
	}
	e.touch(key)
	if hash.Len() == 0 {
		e.DB.Delete(at, key)
		e.Notify(config.GenericEvents, "del", key)
	}
	return len(words) - 2
}

// fieldsPerTurn is the number of expired fields to delete per turn: about a millisecond of work.
const fieldsPerTurn = 1000

// expireFields deletes expired fields without a request.
func (e *Engine) expireFields() {
	left := fieldsPerTurn
	for range e.each {
		for left > 0 {
			at, key, hash, ok := e.DB.HashOverdue(e.Now.Wall)
			if !ok || !e.expiresFields(key) || e.noExpireCycle {
				break
			}
			e.DB.Changing(at)
			e.Scratch = append(e.Scratch[:0], key...)
			deleted := e.deleteOverdue(at, e.Scratch, hash, left, false)
			e.stats.fieldsUnasked += deleted
			left -= deleted
			e.flushOutgoing()
		}
	}
}

// fieldDeadline returns when expireFields is due (mono).
func (e *Engine) fieldDeadline() clock.Millis {
	due := Never
	for i := range e.databases {
		if at, ok := e.databases[i].keys.NextFieldExpiry(); ok {
			due = min(due, at)
		}
	}
	switch {
	case due == Never || e.replica || e.importing || e.loading != nil || e.noExpireCycle || e.pauses.stopWrites():
		return Never
	case due < e.Now.Wall && (len(e.frozen) > 0 || e.moves.active > 0): // the key may be migrating
		return e.Now.Mono + expirePeriod
	}
	return e.Now.Mono + max(due+1-e.Now.Wall, 0)
}
