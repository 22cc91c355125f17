package load

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// twoNodes is a cluster whose first node claims all slots until truth is set.
func twoNodes(t *testing.T, redirect string) (first, second *fake, truth *atomic.Bool) {
	first, second, truth = listen(t), listen(t), &atomic.Bool{}
	second.start(t, func(s *session, args []string) string {
		asked := s.asked
		switch s.asked = args[0] == "ASKING"; {
		case s.asked:
			return "+OK\r\n"
		case args[0] == "CLUSTER":
			return slotsReply(first.addr, second.addr)
		case redirect == "ASK" && !asked:
			return "-MOVED 1 " + first.addr + "\r\n"
		}
		return honest(s, args)
	})
	first.start(t, func(s *session, args []string) string {
		switch {
		case args[0] == "CLUSTER" && truth.Load():
			return slotsReply(first.addr, second.addr)
		case args[0] == "CLUSTER":
			return slotsReply(first.addr)
		case wire.SlotOf(args[1]) >= wire.Slots/2:
			return fmt.Sprintf("-%s %d %s\r\n", redirect, wire.SlotOf(args[1]), second.addr)
		}
		return honest(s, args)
	})
	return first, second, truth
}

func TestMoved(t *testing.T) {
	first, second, truth := twoNodes(t, "MOVED")
	g := open(t, reads(first))
	truth.Store(true)
	s := measure(t, g, 400*time.Millisecond, nil)
	if s.OK != s.Sent || s.Moved == 0 {
		t.Errorf("%+v", s.Counts)
	}
	after := measure(t, g, 100*time.Millisecond, nil)
	if after.OK != after.Sent || after.Moved != 0 {
		t.Errorf("with the new map: %+v", after.Counts)
	}
	for key := range second.asked() {
		if wire.SlotOf(key) < wire.Slots/2 {
			t.Errorf("the second node was asked for %s", key)
		}
	}
}

// After the loss of a primary, the generator finds its successor, and sends the waiting requests there.
func TestFailover(t *testing.T) {
	first, second := listen(t), listen(t)
	serving := func(addr string) func(*session, []string) string {
		return func(s *session, args []string) string {
			if args[0] == "CLUSTER" {
				return slotsReply(addr)
			}
			return honest(s, args)
		}
	}
	first.start(t, serving(first.addr))
	second.start(t, serving(second.addr))
	config := reads(first)
	config.Addrs = append(config.Addrs, second.addr)
	g := open(t, config)
	first.stop()
	s := measure(t, g, 500*time.Millisecond, pace.Uniform{PerSecond: 1000})
	if s.OK < s.Sent*9/10 || s.OK+s.Lost != s.Sent {
		t.Errorf("%+v", s.Counts)
	}
	if after := measure(t, g, 50*time.Millisecond, nil); after.OK != after.Sent {
		t.Errorf("afterwards: %+v", after.Counts)
	}
}

func TestAsk(t *testing.T) {
	first, second, _ := twoNodes(t, "ASK")
	g := open(t, reads(first))
	s := measure(t, g, 200*time.Millisecond, nil)
	if s.OK != s.Sent || s.Ask == 0 || s.Moved != 0 {
		t.Errorf("%+v", s.Counts)
	}
	if len(second.asked()) == 0 {
		t.Error("the second node was never asked")
	}
}

func TestRedirectLoop(t *testing.T) {
	f := listen(t)
	f.start(t, func(_ *session, args []string) string {
		if args[0] == "CLUSTER" {
			return slotsReply(f.addr)
		}
		return "-MOVED 1 " + f.addr + "\r\n"
	})
	s := measure(t, open(t, reads(f)), 50*time.Millisecond, nil)
	if s.Errors["MOVED"] != s.Sent || s.Moved != maxHops*s.Sent {
		t.Errorf("%+v", s.Counts)
	}
}

// The load is distributed over the primaries by their slots, in both loops.
func TestLoadIsSpread(t *testing.T) {
	var fakes []*fake
	var addrs []string
	for range 3 {
		f := listen(t)
		fakes, addrs = append(fakes, f), append(addrs, f.addr)
	}
	for _, f := range fakes {
		f.start(t, func(s *session, args []string) string {
			if args[0] == "CLUSTER" {
				return slotsReply(addrs...)
			}
			return honest(s, args)
		})
	}
	config := reads(fakes[0])
	config.Workload.Keys, config.Connections = 3000, 7
	g := open(t, config)
	if err := g.Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	measure(t, g, 300*time.Millisecond, pace.Uniform{PerSecond: 3000})
	for i, f := range fakes {
		for key, n := range f.asked() {
			if slot := wire.SlotOf(key); slot < i*wire.Slots/3 || slot >= (i+1)*wire.Slots/3 {
				t.Fatalf("node %d was asked for %s %d times, in slot %d", i, key, n, slot)
			}
		}
		if n := f.requests.Load(); n < 1000 {
			t.Errorf("node %d had %d requests", i, n)
		}
	}
	if n := len(g.conns); n != config.Connections {
		t.Errorf("%d connections instead of %d", n, config.Connections)
	}
}
