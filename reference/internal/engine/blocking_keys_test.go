package engine

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// TestWaitsEnd: nothing is left of a blocked client's state, however it was unblocked.
func TestWaitsEnd(t *testing.T) {
	for name, end := range map[string]func(*bench, *Session){
		"served":         func(b *bench, _ *Session) { b.do(b.client(), "RPUSH", "{t}b", "x") },
		"time":           func(b *bench, _ *Session) { b.pass(1000) },
		"closed":         func(b *bench, s *Session) { b.Close(s) },
		"became replica": func(b *bench, _ *Session) { b.BecomeReplica() },
	} {
		b := newBench(t, testSetup{})
		s := b.client()
		if got := b.execute(s, "BLPOP", "{t}a", "{t}b", "{t}a", "1"); got != Blocked {
			t.Fatalf("BLPOP: status %d, reply %q", got, s.Reply.Buf)
		}
		if len(b.waits.sessions) != 2 || len(b.waits.sessions["{t}a"]) != 1 {
			t.Fatalf("%s: waits for %v", name, b.waits.sessions)
		}
		end(b, s)
		if len(b.waits.sessions) != 0 || len(b.waits.ready) != 0 || len(b.blocked) != 0 || s.wait.keys != nil {
			t.Errorf("%s: %v is waited for, %v is ready, %d are blocked", name, b.waits.sessions, b.waits.ready,
				len(b.blocked))
		}
		b.BecomePrimary()
		b.do(b.client(), "RPUSH", "{t}a", "y")
		if b.do(b.client(), "LLEN", "{t}a") != ":1\r\n" {
			t.Errorf("%s: an element was taken for nobody", name)
		}
	}
}

// TestServedInOrder: clients are served in the order in which they blocked.
func TestServedInOrder(t *testing.T) {
	b := newBench(t, testSetup{})
	first, second, pusher := b.client(), b.client(), b.client()
	b.execute(first, "BLPOP", "l", "0")
	b.execute(second, "BRPOP", "l", "0")
	b.do(pusher, "RPUSH", "l", "1")
	if got := string(first.Reply.Buf); got != "*2\r\n$1\r\nl\r\n$1\r\n1\r\n" || len(second.Reply.Buf) != 0 {
		t.Errorf("first %q, second %q", got, second.Reply.Buf)
	}
	b.do(pusher, "RPUSH", "l", "2")
	if got := string(second.Reply.Buf); got != "*2\r\n$1\r\nl\r\n$1\r\n2\r\n" {
		t.Errorf("second %q", got)
	}
}

// TestWaitsAreRedirected: clients blocked on keys that are no longer served here are redirected within a second.
func TestWaitsAreRedirected(t *testing.T) {
	for _, tt := range []struct {
		tag  string
		view view
		want string
	}{
		{tags.ours, view{}, ""},
		{tags.leaving, view{}, ""},
		{tags.arriving, view{}, ""},
		{tags.theirs, view{}, movedTo(tags.theirs, addrB)},
		{tags.ours, view{hole: true}, down},
	} {
		b := tt.view.bench(t)
		s := b.client()
		key := "{" + tt.tag + "}"
		c := b.newCall(s, table.command([]byte("blpop")), words("BLPOP", key, "0")) // received before the slot was lost
		c.WaitForKeys(1, 1, keyspace.ListType, 0, nil, ReplyNullArray)
		if b.Deadline() > b.Now.Mono+waitCheckPeriod {
			t.Errorf("%s: no look at the slots is due", tt.tag)
		}
		b.pass(waitCheckPeriod)
		if got := string(s.Reply.Buf); got != tt.want || s.wait.blocked != (tt.want == "") {
			t.Errorf("%s, %+v: reply %q, want %q; blocked %v", tt.tag, tt.view, got, tt.want, s.wait.blocked)
		}
	}
}

// TestMigratingKeysAreNotServed: a blocked move does not change a key that is being migrated.
func TestMigratingKeysAreNotServed(t *testing.T) {
	b := newBench(t, testSetup{})
	s, other := b.client(), b.client()
	b.do(other, "RPUSH", "{t}to", "there")
	b.execute(s, "BLMOVE", "{t}from", "{t}to", "LEFT", "LEFT", "0")
	b.Freeze(words("{t}to"))
	b.do(other, "RPUSH", "{t}from", "x")
	if got := b.do(other, "LLEN", "{t}to"); got != ":1\r\n" || !s.wait.blocked {
		t.Errorf("the frozen key has %q elements", got)
	}
	b.Thaw(words("{t}to"))
	if got := b.do(other, "LLEN", "{t}to"); got != ":2\r\n" || s.wait.blocked || string(s.Reply.Buf) != "$1\r\nx\r\n" {
		t.Errorf("%q elements after the thaw, reply %q", got, s.Reply.Buf)
	}
}

