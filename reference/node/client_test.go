package node

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/resp"
)

func TestRequestsInAnyPieces(t *testing.T) {
	var in, want strings.Builder
	for i := range 200 {
		switch i % 4 {
		case 0:
			in.Write(resp.AppendCommandStrings(nil, "SET", key(i), strings.Repeat("v", i)))
			want.WriteString("+OK\r\n")
		case 1:
			in.Write(resp.AppendCommandStrings(nil, "STRLEN", key(i-1)))
			fmt.Fprintf(&want, ":%d\r\n", i-1)
		case 2:
			in.WriteString("PING inline\r\n")
			want.WriteString("$6\r\ninline\r\n")
		case 3:
			in.WriteString("\r\n*0\r\n")
		}
	}
	for seed := range uint64(50) {
		l := newTestNode(t, nil)
		c := l.accept()
		r := rand.New(rand.NewPCG(seed, 0))
		var got strings.Builder
		for rest := in.String(); rest != ""; {
			n := 1 + r.IntN(min(len(rest), 1<<r.IntN(12)))
			l.send(c, rest[:n])
			rest = rest[n:]
			out := c.Out()
			out = out[:r.IntN(len(out)+1)] // the socket accepts a part of it
			got.Write(out)
			l.node.Wrote(l.now, c, len(out))
		}
		got.WriteString(l.take(c))
		if got.String() != want.String() {
			t.Fatalf("seed %d: replies differ:\n%.200q\n%.200q", seed, got.String(), want.String())
		}
		if cap(c.in.buf) > keptBytes {
			t.Fatalf("%d bytes kept for requests that are done", cap(c.in.buf))
		}
	}
}

// TestBufferOfIncompleteRequest: as in Redis, qbuf in CLIENT LIST has only what is not parsed yet.
func TestBufferOfIncompleteRequest(t *testing.T) {
	l := newTestNode(t, nil)
	c, other := l.accept(), l.accept()
	l.send(c, "*2\r\n$3\r\nGET\r\n$100\r\n"+strings.Repeat("k", 40))
	l.send(other, "CLIENT LIST\r\n")
	if got := l.take(other); !strings.Contains(got, " qbuf=40 ") {
		t.Errorf("CLIENT LIST: %s", got)
	}
}

func TestProtocolErrorIsAnsweredThenTheConnectionCloses(t *testing.T) {
	l := newTestNode(t, nil)
	c := l.accept()
	l.send(c, "PING\r\n*1\r\n:1\r\nPING\r\n")
	if !l.closed(c) || !c.CloseAfterWrite {
		t.Fatal("the connection goes on")
	}
	if got := l.take(c); got != "+PONG\r\n-ERR Protocol error: expected '$', got ':'\r\n" {
		t.Errorf("%q", got)
	}
	l.send(c, "PING\r\n")
	if len(c.Out()) > 0 {
		t.Errorf("a connection that ended was answered: %q", c.Out())
	}
	l.node.Closed(l.now, c, "late")
}

func TestUnfinishedRequestHasALimit(t *testing.T) {
	l := newTestNode(t, map[string]string{"client-query-buffer-limit": "1mb"})
	c := l.accept()
	l.send(c, "*2\r\n$3\r\nGET\r\n$2000000\r\n")
	for i := 0; i < 30 && !l.closed(c); i++ {
		l.send(c, strings.Repeat("x", 50_000))
	}
	if !l.closed(c) || c.CloseAfterWrite || len(c.Out()) > 0 {
		t.Error("a request above client-query-buffer-limit was taken, or answered")
	}
}

func TestBlockedClientKeepsItsOrderAndItsLimit(t *testing.T) {
	l := newTestNode(t, map[string]string{"client-query-buffer-limit": "1mb"})
	c := l.accept()
	l.send(c, "SET a 1\r\nWAIT 1 100\r\nSET a 2\r\nGET a\r\n")
	if got := l.take(c); got != "+OK\r\n" {
		t.Fatalf("before the wait is over: %q", got)
	}
	l.pass(99)
	l.send(c, "PING\r\n")
	if got := l.take(c); got != "" {
		t.Fatalf("before the wait is over: %q", got)
	}
	l.pass(1)
	if got := l.take(c); got != ":0\r\n+OK\r\n$1\r\n2\r\n+PONG\r\n" {
		t.Fatalf("after the wait: %q", got)
	}
	l.send(c, "WAIT 1 0\r\n")
	for i := 0; i < 30 && !l.closed(c); i++ {
		l.send(c, strings.Repeat("PING\r\n", 10_000))
	}
	if !l.closed(c) {
		t.Error("a client that waits may send without limit")
	}
}

