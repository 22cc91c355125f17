package work

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	atomicSlotsMax  = 1024                  // slots of one request
	atomicPollEvery = 20 * time.Millisecond // between two looks at the migration; doubles each time
)

// atomicCommands are a server family's commands for atomic slot migration. Both nodes must support them.
type atomicCommands struct {
	list     []string // lists migrations; an error reply means that the commands are not supported
	atTarget bool     // the target starts and cancels migrations, not the source
	begin    func(ranges []string, target string) []string
	cancel   []string // stops the server from retrying a failed migration; nil: it does not retry
	slots    string   // what precedes the slots in the list
	after    string   // what follows the state in the list
}

// atomicFamilies are Valkey from 9.0 and Redis from 8.4. Both drop finished migrations from the list after a while, so
// slot ownership decides.
var atomicFamilies = []atomicCommands{
	{
		list: []string{"CLUSTER", "GETSLOTMIGRATIONS"}, slots: "slot_ranges ", after: " message ",
		begin: func(ranges []string, target string) []string {
			return append(append([]string{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, ranges...), "NODE", target)
		},
	},
	{
		list: []string{"CLUSTER", "MIGRATION", "STATUS", "ALL"}, slots: "slots ", after: " last_error ",
		atTarget: true, cancel: []string{"CLUSTER", "MIGRATION", "CANCEL", "ALL"},
		begin: func(ranges []string, _ string) []string {
			return append([]string{"CLUSTER", "MIGRATION", "IMPORT"}, ranges...)
		},
	},
}

// move migrates the slots of a lane, atomically if both nodes support it.
func (w *worker) move(l *lane) error {
	d, err := w.atomicSupport(l)
	if err != nil {
		return err
	}
	if d != nil {
		if refused, err := w.moveAtomically(l, d); !refused {
			return err
		}
	}
	return w.moveByKey(l)
}

// atomicSupport returns the commands that both nodes of a lane support, or nil. Slots that are held, throttled or open
// already are migrated key by key. So is everything of a controller with a defect, because the defects are in that
// code.
func (w *worker) atomicSupport(l *lane) (*atomicCommands, error) {
	if w.op.Hold || w.op.KeysPerSecond > 0 || w.halted() || l.from == nil || !l.claimed.Empty() || l.isOpen() ||
		w.defect != "" {
		return nil, nil
	}
	supported := make([]bool, len(atomicFamilies))
	for i := range supported {
		supported[i] = true
	}
	for _, node := range []*topology.Member{l.from, l.to} {
		var questions [][]string
		for _, d := range atomicFamilies {
			questions = append(questions, d.list)
		}
		replies, err := w.ask(node.ID, node.Address, questions...)
		if err != nil {
			return nil, err
		}
		for i, reply := range replies {
			supported[i] = supported[i] && reply.Err == ""
		}
	}
	if i := slices.Index(supported, true); i >= 0 {
		return &atomicFamilies[i], nil
	}
	return nil, nil
}

// isOpen reports whether either node has open slots: servers refuse atomic migration until those are closed.
func (l *lane) isOpen() bool {
	return len(l.from.Migrating)+len(l.from.Importing)+len(l.to.Migrating)+len(l.to.Importing) > 0
}

// moveAtomically has the nodes migrate slots by themselves. If they refuse to start, the remaining slots are migrated
// key by key.
func (w *worker) moveAtomically(l *lane, d *atomicCommands) (refused bool, err error) {
	asked := l.from
	if d.atTarget {
		asked = l.to
	}
	for !l.slots.Empty() && !w.halted() {
		var some topology.Slots
		for slot := range l.slots.All() {
			if some.Count() < atomicSlotsMax {
				some.Add(slot)
			}
		}
		counts, err := w.sendCommands(l.from, forEach(some, "CLUSTER", "COUNTKEYSINSLOT")...)
		if err != nil {
			return false, err
		}
		progress := &journal.Progress{Moved: &journal.Moved{Slots: some, From: l.from.ID, To: l.to.ID}}
		for _, count := range counts {
			progress.Keys += count.Number
		}
		began := w.now
		replies, err := w.ask(asked.ID, asked.Address, d.begin(bounds(some), l.to.ID))
		switch {
		case err != nil:
			return false, err
		case strings.Contains(replies[0].Err, "in progress"): // Redis migrates the slots of one request at a time
			return false, fmt.Errorf("%s is still migrating other slots: %s", asked.Address, replies[0].Err)
		case replies[0].Err != "":
			return true, nil
		}
		if err := w.awaitSlots(l, d, asked, some); err != nil {
			return false, err
		}
		progress.Busy = w.now.Sub(began)
		if err := w.record(journal.Entry{Progress: progress}); err != nil {
			return false, err
		}
		l.slots = l.slots.Without(some)
	}
	return false, nil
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

// awaitSlots waits until the target owns the slots or the nodes have given up.
func (w *worker) awaitSlots(l *lane, d *atomicCommands, asked *topology.Member, some topology.Slots) error {
	named := d.slots
	for pair := range slices.Chunk(bounds(some), 2) {
		named += pair[0] + "-" + pair[1] + " " // a single slot is a range too
	}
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
		if target := seen.Node(l.to.ID); target != nil && some.Without(target.Slots).Empty() {
			return nil
		}
		i := slices.IndexFunc(replies[0].List, func(entry string) bool { return strings.Contains(entry, named) })
		if i < 0 {
			return fmt.Errorf("%s no longer knows the migration of slots to %s", asked.Address, l.to.Address)
		}
		state, reason, _ := strings.Cut(replies[0].List[i], d.after)
		state = state[strings.LastIndexByte(state, ' ')+1:]
		if state == "failed" || strings.HasPrefix(state, "cancel") {
			if d.cancel != nil {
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
