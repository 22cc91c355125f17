package work

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file opens slots, hands them over and closes them: everything that sends CLUSTER SETSLOT.

// freshFor is how long after the last look at the source the target may be told to take a slot. Only a controller that
// was stalled needs more than a millisecond.
const freshFor = 100 * time.Millisecond

// setSlots makes the step that sends CLUSTER SETSLOT for each slot. Valkey blocks in each until its replicas have it,
// and does not read on if the rest of a pipeline arrives meanwhile.
func setSlots(node *topology.Member, slots topology.Slots, words ...string) *Step {
	step := &Step{Commands: forEach(slots, append([]string{"CLUSTER", "SETSLOT", "*"}, words...)...)}
	if isValkey(node) && node.Stats.Replicas > 0 {
		step.Apart = 1
	}
	return step
}

func (w *worker) setSlots(node *topology.Member, slots topology.Slots, words ...string) error {
	_, err := w.send(node, setSlots(node, slots, words...))
	return err
}

// open sets the slots importing at the target before the source migrates them: the source redirects clients from then
// on.
func (w *worker) open(l *lane, slots topology.Slots) error {
	if w.defect == sourceOpenedFirst {
		if err := w.setSlots(l.from, slots, "MIGRATING", l.to.ID); err != nil {
			return err
		}
	}
	if err := w.setSlots(l.to, slots, "IMPORTING", l.from.ID); err != nil {
		return err
	}
	return w.setSlots(l.from, slots, "MIGRATING", l.to.ID)
}

// reopen mends what a failover or an interruption has left of open slots. A node that imports a slot ignores what
// others say about it, so after a failover of the source it has to be told the new owner: until then it counts the slot
// as failed, and serves none of its own either.
func (w *worker) reopen(seen *topology.Cluster, l *lane) error {
	if l.from == nil {
		return nil
	}
	open, misled := l.slots.And(l.open), topology.Slots{}
	for slot := range open.All() {
		if seen.Views[l.to.ID].Owner(slot) != l.from.ID && w.defect != stuckAfterSourceFailover {
			misled.Add(slot)
		}
	}
	if err := w.setSlots(l.to, misled, "NODE", l.from.ID); err != nil {
		return err
	}
	migrating := slotsIn(l.from.Migrating, l.to)
	if err := w.open(l, open.Without(migrating.And(slotsIn(l.to.Importing, l.from)))); err != nil {
		return err
	}
	for slot := range l.from.Migrating {
		migrating.Add(slot) // to the target's predecessor: clients got errors, but no wrong answers
	}
	return w.noteUnguarded(l.from, l.to, open.Without(migrating))
}

// setOwner gives emptied slots to the target. The other primaries would learn it from gossip too, but later.
func (w *worker) setOwner(l *lane, slots topology.Slots) error {
	if slots.Empty() {
		return w.save(l, saveEvery)
	}
	// A node that takes a slot raises its config epoch. If it were giving another one away at that moment, its claim to
	// that one would win, and the new owner would delete the keys.
	if err := w.alone(func(w *worker) error { return w.handOver(l, slots) }); err != nil {
		return err
	}
	l.others = slices.DeleteFunc(l.others,
		func(other *topology.Member) bool { return w.tellOwner(other, slots, l.to) != nil })
	moved := journal.Moved{Slots: slots, To: l.to.ID}
	if l.from != nil {
		moved.From = l.from.ID
	}
	if l.unsaved.Moved != nil {
		moved.Slots = moved.Slots.Or(l.unsaved.Moved.Slots)
	}
	l.unsaved.Moved = &moved
	return w.save(l, saveEvery)
}

// handOver tells the target first, because a slot that the source gives away before has no owner.
func (w *worker) handOver(l *lane, slots topology.Slots) error {
	if adopted := slots.And(l.claimed).Without(l.to.Slots); !adopted.Empty() {
		// Only a slot that is importing raises the epoch by itself.
		if _, err := w.sendCommands(l.to, []string{"CLUSTER", "BUMPEPOCH"}); err != nil {
			return err
		}
	}
	if l.from == nil {
		return w.claim(l, slots, nil)
	}
	source, err := w.checkEmptied(l, slots)
	if err != nil {
		return err
	}
	if w.defect == sourceToldFirst {
		if err := w.tellOwner(l.from, slots, l.to); err != nil {
			return err
		}
	}
	unclaimed := slots
	if yieldsToLateClaims(l.to) { // a second claim would hide that it has lost them meanwhile
		unclaimed = slots.Without(l.to.Slots)
	}
	if err := w.claim(l, unclaimed, source); err != nil {
		return err
	}
	l.taken = l.taken.Or(slots)
	return w.tellOwner(l.from, slots, l.to)
}

