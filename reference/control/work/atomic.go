package work

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	atomicSlotsMax  = 1024                  // slots of one request
	atomicPollEvery = 20 * time.Millisecond // between two looks at the migration; doubles each time
	// atomicCancelAfter is how long a migration may go on after the operation was cancelled.
	atomicCancelAfter = 5 * time.Second
)

// atomicCommands are a server family's commands for atomic slot migration. Both nodes must support them.
type atomicCommands struct {
	list     []string // lists migrations; an error reply means that the commands are not supported
	atTarget bool     // the target starts and cancels migrations, not the source
	begin    func(ranges []string, target string) []string
	cancel   []string // stops all migrations of the node
	retries  bool     // the server repeats a failed migration until it is cancelled
	slots    string   // what precedes the slots in the list
	reason   string   // what precedes the error in the list
}

// atomicFamilies are Valkey from 9.0 and Redis from 8.4. Both drop finished migrations from the list after a while, so
// slot ownership decides.
var atomicFamilies = []atomicCommands{
	{
		list: []string{"CLUSTER", "GETSLOTMIGRATIONS"}, slots: "slot_ranges ", reason: " message ",
		cancel: []string{"CLUSTER", "CANCELSLOTMIGRATIONS"},
		begin: func(ranges []string, target string) []string {
			return append(append([]string{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, ranges...), "NODE", target)
		},
	},
	{
		list: []string{"CLUSTER", "MIGRATION", "STATUS", "ALL"}, slots: "slots ", reason: " last_error ",
		atTarget: true, retries: true, cancel: []string{"CLUSTER", "MIGRATION", "CANCEL", "ALL"},
		begin: func(ranges []string, _ string) []string {
			return append([]string{"CLUSTER", "MIGRATION", "IMPORT"}, ranges...)
		},
	},
}

// atomicSupport returns the commands that two nodes both support, or nil. Slots that are held or throttled are migrated
// key by key, and so are all while either node has an open slot: servers refuse atomic migration then. So is everything
// of a controller with a defect, because the defects are in that code.
func (w *worker) atomicSupport(from, to *topology.Member) (*atomicCommands, error) {
	if w.op.Hold || w.op.KeysPerSecond > 0 || w.defect != "" ||
		len(from.Migrating)+len(from.Importing)+len(to.Migrating)+len(to.Importing) > 0 {
		return nil, nil
	}
	// Valkey 9.1 applies the writes that follow a snapshot to the last database of the snapshot.
	databases, err := w.databases(from)
	if err != nil || slices.ContainsFunc(databases, func(number int) bool { return number != 0 }) {
		return nil, err
	}
	var questions [][]string
	for _, d := range atomicFamilies {
		questions = append(questions, d.list)
	}
	source, err := w.ask(from.ID, from.Address, questions...)
	if err != nil {
		return nil, err
	}
	target, err := w.ask(to.ID, to.Address, questions...)
	if err != nil {
		return nil, err
	}
	for i := range atomicFamilies {
		if source[i].Err == "" && target[i].Err == "" {
			return &atomicFamilies[i], nil
		}
	}
	return nil, nil
}

// moveAtomically has the nodes migrate slots by themselves. What they refuse or fail to migrate stays in the lane, and
// moves key by key: MIGRATE logs in as the controller, so it also works where nodes have no password for each other.
func (w *worker) moveAtomically(l *lane) error {
	if l.byKey || w.halted() || !l.claimed.Empty() {
		return nil
	}
	d, err := w.atomicSupport(l.from, l.to)
	if d == nil {
		return err
	}
	asked := l.from
	if d.atTarget {
		asked = l.to
	}
	for !l.slots.Empty() && !w.halted() {
		some := first(l.slots, atomicSlotsMax)
		progress := &journal.Progress{Moved: &journal.Moved{Slots: some, From: l.from.ID, To: l.to.ID}}
		if progress.Keys, _, err = w.countKeys(l.from, some); err != nil {
			return err
		}
		if err := w.checkRoomFor(l, some); err != nil {
			return err
		}
		began := w.now
		replies, err := w.ask(asked.ID, asked.Address, d.begin(bounds(some), l.to.ID))
		switch {
		case err != nil:
			return err
		case containsAny(replies[0].Err, "in progress", "already"): // Redis migrates one request at a time
			return fmt.Errorf("%s is still migrating slots: %s", asked.Address, replies[0].Err)
		case replies[0].Err != "":
			return nil
		}
		if err := w.awaitSlots(l, d, asked, some); l.byKey {
			return nil
		} else if err != nil {
			return err
		}
		progress.Busy = w.now.Sub(began)
		if err := w.record(journal.Entry{Progress: progress}); err != nil {
			return err
		}
		l.slots = l.slots.Without(some)
	}
	return nil
}

// checkRoomFor returns an error unless whole slots fit into the target.
func (w *worker) checkRoomFor(l *lane, slots topology.Slots) error {
	if err := w.checkRoom(l); err != nil || l.maxMemory == 0 || w.op.Force {
		return err
	}
	found, err := w.weighSlots(l.from, slots, sampledKeys)
	if err == nil && found.bytes > 0 && found.need() > l.free {
		return &noRoom{node: l.to.Address, need: found.need(), free: l.free}
	}
	return err
}

// bounds lists the first and the last slot of each range.
func bounds(slots topology.Slots) []string {
	var all []string
	for part := range strings.SplitSeq(slots.String(), ",") {
		first, last, isRange := strings.Cut(part, "-")
		if !isRange {
			last = first
		}
		all = append(all, first, last)
	}
	return all
}

// outcome returns the state of a migration in the list, and the text from its error on. Releases add fields.
func (d *atomicCommands) outcome(entry string) (state, reason string) {
	_, state, _ = strings.Cut(entry, " state ")
	state, _, _ = strings.Cut(state, " ")
	_, reason, _ = strings.Cut(entry, d.reason)
	return state, reason
}

// awaitSlots waits until the target owns the slots or the nodes have given up.
func (w *worker) awaitSlots(l *lane, d *atomicCommands, asked *topology.Member, some topology.Slots) error {
	named := d.slots
	for pair := range slices.Chunk(bounds(some), 2) {
		named += pair[0] + "-" + pair[1] + " " // a single slot is a range too
	}
	wanted := w.now // the last time at which the operation was not being cancelled
	for pause := atomicPollEvery; ; pause = min(2*pause, maxRetryWait) {
		// The list comes first, then the owners: slots that arrive in between are not missed.
		replies, err := w.sendCommands(asked, d.list)
		if err != nil {
			return err
		}
		seen, err := w.look()
		if err != nil {
			return err
		}
		source, target := seen.Node(l.from.ID), seen.Node(l.to.ID)
		if target != nil && some.Without(target.Slots).Empty() {
			return nil
		}
		i := slices.IndexFunc(replies[0].List, func(entry string) bool { return strings.Contains(entry, named) })
		if i < 0 {
			return fmt.Errorf("%s no longer knows the migration of slots to %s", asked.Address, l.to.Address)
		}
		state, reason := d.outcome(replies[0].List[i])
		if w.op.State != journal.Cancelling {
			wanted = w.now
		}
		failed := state == "failed" || strings.HasPrefix(state, "cancel")
		replaced := source == nil || target == nil || !source.IsPrimary() || !target.IsPrimary() || target.Failed()
		overdue := w.now.Sub(wanted) > atomicCancelAfter
		if failed || replaced || overdue {
			l.byKey = failed && !replaced
			if d.retries || overdue {
				if _, err := w.ask(asked.ID, asked.Address, d.cancel); err != nil {
					return err
				}
			}
			return fmt.Errorf(
				"%s did not receive the slots from %s: %s %s", l.to.Address, l.from.Address, state, reason)
		}
		if err := w.wait(pause); err != nil {
			return err
		}
	}
}
