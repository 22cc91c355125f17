package engine

import (
	"fmt"
	"strings"
	"testing"
)

// TestReplicasShareTheStream: what slow replicas have not read is stored once, and they get all of it in order.
func TestReplicasShareTheStream(t *testing.T) {
	b, replica := followed(t)
	other := b.client()
	b.do(other, "PSYNC", "?", "-1")
	replica.Reply.Buf, other.Reply.Buf = nil, nil
	start, s, value := b.Source.Offset(), b.client(), strings.Repeat("v", 50_000)
	for i := range 40 {
		b.do(s, "SET", fmt.Sprint(i), value)
	}
	for _, one := range []*Session{replica, other} {
		size := len(one.Reply.Buf) + one.Replica.HeldBack()
		if len(one.Reply.Buf) > feedBytes || size != int(b.Source.Offset()-start) {
			t.Fatalf("%d bytes of %d are in a replica's own buffer", len(one.Reply.Buf), size)
		}
	}
	var got strings.Builder
	for replica.Replica.WantsStream() {
		got.Write(replica.Reply.Buf)
		replica.Reply.Buf = replica.Reply.Buf[:0]
		b.FeedReplica(replica, b.Source.Offset())
	}
	got.Write(replica.Reply.Buf)
	first, second := b.Source.Since(other.Replica.next)
	if want := string(other.Reply.Buf) + string(first) + string(second); got.String() != want {
		t.Fatalf("the replica got %d bytes, which are not the stream of %d", got.Len(), len(want))
	}
	b.Close(other)
	if b.Source.BacklogLen() != b.Source.BacklogSize() {
		t.Fatalf("%d bytes are kept for nobody", b.Source.BacklogLen())
	}
}

// TestReplicasShareASnapshot: with repl-diskless-sync-delay, replicas wait for each other, and get the same snapshot.
func TestReplicasShareASnapshot(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"repl-diskless-sync-delay": "5",
		"repl-diskless-sync-max-replicas": "3"}})
	ask := func() (s *Session, reply string) {
		s = b.client()
		b.do(s, "REPLCONF", "capa", "eof")
		return s, b.do(s, "PSYNC", "?", "-1")
	}
	first, one := ask()
	second, two := ask()
	if one+two != "" || first.Replica.WantsSnapshot() {
		t.Fatalf("the first replica did not wait: %q", one)
	}
	b.KeepWaiting()
	if string(first.Reply.Buf) != "\n" {
		t.Fatalf("a replica that waits gets %q", first.Reply.Buf)
	}
	if due := b.Deadline(); due > b.Now.Mono+5000 {
		t.Fatalf("the snapshot begins in %d ms", due-b.Now.Mono)
	}
	b.pass(5000)
	for first.Replica.WantsSnapshot() {
		b.SendSnapshot(first)
	}
	if got := string(first.Reply.Buf); !strings.HasPrefix(got, "\n+FULLRESYNC ") || got != string(second.Reply.Buf) {
		t.Fatalf("they got %.90q and %.90q", got, second.Reply.Buf)
	}
	ask()
	ask()
	if _, got := ask(); !strings.HasPrefix(got, "+FULLRESYNC ") {
		t.Fatalf("the third replica still waits: %q", got)
	}
}

// TestFlushEndsFullSync: replicas need no snapshot of keys that are gone.
func TestFlushEndsFullSync(t *testing.T) {
	b := newBench(t, testSetup{})
	replica := b.client()
	b.do(replica, "REPLCONF", "capa", "eof")
	b.do(replica, "PSYNC", "?", "-1")
	b.do(b.client(), "FLUSHALL")
	if len(b.host.disconnected) != 1 {
		t.Error("the snapshot goes on")
	}
}
