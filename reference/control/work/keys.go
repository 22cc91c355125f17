package work

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	migrateTimeout = 2 * time.Second       // the source blocks for as long while it waits for the target
	minRest        = 10 * time.Millisecond // shorter sleeps take longer than asked for

	firstKeysAtOnce = 64
	mostKeysAtOnce  = 2048
	maxBatchSlots   = 16
	// A MIGRATE blocks both nodes. It may do so for fairBlock, or for as long as clients wait anyway: some round trips.
	fairBlock      = 10 * time.Millisecond
	fairRoundTrips = 4
	hugeMigrate    = 100 * time.Millisecond // one that takes this long is no chance delay

	// Commands with several keys fail in an open slot unless one node has them all. So only a few slots with this many
	// keys are open at a time, or one with more.
	mostOpenKeys = 4096
)

// pace is how fast a lane sends keys.
type pace struct {
	rate       int           // keys per second that the user allows; 0: no limit
	keysAtOnce int           // in one MIGRATE
	due        time.Time     // when the keys moved so far were due at that rate
	perKey     time.Duration // for which a key blocks the nodes; 0: not known yet
}

// openKeys is how many keys the open slots may have: as many as move in a moment.
func (p *pace) openKeys() int {
	const migrations = 32
	if p.rate > 0 {
		return min(mostOpenKeys, max(1, p.rate/4))
	}
	return min(mostOpenKeys, migrations*p.keysAtOnce)
}

// limit keeps a MIGRATE to a tenth of a second at the user's rate.
func (p *pace) limit(keys int) {
	p.keysAtOnce = keys
	if p.rate > 0 {
		p.keysAtOnce = min(keys, max(1, p.rate/10))
	}
}

// transfer is the keys of one MIGRATE.
type transfer struct {
	slot, database int
	keys           []string
}

func countKeysOf(batch []transfer) (keys int) {
	for _, t := range batch {
		keys += len(t.keys)
	}
	return keys
}

// moveKeys migrates keys until the source has none in these slots, and empties one slot before the next. The source
// gets no new keys: it redirects clients to the target for those that it does not have.
func (w *worker) moveKeys(l *lane, slots topology.Slots) error {
	if slots.Empty() {
		return nil
	}
	databases, err := w.databases(l.from)
	if err != nil {
		return err
	}
	for _, database := range databases {
		for left := slots.Without(l.stuck); !left.Empty(); left = left.Without(l.stuck) {
			emptied, err := w.moveSomeKeys(l, database, l.few(left))
			if err != nil {
				return err
			}
			left = left.Without(emptied)
		}
	}
	return nil
}

// moveSomeKeys lists the keys of a few slots, and sends them. It returns the slots that have no more.
func (w *worker) moveSomeKeys(l *lane, database int, slots topology.Slots) (emptied topology.Slots, err error) {
	most := 2 * l.openKeys() // clients may have added some
	replies, err := w.send(l.from, &Step{Database: database,
		Commands: forEach(slots, "CLUSTER", "GETKEYSINSLOT", "*", strconv.Itoa(most))})
	if err != nil {
		return emptied, err
	}
	var listed []transfer
	for i, slot := range slices.Collect(slots.All()) {
		if keys := replies[i].List; len(keys) > 0 {
			listed = append(listed, transfer{slot: slot, database: database, keys: keys})
		} else {
			emptied.Add(slot)
		}
	}
	for len(listed) > 0 {
		var batch []transfer
		batch, listed = l.takeBatch(listed)
		done, err := w.sendBatch(l, batch)
		if err != nil {
			return emptied, err
		}
		emptied = emptied.Or(done)
		if w.defect == keysLeftBehind {
			return slots, nil
		}
		listed = slices.DeleteFunc(listed, func(t transfer) bool { return l.stuck.Has(t.slot) })
	}
	return emptied, nil
}

