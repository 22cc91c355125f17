package work

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

const (
	slotsAtOnce  = 128                   // slots that a pair of nodes has open at the same time
	giveUpAfter  = 2 * time.Minute       // without any success, before the operation fails
	minRetryWait = 50 * time.Millisecond // between two tries
	// a new primary must soon be told which slots are open, or clients miss keys that have moved
	maxRetryWait     = 500 * time.Millisecond
	minRest          = 10 * time.Millisecond // shorter sleeps take longer than asked for
	restPercent      = 15                    // of the time spent in MIGRATE, left to the clients of both nodes
	saveEvery        = time.Second / 2       // how often progress is recorded; the nodes may share the journal's disk
	checkHeldEvery   = time.Second           // between two looks at held slots
	migrateTimeout   = 2 * time.Second       // the source blocks for as long while it waits for the target
	singleKeyTimeout = 15 * time.Second      // for a key that keeps failing, which may be huge
	restAfterTimeout = 3 * time.Second       // for the source's clients
	fewestKeysAtOnce = 10
	firstKeysAtOnce  = 64
	mostKeysAtOnce   = 1024
	maxBatchSlots    = 16                     // slots of one batch
	slowBatch        = 200 * time.Microsecond // a batch that takes longer gets fewer slots the next time
	fastMigrate      = 300 * time.Microsecond // a MIGRATE that takes less gets more keys the next time
	slowMigrate      = 800 * time.Microsecond // one that takes more gets fewer: both nodes block meanwhile
	hugeMigrate      = 100 * time.Millisecond // one that takes this long gets a single key
)

// untilDone retries until nothing is left to do, the user asks for something else, or only the user can help.
func (w *worker) untilDone(try func() (done bool, err error)) error {
	failedKeys, migrated := 0, int64(-1) // tries since a stuck key and no other one moved, and the key count then
	for pause := minRetryWait; ; {
		done, err := try()
		switch {
		case w.stopped:
			return errStopped
		case err == nil && done:
			return w.end(journal.End{State: journal.Completed})
		case err == nil && w.op.State == journal.Cancelling:
			return w.end(journal.End{State: journal.Cancelled})
		case err == nil && w.op.State == journal.Holding:
			if err := w.wait(checkHeldEvery); err != nil { // a restart or failover loses open slots
				return err
			}
			continue
		case err == nil && w.halted():
			return nil
		case err == nil:
			pause = minRetryWait
			continue
		}
		advice, hopeless := advise(err)
		if errors.As(err, new(*stuckKey)) {
			if failedKeys++; migrated != w.op.KeysMigrated {
				failedKeys, migrated = 1, w.op.KeysMigrated
			}
			hopeless = hopeless || failedKeys >= keyTries
		}
		if hopeless || w.op.Since != nil && w.now.Sub(*w.op.Since) > giveUpAfter {
			return w.end(journal.End{State: journal.Failed, Error: err.Error(), Advice: advice})
		}
		if err.Error() != w.op.LastError {
			if err := w.record(journal.Entry{Trouble: &journal.Trouble{Error: err.Error()}}); err != nil {
				return err
			}
		}
		rest := pause
		if refused := (*refusal)(nil); errors.As(err, &refused) && refused.timedOut {
			rest = restAfterTimeout
		}
		if err := w.wait(rest); err != nil {
			return err
		}
		pause = min(2*pause, maxRetryWait)
	}
}

func (w *worker) end(end journal.End) error { return w.record(journal.Entry{End: &end}) }

// lane is the slots that move between one pair of nodes.
type lane struct {
	from, to   *topology.Member // from is nil if the target owns the slots and only others have to be told
	others     []*topology.Member
	slots      topology.Slots // still owned by the source
	claimed    topology.Slots // owned by the target, but not yet known to all
	rate       int            // keys per second that the user allows; 0: no limit
	batchSlots int            // slots of the next batch
	due        time.Time      // when the keys moved so far were due at that rate
	rest       time.Duration  // time still owed to the clients of both nodes

	unsaved journal.Progress // not yet in the journal
	saved   time.Time

	stuck      topology.Slots // slots with a key that the target refuses
	failure    error          // the last such key and its error
	failedKeys int            // consecutive keys that failed
	timedOut   bool           // the last MIGRATE that failed had timed out
}

