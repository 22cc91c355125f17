package engine

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Deleting the keys of slots that another node has taken over. As this may take long, it is done in steps between
// requests, and the keys are hidden until then. Replicas get all deletions at once, after the clients that were paused
// for the migration were redirected.

// dropKeys is the number of keys deleted per step, well below a millisecond of work.
const dropKeys = 500

// trims counts the deletions in steps.
type trims struct {
	started       int
	keys, deleted int // of the last one
}

// GiveUpSlots hides the keys of slots that another node owns now, and deletes them in steps.
func (e core) GiveUpSlots(slots *slot.Set) {
	e.followOwners() // a migration of these slots is complete
	keys := 0
	for s := range slots.All() {
		keys += e.DB.LenSlot(s)
	}
	if e.replica || keys <= dropKeys || e.databaseCount() > 1 {
		e.DropSlots(slots)
		return
	}
	for key := range e.watched {
		if slots.Has(e.SlotOf([]byte(key))) {
			e.touch([]byte(key))
		}
	}
	e.DB.Hide(slots)
	e.dropping.Union(slots)
	e.unpropagated.Union(slots)
	if !e.drops {
		e.trims.started++
		e.trims.keys, e.trims.deleted = 0, 0
	}
	e.trims.keys += keys
	e.drops, e.gaveUpAt = true, e.Now.Mono
	if e.file.recording { // otherwise a restart would bring the keys back, to a node that knows it has lost them
		e.propagateDropped()
	}
}

// propagateDropped propagates the deletion of all keys in these slots.
func (e core) propagateDropped() {
	if e.Propagates() {
		for s := range e.unpropagated.All() {
			for names := e.DB.AppendKeysInSlot(nil, s, e.DB.LenSlot(s)); len(names) > 0; {
				some := names[:min(len(names), dropKeys)]
				names = names[len(some):]
				e.Propagate(append([][]byte{WordDel}, some...)...)
			}
		}
	}
	e.unpropagated.Clear()
}

// tickDropping deletes more keys, but not in the turn in which the slots were lost: its replies are sent first.
func (e core) tickDropping() {
	if e.drops && e.Now.Mono != e.gaveUpAt {
		e.dropSome()
	}
}

// droppingDeadline returns when tickDropping is due (mono).
func (e core) droppingDeadline() clock.Millis {
	if !e.drops {
		return Never
	}
	return max(e.Now.Mono, e.gaveUpAt+1)
}

// dropSome deletes the next keys.
func (e core) dropSome() {
	if !e.unpropagated.Empty() {
		e.propagateDropped()
	}
	for left := dropKeys; e.drops && left > 0; {
		s := e.firstDropped()
		names := e.DB.AppendKeysInSlot(nil, s, left)
		e.DB.DeleteAll(s, names, e.touch)
		left -= len(names)
		e.trims.deleted += len(names)
		if e.DB.LenSlot(s) == 0 {
			var done slot.Set
			done.Add(s)
			e.DB.Show(&done)
			e.dropping.Remove(s)
			e.drops = !e.dropping.Empty()
		}
	}
}

func (e core) firstDropped() slot.Slot {
	for s := range e.dropping.All() {
		return s
	}
	panic("command: no slot was given up")
}

// finishDropping deletes the remaining keys. It is needed before a slot may return, and before a command that sees all
// keys.
func (e core) finishDropping() {
	for e.drops {
		e.dropSome()
	}
}
