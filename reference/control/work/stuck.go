package work

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// This file deals with a MIGRATE that fails.

const (
	singleKeyTimeout = 15 * time.Second // for a key that keeps failing, which may be huge
	// networkIsDown is the number of consecutive failed keys from which on the network is to blame, not a key.
	networkIsDown = 3
	// notThere marks errors about a stuck key.
	notThere = " does not get to "
	// unreached is in the reply to a MIGRATE that could not connect. No key is to blame then, and the source was
	// blocked while it tried.
	unreached = "connecting to the client"
)

// stuckKey is a key that cannot move, for example because it is larger than the target's proto-max-bulk-len. The source
// only sees that the connection broke.
type stuckKey struct {
	slot      int
	key, node string
	reply     string
	tooLarge  bool // it was not sent, since it would block the nodes for too long
}

func (s *stuckKey) Error() string {
	return fmt.Sprintf("slot %d: the key %.80q"+notThere+"%s: %s", s.slot, s.key, s.node, s.reply)
}

// setAside leaves the slot of a key open, so that the lane goes on with the others.
func (l *lane) setAside(key *stuckKey) {
	l.stuck.Add(key.slot)
	l.failure = key
}

// failedTransfer is a MIGRATE with an error reply.
type failedTransfer struct {
	transfer
	left    int // number of keys that left the source all the same
	refusal *refusal
}

// isUnconfirmed reports whether the target may have got keys without saying so.
func (r *refusal) isUnconfirmed() bool {
	return strings.HasPrefix(r.reply, "IOERR") && !strings.Contains(r.reply, unreached) ||
		strings.Contains(r.reply, "Protocol error")
}

func (r *refusal) isDuplicate() bool { return strings.Contains(r.reply, "BUSYKEY") }

// recoverFrom repeats failed transfers key by key. Error replies that are not about a key are errors.
func (w *worker) recoverFrom(l *lane, failures []failedTransfer) error {
	if len(failures) == 0 {
		l.failedKeys = 0
	}
	for _, f := range failures {
		if f.refusal.isUnconfirmed() {
			// The target confirms keys in their order.
			if err := w.doubt(f.transfer, f.keys[f.left:]); err != nil {
				return err
			}
		}
	}
	for _, f := range failures {
		switch {
		case f.refusal.isDuplicate():
			if err := w.moveDuplicates(l, f.transfer); err != nil {
				return err
			}
		case f.refusal.timedOut || !f.refusal.isUnconfirmed():
			return f.refusal
		}
	}
	if len(failures) > 0 {
		return w.settleDoubts(l)
	}
	return nil
}

// doubt records which keys of a slot may be on both nodes.
func (w *worker) doubt(of transfer, keys []string) error {
	doubt := &journal.Doubt{Slot: of.slot, Database: of.database}
	for _, key := range keys {
		doubt.Keys = append(doubt.Keys, []byte(key))
	}
	return w.note(journal.Note{Doubt: doubt})
}

// outcome is what has become of a single key.
type outcome int

const (
	stayed   outcome = iota
	moved            // and the target did not have it
	replaced         // the target's copy
	vanished         // the source did not have it
)

// moveKey migrates a single key. While the source owns the slot, clients see its copy, so that replaces the target's.
// Once the target owns the slot, its copy may be newer, and a user has to decide.
func (w *worker) moveKey(l *lane, of transfer, key string) (outcome, error) {
	of.keys = []string{key}
	timeout, err := w.prepareKey(l, of)
	if err != nil {
		return stayed, err
	}
	for result, options := moved, []string(nil); ; result, options = replaced, []string{"REPLACE"} {
		step := &Step{Database: of.database, Timeout: commandTimeout + 2*timeout,
			Commands: [][]string{migration(l.to, of, timeout, options...)}}
		replies, err := w.askBy(l.from.ID, l.from.Address, step)
		if err != nil {
			return stayed, err
		}
		refused := &refusal{node: l.from.Address, command: step.Commands[0], reply: replies[0].Err,
			timedOut: step.Took >= timeout}
		switch {
		case replies[0].Text == "NOKEY":
			return vanished, nil
		case refused.reply == "":
			l.failedKeys = 0
			l.unsaved.Keys++
			return result, nil
		case refused.isDuplicate() && !l.claimed.Has(of.slot):
			continue
		}
		if l.failedKeys++; l.failedKeys >= networkIsDown || !refused.isUnconfirmed() && !refused.isDuplicate() {
			return stayed, refused
		}
		l.setAside(&stuckKey{slot: of.slot, key: key, node: l.to.Address, reply: refused.reply})
		return stayed, nil
	}
}