// migrate looks where the slots are and advances each lane.
func (w *worker) migrate() (done bool, err error) {
	seen, err := w.look()
	if err != nil {
		return false, err
	}
	lanes, settled, err := w.lanes(seen)
	if err != nil {
		return false, err
	}
	w.trusting = false
	for _, moved := range settled {
		if err := w.record(journal.Entry{Progress: &journal.Progress{Moved: &moved}}); err != nil {
			return false, err
		}
	}
	if len(lanes) == 0 {
		if err := agreed(seen, w.op.Done); err != nil {
			return false, err
		}
		return w.finished()
	}
	if err := w.count(lanes); err != nil {
		return false, err
	}
	failures := make([]error, len(lanes))
	courses := make([]Course, len(lanes))
	for i, lane := range lanes {
		if w.op.KeysPerSecond > 0 {
			lane.rate = max(1, w.op.KeysPerSecond/len(lanes))
		}
		courses[i] = course(w.op, w.defect, func(inner *worker) error {
			failures[i] = inner.move(lane)
			return nil
		})
	}
	if err := w.do(&Step{Lanes: courses}); err != nil {
		return false, err
	}
	return false, errors.Join(failures...)
}

// finished reports whether all slots have arrived. If some have not, the operation was halted before it opened them, or
// they are held until a user completes them.
func (w *worker) finished() (done bool, err error) {
	left := w.op.Slots().Without(w.op.Done)
	if left.Empty() || w.halted() {
		return left.Empty(), nil
	}
	return false, w.end(journal.End{State: journal.Holding})
}

// lanes groups the slots that still have to move by source and target, and returns those that have arrived.
func (w *worker) lanes(seen *topology.Cluster) (lanes []*lane, settled []journal.Moved, err error) {
	primaries := answering(seen)
	for _, move := range w.op.Moves {
		target := seen.Acting(move.Shard)
		if target == nil {
			return nil, nil, fmt.Errorf("the shard of %s has no primary that answers", seen.Name(move.To))
		}
		if err := known(seen, target, primaries); err != nil {
			return nil, nil, err
		}
		arrived := map[string]topology.Slots{}
		for slot := range move.Slots.All() {
			if w.op.Done.Has(slot) {
				if orphaned(seen, slot, target, move.Shard) {
					lanes = place{owned: true}.join(lanes, seen, slot, target, primaries)
				}
				continue
			}
			place, err := locate(seen, slot, target, move.Shard)
			if err != nil {
				return nil, nil, err
			}
			isHeld := w.op.Hold && w.op.Held.Has(slot) && !w.op.Released.Has(slot) && w.op.State != journal.Cancelling
			switch {
			case place.settled, place.open && w.trusting:
				slots := arrived[place.from]
				slots.Add(slot)
				arrived[place.from] = slots
			case isHeld && place.whole:
				// It waits for a user to complete it.
			case w.halted() && !place.open && !isHeld:
				// It was not opened, and stays where it is.
			default:
				lanes = place.join(lanes, seen, slot, target, primaries)
			}
		}
		for from, slots := range arrived {
			settled = append(settled, journal.Moved{Slots: slots, From: from, To: target.ID})
		}
	}
	slices.SortFunc(settled, func(a, b journal.Moved) int { return strings.Compare(a.From+a.To, b.From+b.To) })
	return lanes, settled, nil
}

// orphaned reports whether a slot that had arrived has lost its owner: the target died before its replica, which has
// the keys, learned of the slot.
func orphaned(seen *topology.Cluster, slot int, target *topology.Member, shard []string) bool {
	owner := seen.Owner[slot]
	return owner == "" || owner != target.ID && slices.Contains(shard, owner)
}

func answering(seen *topology.Cluster) []*topology.Member {
	return slices.DeleteFunc(seen.Primaries(), func(m *topology.Member) bool { return !m.Answers })
}

// known returns an error unless all primaries know the target: SETSLOT NODE refuses unknown ids.
func known(seen *topology.Cluster, target *topology.Member, primaries []*topology.Member) error {
	for _, primary := range primaries {
		if seen.Views[primary.ID].Node(target.ID) == nil {
			return fmt.Errorf("%s does not know %s yet", primary.Address, target.Address)
		}
	}
	return nil
}

