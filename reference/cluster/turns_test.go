package cluster_test

import (
	"fmt"
	"testing"

	"github.com/clusterspec/clusterspec/reference/cluster"
)

// allPrimaries returns a check that the replicas of the first few of so many primaries have taken over.
func (s *simulation) allPrimaries(few, primaries int) func() bool {
	return func() bool {
		for i := range few {
			if !s.self(primaries + i).IsPrimary() {
				return false
			}
		}
		return true
	}
}

// write gives every node an offset, without which no replica goes ahead at once.
func (s *simulation) write() {
	for _, n := range s.Nodes {
		n.Offset = 100
	}
	s.pass(timeout)
}

// TestThirdOfThePrimariesDies: each replica needs one election, and all are over soon after the node timeout.
func TestThirdOfThePrimariesDies(t *testing.T) {
	for _, primaries := range []int{6, 15} {
		t.Run(fmt.Sprint(primaries), func(t *testing.T) {
			simulate(t, primaries, 1, func(s *simulation) {
				s.write()
				lost, at := primaries/3, s.Now()
				for i := range lost {
					s.Nodes[i].Kill()
				}
				s.within(timeout+timeout/4, "all replicas take over", s.allPrimaries(lost, primaries))
				for i := range lost {
					started := s.noted(cluster.ElectionStarted, primaries+i, at)
					s.check(started == 1, "the replica of node %d began %d elections", i, started)
				}
			})
		})
	}
}

// TestTurnIsNotKeptForEver: whichever shard goes first, one that never holds an election delays the others only a
// little.
func TestTurnIsNotKeptForEver(t *testing.T) {
	simulate(t, 9, 1, func(s *simulation) {
		s.write()
		for _, i := range []int{0, 1, 2, 9 + 2} {
			s.Nodes[i].Kill()
		}
		s.within(timeout+timeout/2, "the two replicas take over", s.allPrimaries(2, 9))
	})
}

// TestSplitVotesAreRetried: two replicas each get half of the votes of one epoch. Neither waits for its election to
// time out.
func TestSplitVotesAreRetried(t *testing.T) {
	simulate(t, 6, 1, func(s *simulation) {
		s.write()
		cuts := [][2]int{{6, 2}, {6, 3}, {7, 4}, {7, 5}, {6, 7}, {7, 6}}
		at := s.Now()
		s.Nodes[0].Kill()
		s.Nodes[1].Kill()
		s.pass(timeout - 100)
		for _, cut := range cuts {
			s.Cut(s.Nodes[cut[0]], s.Nodes[cut[1]])
		}
		s.within(timeout, "both ask for votes", func() bool {
			return s.noted(cluster.ElectionStarted, 6, at) > 0 && s.noted(cluster.ElectionStarted, 7, at) > 0
		})
		s.pass(20)
		s.check(!s.self(6).IsPrimary() && !s.self(7).IsPrimary(), "a replica has won with half of the votes")
		s.Heal()
		s.within(timeout/2, "both take over", s.allPrimaries(2, 6))
	})
}
