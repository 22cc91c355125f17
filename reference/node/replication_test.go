package node

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// pair starts a cluster of one primary with all slots, and its replica.
func pair(t *testing.T, seed uint64) (n *network, primary, replica *simHost) {
	n = newNetwork(t, seed)
	formed(n, 1)
	return n, n.hosts[0], n.hosts[1]
}

// cut breaks the replica's link to its primary, and prevents reconnects until heal is called.
func (n *network) cut(replica *simHost) (heal func()) {
	link := replica.node.upstream.conn.Shell.(*virtual.End)
	link.BreakOff()
	n.Cut(replica.Host, link.Other.Host)
	return n.Heal
}

// same reports whether a replica has its primary's keys, offset and replication id.
func same(a, b *simHost) bool {
	return a.node.source.Offset() == b.node.source.Offset() && a.node.source.ID() == b.node.source.ID() &&
		a.node.engine.DB.Len() == b.node.engine.DB.Len()
}

// logged counts the lines of a node's log that contain text.
func (r *simHost) logged(text string) int {
	n := 0
	for _, line := range r.log {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}

// fill writes keys to a node.
func (p *proc) fill(r *simHost, from, to, valueBytes int) {
	w := p.connect(r.addr())
	for i := from; i < to; i++ {
		p.must(w, "SET", key(i), strconv.Itoa(i)+strings.Repeat("x", valueBytes))
	}
}

func TestReplicaCatchesUpFromBacklog(t *testing.T) {
	n, primary, replica := pair(t, 1)
	n.all(5000, "keys to be written", func(p *proc) { p.fill(primary, 0, 100, 10) })
	heal := n.cut(replica)
	n.all(5000, "keys to be written during the cut", func(p *proc) { p.fill(primary, 100, 200, 10) })
	if replica.node.engine.DB.Len() != 100 || replica.node.upstream.streaming() {
		n.fatalf("the link is not cut: %d keys", replica.node.engine.DB.Len())
	}
	heal()
	n.run(5000, "the replica to catch up", func() bool { return same(primary, replica) })
	if full, partial := replica.logged("Full resync from master"),
		replica.logged("Successful partial resynchronization"); full != 1 || partial != 1 {
		n.fatalf("%d full and %d partial synchronizations, want one of each", full, partial)
	}
}

// A client may close the link on either side. The replica then only needs the rest of the stream.
func TestLinkClosedByClient(t *testing.T) {
	n, primary, replica := pair(t, 3)
	for _, cut := range []struct {
		at   *simHost
		kind string
	}{{replica, "master"}, {primary, "replica"}} {
		n.all(5000, "the link to be cut", func(p *proc) {
			w := p.connect(cut.at.addr())
			if reply, _ := p.do(w, "CLIENT", "KILL", "TYPE", cut.kind); reply != ":1\r\n" {
				n.fatalf("CLIENT KILL TYPE %s was answered by %q", cut.kind, reply)
			}
			p.fill(primary, 0, 100, 10)
		})
		n.run(5000, "the replica to catch up", func() bool { return same(primary, replica) })
	}
	if full, partial := replica.logged("Full resync from master"),
		replica.logged("Successful partial resynchronization"); full != 1 || partial != 2 {
		n.fatalf("%d full and %d partial synchronizations, want one and two", full, partial)
	}
}

func TestReplicaStartsAgainWhenTheBacklogIsTooShort(t *testing.T) {
	n, primary, replica := pair(t, 2)
	heal := n.cut(replica)
	n.all(20_000, "more to be written than the backlog holds", func(p *proc) { p.fill(primary, 0, 150, 10_000) })
	heal()
	n.run(5000, "the replica to catch up", func() bool { return same(primary, replica) })
	if full := replica.logged("Full resync from master"); full != 2 {
		n.fatalf("%d full synchronizations, want two", full)
	}
	n.all(1000, "INFO", func(p *proc) {
		info, _ := p.do(p.connect(replica.addr()), "INFO", "persistence")
		if want := "rdb_last_load_keys_loaded:150\r\n"; !strings.Contains(info, want) {
			n.fatalf("no %q in %q", want, info)
		}
	})
}

// TestManualFailoverNeedsNoSnapshot: the old primary's history is the one that the new primary continues.
func TestManualFailoverNeedsNoSnapshot(t *testing.T) {
	n, primary, replica := pair(t, 3)
	n.all(5000, "keys to be written", func(p *proc) { p.fill(primary, 0, 50, 10) })
	history := primary.node.source.ID()
	n.all(5000, "the failover to be accepted",
		func(p *proc) { p.must(p.connect(replica.addr()), "CLUSTER", "FAILOVER") })
	n.run(5000, "the replica to take over", func() bool { return n.primaryOf(slot.Slot(0)) == replica })
	n.run(5000, "the old primary to follow",
		func() bool { return primary.node.upstream.streaming() && same(primary, replica) })
	if now := replica.node.source; now.ID() == history || now.ID2() != history || now.SecondOffset() != now.Offset()+1 {
		n.fatalf("the new primary goes on in history %s, after %s up to %d", now.ID(), now.ID2(), now.SecondOffset())
	}
	if full, partial := primary.logged("Full resync from master"),
		primary.logged("Successful partial resynchronization"); full != 0 || partial != 1 {
		n.fatalf("%d full and %d partial synchronizations of the old primary, want one partial", full, partial)
	}
	n.all(5000, "writes at the new primary", func(p *proc) { p.fill(replica, 50, 60, 10) })
	n.run(5000, "the new replica to have them",
		func() bool { return same(primary, replica) && primary.node.engine.DB.Len() == 60 })
}

// TestTransactionIsAppliedWhole breaks the link at every byte of a transaction in the stream. The replica must apply
// all of it or nothing, and continue at the right offset.
func TestTransactionIsAppliedWhole(t *testing.T) {
	n, primary, replica := pair(t, 4)
	n.all(5000, "the first key", func(p *proc) { p.fill(primary, 0, 1, 1) })
	n.run(5000, "the replica to have it", func() bool { return same(primary, replica) })
	transaction := "*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n" +
		"$1\r\na\r\n$1\r\n1\r\n*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$1\r\n2\r\n*1\r\n$4\r\nEXEC\r\n"
	node := replica.node
	for cut := range len(transaction) {
		before := node.source.Offset()
		node.Receive(n.now(), node.upstream.conn, []byte(transaction[:cut]))
		if node.engine.DB.Len() != 1 || node.source.Offset() != before {
			t.Fatalf("after %d bytes: %d keys, offset moved by %d", cut, node.engine.DB.Len(),
				node.source.Offset()-before)
		}
		node.upstream.stream.clear() // as if the link broke
	}
	before := node.source.Offset()
	for i := range len(transaction) {
		node.Receive(n.now(), node.upstream.conn, []byte(transaction[i:i+1]))
	}
	if node.engine.DB.Len() != 3 || node.source.Offset() != before+int64(len(transaction)) {
		t.Fatalf("all of it: %d keys, offset moved by %d of %d", node.engine.DB.Len(), node.source.Offset()-before,
			len(transaction))
	}
}

func TestWaitCountsReplicas(t *testing.T) {
	n, primary, replica := pair(t, 5)
	n.all(20_000, "WAIT", func(p *proc) {
		w := p.connect(primary.addr())
		p.must(w, "SET", "a", "1")
		before := n.now().Mono
		if reply, _ := p.do(w, "WAIT", "1", "0"); reply != ":1\r\n" || n.now().Mono > before+50 {
			n.fatalf("WAIT 1 0: %q after %d ms: was the replica asked?", reply, n.now().Mono-before)
		}
		if replica.node.engine.DB.Len() != 1 {
			n.fatalf("WAIT was answered before the replica had the key")
		}
		heal := n.cut(replica)
		p.must(w, "SET", "b", "1")
		before = n.now().Mono
		if reply, _ := p.do(w, "WAIT", "1", "300"); reply != ":0\r\n" || n.now().Mono < before+300 {
			n.fatalf("WAIT without a replica: %q after %d ms", reply, n.now().Mono-before)
		}
		heal()
		if reply, _ := p.do(w, "WAIT", "1", "2500"); reply != ":1\r\n" {
			n.fatalf("WAIT for the replica to come back: %q", reply)
		}
	})
}

func TestRolesAreTold(t *testing.T) {
	n, primary, replica := pair(t, 6)
	n.all(20_000, "ROLE and INFO", func(p *proc) {
		p.fill(primary, 0, 3, 1)
		p.sleep(1500)
		offset := strconv.FormatInt(primary.node.source.Offset(), 10)
		for _, c := range []struct {
			room *simHost
			want string
		}{
			{primary, "*3\r\n$6\r\nmaster\r\n:" + offset + "\r\n*1\r\n*3\r\n$9\r\n127.0.0.1\r\n$4\r\n7001\r\n$" +
				strconv.Itoa(len(offset)) + "\r\n" + offset + "\r\n"},
			{replica, "*5\r\n$5\r\nslave\r\n$9\r\n127.0.0.1\r\n:7000\r\n$9\r\nconnected\r\n:" + offset + "\r\n"},
		} {
			if reply, _ := p.do(p.connect(c.room.addr()), "ROLE"); reply != c.want {
				n.fatalf("ROLE: %q, want %q", reply, c.want)
			}
		}
	})
}

// TestResetDropsFunctions: a replica that leaves its primary has neither its keys nor its functions.
func TestResetDropsFunctions(t *testing.T) {
	for _, leave := range [][]string{{"CLUSTER", "RESET"}, {"CLUSTER", "REPLICATE", "NO", "ONE"}} {
		n, primary, replica := pair(t, 8)
		n.all(20_000, "the replica to leave", func(p *proc) {
			p.fill(primary, 0, 3, 1)
			p.do(p.connect(primary.addr()), "FUNCTION", "LOAD",
				"#!lua name=lib\nredis.register_function('one', function() return 1 end)")
			p.sleep(1500)
			w := p.connect(replica.addr())
			if reply, _ := p.do(w, "FUNCTION", "LIST"); !strings.HasPrefix(reply, "*1\r\n") {
				n.fatalf("FUNCTION LIST on the replica: %q", reply)
			}
			p.must(w, leave...)
			if reply, _ := p.do(w, "FUNCTION", "LIST"); reply != "*0\r\n" || replica.node.engine.DB.Len() != 0 {
				n.fatalf("after %q: %d keys, and FUNCTION LIST says %q", leave, replica.node.engine.DB.Len(), reply)
			}
		})
	}
}

// TestReplicaRelaysStream: a replica's own replicas get the stream unchanged, and have to reconnect when the
// replication id changes.
func TestReplicaRelaysStream(t *testing.T) {
	n, primary, replica := pair(t, 7)
	n.all(20_000, "the stream to be relayed", func(p *proc) {
		p.fill(primary, 0, 5, 1)
		p.sleep(100)
		w := p.connect(replica.addr())
		reply, _ := p.do(w, "PSYNC", replica.node.source.ID().String(), "1")
		if reply != "+CONTINUE\r\n" {
			n.fatalf("PSYNC: %q", reply)
		}
		p.fill(primary, 5, 10, 1)
		p.sleep(100)
		first, second := primary.node.source.Since(1)
		if got, want := string(w.in), string(first)+string(second); got != want || w.broken {
			n.fatalf("relayed:\n%q, want\n%q", got, want)
		}
		p.must(p.connect(replica.addr()), "CLUSTER", "FAILOVER", "TAKEOVER")
		p.sleep(100)
		if !w.broken {
			n.fatalf("the follower does not know that the history has a new name")
		}
	})
}

// TestInvalidSnapshot: the replica then has no data, and must request a full synchronization.
func TestInvalidSnapshot(t *testing.T) {
	l := newTestNode(t, nil)
	l.node.becomeReplica()
	dial := func() *Conn {
		l.node.upstream.follow(cluster.Follow{IP: "10.0.0.1", Port: 7000})
		l.turn()
		c := l.last.Dial[len(l.last.Dial)-1]
		l.node.Connected(l.now, c, clientAddr(), addrPort("10.0.0.1:7000"))
		l.send(c, "+PONG\r\n+OK\r\n+OK\r\n")
		return c
	}
	c := dial()
	if got := l.take(c); !strings.Contains(got, l.node.source.ID().String()) {
		t.Fatalf("handshake: %q", got)
	}
	l.send(c, "+FULLRESYNC "+strings.Repeat("a", 40)+" 7\r\n$9\r\nno RDB in")
	if !l.closed(c) {
		t.Error("the link goes on")
	}
	if got := l.take(dial()); !strings.HasSuffix(got, "*3\r\n$5\r\nPSYNC\r\n$1\r\n?\r\n$2\r\n-1\r\n") {
		t.Errorf("second handshake: %q", got)
	}
}

// TestSnapshotOfNewerVersion: a replica loads the types that it knows, and keeps its keys if there is another one.
func TestSnapshotOfNewerVersion(t *testing.T) {
	l := newTestNode(t, nil)
	l.node.becomeReplica()
	sync := func(port uint16, keys string) *Conn {
		l.node.upstream.follow(cluster.Follow{IP: "10.0.0.1", Port: port})
		l.turn()
		c := l.last.Dial[len(l.last.Dial)-1]
		l.node.Connected(l.now, c, clientAddr(), addrPort("10.0.0.1:7000"))
		l.send(c, "+PONG\r\n+OK\r\n+OK\r\n")
		file := "REDIS0017" + keys + "\xff" + strings.Repeat("\x00", 8)
		l.send(c, fmt.Sprintf("+FULLRESYNC %040d 7\r\n$%d\r\n%s", port, len(file), file))
		return c
	}
	if c := sync(7000, "\x00\x01a\x011\x00\x01b\x012"); l.closed(c) || l.node.engine.Keys() != 2 {
		t.Fatalf("with known types: closed %t, %d keys", l.closed(c), l.node.engine.Keys())
	}
	history := l.node.source.ID()
	c := sync(7001, "\x00\x01c\x013\x21\x01d\x00")
	if !l.closed(c) || l.node.engine.Keys() != 2 || l.node.source.ID() != history {
		t.Errorf("with an unknown type: closed %t, %d keys of history %s", l.closed(c), l.node.engine.Keys(),
			l.node.source.ID())
	}
}

// TestReplicaReadsSlowly: with key-load-delay, a replica reads a snapshot no faster than Redis would load it.
func TestReplicaReadsSlowly(t *testing.T) {
	l := newTestNode(t, map[string]string{"repl-diskless-load": "swapdb", "key-load-delay": "1000000"})
	l.node.becomeReplica()
	l.node.upstream.follow(cluster.Follow{IP: "10.0.0.1", Port: 7000})
	l.turn()
	c := l.last.Dial[len(l.last.Dial)-1]
	l.node.Connected(l.now, c, clientAddr(), addrPort("10.0.0.1:7000"))
	mark := strings.Repeat("m", 40)
	l.send(c, "+PONG\r\n+OK\r\n+OK\r\n+FULLRESYNC "+strings.Repeat("a", 40)+" 7\r\n$EOF:"+mark+"\r\n")
	begun := l.now.Mono
	for i, part := range []string{"REDIS0009\x00\x01a\x01v", "\x00\x01b\x01v\x00\x01c"} { // the third key is incomplete
		l.send(c, part)
		if want := begun + clock.Millis(i+1)*1000; c.ReadAt != want {
			t.Errorf("with %d keys: read at %d, want %d", i+1, c.ReadAt, want)
		}
	}
	if err := l.node.options.Set([][2]string{{"key-load-delay", "0"}}, false); err != nil {
		t.Fatal(err)
	}
	l.turn()
	if c.ReadAt != 0 {
		t.Errorf("without a delay: read at %d", c.ReadAt)
	}
}

// TestClientsWaitForForeignKeys: with repl-diskless-load swapdb, a replica rejects clients while it receives keys of
// another history. If that fails, they find the old ones.
func TestClientsWaitForForeignKeys(t *testing.T) {
	l := newTestNode(t, map[string]string{"repl-diskless-load": "swapdb"})
	client := l.accept()
	l.send(client, "SET key value\r\n")
	l.take(client)
	l.node.becomeReplica()
	l.node.upstream.follow(cluster.Follow{IP: "10.0.0.1", Port: 7000})
	l.turn()
	c := l.last.Dial[0]
	l.node.Connected(l.now, c, clientAddr(), addrPort("10.0.0.1:7000"))
	l.send(c, "+PONG\r\n+OK\r\n+OK\r\n+FULLRESYNC "+strings.Repeat("a", 40)+" 7\r\n$EOF:"+strings.Repeat("b", 40)+
		"\r\nREDIS")
	l.send(client, "GET key\r\n")
	if !strings.HasPrefix(l.take(client), "-LOADING") {
		t.Error("clients are served")
	}
	l.node.Closed(l.now, c, "lost")
	l.send(client, "GET key\r\n")
	if l.take(client) != "$5\r\nvalue\r\n" {
		t.Error("the old keys are gone")
	}
}

// TestManualFailoverLosesNothing: clients write during a manual failover, and always find what was acknowledged.
func TestManualFailoverLosesNothing(t *testing.T) {
	for seed := range uint64(30) {
		n, primary, replica := pair(t, seed)
		var stop bool
		var writers []*writer
		var procs []*proc
		for i := range 3 {
			w := &writer{asked: map[string]int{}, acked: map[string]int{}, mayMiss: func() bool { return false }}
			for k := range 5 {
				w.keys = append(w.keys, fmt.Sprintf("%d:%d", i, k))
			}
			for _, key := range w.keys {
				n.all(1000, "the first value", func(p *proc) { p.must(p.connect(primary.addr()), "SET", key, "0") })
			}
			writers = append(writers, w)
			procs = append(procs, n.spawn(func(p *proc) { w.write(p, &stop) }))
		}
		n.pass(100)
		n.all(5000, "the failover to be accepted",
			func(p *proc) { p.must(p.connect(replica.addr()), "CLUSTER", "FAILOVER") })
		n.run(10_000, "the replica to take over",
			func() bool { return n.primaryOf(slot.Slot(0)) == replica && n.settled() })
		n.pass(100)
		stop = true
		n.run(10_000, "the writers to end", func() bool {
			return !slices.ContainsFunc(procs, func(p *proc) bool { return !p.over })
		})
		n.run(5000, "the old primary to catch up", func() bool { return same(primary, replica) })
		for _, w := range writers {
			for _, key := range w.keys {
				v, _ := primary.node.engine.DB.Get(slot.OfString(key), []byte(key))
				if got, _ := strconv.Atoi(string(v.Str)); got != w.acked[key] {
					n.fatalf("seed %d: %s holds %d at the old primary, want %d", seed, key, got, w.acked[key])
				}
			}
		}
	}
}

// TestIdleLinkStaysUp: pings and acknowledgements keep an idle link alive.
func TestIdleLinkStaysUp(t *testing.T) {
	n, primary, replica := pair(t, 8)
	n.pass(200_000)
	if full := replica.logged("Full resync from master"); full != 1 || replica.logged("the link to the primary") != 0 ||
		!same(primary, replica) {
		n.fatalf("%d full synchronizations of an idle replica", full)
	}
	if pings := primary.node.source.Offset() / int64(len("*1\r\n$4\r\nping\r\n")); pings < 19 || pings > 24 {
		n.fatalf("about %d pings in 200 s, want one every 10 s", pings)
	}
}

// TestReplicaStopsAtFailedCommand: a replica whose data differ from its primary's must not continue. It logs the
// reason, acknowledges nothing more, and requests a full synchronization.
func TestReplicaStopsAtFailedCommand(t *testing.T) {
	for _, c := range []struct{ name, stream, reason string }{
		{"a command of the future", "*2\r\n$7\r\nFUTURED\r\n$1\r\nk\r\n",
			`"FUTURED" failed with "-ERR unknown command`},
		{"another database", "*2\r\n$6\r\nSELECT\r\n$1\r\n1\r\n", `"SELECT" failed with "-ERR`},
		{"an option of the future", "*4\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n$4\r\nIFXX\r\n",
			`"SET" failed with "-ERR syntax error`},
		{"one in a transaction", "*1\r\n$5\r\nMULTI\r\n*2\r\n$7\r\nFUTURED\r\n$1\r\nk\r\n*1\r\n$4\r\nEXEC\r\n",
			`"FUTURED" failed with`},
	} {
		n, primary, replica := pair(t, 9)
		n.all(5000, "the first keys", func(p *proc) { p.fill(primary, 0, 5, 1) })
		n.run(5000, "the replica to have them", func() bool { return same(primary, replica) })
		node, before := replica.node, replica.node.source.Offset()
		node.Receive(n.now(), node.upstream.conn, []byte(c.stream+"*3\r\n$3\r\nSET\r\n$5\r\nafter\r\n$1\r\nv\r\n"))
		replica.turn()
		if link := node.upstream.describe(); link.State == "connected" || !strings.Contains(link.Error, c.reason) {
			t.Errorf("%s: the link is %s, because %q", c.name, link.State, link.Error)
		}
		if node.source.Offset() != before || node.engine.DB.Len() != 5 {
			t.Errorf("%s: offset moved by %d, %d keys", c.name, node.source.Offset()-before, node.engine.DB.Len())
		}
		if replica.logged(c.reason) == 0 {
			t.Errorf("%s: the log does not say so: %q", c.name, replica.log)
		}
		n.all(5000, "INFO", func(p *proc) {
			info, _ := p.do(p.connect(replica.addr()), "INFO", "replication")
			if !strings.Contains(info, "master_link_status:down") ||
				!strings.Contains(info, "master_link_error:our primary sent a command") {
				t.Errorf("%s: %s", c.name, info)
			}
		})
		n.run(5000, "the replica to have all keys again",
			func() bool { return same(primary, replica) && node.upstream.streaming() })
		if full := replica.logged("Full resync from master"); full != 2 || node.upstream.describe().Error != "" {
			t.Errorf("%s: %d full synchronizations, and then %q", c.name, full, node.upstream.describe().Error)
		}
	}
}

// TestPausedReplicaStaysBehind: CLIENT PAUSE also delays the primary's commands. They are applied when the pause ends,
// for whatever reason.
func TestPausedReplicaStaysBehind(t *testing.T) {
	n, primary, replica := pair(t, 5)
	for _, resume := range []bool{true, false} {
		before := replica.node.source.Offset()
		n.all(5000, "keys to be written", func(p *proc) {
			p.must(p.connect(replica.addr()), "CLIENT", "PAUSE", "2000", "WRITE")
			p.fill(primary, 0, 100, 10)
			w := p.connect(primary.addr())
			p.must(w, "SET", "one", "more")
			if reply, _ := p.do(w, "WAIT", "1", "100"); reply != ":0\r\n" {
				n.fatalf("WAIT was answered by %q", reply)
			}
		})
		if got := replica.node.source.Offset(); got != before {
			n.fatalf("the paused replica went on from %d to %d", before, got)
		}
		if resume {
			n.all(5000, "the pause to end", func(p *proc) { p.must(p.connect(replica.addr()), "CLIENT", "UNPAUSE") })
			n.run(100, "the replica to catch up", func() bool { return same(primary, replica) })
		}
		n.run(5000, "the replica to catch up", func() bool { return same(primary, replica) })
	}
}

// TestWritableReplicaMayDiffer: on a writable replica, a command that does not fit the data is skipped.
func TestWritableReplicaMayDiffer(t *testing.T) {
	n, primary, replica := pair(t, 6)
	n.all(5000, "different data", func(p *proc) {
		w := p.connect(replica.addr())
		p.must(w, "CONFIG", "SET", "replica-read-only", "no")
		replica.node.engine.DB.Set(replica.node.engine.SlotOf([]byte("number")), []byte("number"),
			keyspace.Value{Kind: keyspace.String, Str: []byte("text")})
		p.fill(primary, 0, 1, 1)
		if reply, _ := p.do(p.connect(primary.addr()), "INCR", "number"); reply != ":1\r\n" {
			n.fatalf("INCR was answered by %q", reply)
		}
		p.fill(primary, 1, 2, 1)
	})
	n.run(5000, "the replica to go on", func() bool { return same(primary, replica) })
	v, _ := replica.node.engine.DB.Get(replica.node.engine.SlotOf([]byte("number")), []byte("number"))
	if full := replica.logged("Full resync from master"); string(v.Str) != "text" || full != 1 ||
		replica.logged(`"INCR", failed with "-ERR value is not an integer`) != 1 {
		n.fatalf("the replica has %q after %d full synchronizations", v.Str, full)
	}
}
