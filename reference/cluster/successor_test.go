package cluster_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
)

// TestSuccessorFromReplacedPrimary: nodes that do not hear a new primary learn of its slots from the old one, and the
// cluster is never down.
func TestSuccessorFromReplacedPrimary(t *testing.T) {
	simulate(t, 3, 2, func(s *simulation) {
		s.pass(1000)
		for _, node := range []int{1, 2, 6} {
			s.Cut(s.Nodes[3], s.Nodes[node])
		}
		at := s.Now()
		s.do(3, failover(cluster.FailoverTakeover))
		s.within(1500, "node 1 sees the new owner", func() bool { return s.machine(1).Owner(0) == s.seen(1, 3) })
		s.check(s.seen(1, 3).IsPrimary() && s.seen(1, 0).IsReplica(), "node 1 sees %v and %v", s.seen(1, 3).Flags,
			s.seen(1, 0).Flags)
		s.within(1500, "its other replica follows it", func() bool { return s.self(6).Primary == s.seen(6, 3) })
		s.check(s.noted(cluster.StateChanged, 1, at) == 0, "the cluster was down")
		s.Heal()
		s.must(s.Settle())
	})
}

// TestReplicaWithOldEpoch: a replica that missed its primary's last epoch learns it from the nodes that refuse to vote
// for it, and then replaces the primary.
func TestReplicaWithOldEpoch(t *testing.T) {
	options := cluster.DefaultOptions()
	options.ReplicaValidityFactor = 0
	simulateWith(t, options, 3, 1, func(s *simulation) {
		s.pass(1000)
		s.machine(3).Ignore(-2)
		s.machine(3).Interference().HangUpOnDrop = true
		s.do(0, func(m *cluster.Machine, _ clock.Instant) error { m.BumpEpoch(); return nil })
		s.pass(1500)
		s.check(s.seen(1, 0).ConfigEpoch > s.seen(3, 0).ConfigEpoch, "the replica knows the epoch")
		s.Nodes[0].Kill()
		s.machine(3).Ignore(-1)
		s.within(12*timeout, "the replica takes over", func() bool { return s.self(3).IsPrimary() })
		s.check(s.noted(cluster.VoteRefused, 1, 0) > 0, "node 1 never refused")
	})
}

// TestVotesAnytime: with this option a voter votes again for a replica of the same primary at once.
func TestVotesAnytime(t *testing.T) {
	for _, anytime := range []bool{false, true} {
		options := cluster.DefaultOptions()
		options.VotesAnytime = anytime
		simulateWith(t, options, 3, 2, func(s *simulation) {
			s.pass(1000)
			s.hand(1, 6, s.requestAfterFailure(6))
			notes := s.hand(1, 3, s.requestAfterFailure(3))
			s.check(len(notes) == 1 && (notes[0].Kind == cluster.VoteGranted) == anytime, "noted %v", notes)
		})
	}
}

// TestVotesAgainForTheSameReplica: a replica starts a new election when its first one was overtaken.
func TestVotesAgainForTheSameReplica(t *testing.T) {
	simulate(t, 3, 2, func(s *simulation) {
		s.pass(1000)
		s.hand(1, 3, s.requestAfterFailure(3))
		notes := s.hand(1, 3, s.requestAfterFailure(3))
		s.check(len(notes) == 1 && notes[0].Kind == cluster.VoteGranted, "noted %v", notes)
	})
}

// TestLostIsFailed: a reset primary is replaced by its replica.
func TestLostIsFailed(t *testing.T) {
	simulateWith(t, cluster.DefaultOptions(), 3, 1, func(s *simulation) {
		s.pass(1000)
		old := s.self(0).ID
		s.do(0, func(m *cluster.Machine, now clock.Instant) error { return m.Reset(now, true) })
		s.within(2*timeout, "FAIL", func() bool { return s.machine(1).Peer(old).Failed() })
		s.within(4*timeout, "the replica takes over", func() bool { return s.self(3).IsPrimary() })
	})
}

// TestGossipPercent: pings tell of this part of the nodes.
func TestGossipPercent(t *testing.T) {
	options := cluster.DefaultOptions()
	options.GossipPercent = 60
	simulateWith(t, options, 10, 0, func(s *simulation) {
		s.pass(1000)
		most := 0
		for range 50 {
			link, ping := s.link(0, 1, true), s.frameFrom(1, bus.TypePing)
			s.do(0, func(m *cluster.Machine, now clock.Instant) error {
				m.Receive(now, link, ping, bus.HeaderBytes)
				for _, e := range m.Effects() {
					if send, ok := e.(cluster.Send); ok && send.Frame.Type == bus.TypePong {
						most = max(most, len(send.Frame.Gossip))
					}
				}
				return nil
			})
		}
		s.check(most == 6, "a pong tells of %d nodes, want 6", most)
	})
}

// TestNewReplicaTellsAll: a replaced primary does not wait for the next pings.
func TestNewReplicaTellsAll(t *testing.T) {
	options := cluster.DefaultOptions()
	options.PingInterval = 300_000
	simulateWith(t, options, 3, 1, func(s *simulation) {
		s.pass(1000)
		for _, n := range s.Nodes {
			n.Machine.Interference().NoRandomPings = true
		}
		s.do(3, failover(cluster.FailoverAgreed))
		s.within(1000, "all nodes see the replica", func() bool {
			return s.self(0).IsReplica() && s.seen(1, 0).IsReplica() && s.seen(2, 0).IsReplica()
		})
	})
}
