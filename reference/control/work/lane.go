package work

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// moveByKey migrates the slots of a lane key by key and records the progress.
func (w *worker) moveByKey(l *lane) error {
	err := w.moveSlots(l)
	if unsaved := w.save(l, 0); err == nil {
		err = unsaved
	}
	return err
}

// moveSlots migrates the slots of a lane in batches. Once the operation is halted, it only finishes open slots. A slot
// with a key that the target refuses does not hold up the others.
func (w *worker) moveSlots(l *lane) error {
	keysAtOnce := firstKeysAtOnce
	if !l.claimed.Empty() {
		if l.from != nil {
			if err := w.moveKeys(l, l.claimed, &keysAtOnce); err != nil {
				return err
			}
		}
		if err := w.setOwner(l, l.claimed.Without(l.stuck)); err != nil {
			return err
		}
	}
	for left := l.slots; !left.Empty(); {
		var batch topology.Slots
		for slot := range left.All() {
			open := l.from.Migrating[slot] != "" || l.to.Importing[slot] != "" || w.op.State == journal.Holding
			if batch.Count() < slotsAtOnce && (open || !w.halted()) {
				batch.Add(slot)
			}
		}
		if batch.Empty() {
			return l.failure
		}
		if err := w.open(l, l.closed(batch)); err != nil {
			return err
		}
		if err := w.moveKeys(l, batch, &keysAtOnce); err != nil {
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
	return l.failure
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

// closed returns those of the slots that are not open on both nodes.
func (l *lane) closed(slots topology.Slots) topology.Slots {
	for slot := range slots.All() {
		if l.from.Migrating[slot] == l.to.ID && l.to.Importing[slot] == l.from.ID {
			slots.Remove(slot)
		}
	}
	return slots
}

// open sets the slots importing at the target before the source migrates them: the source redirects clients from then
// on.
func (w *worker) open(l *lane, slots topology.Slots) error {
	expect := func() error {
		_, err := w.sendCommands(l.to, forEach(slots, "CLUSTER", "SETSLOT", "*", "IMPORTING", l.from.ID)...)
		return err
	}
	send := func() error {
		_, err := w.sendCommands(l.from, forEach(slots, "CLUSTER", "SETSLOT", "*", "MIGRATING", l.to.ID)...)
		return err
	}
	if w.defect == sourceOpenedFirst {
		expect, send = send, expect
	}
	if err := expect(); err != nil {
		return err
	}
	return send()
}

// setOwner gives emptied slots to the target. The target is told first, because a slot that the source gives away
// before has no owner; then the source, then the other primaries. Nothing may happen between the last look at the
// source and this: if the source failed over, its successor would not know that the slots are open and would accept
// keys for them.
func (w *worker) setOwner(l *lane, slots topology.Slots) error {
	if slots.Empty() {
		return w.save(l, saveEvery)
	}
	owner := forEach(slots, "CLUSTER", "SETSLOT", "*", "NODE", l.to.ID)
	if w.defect == sourceToldFirst && l.from != nil {
		if err := w.sendToPrimary(l.from, owner); err != nil {
			return err
		}
	}
	if err := w.claim(l, owner); err != nil {
		return err
	}
	moved := journal.Moved{Slots: slots, To: l.to.ID}
	if l.from != nil {
		moved.From = l.from.ID
		if err := w.sendToPrimary(l.from, owner); err != nil {
			return err
		}
	}
	for _, other := range l.others {
		// A node that does not answer learns it from gossip.
		if err := w.sendToPrimary(other, owner); err == errStopped {
			return err
		}
	}
	if l.unsaved.Moved != nil {
		moved.Slots = moved.Slots.Or(l.unsaved.Moved.Slots)
	}
	l.unsaved.Moved = &moved
	return w.save(l, saveEvery)
}

// claim makes the target the owner of slots. SETSLOT NODE on an importing slot broadcasts to every node, and each
// receiver checks all slots and saves nodes.conf while its clients wait. So only the first slot, which raises the
// target's config epoch, and the last are claimed that way; the others are set STABLE first, which avoids the
// broadcast. All of it is one transaction, because a slot in between has no owner. Valkey refuses SETSLOT in a
// transaction, as it waits for replicas.
func (w *worker) claim(l *lane, owner [][]string) error {
	if len(owner) > 2 && !strings.HasPrefix(l.to.Stats.Version, "valkey") {
		quiet := [][]string{{"MULTI"}, owner[0]}
		for _, own := range owner[1 : len(owner)-1] {
			quiet = append(quiet, []string{"CLUSTER", "SETSLOT", own[2], "STABLE"}, own)
		}
		quiet = append(quiet, owner[len(owner)-1], []string{"EXEC"})
		replies, err := w.ask(l.to.ID, l.to.Address, quiet...)
		if err != nil {
			return err
		}
		done := replies[len(replies)-1]
		if len(done.List) == len(quiet)-2 && !slices.ContainsFunc(done.List, func(s string) bool { return s != "OK" }) {
			return nil
		}
	}
	_, err := w.sendCommands(l.to, owner...)
	return err
}

// sendToPrimary sends SETSLOT commands to a primary. If it has become a replica, as a primary does that lost its last
// slot, it learns the owner from its new primary.
func (w *worker) sendToPrimary(node *topology.Member, commands [][]string) error {
	replies, err := w.ask(node.ID, node.Address, commands...)
	if err != nil {
		return err
	}
	for i, reply := range replies {
		if reply.Err != "" && !strings.Contains(reply.Err, "only with masters") &&
			!strings.Contains(reply.Err, "only with primaries") {
			return &refusal{node: node.Address, command: commands[i], reply: reply.Err}
		}
	}
	return nil
}

// moveKeys migrates keys until the source has none in these slots. The source gets no new ones: it redirects clients to
// the target for keys that it does not have.
func (w *worker) moveKeys(l *lane, slots topology.Slots, keysAtOnce *int) error {
	for left := slots; ; {
		replies, err := w.sendCommands(l.from,
			forEach(left, "CLUSTER", "GETKEYSINSLOT", "*", strconv.Itoa(*keysAtOnce))...)
		if err != nil {
			return err
		}
		batch := &batch{}
		i := 0
		for slot := range left.All() {
			keys := replies[i].List
			i++
			if len(keys) == 0 {
				left.Remove(slot)
				continue
			}
			keys = keys[:min(len(keys), *keysAtOnce)]
			batch.add(slot, l.migration(slot, keys), len(keys))
			if len(batch.slots) < max(1, l.batchSlots) && (l.rate == 0 || batch.keys < *keysAtOnce) {
				continue
			}
			if err := w.sendBatch(l, batch, keysAtOnce); err != nil {
				return err
			}
		}
		if err := w.sendBatch(l, batch, keysAtOnce); err != nil {
			return err
		}
		left = left.Without(l.stuck)
		if left.Empty() || w.defect == keysLeftBehind {
			return nil
		}
	}
}

// batch is a pipeline with one MIGRATE per slot.
type batch struct {
	slots    []int
	commands [][]string
	keys     int
	maxKeys  int // largest number of keys of one slot
}

func (b *batch) add(slot int, command []string, keys int) {
	b.slots, b.commands = append(b.slots, slot), append(b.commands, command)
	b.keys, b.maxKeys = b.keys+keys, max(b.maxKeys, keys)
}

// migration is the MIGRATE for keys of a slot. While the source owns the slot, a key that exists at the target is a
// stale copy that no client has seen, left by a MIGRATE whose reply was lost; so it is replaced. Once the target owns
// the slot, its copy may be newer, and a user has to decide.
func (l *lane) migration(slot int, keys []string) []string {
	host, port := splitAddress(l.to.Address)
	command := []string{"MIGRATE", host, port, "", "0", milliseconds(migrateTimeout)}
	if !l.claimed.Has(slot) {
		command = append(command, "REPLACE")
	}
	return append(append(command, "KEYS"), keys...)
}

// sendBatch sends a batch and adapts the number of keys to the time it took, since both nodes block during a MIGRATE.
func (w *worker) sendBatch(l *lane, batch *batch, keysAtOnce *int) error {
	if batch.keys == 0 {
		return nil
	}
	step := &Step{Node: l.from.ID, Commands: batch.commands}
	if err := w.do(step); err != nil {
		return err
	}
	moved := batch.keys
	l.timedOut = step.Took >= migrateTimeout
	if !slices.ContainsFunc(step.Replies, func(r Reply) bool { return r.Err != "" }) {
		l.failedKeys = 0
	}
	for i, reply := range step.Replies {
		if reply.Err == "" {
			continue
		}
		left, err := w.moveSingly(l, batch.slots[i], batch.commands[i], reply.Err)
		if err != nil {
			return err
		}
		moved -= left
	}
	l.unsaved.Keys += int64(moved)
	if w.defect == progressInvented {
		l.unsaved.Keys += int64(moved)
	}
	l.unsaved.Busy += step.Took
	each := step.Took / time.Duration(len(batch.slots))
	if each > hugeMigrate {
		*keysAtOnce = 1 // values of many megabytes
	} else if each > slowMigrate {
		*keysAtOnce = min(*keysAtOnce, max(fewestKeysAtOnce, *keysAtOnce/2))
	} else if each < fastMigrate && batch.maxKeys >= *keysAtOnce {
		*keysAtOnce = min(mostKeysAtOnce, 2**keysAtOnce)
	}
	switch {
	case step.Took > hugeMigrate:
		l.batchSlots = 1 // so that a pause takes effect soon
	case step.Took > slowBatch:
		l.batchSlots = max(1, len(batch.slots)/2)
	case step.Took < slowBatch/2:
		l.batchSlots = min(maxBatchSlots, 2*max(1, l.batchSlots))
	}
	keys := batch.keys
	batch.slots, batch.commands, batch.keys, batch.maxKeys = nil, nil, 0, 0
	if err := w.throttle(l, keys, step.Took, keysAtOnce); err != nil {
		return err
	}
	return w.save(l, saveEvery)
}

// throttle keeps to the rate that the user set. Without one, it gives the clients of both nodes some time after each
// batch.
func (w *worker) throttle(l *lane, keys int, took time.Duration, keysAtOnce *int) error {
	if l.rate == 0 {
		if l.rest += min(took, hugeMigrate) * restPercent / 100; l.rest < minRest {
			return nil
		}
		rest := l.rest
		l.rest = 0
		return w.wait(rest)
	}
	*keysAtOnce = min(*keysAtOnce, max(1, l.rate/10))
	if l.due.Before(w.now.Add(-minRest)) {
		l.due = w.now // lost time is not made up for
	}
	l.due = l.due.Add(time.Duration(keys) * time.Second / time.Duration(l.rate))
	if early := l.due.Sub(w.now); early >= minRest {
		return w.wait(early)
	}
	return nil
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

func splitAddress(address string) (host, port string) {
	colon := strings.LastIndexByte(address, ':')
	return strings.Trim(address[:colon], "[]"), address[colon+1:]
}

// sortedKeys returns a map's keys in order, so that a course is deterministic.
func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
