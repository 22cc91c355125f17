package faults

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

func TestRules(t *testing.T) {
	var r Rules
	r.Cut([]string{"A", "B"}, []string{"B", "C"})
	r.Add(Filter{From: []string{"D"}, To: []string{"A"}, Types: []bus.Type{bus.Ping}, Drop: true})
	r.Add(Filter{From: []string{"D"}, To: []string{"A", "B"}, Delay: time.Second})
	r.Add(Filter{From: []string{"D"}, To: []string{"B"}, Delay: time.Minute})
	for _, test := range []struct {
		from, to string
		kind     bus.Type
		drop     bool
		delay    time.Duration
		holds    bool
	}{
		{"A", "B", bus.Ping, false, 0, true},
		{"B", "A", bus.Pong, false, 0, true},
		{"C", "B", bus.Fail, false, 0, true},
		{"B", "B", bus.Fail, false, 0, false},
		{"D", "A", bus.Ping, true, time.Second, false},
		{"D", "A", bus.Pong, false, time.Second, false},
		{"A", "D", bus.Ping, false, 0, false},
		{"D", "B", bus.Ping, false, time.Minute, false},
		{"", "B", bus.Ping, false, 0, false},
	} {
		drop, delay := r.Frame(test.from, test.to, test.kind)
		if drop != test.drop || delay != test.delay || r.Holds(test.from, test.to) != test.holds {
			t.Errorf("%s to %s, %s: dropped %t, delayed %s, held %t", test.from, test.to, test.kind, drop, delay,
				r.Holds(test.from, test.to))
		}
	}
	r.Heal()
	if drop, delay := r.Frame("D", "B", bus.Ping); drop || delay != 0 || r.Holds("A", "B") {
		t.Error("healed, and not whole")
	}
}

func TestCommandsInPieces(t *testing.T) {
	stream := wire.AppendCommand(nil, "MIGRATE", "127.0.0.1", "7000", "key", "0", "1000")
	stream = wire.AppendCommand(stream, "SET", "k", strings.Repeat("x", 100_000), "\r\n*1\r\n$4\r\nPING\r\n")
	stream = wire.AppendCommand(stream, "REPLCONF", "listening-port", "")
	want := [][]string{{"MIGRATE", "127.0.0.1", "7000"}, {"SET", "k", strings.Repeat("x", keptBytes)},
		{"REPLCONF", "listening-port", ""}}
	for _, size := range []int{1, 2, 7, 1000, len(stream)} {
		var c commands
		var got [][]string
		for rest := stream; len(rest) > 0; rest = rest[min(size, len(rest)):] {
			c.scan(rest[:min(size, len(rest))], func(args []string) { got = append(got, args) })
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("in pieces of %d: %q", size, got)
		}
	}
}

func FuzzCommands(f *testing.F) {
	f.Add(wire.AppendCommand(nil, "GET", "a"), 3)
	f.Add([]byte("PING\r\n*-1\r\n$5\r\n*3\r\n$999999999999\r\n"), 1)
	f.Fuzz(func(t *testing.T, stream []byte, size int) {
		if size < 1 {
			return
		}
		read := func(size int) (got [][]string) {
			var c commands
			for rest := stream; len(rest) > 0; rest = rest[min(size, len(rest)):] {
				c.scan(rest[:min(size, len(rest))], func(args []string) { got = append(got, args) })
			}
			return got
		}
		if whole, pieces := read(len(stream)+1), read(size); !reflect.DeepEqual(whole, pieces) {
			t.Errorf("whole %q, in pieces %q", whole, pieces)
		}
	})
}

// backend is a node that echoes what it receives.
type backend struct {
	name string
	port int // the announced client port
	echo [2]net.Listener
	die  func() // closes all its connections
}