// prepareKey returns the timeout for another try of a single key, and warns if that is big.
func (w *worker) prepareKey(l *lane, of transfer) (time.Duration, error) {
	keepsFailing := strings.Contains(w.op.LastError, notThere)
	if !keepsFailing && timeoutFor(l.from.Stats.Memory) == migrateTimeout {
		return migrateTimeout, nil
	}
	sizes, _, err := w.weigh(l.from, []transfer{of})
	if err != nil {
		return 0, err
	}
	timeout := timeoutFor(sizes[0][0])
	if keepsFailing {
		timeout += singleKeyTimeout - migrateTimeout
	}
	return timeout, w.announceKey(l, bigKey{of.keys[0], of.database, sizes[0][0]})
}

// moveDuplicates moves keys of which the target has some already, and names those.
func (w *worker) moveDuplicates(l *lane, t transfer) (err error) {
	var twice, unconfirmed []string
	for i := 0; i < len(t.keys) && err == nil; i++ {
		var result outcome
		if result, err = w.moveKey(l, t, t.keys[i]); result == replaced {
			twice = append(twice, t.keys[i])
		} else if result == stayed && !l.claimed.Has(t.slot) {
			unconfirmed = append(unconfirmed, t.keys[i])
		}
	}
	if len(unconfirmed) > 0 {
		err = cmp.Or(w.doubt(t, unconfirmed), err)
	}
	if len(twice) > 0 {
		err = cmp.Or(w.warn("%s existed on both nodes; the value on %s, which clients saw last, has replaced that on %s",
			nameKeys(t, twice), l.from.Address, l.to.Address), err)
	}
	return err
}

// settleDoubts moves the keys whose MIGRATE was not confirmed. If a client has deleted one at the source since, a copy
// at the target brings it back. That copy cannot be told from a key that a client has written again, so the controller
// does not delete it, and names it instead.
func (w *worker) settleDoubts(l *lane) error {
	for _, doubt := range w.op.Doubts {
		if !l.slots.Has(doubt.Slot) && !l.claimed.Has(doubt.Slot) || l.stuck.Has(doubt.Slot) {
			continue
		}
		t := transfer{slot: doubt.Slot, database: doubt.Database}
		var left, gone []string
		var failure error
		for _, key := range doubt.Keys {
			result := stayed
			if failure == nil {
				result, failure = w.moveKey(l, t, string(key))
			}
			switch result {
			case stayed:
				left = append(left, string(key))
			case vanished:
				gone = append(gone, string(key))
			}
		}
		if err := w.noteRevived(l, t, gone); err != nil {
			left, failure = append(left, gone...), cmp.Or(failure, err)
		}
		if len(left) < len(doubt.Keys) {
			failure = cmp.Or(w.doubt(t, left), failure)
		}
		if failure != nil {
			return failure
		}
	}
	return nil
}

// noteRevived raises an alarm for those of the deleted keys that the target has, or may have.
func (w *worker) noteRevived(l *lane, t transfer, deleted []string) error {
	step := &Step{Database: t.database}
	for _, key := range deleted {
		step.Commands = append(step.Commands, []string{"ASKING"}, []string{"EXISTS", key})
	}
	replies, err := w.askBy(l.to.ID, l.to.Address, step)
	if err != nil {
		return err
	}
	var revived []string
	for i, key := range deleted {
		if exists := replies[2*i+1]; exists.Number > 0 || exists.Err != "" {
			revived = append(revived, key)
		}
	}
	for some := range slices.Chunk(revived, namedKeys) {
		if err := w.alarm("%s may have come back: deleted on %s while an unconfirmed copy was on its way to %s",
			nameKeys(t, some), l.from.Address, l.to.Address); err != nil {
			return err
		}
	}
	return nil
}

// namedKeys is how many keys one warning names.
const namedKeys = 100

func nameKeys(of transfer, keys []string) string {
	var names []string
	for _, key := range keys[:min(len(keys), namedKeys)] {
		names = append(names, fmt.Sprintf("%.200q", key))
	}
	if more := len(keys) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("keys %s (slot %d, database %d)", strings.Join(names, ", "), of.slot, of.database)
}
