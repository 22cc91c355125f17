package engine

import "testing"

// TestNothingFollowsTheLastReply checks that a client that is about to be closed gets neither its own QUIT from MONITOR
// nor the messages that others cause until its connection is closed.
func TestNothingFollowsTheLastReply(t *testing.T) {
	for _, tt := range []struct {
		request []string
		reply   string
		byOther bool
	}{
		{request: []string{"QUIT"}, reply: ok},
		{request: []string{"CLIENT", "KILL", "ID", "1", "SKIPME", "no"}, reply: ":1\r\n"},
		{request: []string{"CLIENT", "KILL", "ID", "1"}, byOther: true},
	} {
		b := newBench(t, testSetup{})
		s, other := b.client(), b.client()
		b.do(s, "HELLO", "3")
		b.do(s, "CLIENT", "TRACKING", "ON", "BCAST")
		b.do(s, "SUBSCRIBE", "channel")
		b.do(s, "PSUBSCRIBE", "c*")
		b.do(s, "SSUBSCRIBE", "channel")
		b.do(s, "MONITOR")
		s.Reply.Buf = s.Reply.Buf[:0]
		if tt.byOther {
			b.do(other, tt.request...)
		} else {
			b.do(s, tt.request...)
		}
		b.do(other, "SET", "key", "value")
		b.do(other, "PUBLISH", "channel", "message")
		b.do(other, "SPUBLISH", "channel", "message")
		if got := string(s.Reply.Buf); got != tt.reply {
			t.Errorf("after %q the client got %q, want %q", tt.request, got, tt.reply)
		}
	}
}
