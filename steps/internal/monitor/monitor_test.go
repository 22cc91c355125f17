package monitor

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// stage has three primaries A, B and C, and their replicas A1 and B1. Ids are names. The node timeout is a second.
type stage struct {
	*History
	now time.Time
}

var began = time.Unix(1000, 0)

func newStage() *stage {
	names := map[string]string{"A": "A", "B": "B", "C": "C", "A1": "A1", "B1": "B1"}
	return &stage{New(names, 3, time.Second), began}
}

func (s *stage) pass(millis int) { s.now = s.now.Add(time.Duration(millis) * time.Millisecond) }

// send completes the header for the sender's first role, unless the frame has flags.
func (s *stage) send(from, to string, f bus.Frame) {
	f.Sender = from
	if f.Flags == 0 && len(from) > 1 {
		f.Flags, f.Primary = bus.FlagReplica, from[:1]
	} else if f.Flags == 0 {
		f.Flags, f.Slots = bus.FlagPrimary, []wire.SlotRange{{}}
	}
	s.pass(1)
	s.Add(bus.Seen{At: s.now, From: from, To: to, Frame: &f})
}

func (s *stage) suspect(from, to string, flags bus.Flags) {
	s.send(from, to, bus.Frame{Flags: flags, Gossip: []bus.Gossip{{ID: "A", Flags: bus.FlagPFail}}})
}

func (s *stage) declare() {
	s.suspect("C", "B", 0)
	s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "A"})
}

func (s *stage) ask(from string, epoch uint64, voters ...string) {
	for _, to := range []string{"B", "C"} {
		s.send(from, to, bus.Frame{Type: bus.VoteRequest, CurrentEpoch: epoch})
	}
	for _, voter := range voters {
		s.send(voter, from, bus.Frame{Type: bus.Vote, CurrentEpoch: epoch})
	}
}

func (s *stage) claim(from, to string, config, current uint64) {
	s.send(from, to, bus.Frame{Flags: bus.FlagPrimary, Slots: []wire.SlotRange{{}}, ConfigEpoch: config,
		CurrentEpoch: current})
}

func ruleOf(b *Breach) string {
	if b == nil {
		return ""
	}
	return b.Rule.Text
}

func TestAFormerIDFailsWithoutAMajority(t *testing.T) {
	s := newStage()
	s.Add(bus.Seen{At: s.now, From: "A", To: "B", Frame: &bus.Frame{Type: bus.Pong, Sender: "new"}})
	s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "A"})
	if b := s.Breach(); b != nil {
		t.Errorf("%+v", b)
	}
	s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "new"})
	if s.Breach() == nil {
		t.Error("the new id fails without a majority too")
	}
}

func TestLateVotesAreNamed(t *testing.T) {
	for millis, isLate := range map[int]bool{500: true, 3000: false} {
		s := newStage()
		s.declare()
		s.ask("A1", 7, "B")
		s.pass(millis)
		s.ask("A1", 8, "C")
		s.claim("A1", "B", 8, 8)
		if b := s.Breach(); b == nil || strings.Contains(b.Text, "late votes of [B]") != isLate {
			t.Errorf("after %d ms: %+v", millis, b)
		}
	}
}

func TestAManualFailoverJoinsOnlyARunningElection(t *testing.T) {
	for millis, isBreach := range map[int]bool{500: false, 3000: true} {
		s := newStage()
		s.declare()
		s.ask("A1", 7)
		s.pass(millis)
		s.send("A1", "B", bus.Frame{Type: bus.VoteRequest, CurrentEpoch: 7, Message: bus.MessageForce})
		if b := s.Breach(); (b != nil) != isBreach {
			t.Errorf("after %d ms: %+v", millis, b)
		}
	}
}

