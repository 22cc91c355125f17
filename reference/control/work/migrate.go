package work

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

func (w *worker) migrate() (done bool, err error) {
	seen, err := w.look()
	if err != nil {
		return false, err
	}
	return w.advanceSlots(seen)
}

// advanceSlots finds out where the slots are and advances each lane.
func (w *worker) advanceSlots(seen *topology.Cluster) (done bool, err error) {
	lanes, settled, err := w.lanes(seen)
	if err != nil {
		return false, w.watchFailover(seen, err)
	}
	w.trusting = false
	for _, lane := range lanes {
		if err := w.reopen(seen, lane); err != nil {
			return false, err
		}
	}
	for _, moved := range settled {
		if err := w.record(journal.Entry{Progress: &journal.Progress{Moved: &moved}}); err != nil {
			return false, err
		}
	}
	if err := w.noteLosses(seen, lanes); err != nil {
		return false, err
	}
	if len(lanes) == 0 {
		if err := agreed(seen, w.op.Done); err != nil {
			return false, err
		}
		return w.finished(seen)
	}
	if err := w.count(lanes); err != nil {
		return false, err
	}
	return false, w.runLanes(keepLastSlots(lanes))
}

// runLanes runs lanes side by side.
func (w *worker) runLanes(lanes []*lane) error {
	failures := make([]error, len(lanes))
	courses := make([]Course, len(lanes))
	for i, lane := range lanes {
		if w.op.KeysPerSecond > 0 {
			lane.rate = max(1, w.op.KeysPerSecond/len(lanes))
		}
		lane.byKey = w.byKey[lane.to.ID]
		courses[i] = course(w.op, w.defect, func(inner *worker) error {
			failures[i] = inner.move(lane)
			return nil
		})
	}
	if err := w.do(&Step{Lanes: courses}); err != nil {
		return err
	}
	for _, lane := range lanes {
		w.byKey[lane.to.ID] = w.byKey[lane.to.ID] || lane.byKey
		w.taken = w.taken.Or(lane.taken)
	}
	return errors.Join(failures...)
}

