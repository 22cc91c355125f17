package cluster_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// TestOpenSlotsSurviveFailovers: replicas know the open slots of their primary, and both ends of a migration follow a
// failover at either end.
func TestOpenSlotsSurviveFailovers(t *testing.T) {
	options := cluster.DefaultOptions()
	options.ShardSlots = true
	simulateWith(t, options, 3, 1, func(s *simulation) {
		s.pass(1000)
		const moving = 7
		open := func(node int, change cluster.SlotChange, to int) {
			s.do(node, func(m *cluster.Machine, now clock.Instant) error {
				if change == cluster.SlotMigrates {
					return m.SetMigrating(now, moving, s.id(to))
				}
				return m.SetImporting(now, moving, s.id(to))
			})
			s.do(node+3, func(m *cluster.Machine, now clock.Instant) error {
				m.FollowSetSlot(now, moving, change, s.id(to))
				return nil
			})
		}
		open(0, cluster.SlotMigrates, 1)
		open(1, cluster.SlotImports, 0)
		s.do(4, failover(cluster.FailoverAgreed))
		s.within(5000, "the source sees the new target", func() bool {
			return s.machine(0).Migrating(moving) == s.seen(0, 4)
		})
		s.do(3, failover(cluster.FailoverAgreed))
		s.within(5000, "the target sees the new source", func() bool {
			return s.machine(4).Importing(moving) == s.seen(4, 3)
		})
		s.must(s.Settle())
		s.check(s.machine(3).Migrating(moving) != nil && s.machine(0).Migrating(moving) != nil,
			"the new source or its replica forgot the migration")

		// The source gives the slot away before the target was told to own it.
		s.do(3, func(m *cluster.Machine, now clock.Instant) error { return m.SetNode(now, moving, s.id(4)) })
		s.within(5000, "the target owns the slot", func() bool { return s.machine(4).Owns(moving) })
		s.must(s.Settle())
	})
}

// TestOpenSlotsInSnapshot: a new replica gets the open slots in the form in which a primary writes them.
func TestOpenSlotsInSnapshot(t *testing.T) {
	options := cluster.DefaultOptions()
	options.ShardSlots = true
	simulateWith(t, options, 3, 1, func(s *simulation) {
		s.do(0, func(m *cluster.Machine, now clock.Instant) error { return m.SetMigrating(now, 3, s.id(1)) })
		s.do(0, func(m *cluster.Machine, now clock.Instant) error { return m.SetImporting(now, 16000, s.id(2)) })
		text := s.machine(0).OpenSlots()
		s.do(3, func(m *cluster.Machine, now clock.Instant) error {
			m.FollowOpenSlots(now, text+"x<,99999>"+s.id(1)+",4>nobody")
			return nil
		})
		s.check(s.machine(3).OpenSlots() == text, "the replica has %q, want %q", s.machine(3).OpenSlots(), text)
	})
}

// TestReplicaFollowsLastSlot: a replica that learns by SETSLOT of the loss of its primary's last slot follows it.
func TestReplicaFollowsLastSlot(t *testing.T) {
	l := startConnected(t, ofReplica)
	options := l.m.Options()
	options.ShardSlots = true
	l.m.SetOptions(options, at(l.now))
	for s := range slot.Slot(8192) {
		if got := l.m.Myself().Primary.ID.String(); got != idA {
			t.Fatalf("before slot %d has moved, the primary is %s", s, got)
		}
		l.m.FollowSetSlot(at(l.now), s, cluster.SlotOwned, idB)
	}
	if got := l.m.Myself().Primary.ID.String(); got != idB {
		t.Errorf("the primary is %s", got)
	}
}
