package work

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	migrateTimeout   = 2 * time.Second       // the source blocks for as long while it waits for the target
	minRest          = 10 * time.Millisecond // shorter sleeps take longer than asked for
	restPercent      = 15                    // of the time spent in MIGRATE, left to the clients of both nodes
	fewestKeysAtOnce = 10
	firstKeysAtOnce  = 64
	mostKeysAtOnce   = 1024
	maxBatchSlots    = 16                     // slots of one batch
	slowBatch        = 200 * time.Microsecond // a batch that takes longer gets fewer slots the next time
	fastMigrate      = 300 * time.Microsecond // a MIGRATE that takes less gets more keys the next time
	slowMigrate      = 800 * time.Microsecond // one that takes more gets fewer: both nodes block meanwhile
	hugeMigrate      = 100 * time.Millisecond // one that takes this long gets a single key
)

// pace is how fast a lane sends keys.
type pace struct {
	rate       int           // keys per second that the user allows; 0: no limit
	keysAtOnce int           // in one MIGRATE
	batchSlots int           // slots of the next batch
	due        time.Time     // when the keys moved so far were due at that rate
	rest       time.Duration // time still owed to the clients of both nodes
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

// moveKeys migrates keys until the source has none in these slots. The source gets no new ones: it redirects clients to
// the target for keys that it does not have.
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
			if left, err = w.moveSomeKeys(l, database, left); err != nil {
				return err
			}
			if w.defect == keysLeftBehind {
				break
			}
		}
	}
	return nil
}

// moveSomeKeys sends one MIGRATE for each slot, and returns the slots that had keys.
func (w *worker) moveSomeKeys(l *lane, database int, slots topology.Slots) (used topology.Slots, err error) {
	if l.rate > 0 {
		l.keysAtOnce = min(l.keysAtOnce, max(1, l.rate/10))
	}
	replies, err := w.send(l.from, &Step{Database: database,
		Commands: forEach(slots, "CLUSTER", "GETKEYSINSLOT", "*", strconv.Itoa(l.keysAtOnce))})
	if err != nil {
		return used, err
	}
	var batch []transfer
	for i, slot := range slices.Collect(slots.All()) {
		keys := replies[i].List
		if len(keys) == 0 {
			continue
		}
		used.Add(slot)
		batch = append(batch, transfer{slot: slot, database: database, keys: keys[:min(len(keys), l.keysAtOnce)]})
		if len(batch) < l.batchSlots && (l.rate == 0 || countKeysOf(batch) < l.keysAtOnce) {
			continue
		}
		if err := w.sendBatch(l, batch); err != nil {
			return used, err
		}
		batch = nil
	}
	return used, w.sendBatch(l, batch)
}

// migration is a MIGRATE. Without the option REPLACE, one that arrives late cannot overwrite anything.
func migration(to *topology.Member, t transfer, timeout time.Duration, options ...string) []string {
	host, port := splitAddress(to.Address)
	milliseconds := strconv.FormatInt(timeout.Milliseconds(), 10)
	command := []string{"MIGRATE", host, port, "", strconv.Itoa(t.database), milliseconds}
	return slices.Concat(command, options, []string{"KEYS"}, t.keys)
}

// sendBatch sends each MIGRATE on its own, so that the source serves clients in between. The counts around it tell how
// many keys have left, which the reply to a MIGRATE that fails does not.
func (w *worker) sendBatch(l *lane, batch []transfer) error {
	batch, timeout, err := w.admit(l, batch)
	if err != nil || len(batch) == 0 {
		return err
	}
	step := &Step{Database: batch[0].database, Apart: 3, Timeout: commandTimeout + 2*timeout}
	for _, t := range batch {
		count := []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(t.slot)}
		step.Commands = append(step.Commands, count, migration(l.to, t, timeout), count)
	}
	replies, err := w.askBy(l.from.ID, l.from.Address, step)
	if err != nil {
		return err
	}
	var failures []failedTransfer
	for i, t := range batch {
		left := min(max(0, replies[3*i].Number-replies[3*i+2].Number), int64(len(t.keys)))
		l.unsaved.Keys += left
		if w.defect == progressInvented {
			l.unsaved.Keys += left
		}
		if reply := replies[3*i+1].Err; reply != "" && reply != NotSent {
			failures = append(failures, failedTransfer{transfer: t, left: int(left), refusal: &refusal{
				node: l.from.Address, command: step.Commands[3*i+1], reply: reply, timedOut: step.Took >= timeout}})
		}
	}
	l.unsaved.Busy += step.Took
	if err := w.recoverFrom(l, failures); err != nil {
		return err
	}
	l.adapt(batch, step.Took)
	return cmp.Or(w.throttle(l, countKeysOf(batch), step.Took), w.save(l, saveEvery))
}

// adapt fits the size of batches to the time that the last one took, since both nodes block during a MIGRATE.
func (p *pace) adapt(batch []transfer, took time.Duration) {
	full := slices.ContainsFunc(batch, func(t transfer) bool { return len(t.keys) >= p.keysAtOnce })
	switch each := took / time.Duration(len(batch)); {
	case each > hugeMigrate:
		p.keysAtOnce = 1 // values of many megabytes
	case each > slowMigrate:
		p.keysAtOnce = min(p.keysAtOnce, max(fewestKeysAtOnce, p.keysAtOnce/2))
	case each < fastMigrate && full:
		p.keysAtOnce = min(mostKeysAtOnce, 2*p.keysAtOnce)
	}
	switch {
	case took > hugeMigrate:
		p.batchSlots = 1 // so that a pause takes effect soon
	case took > slowBatch:
		p.batchSlots = max(1, len(batch)/2)
	case took < slowBatch/2:
		p.batchSlots = min(maxBatchSlots, 2*max(1, p.batchSlots))
	}
}

// throttle keeps to the rate that the user set. Without one, it gives the clients of both nodes some time after each
// batch.
func (w *worker) throttle(l *lane, keys int, took time.Duration) error {
	if l.rate == 0 {
		if l.rest += min(took, hugeMigrate) * restPercent / 100; l.rest < minRest {
			return nil
		}
		rest := l.rest
		l.rest = 0
		return w.wait(rest)
	}
	l.keysAtOnce = min(l.keysAtOnce, max(1, l.rate/10))
	if l.due.Before(w.now.Add(-minRest)) {
		l.due = w.now // lost time is not made up for
	}
	l.due = l.due.Add(time.Duration(keys) * time.Second / time.Duration(l.rate))
	if early := l.due.Sub(w.now); early >= minRest {
		return w.wait(early)
	}
	return nil
}