// TestServedWaitsInTheStream: each served client adds a separate command to the stream, after the one that unblocked
// it.
func TestServedWaitsInTheStream(t *testing.T) {
	o := redistest.Start(t)
	b := newBench(t, testSetup{like: o, options: map[string]string{"compatibility": "redis-7.0"}})
	theirs := &streamReader{conn: redistest.Connect(t, o)}
	theirs.follow(t)
	b.Source.Open(replication.NewID(b.Rand))
	ours := b.client()
	ours.Replica = &ReplicaLink{Online: true}
	b.Follow(ours, true)
	client, conn := b.client(), redistest.Connect(t, o)
	for _, wait := range []string{
		"BLPOP {t}l 0", "BRPOP {t}none {t}l 0", "BLMPOP 0 1 {t}l RIGHT COUNT 2", "BLMOVE {t}l {t}m LEFT RIGHT 0",
		"BRPOPLPUSH {t}l {t}m 0",
		"BZPOPMIN {t}z 0", "BZPOPMAX {t}none {t}z 0", "BZMPOP 0 1 {t}z MIN", "BZMPOP 0 2 {t}none {t}z MAX COUNT 9",
		"XREAD BLOCK 0 STREAMS {t}x $", "XREADGROUP GROUP g c BLOCK 0 STREAMS {t}x >",
		"XREADGROUP GROUP g d NOACK BLOCK 0 STREAMS {t}x >",
	} {
		for _, request := range []string{"XGROUP CREATE {t}x g $ MKSTREAM", "XGROUP CREATECONSUMER {t}x g d",
			"SET marker set"} {
			b.do(client, strings.Fields(request)...)
			conn.Do(strings.Fields(request)...)
		}
		theirs.untilMarker(t)
		ours.Reply.Buf = nil
		waiter, waiterConn := b.client(), redistest.Connect(t, o)
		b.execute(waiter, strings.Fields(wait)...)
		waiterConn.Send(strings.Fields(wait)...)
		for !bytes.Contains(conn.Do("INFO", "clients"), []byte("blocked_clients:1")) {
			time.Sleep(time.Millisecond)
		}
		for _, request := range []string{"MULTI", "RPUSH {t}l 1 2 3", "ZADD {t}z 1 a 2 b", "XADD {t}x 1-1 f v", "EXEC",
			"SET marker set"} {
			b.do(client, strings.Fields(request)...)
			conn.Do(strings.Fields(request)...)
		}
		want, got := theirs.untilMarker(t), string(ours.Reply.Buf)
		ours.Reply.Buf = nil
		if !sameStream(redistest.Release(o), wait, got, want) {
			t.Errorf("%s\n here  %q\n redis %q", wait, got, want)
		}
		b.do(client, "DEL", "{t}l", "{t}z", "{t}x")
		conn.Do("DEL", "{t}l", "{t}z", "{t}x")
	}
}

// TestFirstKeyServes: if several keys get data at once, a client is served as if it had asked after that. Before Redis
// 7.2 it got the key that was ready first.
func TestFirstKeyServes(t *testing.T) {
	for _, tt := range []struct{ wait, now, redis70 string }{
		{"BLPOP {t}a {t}b 0", "*2\r\n$4\r\n{t}a\r\n$1\r\n1\r\n", "*2\r\n$4\r\n{t}b\r\n$1\r\n2\r\n"},
		{"BLMPOP 0 2 {t}a {t}b LEFT", "*2\r\n$4\r\n{t}a\r\n*1\r\n$1\r\n1\r\n", "*2\r\n$4\r\n{t}b\r\n*1\r\n$1\r\n2\r\n"},
		{"BZPOPMIN {t}c {t}d 0", "*3\r\n$4\r\n{t}c\r\n$1\r\nx\r\n$1\r\n1\r\n",
			"*3\r\n$4\r\n{t}d\r\n$1\r\ny\r\n$1\r\n2\r\n"},
		{"BLPOP {t}f {t}b 0", errWrongTypeLine, "*2\r\n$4\r\n{t}b\r\n$1\r\n2\r\n"},
	} {
		for release, want := range map[string]string{"": tt.now, "redis-7.0": tt.redis70} {
			setup := testSetup{}
			if release != "" {
				setup.options = map[string]string{"compatibility": release}
			}
			b := newBench(t, setup)
			waits, writes := b.client(), b.client()
			b.execute(waits, strings.Fields(tt.wait)...)
			for _, request := range []string{"SET {t}f x", "MULTI", "RPUSH {t}b 2", "RPUSH {t}a 1", "ZADD {t}d 2 y",
				"ZADD {t}c 1 x", "EXEC"} {
				b.do(writes, strings.Fields(request)...)
			}
			if got := string(waits.Reply.Buf); got != want {
				t.Errorf("%s %s: got %q, want %q", release, tt.wait, got, want)
			}
		}
	}
}

const errWrongTypeLine = "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n"
