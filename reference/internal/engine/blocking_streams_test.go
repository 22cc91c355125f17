package engine

import (
	"strconv"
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
