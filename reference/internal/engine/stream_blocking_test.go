package engine

import (
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// TestReadsWaitAtReplicas: XREAD may block on a replica that serves reads, and gets entries that the primary sends.
func TestReadsWaitAtReplicas(t *testing.T) {
	b := view{replica: true}.bench(t)
	s, key := b.client(), "{"+tags.ours+"}"
	b.do(s, "READONLY")
	if got := b.execute(s, "XREAD", "BLOCK", "0", "STREAMS", key, "0"); got != Blocked {
		t.Fatalf("status %d, reply %q", got, s.Reply.Buf)
	}
	b.pass(waitCheckPeriod)
	if !s.wait.blocked {
		t.Fatalf("sent away with %q", s.Reply.Buf)
	}
	b.Apply(words("XADD", key, "1-1", "f", "v"))
	want := "*1\r\n*2\r\n$" + strconv.Itoa(len(key)) + "\r\n" + key +
		"\r\n*1\r\n*2\r\n$3\r\n1-1\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n"
	if got := string(s.Reply.Buf); got != want || s.wait.blocked {
		t.Errorf("reply %q, want %q", got, want)
	}
}

// TestGroupReadersFollowTheirSlot: clients blocked in XREADGROUP get an error when the stream is deleted, and a
// redirection when its slot moves.
func TestGroupReadersFollowTheirSlot(t *testing.T) {
	for moves, want := range map[bool]string{false: "-UNBLOCKED the stream key no longer exists\r\n",
		true: movedTo(tags.ours, addrB)} {
		b := view{}.bench(t)
		s, other, key := b.client(), b.client(), "{"+tags.ours+"}"
		b.do(other, "XGROUP", "CREATE", key, "g", "$", "MKSTREAM")
		if got := b.execute(s, "XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", key, ">"); got != Blocked {
			t.Fatalf("status %d, reply %q", got, s.Reply.Buf)
		}
		b.do(other, "MULTI")
		b.do(other, "DEL", key)
		if moves {
			b.do(other, "CLUSTER", "SETSLOT", strconv.Itoa(int(slot.OfString(key))), "NODE", nodeB)
		}
		b.do(other, "EXEC")
		if got := string(s.Reply.Buf); got != want || s.wait.blocked || b.waits.forEnds != 0 {
			t.Errorf("the slot moves %v: reply %q, want %q; %d wait for an end", moves, got, want, b.waits.forEnds)
		}
	}
}

// TestReadsLastEntry: XREAD with + returns the last entry, or waits for the next one (Redis 7.4, Valkey 8).
func TestReadsLastEntry(t *testing.T) {
	b := newBench(t, testSetup{})
	s, reader := b.client(), b.client()
	one := func(id string) string {
		return "*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n" + id + "\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n"
	}
	b.want(s, "*-1\r\n", "XREAD", "STREAMS", "s", "+")
	if got := b.execute(reader, "XREAD", "BLOCK", "0", "STREAMS", "s", "+"); got != Blocked {
		t.Fatalf("nobody waits for the first entry: %v", got)
	}
	b.do(s, "XADD", "s", "1-0", "f", "v")
	if got := string(reader.Reply.Buf); got != one("1-0") {
		t.Errorf("who waited got %q", got)
	}
	b.do(s, "XADD", "s", "2-0", "f", "v")
	b.do(s, "XADD", "s", "3-0", "f", "v")
	b.want(s, one("3-0"), "XREAD", "COUNT", "3", "STREAMS", "s", "+")
	b.do(s, "XDEL", "s", "3-0")
	b.want(s, one("2-0"), "XREAD", "BLOCK", "0", "STREAMS", "s", "+")
	b.do(s, "XGROUP", "CREATE", "s", "g", "0")
	if got := b.do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", "+"); !strings.HasPrefix(got,
		"-ERR The + ID is meaningless") {
		t.Errorf("a group reads the last entry: %q", got)
	}
	old := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-7.2"}})
	old.want(old.client(), "-ERR Invalid stream ID specified as stream command argument\r\n", "XREAD", "STREAMS", "s",
		"+")
}
