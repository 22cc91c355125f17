package work

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	slotsAtOnce = 128             // slots with few keys that a pair of nodes has open at the same time
	saveEvery   = time.Second / 2 // how often progress is recorded; the nodes may share the journal's disk
)

// lane is the slots that move between one pair of nodes.
type lane struct {
	from, to *topology.Member // from is nil if the target has all keys and only the owner has to be set
	others   []*topology.Member
	slots    topology.Slots // still owned by the source
	claimed  topology.Slots // given to the target, but not yet known to all
	open     topology.Slots // those of both that were open when the lane began
	taken    topology.Slots // those that the target has claimed since
	keys     map[int]int64  // of each slot, when the lane began
	byKey    bool           // an atomic migration has failed

	pace
	limits

	unsaved journal.Progress // not yet in the journal
	saved   time.Time

	stuck      topology.Slots // slots with a key that cannot move
	failure    error          // the last such key and its error
	failedKeys int            // consecutive keys that failed
}

// move migrates the slots of a lane, atomically if both nodes support it, and records the progress.
func (w *worker) move(l *lane) error {
	if l.from == nil {
		return cmp.Or(w.setOwner(l, l.claimed), w.save(l, 0))
	}
	if err := w.prepare(l); err != nil {
		return err
	}
	err := w.moveAtomically(l)
	if err == nil {
		err = w.moveByKey(l)
	}
	return cmp.Or(err, w.save(l, 0), w.noteEvictions(l))
}

// prepare returns an error unless the target is ready for keys. A node that has just joined or restarted refuses them
// for some seconds, and so would it refuse the clients of an open slot.
func (w *worker) prepare(l *lane) error {
	target, err := w.serves(l.to)
	if err != nil {
		return err
	}
	source, err := w.serves(l.from)
	switch {
	case err != nil:
		return err
	case source && !target:
		return fmt.Errorf("%s does not serve clients yet", l.to.Address)
	case target && !source:
		return fmt.Errorf("%s does not serve clients yet", l.from.Address)
	}
	l.limit(firstKeysAtOnce)
	l.largest, err = w.largestKey(l.from)
	return err
}

// serves reports whether cluster_state is ok on a node.
func (w *worker) serves(node *topology.Member) (bool, error) {
	replies, err := w.sendCommands(node, []string{"CLUSTER", "INFO"})
	return err == nil && strings.Contains(replies[0].Text, "cluster_state:ok"), err
}

// few returns the first of some slots: as many as may be open at a time.
func (l *lane) few(slots topology.Slots) (some topology.Slots) {
	var keys int64
	for slot := range first(slots, slotsAtOnce).All() {
		if keys += l.keys[slot]; keys > int64(l.openKeys()) && !some.Empty() {
			break
		}
		some.Add(slot)
	}
	return some
}

// moveByKey migrates the slots of a lane in batches. Once the operation is halted, it only finishes open slots. A slot
// with a key that the target refuses does not hold up the others.
func (w *worker) moveByKey(l *lane) error {
	if err := w.settleDoubts(l); err != nil {
		return err
	}
	if err := w.moveKeys(l, l.claimed); err != nil {
		return err
	}
	if err := w.setOwner(l, l.claimed.Without(l.stuck)); err != nil {
		return err
	}
	for left := l.slots; ; {
		batch := l.few(left.And(l.open))
		if batch.Empty() && (!w.halted() || w.op.State == journal.Holding) {
			batch = l.few(left)
		}
		if batch.Empty() {
			return l.failure
		}
		if err := w.open(l, batch.Without(l.open)); err != nil {
			return err
		}
		if err := w.moveKeys(l, batch); err != nil {
			return err
		}
		emptied, held := batch.Without(l.stuck), topology.Slots{}
		if w.op.Hold && w.op.State != journal.Cancelling {
			held = emptied.Without(w.op.Released)
			l.unsaved.Held = l.unsaved.Held.Or(held)
		}
		if err := w.setOwner(l, emptied.Without(held)); err != nil {
			return err
		}
		left = left.Without(batch)
	}
}

// save records the progress of a lane, at most once every interval. If the controller dies before, its successor reads
// the progress from the nodes.
func (w *worker) save(l *lane, after time.Duration) error {
	if l.saved.IsZero() {
		l.saved = w.now
	}
	nothing := l.unsaved.Moved == nil && l.unsaved.Held.Empty() && l.unsaved.Keys == 0
	if nothing || w.now.Sub(l.saved) < after {
		return nil
	}
	progress := l.unsaved
	l.unsaved, l.saved = journal.Progress{}, w.now
	return w.record(journal.Entry{Progress: &progress})
}
