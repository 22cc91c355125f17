package server

import (
	"runtime"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
)

func TestLoopIsBusyAfterTurnsWithoutGaps(t *testing.T) {
	var p poller
	now := clock.Millis(100)
	for turn := 1; turn <= 2*busyTurns; turn++ {
		if now++; p.isBusy(now) != (turn >= busyTurns) {
			t.Fatalf("turn %d", turn)
		}
	}
	if p.isBusy(now + 2) {
		t.Error("it is busy after a gap")
	}
}

// A node that waits in the kernel still serves timers and other goroutines, lets the garbage collector stop it, and
// parks again when its client has fallen silent.
func TestWaitingInTheKernel(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	s, err := Start(Options{Config: parse(t, t.TempDir(), "--cluster-enabled", "no"), alone: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Kill)
	c, l := dial(t, s), s.loop.(*epoll)
	// until repeats work until the loop has last waited in the wanted way.
	until := func(parks bool, work func()) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
			work()
			parked := make(chan bool, 1)
			l.do(func() { parked <- l.attached })
			if <-parked == parks {
				return
			}
		}
		t.Fatalf("parked is never %t", parks)
	}
	ping := func() { c.do(t, "+PONG", "PING") }
	until(false, ping)
	runtime.GC()
	until(false, ping)
	c.do(t, "*-1", "BLPOP", "none", "0.005")
	until(true, func() { time.Sleep(30 * time.Millisecond) })
	ping()
}