// startProxy puts a proxy in front of nodes that echo.
func startProxy(t *testing.T, names ...string) (*Proxy, map[string]*backend) {
	p, nodes := New(), map[string]*backend{}
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
	for _, name := range names {
		n := &backend{name: name}
		alive, die := context.WithCancel(t.Context())
		n.die = die
		for i := range n.echo {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { l.Close() })
			n.echo[i] = l
			go func() {
				for {
					conn, err := l.Accept()
					if err != nil {
						return
					}
					context.AfterFunc(alive, func() { conn.Close() })
					go func() { io.Copy(conn, conn); conn.Close() }()
				}
			}()
		}
		var err error
		if n.port, err = p.Announce(name, n.echo[0].Addr().String(), n.echo[1].Addr().(*net.TCPAddr).Port); err != nil {
			t.Fatal(err)
		}
		nodes[name] = n
	}
	return p, nodes
}

func dial(t *testing.T, port int) net.Conn {
	conn, err := net.Dial("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// busOf opens a bus link from one node to another.
func busOf(t *testing.T, from, to *backend) *peer {
	conn := dial(t, to.port+busOffset)
	return &peer{t, from, conn, bus.NewReader(conn)}
}

type peer struct {
	t    *testing.T
	node *backend
	conn net.Conn
	in   *bus.Reader
}

func (p *peer) send(kind bus.Type) {
	p.t.Helper()
	f := bus.Frame{Version: bus.Version, Type: kind, Sender: bus.NewID(), BusPort: uint16(p.node.port + busOffset)}
	if _, err := p.conn.Write(f.Bytes()); err != nil {
		p.t.Fatal(err)
	}
}

// echoed is the type of the next frame that comes back, or "" if none comes in time.
func (p *peer) echoed(wait time.Duration) string {
	p.conn.SetReadDeadline(time.Now().Add(wait))
	f, err := p.in.Frame()
	if err != nil {
		return ""
	}
	return f.Type.String()
}

const (
	soon  = time.Minute
	never = 100 * time.Millisecond
)

func TestFramesAreForwardedAndLogged(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	link := busOf(t, nodes["A"], nodes["B"])
	link.send(bus.Ping)
	if got := link.echoed(soon); got != "ping" {
		t.Fatalf("got %q", got)
	}
	all := p.Log.All()
	if len(all) != 2 || all[0].From != "A" || all[0].To != "B" || all[1].From != "B" || all[1].To != "A" {
		t.Errorf("recorded %+v", all)
	}
}

func TestFilterByTypeAndDirection(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	link := busOf(t, nodes["A"], nodes["B"])
	p.Change(func(r *Rules) {
		r.Add(Filter{From: []string{"A"}, To: []string{"B"}, Types: []bus.Type{bus.Fail}, Drop: true})
	})
	link.send(bus.Fail)
	link.send(bus.Ping)
	if got := link.echoed(soon); got != "ping" {
		t.Errorf("first came %q", got)
	}
	if n := p.Log.Count(func(s *bus.Seen) bool { return s.Dropped }); n != 1 {
		t.Errorf("%d frames are recorded as dropped", n)
	}
}

func TestPartitionDelaysBusFrames(t *testing.T) {
	p, nodes := startProxy(t, "A", "B", "C")
	link, other := busOf(t, nodes["A"], nodes["B"]), busOf(t, nodes["C"], nodes["B"])
	p.Change(func(r *Rules) { r.Cut([]string{"A"}, []string{"B", "C"}) })
	link.send(bus.Ping)
	other.send(bus.Ping)
	if got := other.echoed(soon); got != "ping" {
		t.Errorf("between those that are not cut off: %q", got)
	}
	if got := link.echoed(never); got != "" {
		t.Errorf("across the cut came %q", got)
	}
	p.Change((*Rules).Heal)
	link.in = bus.NewReader(link.conn)
	link.send(bus.Meet)
	for _, want := range []string{"ping", "meet"} {
		if got := link.echoed(soon); got != want {
			t.Errorf("after the cut came %q, want %q", got, want)
		}
	}
}

func TestDelayedFramesKeepTheirOrder(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	link := busOf(t, nodes["A"], nodes["B"])
	const delay = 200 * time.Millisecond
	p.Change(func(r *Rules) {
		r.Add(Filter{From: []string{"A"}, To: []string{"B"}, Types: []bus.Type{bus.Pong}, Delay: delay})
	})
	began := time.Now()
	for range 3 {
		link.send(bus.Pong)
		link.send(bus.Ping)
	}
	for i := range 6 {
		if got := link.echoed(soon); got != []string{"pong", "ping"}[i%2] {
			t.Errorf("frame %d is a %s", i, got)
		}
	}
	if took := time.Since(began); took < delay {
		t.Errorf("all together took %s", took)
	}
}

func TestForwardsUnknownBytes(t *testing.T) {
	_, nodes := startProxy(t, "A", "B")
	link := busOf(t, nodes["A"], nodes["B"])
	link.send(bus.Ping)
	io.WriteString(link.conn, "GET / HTTP/1.0\r\n")
	if got := link.echoed(soon); got != "ping" {
		t.Fatalf("got %q", got)
	}
	if line, err := bufio.NewReader(link.in.Rest()).ReadString('\n'); line != "GET / HTTP/1.0\r\n" {
		t.Errorf("%q, %v", line, err)
	}
}

// exchange sends a request and reads as many bytes back.
func exchange(conn net.Conn, request []byte, wait time.Duration) bool {
	conn.SetDeadline(time.Now().Add(wait))
	if _, err := conn.Write(request); err != nil {
		return false
	}
	back := make([]byte, len(request))
	_, err := io.ReadFull(conn, back)
	return err == nil && bytes.Equal(back, request)
}

func TestPartitionHoldsReplicationButNotClients(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	replica, client := dial(t, nodes["A"].port), dial(t, nodes["A"].port)
	own := nodes["B"].echo[0].Addr().(*net.TCPAddr).Port
	hello := wire.AppendCommand(nil, "REPLCONF", "listening-port", strconv.Itoa(own))
	if !exchange(replica, hello, soon) {
		t.Fatal("nothing came back")
	}
	p.Change(func(r *Rules) { r.Cut([]string{"A"}, []string{"B"}) })
	ping := wire.AppendCommand(nil, "PING")
	if exchange(replica, ping, never) {
		t.Error("a replica that is cut off is answered")
	}
	if !exchange(client, ping, soon) {
		t.Error("a client is not answered")
	}
	p.Change((*Rules).Heal)
	back := make([]byte, len(ping))
	replica.SetDeadline(time.Now().Add(soon))
	if _, err := io.ReadFull(replica, back); err != nil || !bytes.Equal(back, ping) {
		t.Errorf("after the cut: %q, %v", back, err)
	}
}

// Otherwise a replica would think that a link which was cut long ago has only just closed, and that its data is fresh.
func TestPartitionHidesClosedConnections(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	replica, link := dial(t, nodes["A"].port), busOf(t, nodes["B"], nodes["A"])
	if !exchange(replica, wire.AppendCommand(nil, "REPLCONF", "listening-port", strconv.Itoa(nodes["B"].port)), soon) {
		t.Fatal("nothing came back")
	}
	link.send(bus.Ping)
	link.echoed(soon)
	p.Change(func(r *Rules) { r.Cut([]string{"A"}, []string{"B"}) })
	nodes["A"].die()
	ends := map[string]net.Conn{"replication": replica, "bus": link.conn}
	for name, conn := range ends {
		if err := readFor(conn, never); !isTimeout(err) {
			t.Errorf("%s, cut off: %v", name, err)
		}
	}
	p.Change((*Rules).Heal)
	for name, conn := range ends {
		if err := readFor(conn, soon); err == nil || isTimeout(err) {
			t.Errorf("%s, after the cut: %v", name, err)
		}
	}
}

func readFor(conn net.Conn, wait time.Duration) error {
	conn.SetReadDeadline(time.Now().Add(wait))
	_, err := conn.Read(make([]byte, 1))
	return err
}

func TestMigrationIsIdentifiedByMigrate(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	client := dial(t, nodes["A"].port)
	if !exchange(client, wire.AppendCommand(nil, "MIGRATE", "127.0.0.1", strconv.Itoa(nodes["B"].port), "k", "0", "9"),
		soon) {
		t.Fatal("nothing came back")
	}
	p.Change(func(r *Rules) { r.Cut([]string{"A"}, []string{"B"}) })
	if exchange(dial(t, nodes["B"].port), wire.AppendCommand(nil, "RESTORE-ASKING", "k", "0", "x"), never) {
		t.Error("keys cross the cut")
	}
}

func TestBreakClosesLinks(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	link := busOf(t, nodes["A"], nodes["B"])
	link.send(bus.Ping)
	link.echoed(soon)
	p.Break("B", "A")
	if err := readFor(link.conn, soon); err == nil || isTimeout(err) {
		t.Errorf("read: %v", err)
	}
}

func TestNodeDownClosesConnection(t *testing.T) {
	_, nodes := startProxy(t, "A")
	nodes["A"].echo[0].Close()
	conn := dial(t, nodes["A"].port)
	if err := readFor(conn, soon); err == nil || isTimeout(err) {
		t.Errorf("read: %v", err)
	}
}

func isTimeout(err error) bool {
	timeout, ok := err.(net.Error)
	return ok && timeout.Timeout()
}

// A link whose receiver does not read fills up to its limit and then blocks its sender.
func TestQueueIsBounded(t *testing.T) {
	q := newQueue()
	pushed := make(chan int)
	go func() {
		n := 0
		for q.push(make([]byte, 1<<20), time.Now()) {
			n++
			pushed <- n
		}
		close(pushed)
	}()
	for range queueBytes >> 20 {
		<-pushed
	}
	select {
	case n := <-pushed:
		t.Errorf("%d MB were taken", n)
	case <-time.After(never):
	}
	q.close()
	for range pushed {
	}
}

func TestWatchersSeeAFrameBeforeItsReceiver(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	seen, release := make(chan bus.Seen, 2), make(chan struct{})
	stop := p.Watch(func(s bus.Seen) { seen <- s; <-release })
	link := busOf(t, nodes["A"], nodes["B"])
	link.send(bus.Vote)
	if s := <-seen; s.From != "A" || s.Frame.Type != bus.Vote || link.echoed(never) != "" {
		t.Errorf("saw %+v, or the frame did not wait", s)
	}
	stop()
	close(release)
	link.in = bus.NewReader(link.conn)
	if link.echoed(soon) != "auth-ack" || len(seen) > 0 {
		t.Error("the frame is lost, or the watcher has not stopped")
	}
}

func TestSyncStallsOnlyItsOwnConnection(t *testing.T) {
	psync, next := wire.AppendCommand(nil, "PSYNC", "?", "-1"), wire.AppendCommand(nil, "REPLCONF", "ACK", "0")
	for _, after := range []bool{false, true} {
		p, nodes := startProxy(t, "A")
		p.Change(func(r *Rules) { r.StallSync("A", after) })
		replica := dial(t, nodes["A"].port)
		if !exchange(replica, next, soon) || after && !exchange(replica, psync, soon) {
			t.Fatalf("after: %t; it stalls too early", after)
		}
		if exchange(replica, map[bool][]byte{false: psync, true: next}[after], never) ||
			!exchange(dial(t, nodes["A"].port), next, soon) {
			t.Errorf("after: %t; it goes on, or another connection stalls", after)
		}
	}
}

func TestMovedNodeHasOnlyItsNewBusPort(t *testing.T) {
	p, nodes := startProxy(t, "A", "B")
	first, moved := *nodes["B"], *nodes["B"]
	var err error
	if moved.port, err = p.Move("B"); err != nil || p.NodeWithPort(strconv.Itoa(moved.port)) != "B" {
		t.Fatalf("port %d, %v", moved.port, err)
	}
	for _, open := range []*backend{&moved, &first} {
		for _, b := range []*backend{&first, &moved} {
			link := busOf(t, nodes["A"], b)
			link.send(bus.Ping)
			if (link.echoed(soon) == "ping") != (b == open) {
				t.Errorf("port %d is to be open, and %d was tried", open.port, b.port)
			}
		}
		if _, err := p.Move("B"); err != nil {
			t.Fatal(err)
		}
	}
}