func TestEachRuleNoticesItsBreach(t *testing.T) {
	right := newStage()
	right.declare()
	right.ask("A1", 7, "B", "C")
	right.claim("A1", "B", 7, 7)
	right.send("C", "B", bus.Frame{Message: bus.MessagePaused}) // as if it had just taken over
	right.pass(2000)
	right.send("B1", "B", bus.Frame{Type: bus.ManualFailover})
	right.send("B", "B1", bus.Frame{Message: bus.MessagePaused})
	if b := right.Breach(); b != nil {
		t.Errorf("a right failover breaks a rule: %+v", b)
	}
	for i, play := range []func(s *stage){
		func(s *stage) {
			s.declare()
			s.ask("A1", 7)
			s.send("B", "A1", bus.Frame{Type: bus.Vote, CurrentEpoch: 8})
		},
		func(s *stage) {
			s.declare()
			s.ask("A1", 7)
			s.send("B", "A1", bus.Frame{Type: bus.Vote, CurrentEpoch: 7, Flags: bus.FlagPrimary})
		},
		func(s *stage) { s.ask("A1", 7); s.pass(2000); s.send("B", "C", bus.Frame{}) },
		func(s *stage) { s.declare(); s.ask("A1", 7); s.ask("A1", 7) },
		func(s *stage) { s.declare(); s.ask("A1", 7, "B"); s.claim("A1", "B", 7, 7) },
		func(s *stage) {
			s.suspect("C", "B", bus.FlagPrimary)
			s.send("B", "A1", bus.Frame{Type: bus.Fail, About: "A"})
		},
		func(s *stage) {
			s.send("B", "B1", bus.Frame{})
			s.pass(2000)
			s.send("B", "B1", bus.Frame{Message: bus.MessagePaused})
		},
		func(s *stage) { s.claim("B", "C", 2, 6); s.claim("B", "C", 3, 6) },
	} {
		s := newStage()
		play(s)
		if ruleOf(s.Breach()) != rules[i].Text || s.Breach().IsTimed {
			t.Errorf("want a breach of %q, got %+v", rules[i].Text, s.Breach())
		}
	}
}

func TestARestartedNodeMayForgetAnEpoch(t *testing.T) {
	s := newStage()
	s.claim("B", "C", 2, 6)
	s.Restarted("B", s.now)
	s.claim("B", "C", 2, 2)
	s.claim("B", "C", 3, 3)
	if s.Breach() != nil {
		t.Errorf("%+v", s.Breach())
	}
}

func TestAnOutageBeginsWithTheLastFrame(t *testing.T) {
	s := newStage()
	s.pass(10000)
	s.send("A", "B", bus.Frame{})
	s.pass(2000)
	s.declare()
	s.ask("A1", 7, "B", "C")
	if b := s.Failover(Outage{Primary: "A", Began: began, Replicas: 1}); b != nil {
		t.Errorf("%+v", b)
	}
}

func TestFailoversAreJudgedByTheProtocolsDelays(t *testing.T) {
	overtaken := func(s *stage) { s.ask("A1", 7); s.ask("B1", 8); s.claim("B1", "A1", 8, 8) }
	for name, c := range map[string]struct {
		declared, asked int // after these milliseconds
		lost            func(s *stage)
		again           int
		want            string
	}{
		"in time":            {2000, 1000, nil, 0, ""},
		"noticed late":       {3500, 1000, nil, 0, ruleDetection.Text},
		"asks late":          {2000, 2500, nil, 0, ruleStart.Text},
		"lost for no reason": {2000, 1000, func(s *stage) { s.ask("A1", 7, "B") }, 5000, ruleWin.Text},
		"forced as the best one": {2000, 0, func(s *stage) {
			s.send("A1", "B", bus.Frame{Type: bus.VoteRequest, CurrentEpoch: 7, Message: bus.MessageForce})
			overtaken(s)
		}, 5000, ruleOvertaken.Text},
		"split votes":           {2000, 1000, func(s *stage) { s.ask("B1", 7); s.ask("A1", 7, "B") }, 5000, ""},
		"overtaken, and waits":  {2000, 1000, overtaken, 5000, ruleOvertaken.Text},
		"overtaken, asks again": {2000, 1000, overtaken, 1000, ""},
	} {
		s := newStage()
		s.pass(c.declared)
		s.declare()
		s.pass(c.asked)
		if c.lost != nil {
			c.lost(s)
		}
		s.pass(c.again)
		s.ask("A1", 9, "B", "C")
		if got := s.Failover(Outage{Primary: "A", Began: began, Replicas: 1}); ruleOf(got) != c.want {
			t.Errorf("%s: want a breach of %q, got %+v", name, c.want, got)
		}
	}
}

func TestAnOvertakenElectionSaysWhoToldFirst(t *testing.T) {
	for epoch, want := range map[uint64]string{8: "had first heard from others that C", 2: "had heard that C"} {
		s := newStage()
		s.declare()
		s.ask("A1", 7)
		s.send("B1", "A1", bus.Frame{ConfigEpoch: epoch})
		s.claim("C", "A1", 8, 8)
		s.pass(5000)
		s.ask("A1", 9, "B", "C")
		got := s.Failover(Outage{Primary: "A", Began: began, Replicas: 1})
		if got == nil || !strings.Contains(got.Text, want) {
			t.Errorf("after a replica's frame with epoch %d: %+v", epoch, got)
		}
	}
}
