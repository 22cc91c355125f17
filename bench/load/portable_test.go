package load

import (
	"net"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
)

// The generator behaves the same on package net: open chooses that for these subtests.
func TestPortable(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"closed loop": TestClosedLoop, "fill": TestFillWritesEachKeyOnce, "wrong answers": TestWrongAnswers,
		"pieces": TestRepliesInPieces, "large values": TestLargeValues, "pauses": TestOpenLoopShowsPauses,
		"unanswered": TestUnansweredRequests, "timeouts": TestTimeouts, "reconnect": TestReconnect,
		"dead node": TestRequestsWaitForDeadNode, "context": TestRunEndsWithItsContext, "live": TestLiveServer,
		"moved": TestMoved, "failover": TestFailover, "ask": TestAsk, "full socket": TestServerThatDoesNotRead,
	} {
		t.Run(name, test)
	}
	t.Run("is chosen", func(t *testing.T) {
		g := open(t, reads(newFake(t, honest)))
		if s := measure(t, g, 20*time.Millisecond, nil); s.Busy <= 0 {
			t.Errorf("%T was busy for %v", g.network, s.Busy)
		}
	})
}

// A full socket must not stop the schedule: all requests that are due count, with their age.
func TestServerThatDoesNotRead(t *testing.T) {
	deaf, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts its connections
	if err != nil {
		t.Fatal(err)
	}
	defer deaf.Close()
	config := reads(newFake(t, func(*session, []string) string { return slotsReply(deaf.Addr().String()) }))
	config.Connections, config.Pipeline, config.Timeout = 1, 1, 500*time.Millisecond
	config.Workload.ReadShare, config.Workload.ValueBytes = 0, 1<<20
	s := measure(t, open(t, config), 100*time.Millisecond, pace.Uniform{PerSecond: 200})
	if s.Sent != 20 || s.Unanswered+s.Timeouts != s.Sent {
		t.Errorf("%+v", s.Counts)
	}
}

// A generator with several threads is judged by how busy it was, whatever its processor time.
func TestTrustWithSeveralThreads(t *testing.T) {
	s := NewSample()
	s.Elapsed, s.OwnCPU, s.Busy = time.Second, 2*time.Second, 500*time.Millisecond
	if err := s.Trust(); err != nil {
		t.Error(err)
	}
	s.OwnCPU, s.Busy = 500*time.Millisecond, 900*time.Millisecond
	if s.Trust() == nil {
		t.Error("a generator that was busy for 90 % of the time is trusted")
	}
}