// checkEmptied returns the source as it is now, if it holds no key of the slots in any database, cannot have got
// one since, and will lose them to the target's epoch. Whichever of the two nodes loses a slot deletes its keys.
func (w *worker) checkEmptied(l *lane, slots topology.Slots) (*topology.Member, error) {
	ofTarget, err := w.view(l.to)
	if err != nil {
		return nil, err
	}
	_, used, err := w.countKeys(l.from, slots)
	if err != nil {
		return nil, err
	} else if !used.Empty() && w.defect != keysLeftBehind {
		return nil, fmt.Errorf("%s still has keys in slots %s", l.from.Address, used)
	}
	replies, err := w.sendCommands(l.from, []string{"CLUSTER", "NODES"}, []string{"INFO", "keyspace"})
	if err != nil {
		return nil, err
	}
	ofSource, err := topology.ParseView(replies[0].Text, l.from.Address)
	if err != nil {
		return nil, err
	}
	source, target := ofSource.Node(ofSource.Self), ofTarget.Node(ofTarget.Self)
	if source.ID != l.from.ID || target.ID != l.to.ID || !source.IsPrimary() || !target.IsPrimary() {
		return nil, fmt.Errorf("%s or %s is no longer the primary that it was", l.from.Address, l.to.Address)
	}
	owned := slots.Without(l.claimed)
	open := slotsIn(source.Migrating, l.to).And(slotsIn(target.Importing, l.from))
	if closed := owned.Without(open); !closed.Empty() {
		return nil, fmt.Errorf("slots %s are no longer open between %s and %s", closed, l.from.Address, l.to.Address)
	}
	knowsEpoch := slices.ContainsFunc(ofTarget.Nodes, func(n topology.Node) bool { return n.Epoch >= source.Epoch })
	if !owned.Empty() && (!knowsEpoch || source.Epoch == target.Epoch && source.Epoch > 0) {
		return nil, fmt.Errorf("%s and %s have yet to agree on their config epochs", l.from.Address, l.to.Address)
	}
	return &topology.Member{Node: *source, Answers: true, Stats: topology.ParseStats(replies[1].Text)}, nil
}

// view asks a single node for CLUSTER NODES.
func (w *worker) view(node *topology.Member) (*topology.View, error) {
	replies, err := w.sendCommands(node, []string{"CLUSTER", "NODES"})
	if err != nil {
		return nil, err
	}
	return topology.ParseView(replies[0].Text, node.Address)
}

// claim makes the target the owner of slots. SETSLOT NODE on an importing slot broadcasts to every node, and each
// receiver checks all slots and saves nodes.conf while its clients wait. So only the first slot, which raises the
// target's config epoch, and the last are claimed that way; the others are set STABLE first, which avoids the
// broadcast. All of it is one transaction, because a slot in between has no owner. Valkey refuses SETSLOT in a
// transaction, as it waits for replicas.
func (w *worker) claim(l *lane, slots topology.Slots, source *topology.Member) error {
	step := setSlots(l.to, slots, "NODE", l.to.ID)
	if source != nil {
		step.Source, step.Before = source, w.now.Add(freshFor)
	}
	if owner := step.Commands; len(owner) > 2 && !isValkey(l.to) {
		quiet := [][]string{{"MULTI"}, owner[0]}
		for _, own := range owner[1 : len(owner)-1] {
			quiet = append(quiet, []string{"CLUSTER", "SETSLOT", own[2], "STABLE"}, own)
		}
		quiet = append(quiet, owner[len(owner)-1], []string{"EXEC"})
		replies, err := w.askBy(l.to.ID, l.to.Address, &Step{Commands: quiet, Source: source, Before: step.Before})
		if err != nil {
			return err
		}
		done := replies[len(replies)-1]
		if len(done.List) == len(quiet)-2 && !slices.ContainsFunc(done.List, func(s string) bool { return s != "OK" }) {
			return nil
		}
		step.Before = w.now.Add(freshFor)
	}
	_, err := w.send(l.to, step)
	return err
}