func TestPausedWritesComeAgainInOrder(t *testing.T) {
	l := newTestNode(t, nil)
	a, b := l.accept(), l.accept()
	l.send(a, "CLIENT PAUSE 500 WRITE\r\nSET x 1\r\nGET x\r\n")
	l.send(b, "GET x\r\nSET y 1\r\n")
	if got := l.take(a) + l.take(b); got != "+OK\r\n$-1\r\n" {
		t.Fatalf("during the pause: %q", got)
	}
	l.pass(499)
	l.send(b, "GET y\r\n")
	if got := l.take(a) + l.take(b); got != "" {
		t.Fatalf("during the pause: %q", got)
	}
	l.pass(1)
	if got := l.take(a); got != "+OK\r\n$1\r\n1\r\n" {
		t.Errorf("after the pause: %q", got)
	}
	if got := l.take(b); got != "+OK\r\n$1\r\n1\r\n" {
		t.Errorf("after the pause: %q", got)
	}
}

// TestTooManyClients: from the second node on, each node counts as two connections.
func TestTooManyClients(t *testing.T) {
	for options, want := range map[string]string{
		"no":  "-ERR max number of clients reached\r\n",
		"yes": "-ERR max number of clients + cluster connections reached\r\n",
	} {
		l := newTestNode(t, map[string]string{"maxclients": "3", "cluster-enabled": options})
		first, second := l.accept(), l.accept()
		l.turn()
		if l.closed(first) || l.closed(second) {
			t.Errorf("cluster-enabled %s: two clients are too many", options)
		}
		if options == "yes" {
			l.send(first, "CLUSTER MEET 127.0.0.1 1234\r\n")
			l.turn()
		} else {
			l.accept()
		}
		c := l.accept()
		l.turn()
		if got := l.take(c); got != want || !l.closed(c) {
			t.Errorf("cluster-enabled %s: the client that is too many is told %q", options, got)
		}
	}
}

func TestProtectedMode(t *testing.T) {
	for _, c := range []struct {
		options map[string]string
		from    string
		refused bool
	}{
		{nil, "127.0.0.1:5", false},
		{nil, "[::1]:5", false},
		{nil, "[::ffff:127.0.0.1]:5", false},
		{nil, "10.0.0.1:5", true},
		{map[string]string{"protected-mode": "no"}, "10.0.0.1:5", false},
		{map[string]string{"requirepass": "x"}, "10.0.0.1:5", false},
	} {
		l := newTestNode(t, c.options)
		conn := l.node.Accept(l.now, Client, addrPort("10.0.0.2:7000"), addrPort(c.from))
		l.turn()
		if refused := l.closed(conn); refused != c.refused || refused != strings.HasPrefix(l.take(conn), "-DENIED ") {
			t.Errorf("%v from %s: refused %v", c.options, c.from, refused)
		}
	}
}

func TestIdleClientsAreClosed(t *testing.T) {
	l := newTestNode(t, map[string]string{"timeout": "5"})
	idle, busy, listening := l.accept(), l.accept(), l.accept()
	l.send(listening, "SUBSCRIBE x\r\n")
	l.take(listening)
	for range 6 {
		l.send(busy, "PING\r\n")
		l.take(busy)
		l.pass(1000)
	}
	if !idle.gone() || busy.gone() || listening.gone() {
		t.Errorf("closed: the idle one %v, the busy one %v, the listening one %v", idle.gone(), busy.gone(),
			listening.gone())
	}
}

func TestSlowReadersOfMessagesAreClosed(t *testing.T) {
	message := func(bytes int) string {
		return string(resp.AppendCommandStrings(nil, "PUBLISH", "x", strings.Repeat("m", bytes)))
	}
	l := newTestNode(t, map[string]string{"client-output-buffer-limit": "pubsub 1mb 100kb 10"})
	slow, other := l.accept(), l.accept()
	l.send(slow, "SUBSCRIBE x\r\n")
	l.send(other, message(100<<10))
	l.pass(10_000)
	if slow.gone() {
		t.Fatal("closed before its time was over")
	}
	l.pass(2000)
	if !slow.gone() {
		t.Error("above the soft limit for too long, and not closed")
	}
	slow = l.accept()
	l.send(slow, "SUBSCRIBE x\r\n")
	l.send(other, message(1<<20))
	if !l.closed(slow) || slow.CloseAfterWrite {
		t.Error("above the hard limit, and not closed at once")
	}
	l.send(other, "GET x\r\n")
	if other.gone() {
		t.Error("an ordinary client has a limit")
	}
	l.send(l.accept(), "CONFIG SET client-output-buffer-limit \"normal 5kb 0 0\"\r\n")
	l.send(other, message(1)+"SET k "+strings.Repeat("v", 6000)+"\r\nGET k\r\n")
	if !other.gone() {
		t.Error("an ordinary client is above its limit, and not closed")
	}
}

