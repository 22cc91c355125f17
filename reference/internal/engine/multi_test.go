package engine

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// TestExecRedirects: if a slot was lost between MULTI and EXEC, EXEC gets a redirection and ends the transaction.
func TestExecRedirects(t *testing.T) {
	b := view{}.bench(t)
	s := b.client()
	key := "{" + tags.ours + "}k"
	b.do(s, "MULTI")
	if got := b.do(s, "SET", key, "v"); got != "+QUEUED\r\n" {
		t.Fatalf("SET was not queued: %q", got)
	}
	at := slot.OfString(tags.ours)
	if err := b.Cluster.SetNode(b.Now, at, nodeB); err != nil {
		t.Fatal(err)
	}
	if got := b.do(s, "EXEC"); got != movedTo(tags.ours, addrB) {
		t.Errorf("EXEC: %q", got)
	}
	if got := b.do(s, "EXEC"); got != "-ERR EXEC without MULTI\r\n" {
		t.Errorf("EXEC again: %q", got)
	}
	if b.DB.Len() != 0 {
		t.Error("the transaction ran")
	}
}

// TestBrokenWatchQueuesNothing: EXEC replies null if a watched key had changed before MULTI, whatever slots the keys of
// the transaction have.
func TestBrokenWatchQueuesNothing(t *testing.T) {
	b := view{}.bench(t)
	s := b.client()
	key := "{" + tags.ours + "}k"
	for _, request := range [][]string{{"WATCH", key}, {"SET", key, "v"}, {"MULTI"}, {"GET", key},
		{"GET", "{" + tags.ours2 + "}k"}} {
		b.do(s, request...)
	}
	if got := b.do(s, "EXEC"); got != "*-1\r\n" {
		t.Errorf("EXEC: %q", got)
	}
}

// TestQueueCopiesRequests: the queue does not refer to the memory of the request.
func TestQueueCopiesRequests(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "MULTI")
	request := words("SET", "k", "value")
	b.Execute(s, request)
	for _, arg := range request {
		for i := range arg {
			arg[i] = 'x'
		}
	}
	b.do(s, "EXEC")
	if got := b.do(s, "GET", "k"); got != "$5\r\nvalue\r\n" {
		t.Errorf("the queued SET stored %q", got)
	}
}

func TestQuitAndKillInTransaction(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "MULTI")
	if got := b.execute(s, "QUIT"); got != Closing || string(s.Reply.Buf) != ok {
		t.Errorf("QUIT in MULTI: status %d, reply %q", got, s.Reply.Buf)
	}
	s = b.client()
	b.do(s, "MULTI")
	b.do(s, "CLIENT", "KILL", "ID", "2", "SKIPME", "no")
	if got := b.execute(s, "EXEC"); got != Closing || string(s.Reply.Buf) != "*1\r\n:1\r\n" {
		t.Errorf("EXEC of CLIENT KILL of oneself: status %d, reply %q", got, s.Reply.Buf)
	}
}
