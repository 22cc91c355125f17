package control_test

import (
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestLateClaims moves slots there and back while the bus is slow. Redis 7.0.15 deletes their keys on the way back if
// it was told their owner before it had heard from that.
func TestLateClaims(t *testing.T) {
	t.Parallel()
	for name, toldEarly := range map[string]bool{"the controller alone": false, "another tool hurries": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := startCluster(t, 2, 0)
			a, b := cluster[0], cluster[1]
			toA, toB := delayFrames(t, a, b), delayFrames(t, b, a)
			fill(t, a, 20000)
			c := startController(t, a)
			move := func(to *oracle.Server) (op operation) {
				c.must("POST", "/cluster/migration/start",
					fmt.Sprintf(`{"moves": [{"slots": "0-99", "to": %q}]}`, idOf(to)), &op)
				until(t, "the source was told, or the controller waits with that", func() bool {
					c.must("GET", "/operations/"+op.ID, "", &op)
					return op.SlotsMoved > 0 || op.LastError != ""
				})
				return op
			}

			toA.Lock()
			toB.Lock()
			there := move(b)
			for slot := 0; toldEarly && slot < 100; slot++ {
				a.Must("CLUSTER SETSLOT %d NODE %s", slot, idOf(b))
			}
			toA.Unlock()
			until(t, "the claim has arrived", func() bool {
				return toA.waiting.Load() == 0 && strings.Contains(a.Must("CLUSTER NODES"), " 0-99 ")
			})
			toB.Unlock()
			if there = c.ended(there.ID); there.State != "completed" {
				t.Fatalf("%+v", there)
			}

			toA.Lock()
			until(t, "a claim is on its way", func() bool { return toA.waiting.Load() > 0 })
			toB.Lock()
			back := move(a)
			toA.Unlock()
			until(t, "the late claim has arrived", func() bool { return toA.waiting.Load() == 0 })
			toB.Unlock()
			back = c.ended(back.ID)

			hasBug := regexp.MustCompile(`redis_version:(7\.0\.1[3-5]|7\.2\.[0-3])\s`).MatchString(a.Must("INFO server"))
			keys := keysOf(t, cluster...)
			if isLost := toldEarly && hasBug; isLost != (keys < 20000) || isLost != (back.State != "completed") {
				t.Errorf("%d of 20000 keys are left after %+v", keys, back)
			}
		})
	}
}

// slowBus passes on the frames to a server while it is not locked.
type slowBus struct {
	sync.Mutex
	waiting atomic.Int32
}

// delayFrames makes a peer send its frames for a server through a slowBus.
func delayFrames(t *testing.T, server, peer *oracle.Server) *slowBus {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	bus := &slowBus{}
	var linked atomic.Bool
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			linked.Store(true)
			go bus.relay(from, fmt.Sprint("127.0.0.1:", server.Port+10000))
		}
	}()
	server.Must("CONFIG SET cluster-announce-bus-port %d", listener.Addr().(*net.TCPAddr).Port)
	until(t, peer.Addr()+" uses the new port", linked.Load)
	return bus
}

func (s *slowBus) relay(from net.Conn, addr string) {
	defer from.Close()
	to, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer to.Close()
	go func() { _, _ = io.Copy(from, to) }()
	for buffer := make([]byte, 1<<16); err == nil; {
		var n int
		n, err = from.Read(buffer)
		s.waiting.Add(1)
		s.Lock()
		_, _ = to.Write(buffer[:n]) // the server has ended
		s.Unlock()
		s.waiting.Add(-1)
	}
}