// TestUnauthenticatedOutputLimit: a client that has not authenticated cannot fill the memory with unread error replies.
func TestUnauthenticatedOutputLimit(t *testing.T) {
	l := newTestNode(t, map[string]string{"requirepass": "secret"})
	c := l.accept()
	l.send(c, strings.Repeat("GET k\r\n", 100))
	if c.gone() {
		t.Fatal("a hundred requests in one piece are no reason to close")
	}
	l.send(c, strings.Repeat("GET k\r\n", 1000))
	if !c.gone() {
		t.Errorf("%d bytes are unread, and the client is not closed", c.unwritten())
	}
}

// TestUnreadRepliesMemory: unread replies keep their order, and take hardly more memory than their length.
func TestUnreadRepliesMemory(t *testing.T) {
	const size, times = 10_000, 2000
	l := newTestNode(t, nil)
	c := l.accept()
	l.send(c, "SET k "+strings.Repeat("v", size)+"\r\n")
	l.take(c)
	for range times / 100 {
		l.send(c, strings.Repeat("GET k\r\n", 100))
	}
	one := fmt.Sprintf("$%d\r\n%s\r\n", size, strings.Repeat("v", size))
	if got := c.unwritten(); got != times*len(one) {
		t.Fatalf("%d bytes are to be written, want %d", got, times*len(one))
	}
	memory := cap(c.Session.Reply.Buf)
	for _, block := range c.blocks {
		memory += cap(block)
	}
	if most := times * len(one) * 5 / 4; memory > most {
		t.Errorf("%d bytes of replies take %d", times*len(one), memory)
	}
	var got []byte
	for len(c.Out()) > 0 {
		n := min(len(c.Out()), 100_000) // a socket accepts any part
		got = append(got, c.Out()[:n]...)
		l.node.Wrote(l.now, c, n)
	}
	if string(got) != strings.Repeat(one, times) {
		t.Error("the replies are not what was asked for, in order")
	}
	l.send(c, "PING\r\n")
	if l.take(c) != "+PONG\r\n" {
		t.Error("it does not go on")
	}
}

func TestShutdown(t *testing.T) {
	l := newTestNode(t, nil)
	l.turn()
	if l.last.Exit != nil {
		t.Fatal("exit before it was asked for")
	}
	l.node.Stop(l.now)
	l.turn()
	if l.last.Exit == nil || l.last.Exit.Code != 0 {
		t.Errorf("exit %v", l.last.Exit)
	}
	l = newTestNode(t, nil)
	l.send(l.accept(), "SHUTDOWN\r\n")
	if l.last.Exit == nil || l.last.Exit.Code != 0 {
		t.Errorf("exit %v after SHUTDOWN", l.last.Exit)
	}
}

// TestNoAllocationsPerRequest covers GET and SET, from received to written bytes.
func TestNoAllocationsPerRequest(t *testing.T) {
	for _, options := range []map[string]string{nil, {"cluster-enabled": "yes", "cluster-startup-delay": "0"}} {
		l := newTestNode(t, options)
		c := l.accept()
		if options != nil {
			l.send(c, "CLUSTER ADDSLOTSRANGE 0 16383\r\n")
			l.pass(3000)
			l.take(c)
		}
		set := resp.AppendCommandStrings(nil, "SET", "key:000000000042", strings.Repeat("v", 64))
		get := resp.AppendCommandStrings(nil, "GET", "key:000000000042")
		round := func() {
			for _, request := range [][]byte{set, get} {
				l.node.Receive(l.now, c, request)
				for _, w := range l.node.Turn(l.now).Write {
					l.node.Wrote(l.now, w, len(w.Out()))
				}
			}
		}
		for range 100 {
			round()
		}
		if n := testing.AllocsPerRun(1000, round); n != 0 {
			t.Errorf("options %v: %v allocations for a SET and a GET", options, n)
		}
		l.send(c, "GET key:000000000042\r\n")
		if got := l.take(c); got != "$64\r\n"+strings.Repeat("v", 64)+"\r\n" {
			t.Errorf("GET: %q", got)
		}
	}
}