// tellOwner tells a primary the owner of slots. If it has become a replica, as a primary does that lost its last slot,
// it learns the owner from its new primary.
func (w *worker) tellOwner(node *topology.Member, slots topology.Slots, owner *topology.Member) error {
	if err := w.awaitClaim(node, slots, owner); err != nil {
		return err
	}
	err := w.setSlots(node, slots, "NODE", owner.ID)
	if refused := (*refusal)(nil); errors.As(err, &refused) &&
		containsAny(refused.reply, "only with masters", "only with primaries") {
		return nil
	}
	return err
}

// closeSlots closes the open slots of which the target has no key, and returns those that stay open.
func (w *worker) closeSlots() (open topology.Slots, err error) {
	if len(w.op.Moves) == 0 {
		return open, nil
	}
	seen, err := w.look()
	if err != nil {
		return open, err
	}
	for _, move := range w.op.Moves {
		var ours topology.Slots
		for _, o := range seen.Open {
			if move.Slots.Has(o.Slot) && slices.Contains(move.Shard, o.To) && seen.Node(o.At).IsPrimary() {
				ours.Add(o.Slot)
			}
		}
		open = open.Or(ours)
		target := w.op.Target(seen, move)
		for _, source := range answering(seen) {
			if target != nil && source != target {
				// What cannot be closed stays open, whatever the reason.
				closed, _ := w.closeUnused(source, target, ours.And(source.Slots).Without(target.Slots))
				open = open.Without(closed)
			}
		}
	}
	return open, nil
}

// closeUnused closes the target first, so that no client gives it a key after it was counted. Redis from 8.4 on only
// counts keys while it imports their slot, so the last count there is sent together with STABLE.
func (w *worker) closeUnused(source, target *topology.Member, slots topology.Slots) (closed topology.Slots, err error) {
	if err := w.setSlots(target, slots.Without(slotsIn(target.Importing, source)), "IMPORTING", source.ID); err != nil {
		return closed, err
	}
	_, used, err := w.countKeys(target, slots)
	if err != nil {
		return closed, err
	}
	slots = slots.Without(used)
	step := &Step{Apart: 2}
	for _, count := range forEach(slots, "CLUSTER", "COUNTKEYSINSLOT") {
		step.Commands = append(step.Commands, count, []string{"CLUSTER", "SETSLOT", count[2], "STABLE"})
	}
	replies, err := w.send(target, step)
	if err == nil {
		_, used, err = w.countKeys(target, slots)
	}
	if err != nil {
		return closed, errors.Join(err, w.setSlots(target, slots, "IMPORTING", source.ID))
	}
	for i, slot := range slices.Collect(slots.All()) {
		if replies[2*i].Number > 0 {
			used.Add(slot)
		}
	}
	if err := w.setSlots(target, used, "IMPORTING", source.ID); err != nil {
		return closed, err
	}
	if err := w.setSlots(source, slots.Without(used), "STABLE"); err != nil {
		return closed, err
	}
	return slots.Without(used), nil
}

const (
	watchFor   = 2 * time.Second // between two looks at the whole cluster
	watchEvery = 10 * time.Millisecond
)

// watched is an error after which the controller has waited already.
type watched struct{ error }

// watchFailover watches the replicas of a source that does not answer, and has the one that takes over migrate the open
// slots at once: in Redis it does not know of them, and answers for keys that have moved as if they did not exist. It
// returns the error that holds the operation up, or nil after a failover.
func (w *worker) watchFailover(seen *topology.Cluster, cause error) error {
	var lanes []*lane // from each candidate
	for i := range seen.Nodes {
		source := &seen.Nodes[i]
		if source.Answers {
			continue
		}
		for _, target := range answering(seen) {
			slots := slotsIn(target.Importing, source).And(w.op.Slots())
			for _, replica := range seen.Replicas(source.ID) {
				if replica.Answers && !isValkey(replica) && !slots.Empty() {
					lanes = append(lanes, &lane{from: replica, to: target, slots: slots})
				}
			}
		}
	}
	if len(lanes) == 0 {
		return cause
	}
	for end := w.now.Add(watchFor); w.now.Before(end); {
		for _, l := range lanes {
			replies, err := w.sendCommands(l.from, []string{"INFO", "replication"})
			if err != nil {
				return cause
			} else if !strings.Contains(replies[0].Text, "role:master") {
				continue
			}
			if err := w.setSlots(l.from, l.slots, "MIGRATING", l.to.ID); err != nil {
				return err
			}
			return w.noteUnguarded(l.from, l.to, l.slots)
		}
		if err := w.wait(watchEvery); err != nil {
			return err
		}
	}
	return watched{cause}
}
