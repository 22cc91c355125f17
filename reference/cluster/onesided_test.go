package cluster_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
)

// meetDeaf makes node 0 meet node 1, while one of the two drops all pongs, so that only its handshake times out.
func (s *simulation) meetDeaf(deaf int) {
	s.machine(deaf).Ignore(int(bus.TypePong))
	s.do(0, func(m *cluster.Machine, now clock.Instant) error { return m.Meet(now, s.Nodes[1].IP, 6379, 16379) })
	s.within(2000, "half a handshake", func() bool { return s.seen(1-deaf, deaf) != nil })
}

// TestOneSidedHandshake: whichever side has given up learns of the other in the end, also if that has restarted.
func TestOneSidedHandshake(t *testing.T) {
	for deaf := range 2 {
		for _, restarts := range []bool{false, true} {
			simulateUnformed(t, cluster.DefaultOptions(), 2, func(s *simulation) {
				s.meetDeaf(deaf)
				if restarts {
					n := s.Nodes[1-deaf]
					n.Disk.Synced = n.Disk.Written // as after a kill, not a power cut
					n.Kill()
				}
				s.pass(timeout + 1000)
				s.check(len(s.Noted(cluster.HandshakeTimedOut)) > 0, "the handshake has not timed out")
				s.machine(deaf).Ignore(-1)
				if restarts {
					s.Nodes[1-deaf].Start()
				}
				s.within(3*timeout, "an acquaintance", func() bool { return s.seen(deaf, 1-deaf) != nil })
			})
		}
	}
}

// TestResetIsNoOneSidedHandshake: a node that was reset is not met again, however soon after the handshake that was.
func TestResetIsNoOneSidedHandshake(t *testing.T) {
	for reset := range 2 {
		for _, after := range []clock.Millis{100, timeout / 2, timeout, 2 * timeout} {
			simulateUnformed(t, cluster.DefaultOptions(), 2, func(s *simulation) {
				s.must(s.Join())
				s.pass(after)
				s.do(reset, func(m *cluster.Machine, now clock.Instant) error { return m.Reset(now, false) })
				s.pass(4 * timeout)
				s.check(s.seen(reset, 1-reset) == nil, "a reset %d ms after the handshake was undone", after)
			})
		}
	}
}

// TestSeededNodeMeetsAgain: a node with seeds and without slots that no node contacts is not a member yet.
func TestSeededNodeMeetsAgain(t *testing.T) {
	for _, seeded := range []bool{false, true} {
		cfg := config(t, file(
			"<A> 10.0.0.1:7000@17000 myself,master - 0 0 0 connected",
			"<B> 10.0.0.2:7000@17000 master - 0 0 4 connected 0-16383",
			"vars currentEpoch 4 lastVoteEpoch 0"))
		l := &connectedNode{t: t, out: map[string]cluster.LinkID{}}
		cfg.Data, cfg.Options.Seeded = l, seeded
		var err error
		if l.m, err = cluster.New(cfg, at(0)); err != nil {
			t.Fatal(err)
		}
		l.turn(func(now clock.Instant) { l.m.Tick(now) })
		l.out[idB] = l.dialled("10.0.0.2")
		l.turn(func(now clock.Instant) {
			l.m.Connected(now, l.out[idB], "10.0.0.1")
			l.m.Receive(now, l.out[idB], l.from(idB, bus.TypePong), 3000)
		})
		l.pass(2 * cfg.Options.NodeTimeout)
		if l.m.Stats().Sent[bus.TypeMeet] > 0 != seeded {
			t.Errorf("with seeds: %v; MEET was sent %d times", seeded, l.m.Stats().Sent[bus.TypeMeet])
		}
	}
}
