package cluster_test

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
)

// TestIgnoredFrames: a node drops the frames of one type until that is switched off.
func TestIgnoredFrames(t *testing.T) {
	simulate(t, 3, 0, func(s *simulation) {
		s.pass(1000)
		for _, c := range []struct{ ignored, delivered int }{{int(bus.TypePublish), 0}, {int(bus.TypeFail), 1},
			{-1, 1}} {
			s.do(1, func(m *cluster.Machine, _ clock.Instant) error { m.Ignore(c.ignored); return nil })
			s.Nodes[1].Delivered, s.Nodes[2].Delivered = nil, nil
			s.do(0, func(m *cluster.Machine, _ clock.Instant) error {
				m.Publish([]byte("news"), []byte("hello"), false)
				return nil
			})
			s.pass(100)
			s.check(len(s.Nodes[1].Delivered) == c.delivered, "type %d ignored: it got %q", c.ignored,
				s.Nodes[1].Delivered)
			s.check(len(s.Nodes[2].Delivered) == 1, "a node that ignores nothing got %q", s.Nodes[2].Delivered)
		}
	})
}

// TestCutLinks: closed links are opened again, and no node fails.
func TestCutLinks(t *testing.T) {
	unknown := strings.Repeat("e", 40)
	simulate(t, 3, 0, func(s *simulation) {
		s.pass(1000)
		cut := func(id string, to, from bool) func(*cluster.Machine, clock.Instant) error {
			return func(m *cluster.Machine, now clock.Instant) error { return m.CutLinks(now, id, to, from) }
		}
		s.refused(0, "Unknown node "+unknown, cut(unknown, true, true))
		outbound, inbound := s.link(0, 1, false), s.link(0, 1, true)
		s.do(0, cut(s.id(1), true, false))
		s.check(s.link(0, 1, true) == inbound, "the link that the other node opened is another one")
		s.pass(1000)
		s.check(s.link(0, 1, false) != outbound, "the link that we opened was not cut")
		s.do(0, cut(s.id(1), false, true))
		s.pass(1000)
		s.check(s.link(0, 1, true) != inbound, "the link that the other node opened was not cut")
		s.check(len(s.Noted(cluster.PeerFailed)) == 0, "a cut link made a node fail")
	})
}
