package engine

import "bytes"

// Freeze pauses writes to keys during MIGRATE. Reads continue.
func (e *Engine) Freeze(keys [][]byte) {
	names := string(bytes.Join(keys, nil)) // one allocation for all
	for _, key := range keys {
		e.frozen[names[:len(key)]]++
		names = names[len(key):]
	}
}

// Thaw ends Freeze for the same keys.
func (e *Engine) Thaw(keys [][]byte) {
	for _, key := range keys {
		if jobs := e.frozen[string(key)]; jobs > 1 {
			e.frozen[string(key)] = jobs - 1
		} else {
			delete(e.frozen, string(key))
		}
	}
	e.allKeysChanged()
	e.serveWaits()
	e.resumeParked()
}

// touchesFrozen reports whether a write concerns a frozen key. A write without keys, such as FLUSHALL or a script
// without declared keys, concerns all.
func (e *Engine) touchesFrozen(c *Call) bool {
	var keys keyWalk
	keys.begin(c)
	key, ok := keys.next()
	if !ok {
		return c.flags.Has(Write | RunsScript)
	}
	for ; ok; key, ok = keys.next() {
		if e.frozen[string(key)] > 0 || e.moves.holds && e.moves.held.Has(e.SlotOf(key)) {
			return true
		}
	}
	return false
}

// freezes reports whether any key is frozen.
func (e *Engine) freezes() bool { return len(e.frozen) > 0 || e.moves.holds }

// isMigrating reports whether expiry and eviction must not delete a key, because it is being migrated.
func (e *Engine) isMigrating(key []byte) bool {
	return e.frozen[string(key)] > 0 ||
		e.moves.active > 0 && (e.moves.held.Has(e.SlotOf(key)) || e.DB.Hidden(e.SlotOf(key)))
}
