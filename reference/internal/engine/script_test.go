package engine

import (
	"strings"
	"testing"
)

// TestScriptWaitsForFrozenKeys: a script whose key is being migrated has to wait, and one that did not declare the key
// fails.
func TestScriptWaitsForFrozenKeys(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"cluster-enabled": "yes"}})
	s := b.client()
	const write, hidden = "return redis.call('set',KEYS[1],'v')", "return redis.call('set','{k}1','v')"
	keys := [][]byte{[]byte("{k}1")}
	b.Freeze(keys)
	if status := b.Execute(s, words("EVAL", write, "1", "{k}1")); status != Parked {
		t.Errorf("a script that names the key: %v, want Parked", status)
	}
	if status := b.Execute(s, words("EVAL", hidden, "0")); status != Parked {
		t.Errorf("a script that names no key: %v, want Parked", status)
	}
	if status := b.Execute(s, words("EVAL_RO", "return redis.call('get',KEYS[1])", "1", "{k}1")); status != Done {
		t.Errorf("a script that reads: %v, want Done", status)
	}
	s.Reply.Buf = nil
	b.Execute(s, words("EVAL", hidden, "1", "{k}2"))
	if got := string(s.Reply.Buf); !strings.HasPrefix(got, "-TRYAGAIN ") {
		t.Errorf("a script that names another key: %q", got)
	}
	b.Thaw(keys)
	s.Reply.Buf = nil
	b.Execute(s, words("EVAL", write, "1", "{k}1"))
	if got := string(s.Reply.Buf); got != "+OK\r\n" {
		t.Errorf("after the journey: %q", got)
	}
}

// TestScriptsMakeRoom: EVAL evicts its oldest scripts, but not those of SCRIPT LOAD.
func TestScriptsMakeRoom(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.Execute(s, words("SCRIPT", "LOAD", "return 'stays'"))
	for i := range evictableMax + 10 {
		b.Execute(s, words("EVAL", "return "+strings.Repeat("1", 1+i%200)+strings.Repeat("0", i/200), "0"))
	}
	if n := len(b.scripts.known); n != evictableMax+1 {
		t.Errorf("%d scripts, want %d", n, evictableMax+1)
	}
}

// TestRandomNumbersAreShared: scripts and functions share one random number generator, which SCRIPT FLUSH does not
// reset.
func TestRandomNumbersAreShared(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	const number = "return tostring(math.random())"
	seen := map[string]bool{}
	for i, request := range [][]string{
		{"EVAL", number, "0"}, {"FCALL", "chance", "0"}, {"SCRIPT", "FLUSH"}, {"EVAL", number, "0"},
		{"FCALL", "chance", "0"},
	} {
		if i%3 == 1 {
			b.do(s, "FUNCTION", "LOAD", "REPLACE",
				"#!lua name=lib\nredis.register_function('chance', function() "+number+" end)")
		}
		got := b.do(s, request...)
		if seen[got] || strings.HasPrefix(got, "-") {
			t.Errorf("%q gave %q, as before", request, got)
		}
		seen[got] = true
	}
}

// TestStaleScripts: a replica without its primary runs scripts with the flag allow-stale.
func TestStaleScripts(t *testing.T) {
	for flags, want := range map[string]string{"no-writes": "-MASTERDOWN", "no-writes,allow-stale": ":1"} {
		b := newBench(t, testSetup{options: map[string]string{"replica-serve-stale-data": "no"}})
		b.BecomeReplica()
		if got := b.do(b.client(), "EVAL", "#!lua flags="+flags+"\nreturn 1", "0"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %s", flags, got, want)
		}
	}
}
