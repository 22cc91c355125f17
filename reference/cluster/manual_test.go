package cluster_test

import (
	"fmt"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
)

func failover(mode cluster.FailoverMode) func(*cluster.Machine, clock.Instant) error {
	return func(m *cluster.Machine, now clock.Instant) error { return m.Failover(now, mode) }
}

// TestManualFailover: the primary pauses writes, the replica catches up and takes over without losing any.
func TestManualFailover(t *testing.T) {
	simulate(t, 3, 2, func(s *simulation) {
		s.pass(3000)
		s.Nodes[3].Lagging = true
		s.pass(500)
		asked := s.Now()
		s.do(3, failover(cluster.FailoverAgreed))
		s.within(500, "the pause", func() bool { return s.machine(0).Paused() })
		held := s.Nodes[0].Offset
		s.pass(1000)
		s.check(s.self(3).IsReplica(), "it took over before it had everything")
		s.check(s.Nodes[0].Offset == held, "writes went on during the pause")
		s.Nodes[3].Lagging = false
		s.within(500, "the takeover", func() bool { return s.self(3).IsPrimary() })
		elections := s.Noted(cluster.ElectionScheduled)
		want := fmt.Sprintf("0 milliseconds (rank #0, primary rank #0, offset %d)", held)
		s.check(len(elections) == 1 && elections[0].Note.Detail == want, "elections: %v, want one %s", elections, want)
		s.must(s.Settle())
		s.check(s.self(0).IsReplica() && s.self(0).Primary.ID == s.self(3).ID, "the old primary is %v", s.self(0).Flags)
		s.check(s.self(6).Primary.ID == s.self(3).ID, "the other replica does not follow")
		s.check(!s.machine(0).Paused(), "the old primary still holds writes")
		s.check(s.noted(cluster.PeerFailed, 1, asked) == 0, "a failure was needed")
		offset := s.Nodes[3].Offset
		s.pass(1000)
		s.check(s.Nodes[3].Offset > offset, "the new primary does not write")

		// Fail back at once: a finished election must not delay the next one.
		s.do(0, failover(cluster.FailoverAgreed))
		s.within(1000, "the way back", func() bool { return s.self(0).IsPrimary() })
		s.must(s.Settle())
	})
}

// TestManualFailoverTimesOut: the replica never catches up. After 5 s both give up, and writes are resumed.
func TestManualFailoverTimesOut(t *testing.T) {
	simulate(t, 3, 1, func(s *simulation) {
		s.pass(3000)
		s.Nodes[3].Lagging = true
		s.pass(500)
		s.do(3, failover(cluster.FailoverAgreed))
		s.pass(4500)
		s.check(s.machine(0).Paused(), "the pause ended early")
		s.pass(1000)
		s.check(!s.machine(0).Paused(), "the pause did not end")
		offset := s.Nodes[0].Offset
		s.pass(500)
		s.check(s.Nodes[0].Offset > offset, "writes did not go on")
		s.check(s.self(3).IsReplica() && s.noted(cluster.ManualTimedOut, 3, 0) == 1, "the replica did not give up")
	})
}

// TestForcedFailover: FORCE works with votes, without the primary, before anyone has noticed that it is dead.
func TestForcedFailover(t *testing.T) {
	simulate(t, 3, 1, func(s *simulation) {
		s.pass(2000)
		s.Nodes[0].PowerOff()
		s.pass(200)
		s.do(3, failover(cluster.FailoverForce))
		s.within(300, "the takeover", func() bool { return s.self(3).IsPrimary() })
		s.Nodes[0].Start()
		s.must(s.Settle())
		s.check(s.self(0).IsReplica(), "the old primary is %v", s.self(0).Flags)
	})
}

// TestSecondRequestKeepsTheVotes: an operator and a script request a failover of the same replica, at any distance.
func TestSecondRequestKeepsTheVotes(t *testing.T) {
	for _, second := range []cluster.FailoverMode{cluster.FailoverAgreed, cluster.FailoverForce} {
		for apart := clock.Millis(0); apart <= 10; apart++ {
			simulate(t, 3, 1, func(s *simulation) {
				s.pass(2000)
				s.do(3, failover(cluster.FailoverAgreed))
				s.pass(apart)
				if s.self(3).IsReplica() {
					s.do(3, failover(second))
				}
				s.within(500, "the takeover", func() bool { return s.self(3).IsPrimary() })
				s.must(s.Settle())
			})
		}
	}
}

// TestRequestAfterLostVotes: those who have voted cannot do so again in the same epoch, so a new election begins.
func TestRequestAfterLostVotes(t *testing.T) {
	simulate(t, 3, 1, func(s *simulation) {
		s.pass(2000)
		s.Partition(s.pick(0, 3))
		s.do(3, failover(cluster.FailoverForce))
		s.pass(1200)
		lost := s.machine(3).CurrentEpoch()
		s.do(3, failover(cluster.FailoverForce))
		s.pass(100)
		s.check(s.machine(3).CurrentEpoch() == lost+1, "epoch %d follows %d", s.machine(3).CurrentEpoch(), lost)
		s.Heal()
	})
}

// TestForcedFailoverNeedsVotes: FORCE fails in a minority.
func TestForcedFailoverNeedsVotes(t *testing.T) {
	simulate(t, 3, 1, func(s *simulation) {
		s.pass(2000)
		s.Partition(s.pick(0, 3))
		s.do(3, failover(cluster.FailoverForce))
		s.pass(10_000)
		s.check(s.self(3).IsReplica(), "it took over with one vote of three")
		s.Heal()
		s.must(s.Settle())
	})
}

// TestTakeover: TAKEOVER works with no other node reachable. The others accept the higher epoch later.
func TestTakeover(t *testing.T) {
	simulate(t, 3, 1, func(s *simulation) {
		s.pass(2000)
		epoch := s.machine(3).CurrentEpoch()
		s.Partition(s.Nodes[:3])
		s.do(3, failover(cluster.FailoverTakeover))
		s.check(s.self(3).IsPrimary() && s.self(3).ConfigEpoch == epoch+1, "it is %v with epoch %d", s.self(3).Flags,
			s.self(3).ConfigEpoch)
		s.check(s.noted(cluster.ElectionStarted, 3, 0) == 0, "it held an election")
		s.Heal()
		s.must(s.Settle())
		s.check(s.self(0).IsReplica() && s.self(0).Primary.ID == s.self(3).ID, "the old primary is %v", s.self(0).Flags)
	})
}

// TestFailoverRefusals checks the error replies.
func TestFailoverRefusals(t *testing.T) {
	options := cluster.DefaultOptions()
	options.ElectionDelay = 500
	simulateWith(t, options, 3, 1, func(s *simulation) {
		s.refused(0, "You should send CLUSTER FAILOVER to a replica", failover(cluster.FailoverTakeover))
		s.Nodes[0].Kill()
		s.pass(100)
		s.refused(3, "Master is down or failed, please use CLUSTER FAILOVER FORCE",
			func(m *cluster.Machine, now clock.Instant) error {
				for _, l := range m.Links() { // between two attempts to connect
					if l.Peer == m.Myself().Primary {
						m.Closed(now, l.Link)
					}
				}
				return m.Failover(now, cluster.FailoverAgreed)
			})
		s.within(3*timeout, "FAIL", func() bool { return s.self(3).Primary != nil && s.self(3).Primary.Failed() })
		s.refused(3, "Master is down or failed, please use CLUSTER FAILOVER FORCE", failover(cluster.FailoverAgreed))
	})
}