// finished reports whether all slots have arrived. If some have not, the operation was halted before it opened them, or
// they are held until a user completes them.
func (w *worker) finished(seen *topology.Cluster) (done bool, err error) {
	left := w.op.Slots().Without(w.op.Done)
	if !left.Empty() && w.halted() {
		return false, nil
	} else if !left.Empty() {
		return false, w.end(journal.End{State: journal.Holding})
	}
	for _, move := range w.op.Moves {
		if gone := move.Slots.Without(seen.SlotsOf(w.op.Target(seen, move).ID)); !gone.Empty() {
			if err := w.alarm("slots %s had moved to %s, but belong to another node now", gone,
				seen.Name(move.To)); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// lanes groups the slots that still have to move by source and target, and returns those that have arrived.
func (w *worker) lanes(seen *topology.Cluster) (lanes []*lane, settled []journal.Moved, err error) {
	primaries := answering(seen)
	for _, move := range w.op.Moves {
		target := w.op.Target(seen, move)
		if target == nil {
			return nil, nil, fmt.Errorf("the shard of %s has no primary that answers", seen.Name(move.To))
		}
		if err := known(seen, target, primaries); err != nil && !move.Slots.Without(w.op.Done).Empty() {
			return nil, nil, err
		}
		if err := w.noteLateClaims(move, target); err != nil {
			return nil, nil, err
		}
		var arrived topology.Slots
		for slot := range move.Slots.All() {
			if w.op.Done.Has(slot) && !orphaned(seen, slot, target, move.Shard) {
				continue
			}
			place, err := w.locate(seen, slot, target, move.Shard)
			if err != nil {
				return nil, nil, err
			}
			isHeld := w.op.Hold && w.op.Held.Has(slot) && !w.op.Released.Has(slot) && w.op.State != journal.Cancelling
			switch {
			case place.settled, place.open && w.trusting:
				arrived.Add(slot)
			case isHeld && place.whole:
				// It waits for a user to complete it.
			case w.halted() && !place.open && !place.given && !isHeld:
				// It was not opened, and stays where it is.
			default:
				lanes = place.join(lanes, slot, target, primaries)
			}
		}
		if !arrived.Empty() {
			settled = append(settled, journal.Moved{Slots: arrived, To: target.ID})
		}
	}
	return lanes, settled, nil
}

func answering(seen *topology.Cluster) []*topology.Member {
	return slices.DeleteFunc(seen.Primaries(), func(m *topology.Member) bool { return !m.Answers })
}

// known returns an error unless all primaries and the target know each other: SETSLOT refuses unknown ids.
func known(seen *topology.Cluster, target *topology.Member, primaries []*topology.Member) error {
	for _, primary := range primaries {
		if seen.Views[primary.ID].Node(target.ID) == nil {
			return fmt.Errorf("%s does not know %s yet", primary.Address, target.Address)
		}
		if seen.Views[target.ID].Node(primary.ID) == nil {
			return fmt.Errorf("%s does not know %s yet", target.Address, primary.Address)
		}
	}
	return nil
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
		var err error
		if lane.keys, err = w.countEach(lane.from, slots); err != nil {
			return err
		}
		for _, keys := range lane.keys {
			left += keys
		}
	}
	return w.record(journal.Entry{Progress: &journal.Progress{Left: &left, Origins: origins}})
}

// databases returns the databases in which a node has keys. CLUSTER COUNTKEYSINSLOT, GETKEYSINSLOT and MIGRATE only see
// the selected one, but a node that loses a slot deletes its keys in all.
func (w *worker) databases(node *topology.Member) ([]int, error) {
	step := &Step{Commands: [][]string{{"INFO", "keyspace"}}}
	replies, err := w.send(node, step)
	if err != nil {
		return nil, err
	}
	w.roundTrip = (3*cmp.Or(w.roundTrip, step.Took) + step.Took) / 4
	numbers := topology.Databases(replies[0].Text)
	if !slices.Contains(numbers, 0) {
		numbers = slices.Insert(numbers, 0, 0) // also on servers whose INFO lists none
	}
	return numbers, nil
}

// countKeys returns how many keys of these slots a node has in all databases, and the slots with some.
func (w *worker) countKeys(node *topology.Member, slots topology.Slots) (keys int64, used topology.Slots, err error) {
	each, err := w.countEach(node, slots)
	for slot, count := range each {
		keys += count
		used.Add(slot)
	}
	return keys, used, err
}

// countEach returns how many keys a node has in all databases, for those of the slots that have some.
func (w *worker) countEach(node *topology.Member, slots topology.Slots) (map[int]int64, error) {
	if slots.Empty() {
		return nil, nil
	}
	databases, err := w.databases(node)
	if err != nil {
		return nil, err
	}
	each := map[int]int64{}
	for _, database := range databases {
		replies, err := w.send(node, &Step{Database: database, Commands: forEach(slots, "CLUSTER", "COUNTKEYSINSLOT")})
		if err != nil {
			return nil, err
		}
		for i, slot := range slices.Collect(slots.All()) {
			if replies[i].Number > 0 {
				each[slot] += replies[i].Number
			}
		}
	}
	return each, nil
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

// first returns up to count of the slots.
func first(slots topology.Slots, count int) (some topology.Slots) {
	for slot := range slots.All() {
		if count--; count < 0 {
			break
		}
		some.Add(slot)
	}
	return some
}

// slotsIn returns the slots of a node's Migrating or Importing that are open towards another node.
func slotsIn(open map[int]string, other *topology.Member) (slots topology.Slots) {
	for slot, id := range open {
		if id == other.ID {
			slots.Add(slot)
		}
	}
	return slots
}

func isValkey(node *topology.Member) bool { return strings.HasPrefix(node.Stats.Version, "valkey") }

func splitAddress(address string) (host, port string) {
	colon := strings.LastIndexByte(address, ':')
	return strings.Trim(address[:colon], "[]"), address[colon+1:]
}