// place says where a slot is.
type place struct {
	from    string // its owner, or its last known one
	owned   bool   // the target owns it
	open    bool   // it is migrating or importing somewhere
	whole   bool   // it is open on both nodes
	settled bool   // the target owns it and all primaries agree
}

// locate finds out where a slot is. A slot that is open towards another shard is an error.
func locate(seen *topology.Cluster, slot int, target *topology.Member, shard []string) (place, error) {
	p := place{owned: target.Slots.Has(slot), settled: true}
	_, expected := target.Importing[slot]
	for i := range seen.Nodes {
		node := &seen.Nodes[i]
		if !node.Answers || !node.IsPrimary() {
			continue
		}
		to, leaves := node.Migrating[slot]
		if leaves && !slices.Contains(shard, to) {
			return p, fmt.Errorf("slot %d is migrating from %s to %s, but not by this operation: finish that first",
				slot, node.Address, seen.Name(to))
		}
		_, comes := node.Importing[slot]
		if comes && node.ID != target.ID && !slices.Contains(shard, node.ID) {
			return p, fmt.Errorf("%s is importing slot %d, but not by this operation: finish that first",
				node.Address, slot)
		}
		p.open, p.whole = p.open || leaves || comes, p.whole || leaves && expected
		if node.ID != target.ID && (leaves || node.Slots.Has(slot)) {
			p.from = node.ID
		}
		if owner := seen.Views[node.ID].Owner(slot); owner != target.ID {
			p.settled = false
		}
	}
	p.settled = p.settled && p.owned && !p.open
	if !p.owned && p.from == "" {
		owner := seen.Owner[slot]
		if slices.Contains(shard, owner) {
			p.owned, p.settled = true, false
			return p, nil
		}
		if owner != "" {
			return p, fmt.Errorf("%s, which owns slot %d, does not answer", seen.Name(owner), slot)
		}
		return p, fmt.Errorf("slot %d has no owner: assign it with POST /cluster/slots/assign", slot)
	}
	return p, nil
}

// join adds a slot to the lane between its two nodes.
func (p place) join(
	lanes []*lane, seen *topology.Cluster, slot int, target *topology.Member, primaries []*topology.Member,
) []*lane {
	from := seen.Node(p.from)
	i := slices.IndexFunc(lanes, func(l *lane) bool { return l.from == from && l.to == target })
	if i < 0 {
		i = len(lanes)
		others := slices.DeleteFunc(slices.Clone(primaries),
			func(m *topology.Member) bool { return m == target || m == from })
		lanes = append(lanes, &lane{from: from, to: target, others: others})
	}
	if p.owned {
		lanes[i].claimed.Add(slot)
	} else {
		lanes[i].slots.Add(slot)
	}
	return lanes
}

// count counts the keys still to be moved, and records the owners of the slots: after the move no node knows them.
func (w *worker) count(lanes []*lane) error {
	var left int64
	var origins []journal.Moved
	for _, lane := range lanes {
		if lane.from == nil {
			continue
		}
		slots := lane.slots.Or(lane.claimed)
		if unknown := slots.Without(w.op.Known()); !unknown.Empty() {
			origins = append(origins, journal.Moved{Slots: unknown, From: lane.from.ID, To: lane.to.ID})
		}
		replies, err := w.sendCommands(lane.from, forEach(slots, "CLUSTER", "COUNTKEYSINSLOT")...)
		if err != nil {
			return err
		}
		for _, reply := range replies {
			left += reply.Number
		}
	}
	return w.record(journal.Entry{Progress: &journal.Progress{Left: &left, Origins: origins}})
}

// forEach makes one command per slot. The slot replaces "*", or goes to the end.
func forEach(slots topology.Slots, words ...string) [][]string {
	before, after := words, []string(nil)
	if i := slices.Index(words, "*"); i >= 0 {
		before, after = words[:i], words[i+1:]
	}
	var commands [][]string
	for slot := range slots.All() {
		command := append(slices.Clone(before), strconv.Itoa(slot))
		commands = append(commands, append(command, after...))
	}
	return commands
}
