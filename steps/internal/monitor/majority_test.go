package monitor

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

func TestHalfTheVotesSufficeOnlyAfterADemotion(t *testing.T) {
	demote := func(s *stage) {
		s.send("D", "A1", bus.Frame{})
		s.send("D", "A1", bus.Frame{Flags: bus.FlagReplica, Primary: "D1"})
	}
	for name, c := range map[string]struct {
		before   func(*stage)
		isBreach bool
	}{
		"no change":           {func(*stage) {}, true},
		"a replica speaks":    {func(s *stage) { s.send("D1", "A1", bus.Frame{}) }, true},
		"a demotion":          {demote, false},
		"a finished failover": {func(s *stage) { demote(s); s.claim("D1", "A1", 4, 4); s.pass(5000) }, true},
	} {
		names := map[string]string{"A": "A", "B": "B", "C": "C", "D": "D", "A1": "A1", "D1": "D1"}
		s := &stage{New(names, 4, time.Second), began}
		c.before(s)
		s.send("B", "A1", bus.Frame{Gossip: []bus.Gossip{{ID: "A", Flags: bus.FlagFail}}})
		s.ask("A1", 5, "B", "C")
		s.claim("A1", "B", 5, 5)
		if b := s.Breach(); (b != nil) != c.isBreach || (b != nil && b.Rule.ID != "majority-of-votes") {
			t.Errorf("%s: %+v", name, b)
		}
	}
}

func TestFailureReportsEnd(t *testing.T) {
	withdraw := func(s *stage) { s.send("C", "B", bus.Frame{Gossip: []bus.Gossip{{ID: "A"}}}) }
	for name, c := range map[string]struct {
		between  func(*stage)
		isBreach bool
	}{
		"valid":              {func(s *stage) { s.pass(3000) }, false},
		"just withdrawn":     {withdraw, false},
		"withdrawn":          {func(s *stage) { withdraw(s); s.pass(3000) }, true},
		"expired":            {func(s *stage) { s.pass(5000) }, true},
		"renewed":            {func(s *stage) { s.pass(1500); s.suspect("C", "B", 0); s.pass(3500) }, false},
		"read after a pause": {func(s *stage) { s.pass(9000); s.Resumed("B", s.now) }, false},
	} {
		s := newStage()
		s.suspect("C", "B", 0)
		c.between(s)
		s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "A"})
		if b := s.Breach(); (b != nil) != c.isBreach || (b != nil && !b.IsTimed) {
			t.Errorf("%s: %+v", name, b)
		}
	}
}

func TestOnlyAPrimaryWithoutSlotsExplainsItsReport(t *testing.T) {
	for flags, want := range map[bus.Flags][]string{bus.FlagPrimary: {FactSlotlessReports}, bus.FlagReplica: nil} {
		s := newStage()
		s.suspect("B1", "B", flags)
		s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "A"})
		if b := s.Breach(); b == nil || !slices.Equal(b.Facts, want) {
			t.Errorf("after the report of a node with the flags %v: %+v", flags, b)
		}
	}
}
