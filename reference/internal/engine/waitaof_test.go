package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/replication"
)

// TestWaitaof: the reply follows when the client's own writes are fsynced, here and on the replica.
func TestWaitaof(t *testing.T) {
	b := newRecorder(t, nil)
	s, link := b.client(), b.client()
	b.want(s, "*2\r\n:1\r\n:0\r\n", "WAITAOF", "1", "0", "0")
	b.Source.Open(replication.ID{1})
	link.Replica = &ReplicaLink{Online: true, FileOffset: -1}
	b.Follow(link, false)

	b.do(s, "SET", "k", "v")
	b.RequestDone(s)
	if got := b.do(s, "WAITAOF", "1", "1", "0"); got != "" {
		t.Fatalf("answered before anything is written: %q", got)
	}
	step := b.AppendStep()
	if !step.Flush {
		t.Fatalf("the step is %+v", step)
	}
	b.Appended(len(step.Data), nil)
	if got := string(s.Reply.Buf); got != "" {
		t.Fatalf("answered before the disk has it: %q", got)
	}
	b.Flushed(nil)
	b.do(link, "REPLCONF", "ACK", "1000", "FACK", "0")
	if got := string(s.Reply.Buf); got != "" {
		t.Fatalf("answered before the replica's disk has it: %q", got)
	}
	b.do(link, "REPLCONF", "ACK", "1000", "FACK", "1000")
	if got := string(s.Reply.Buf); got != "*2\r\n:1\r\n:1\r\n" {
		t.Errorf("answered with %q", got)
	}

	b.do(s, "SET", "k", "w")
	b.RequestDone(s)
	b.do(s, "WAITAOF", "1", "0", "0")
	b.do(b.client(), "CONFIG", "SET", "appendonly", "no")
	if got := string(s.Reply.Buf); !strings.HasPrefix(got, "-ERR WAITAOF cannot be used when numlocal is set") {
		t.Errorf("appendonly no: %q", got)
	}
}

// TestWaitaofAlways: with appendfsync always, all writes of a turn are fsynced at its end.
func TestWaitaofAlways(t *testing.T) {
	b := newRecorder(t, map[string]string{"appendfsync": "always"})
	s := b.client()
	b.do(s, "SET", "k", "v")
	b.RequestDone(s)
	b.do(s, "WAITAOF", "1", "0", "0")
	b.recorded()
	if got := string(s.Reply.Buf); got != "*2\r\n:1\r\n:0\r\n" {
		t.Errorf("answered with %q", got)
	}
}