// takeBatch takes the next keys: whole slots, or a part of one that has far too many for a MIGRATE.
func (p *pace) takeBatch(listed []transfer) (batch, left []transfer) {
	if part := listed[0]; len(part.keys) > 2*p.keysAtOnce {
		part.keys, listed[0].keys = part.keys[:p.keysAtOnce], part.keys[p.keysAtOnce:]
		return []transfer{part}, listed
	}
	count := 1
	for count < min(len(listed), maxBatchSlots) && countKeysOf(listed[:count+1]) <= 2*p.keysAtOnce {
		count++
	}
	return listed[:count], listed[count:]
}

// migration is a MIGRATE. Without the option REPLACE, one that arrives late cannot overwrite anything.
func migration(to *topology.Member, t transfer, timeout time.Duration, options ...string) []string {
	host, port := splitAddress(to.Address)
	milliseconds := strconv.FormatInt(timeout.Milliseconds(), 10)
	command := []string{"MIGRATE", host, port, "", strconv.Itoa(t.database), milliseconds}
	return slices.Concat(command, options, []string{"KEYS"}, t.keys)
}

// sendBatch sends each MIGRATE on its own, so that the source serves clients in between. The counts around it tell how
// many keys have left, which the reply to a MIGRATE that fails does not. It returns the slots that are empty.
func (w *worker) sendBatch(l *lane, batch []transfer) (emptied topology.Slots, err error) {
	batch, timeout, err := w.admit(l, batch)
	if err != nil || len(batch) == 0 {
		return emptied, err
	}
	step := &Step{Database: batch[0].database, Apart: 3, Timeout: commandTimeout + 2*timeout}
	for _, t := range batch {
		count := []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(t.slot)}
		step.Commands = append(step.Commands, count, migration(l.to, t, timeout), count)
	}
	replies, err := w.askBy(l.from.ID, l.from.Address, step)
	if err != nil {
		return emptied, err
	}
	var failures []failedTransfer
	for i, t := range batch {
		left := min(max(0, replies[3*i].Number-replies[3*i+2].Number), int64(len(t.keys)))
		l.unsaved.Keys += left
		if w.defect == progressInvented {
			l.unsaved.Keys += left
		}
		if after := replies[3*i+2]; after.Err == "" && after.Number == 0 && replies[3*i+1].Err == "" {
			emptied.Add(t.slot)
		}
		if reply := replies[3*i+1].Err; reply != "" && reply != NotSent {
			failures = append(failures, failedTransfer{transfer: t, left: int(left), refusal: &refusal{
				node: l.from.Address, command: step.Commands[3*i+1], reply: reply, timedOut: step.Took >= timeout}})
		}
	}
	l.unsaved.Busy += step.Took
	if err := w.recoverFrom(l, failures); err != nil {
		return emptied, err
	}
	l.adapt(batch, step.Took, w.roundTrip)
	return emptied, cmp.Or(w.throttle(l, countKeysOf(batch)), w.save(l, saveEvery))
}

// adapt fits the size of batches to the time for which the last ones have blocked the nodes. The ways from the
// controller to the source, and from there to the target, take as long for any size. A busy machine delays single
// batches, so the quickest of the last few counts.
func (p *pace) adapt(batch []transfer, took, roundTrip time.Duration) {
	const fastestGrowth = 4
	blocked := took - 2*roundTrip*time.Duration((len(batch)+1)/2) // two are on their way at a time
	perKey := max(time.Microsecond, blocked/time.Duration(countKeysOf(batch)))
	if p.perKey == 0 || blocked > hugeMigrate && perKey > time.Millisecond { // values of many megabytes
		p.perKey = perKey
	}
	p.perKey = min(perKey, p.perKey*3/2)
	fitting := int(max(fairBlock, fairRoundTrips*roundTrip) / p.perKey)
	p.limit(max(1, min(fitting, fastestGrowth*p.keysAtOnce, mostKeysAtOnce)))
}

// throttle keeps to the rate that the user set.
func (w *worker) throttle(l *lane, keys int) error {
	if l.rate == 0 {
		return nil
	}
	if l.due.Before(w.now.Add(-minRest)) {
		l.due = w.now // lost time is not made up for
	}
	l.due = l.due.Add(time.Duration(keys) * time.Second / time.Duration(l.rate))
	if early := l.due.Sub(w.now); early >= minRest {
		return w.wait(early)
	}
	return nil
}