// FuzzClientBytes: a client cannot break the node, whatever it sends; other clients are still served.
func FuzzClientBytes(f *testing.F) {
	f.Add([]byte("PING\r\n*1\r\n$4\r\nPING\r\n"))
	f.Add([]byte("PSYNC ? -1\r\nSET a b\r\nREPLCONF ACK 1\r\n"))
	f.Add([]byte("MULTI\r\nSET a b\r\nEXEC\r\nSYNC\r\n"))
	f.Add([]byte("SET a b\r\nMIGRATE 127.0.0.1 1 a 0 10\r\nGET a\r\nSET a c\r\n"))
	f.Add([]byte("REPLCONF listening-port 1 capa psync2\r\nPSYNC aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 5\r\nWAIT " +
		"1 1\r\n"))
	f.Fuzz(func(t *testing.T, in []byte) {
		l := newTestNode(t, nil)
		c, other := l.accept(), l.accept()
		for _, piece := range [][]byte{in[:len(in)/2], in[len(in)/2:]} {
			l.node.Receive(l.now, c, piece)
			l.turn()
		}
		l.pass(50)
		l.node.Closed(l.now, c, "end")
		l.pass(50)
		lower := bytes.ToLower(in)
		for _, word := range []string{"client", "debug", "shutdown", "config"} {
			if bytes.Contains(lower, []byte(word)) {
				return // the other client may have been closed or paused
			}
		}
		l.send(other, "ECHO alive\r\n")
		if got := l.take(other); got != "$5\r\nalive\r\n" {
			t.Fatalf("another client is told %q", got)
		}
	})
}

// A long argument is received directly into its final buffer. That buffer and the reply's are reused by the next client
// that needs one, and freed after some idle seconds.
func TestLongArgumentsAreNotCopied(t *testing.T) {
	l := newTestNode(t, nil)
	clients := []*Conn{l.accept(), l.accept()}
	usual := make([]byte, 64<<10)
	r := rand.New(rand.NewPCG(1, 2))
	inPlace := 0
	for round := range 20 {
		c := clients[round%2]
		value := strings.Repeat(string(rune('a'+round)), 300_000+r.IntN(500_000))
		in := resp.AppendCommandStrings(nil, "SET", "long", value)
		in = resp.AppendCommandStrings(in, "GET", "long")
		for len(in) > 0 {
			room := l.node.Room(c, usual)
			if &room[0] != &usual[0] {
				inPlace++
			}
			n := copy(room[:1+r.IntN(len(room))], in)
			in = in[n:]
			l.node.Receive(l.now, c, room[:n])
			l.turn()
		}
		want := fmt.Sprintf("+OK\r\n$%d\r\n%s\r\n", len(value), value)
		got := ""
		for len(c.Out()) > 0 {
			got += l.take(c)
		}
		if got != want {
			t.Fatalf("round %d: %d bytes of reply, want %d, or others", round, len(got), len(want))
		}
	}
	if inPlace == 0 {
		t.Error("all was copied")
	}
	if n := l.node.spares.bytes; n == 0 || n > sparesBytes {
		t.Errorf("%d bytes are kept for the next long request", n)
	}
	l.pass(3 * cronMillis)
	if s := l.node.spares; s.bytes != 0 || len(s.buffers) != 0 {
		t.Errorf("%d bytes in %d buffers are kept though nobody uses them", s.bytes, len(s.buffers))
	}
}

// After a long request, there is room for the next one in one piece. All clients share it, so an incomplete request
// must not stay there.
func TestLongRequestsShareOneBuffer(t *testing.T) {
	l := newTestNode(t, nil)
	first, second, usual := l.accept(), l.accept(), make([]byte, 64<<10)
	request := func(letter string) []byte {
		return resp.AppendCommandStrings(nil, "SET", letter, strings.Repeat(letter, 100_000))
	}
	receive := func(c *Conn, data []byte) (reads int) {
		for ; len(data) > 0; reads++ {
			room := l.node.Room(c, usual)
			n := copy(room, data)
			l.node.Receive(l.now, c, room[:n])
			data = data[n:]
		}
		return reads
	}
	receive(first, request("a"))
	receive(second, request("b"))
	receive(first, request("c")[:90_000])
	if reads := receive(second, request("d")); reads != 1 {
		t.Errorf("the second long request took %d reads", reads)
	}
	receive(first, request("c")[90_000:])
	l.turn()
	l.take(first)
	for _, letter := range []string{"c", "d"} {
		l.send(first, "GET "+letter+"\r\n")
		if l.take(first) != "$100000\r\n"+strings.Repeat(letter, 100_000)+"\r\n" {
			t.Errorf("key %s has another value", letter)
		}
	}
}
