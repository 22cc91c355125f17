package work_test

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// Failures that operators of other controllers have reported, and that real servers do not produce on demand.

// move starts moving slots 0 to 9 to a node.
func move(w *world, to *node) (id string) {
	slots, _ := topology.ParseSlots("0-9")
	return w.accept(journal.Spec{Kind: journal.Migrate,
		Moves: []journal.Move{{Slots: slots, To: to.id, Shard: w.redis.look().Shard(to.id)}}})
}

// TestTargetUnknownToSomeNodes: SETSLOT NODE refuses an unknown id, so no slot may be opened before all nodes know the
// target.
func TestTargetUnknownToSomeNodes(t *testing.T) {
	r := newRedis(3, 0)
	young, last := r.add(), r.nodes[2]
	last.forgotten[young.id] = true
	r.do(r.nodes[0], []string{"CLUSTER", "MEET", "127.0.0.1", strings.TrimPrefix(young.address, "127.0.0.1:")})
	r.gossip()
	w := newWorld(t, r, 1, 1)
	id := move(w, young)
	operation := func() *journal.Operation { return w.controllers[0].journal.Operations[id] }
	w.until("the controller says who does not know the target", time.Minute, func() bool {
		return strings.Contains(operation().LastError, last.address+" does not know "+young.address)
	})
	if open := r.look().Open; len(open) > 0 {
		t.Errorf("slots were opened: %v", open)
	}
	delete(last.forgotten, young.id)
	w.until("the operation ends", time.Minute, func() bool { return operation().State.Ended() })
	if op := operation(); op.State != journal.Completed || r.look().Owner[9] != young.id {
		t.Errorf("%s: %s", op.State, op.LastError)
	}
}

// TestFailoverWaitsForVoters: votes for a replica that has just restarted are lost until the primaries have reconnected
// to it. A takeover needs no votes.
func TestFailoverWaitsForVoters(t *testing.T) {
	for _, mode := range []string{"", "force", "takeover"} {
		r := newRedis(3, 1)
		replica := r.nodes[3]
		replica.unlinked = true
		w := newWorld(t, r, 1, 1)
		id := w.accept(journal.Spec{Kind: journal.Failover, Node: replica.id, Mode: mode})
		operation := func() *journal.Operation { return w.controllers[0].journal.Operations[id] }
		if mode != "takeover" {
			w.until("the controller says that votes are missing", time.Minute, func() bool {
				return strings.Contains(operation().LastError, "only 0 of 3 primaries reach it")
			})
			if replica.primary == "" {
				t.Errorf("mode %q: the replica was asked to take over", mode)
			}
			replica.unlinked = false
		}
		w.until("the operation ends", time.Minute, func() bool { return operation().State.Ended() })
		if op := operation(); op.State != journal.Completed || replica.primary != "" {
			t.Errorf("mode %q: %s: %s", mode, op.State, op.LastError)
		}
	}
}

// TestReplicaKeepsAnOpenSlot: a replica cannot close a slot, so one that is open there must not block anything.
func TestReplicaKeepsAnOpenSlot(t *testing.T) {
	r := newRedis(3, 1)
	r.nodes[3].migrating[5] = r.nodes[2].id
	target := r.nodes[1]
	slots, _ := topology.ParseSlots("0-9")
	if found := r.look().OpenElsewhere(slots, target.id); len(found) > 0 {
		t.Errorf("these are to be finished first: %v", found)
	}
	w := newWorld(t, r, 1, 1)
	id := move(w, target)
	w.until("the operation ends", time.Minute,
		func() bool { return w.controllers[0].journal.Operations[id].State.Ended() })
	if op := w.controllers[0].journal.Operations[id]; op.State != journal.Completed || r.look().Owner[5] != target.id {
		t.Errorf("%s: %s", op.State, op.LastError)
	}
	r.nodes[0].migrating[20] = r.nodes[2].id
	if found := r.look().OpenElsewhere(topology.SlotsOf(20), target.id); len(found) != 1 {
		t.Errorf("a primary has slot 20 open, and it is not found: %v", found)
	}
}

// TestAtomicMigration moves ranges and single slots in one request, and waits until all of them have arrived.
func TestAtomicMigration(t *testing.T) {
	r := newRedis(3, 0)
	r.whole = true
	w := newWorld(t, r, 1, 1)
	var claimed []string
	w.after = func(_ int, by *controller, step *work.Step) { claimed = append(claimed, describe(by, step)) }
	slots, _ := topology.ParseSlots("0-9,20,30-31")
	target := r.nodes[1]
	id := w.accept(journal.Spec{Kind: journal.Migrate,
		Moves: []journal.Move{{Slots: slots, To: target.id, Shard: []string{target.id}}}})
	operation := func() *journal.Operation { return w.controllers[0].journal.Operations[id] }
	w.until("the operation ends", time.Minute, func() bool { return operation().State.Ended() })
	if op := operation(); op.State != journal.Completed || r.look().Owner[20] != target.id {
		t.Errorf("%s: %s", op.State, op.LastError)
	}
	for _, event := range w.controllers[0].journal.Recent {
		if trouble := event.Entry.Trouble; trouble != nil {
			t.Errorf("it had trouble: %s", trouble.Error)
		}
	}
	steps := strings.Join(claimed, "\n")
	if strings.Contains(steps, "SETSLOT") || strings.Count(steps, "MIGRATESLOTS") != 1 {
		t.Errorf("the servers were not let do it:\n%s", steps)
	}
}
