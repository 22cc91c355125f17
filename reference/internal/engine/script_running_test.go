package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// runUntil continues a paused script for so many milliseconds.
func (b *bench) runUntil(millis clock.Millis) {
	for end := b.Now.Mono + millis; b.Now.Mono < end && b.scripts.running != nil; {
		now := b.Now
		now.Mono += nextSlice
		now.Wall += nextSlice
		b.Tick(now)
	}
}

// TestLongScript: other clients wait for a long script, get BUSY after a while, and can kill it.
func TestLongScript(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "200"}})
	s, other := b.client(), b.client()
	ask := func(args ...string) string {
		other.Reply.Buf = nil
		if b.Execute(other, words(args...)) == Parked {
			return "parked"
		}
		return strings.TrimSuffix(string(other.Reply.Buf), "\r\n")
	}
	if status := b.Execute(s, words("EVAL", "while true do end", "0")); status != Blocked {
		t.Fatalf("the script: %v, want Blocked", status)
	}
	if got := ask("GET", "x"); got != "parked" {
		t.Errorf("at first: %q", got)
	}
	b.runUntil(250)
	if got := ask("GET", "x"); got != "-"+errBusyScript {
		t.Errorf("after the threshold: %q", got)
	}
	if got := ask("FUNCTION", "KILL"); got != "-"+errBusyScript {
		t.Errorf("FUNCTION KILL: %q", got)
	}
	if got := ask("FUNCTION", "STATS"); got != "-"+errBusyScript {
		t.Errorf("FUNCTION STATS: %q", got)
	}
	if got := ask("SCRIPT", "KILL"); got != "+OK" {
		t.Errorf("SCRIPT KILL: %q", got)
	}
	if got := string(s.Reply.Buf); !strings.HasPrefix(got, "-ERR Script killed by user with SCRIPT KILL... script: ") {
		t.Errorf("the script was answered %q", got)
	}
	if got := ask("SCRIPT", "KILL"); !strings.HasPrefix(got, "-NOTBUSY ") {
		t.Errorf("SCRIPT KILL again: %q", got)
	}
}

// TestLongScriptThatWrites: a script that writes during several turns cannot be killed, and its changes become visible
// at its end.
func TestLongScriptThatWrites(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "1"}})
	s, other := b.client(), b.client()
	const text = "redis.call('set','a',1) for i = 1, 2e7 do end redis.call('set','b',redis.call('time')[2]) return " +
		"'done'"
	if status := b.Execute(s, words("EVAL", text, "0")); status != Blocked {
		t.Fatalf("the script: %v, want Blocked", status)
	}
	b.runUntil(50)
	b.Execute(other, words("SCRIPT", "KILL"))
	if !strings.HasPrefix(string(other.Reply.Buf), "-UNKILLABLE ") {
		t.Errorf("SCRIPT KILL: %q", other.Reply.Buf)
	}
	other.Reply.Buf = nil
	b.Execute(other, words("SHUTDOWN"))
	if string(other.Reply.Buf) != "-"+errBusyScript+"\r\n" {
		t.Errorf("SHUTDOWN: %q", other.Reply.Buf)
	}
	b.runUntil(100_000)
	if got := string(s.Reply.Buf); got != "$4\r\ndone\r\n" {
		t.Errorf("the script was answered %q", got)
	}
}

// TestWaitersSeeWholeScripts: a client blocked on a key is served after the script that changed it has ended.
func TestWaitersSeeWholeScripts(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "1"}})
	waiter, s, other := b.client(), b.client(), b.client()
	b.Execute(waiter, words("BLPOP", "list", "0"))
	const text = "redis.call('lpush','list','first') for i = 1, 2e7 do end redis.call('lpush','list','last')"
	if status := b.Execute(s, words("EVAL", text, "0")); status != Blocked {
		t.Fatalf("the script: %v, want Blocked", status)
	}
	b.runUntil(50)
	b.Execute(other, words("HELLO"))
	if len(waiter.Reply.Buf) > 0 {
		t.Errorf("the waiter got %q in the middle of the script", waiter.Reply.Buf)
	}
	b.runUntil(100_000)
	b.Tick(b.Now)
	if got := string(waiter.Reply.Buf); got != "*2\r\n$4\r\nlist\r\n$4\r\nlast\r\n" {
		t.Errorf("the waiter got %q", got)
	}
}

// TestScriptThatNeverEnds: the node stops the script, at once if it is in a transaction.
func TestScriptThatNeverEnds(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "10"}})
	for _, text := range []string{"while true do end", "table.sort({1,2,3}, function() while true do end end)",
		"return ('x'):rep(1e5):find(('.-'):rep(20)..'y')"} {
		s := b.client()
		b.do(s, "MULTI")
		b.do(s, "EVAL", text, "0")
		s.Reply.Buf = nil
		b.Execute(s, words("EXEC"))
		if got := string(s.Reply.Buf); !strings.Contains(got, "too many steps") {
			t.Errorf("%s: %q", text, got)
		}
	}
}
