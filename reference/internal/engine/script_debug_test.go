package engine

import (
	"bytes"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
)

const debugged = `local a = 5
local t = {1,2,x='y'}
local function f(n)
  local m = n * 2
  return m
end
a = f(a)
redis.debug('hi', a, t)
if redis.breakpoint() then
  a = a + 1
end
redis.call('set', KEYS[1], a)
for i=1,2 do
  a = a + i
end
return {a, 'b'}`

// TestDebuggerIsThatOfRedis debugs scripts here and on redis-server, with the same answers.
func TestDebuggerIsThatOfRedis(t *testing.T) {
	redis := redistest.Start(t)
	b := newBench(t, testSetup{like: redis, options: map[string]string{"compatibility": "redis-7.0"}})
	for _, session := range []struct{ script, commands string }{
		{debugged, `s|s|p|p t|s|s|s|p m|p a|p x|w|t|s|b 12|b 99|c|c|l|l 3 1|r get k|e return 1+1|e a|m|m 5|m 0|b|b 14|c|b -14|` +
			`b -14|b|s|b 0|c`},
		{debugged, "n|b 12|c|c|s|s|t|x|s 1|a"},
		{"return redis.call('get', KEYS[1])", "s"},
		{"error('boom')", "p|c"},
	} {
		conn := redistest.Connect(t, redis)
		s := b.client()
		for _, request := range append([]string{"SCRIPT|DEBUG|SYNC", "EVAL|" + session.script + "|1|k"},
			strings.Split(strings.ReplaceAll(session.commands, "|", "\n"), "\n")...) {
			words := strings.Split(request, "|")
			if !strings.Contains(request, "|") {
				words = strings.Fields(request)
			}
			got, want := b.do(s, words...), string(conn.Do(words...))
			if strings.Contains(want, "<endsession>") { // the result follows
				want += string(conn.Receive())
			}
			if got != want {
				t.Errorf("%s:\n here         %q\n redis-server %q", request, got, want)
			}
		}
		if !s.closing {
			t.Errorf("%s: the connection stays open", session.commands)
		}
		if got := b.do(b.client(), "PING"); got != "+PONG\r\n" {
			t.Errorf("after the session: %q", got)
		}
	}
}

// TestDebuggerEndsWithItsClient: a script that waits for its debugger does not outlive the connection, and other
// clients can end it too.
func TestDebuggerEndsWithItsClient(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "100"}})
	for _, leave := range []func(s *Session){
		func(s *Session) { b.Close(s) },
		func(*Session) {
			b.pass(100)
			other := b.client()
			b.want(other, "-"+errBusyScript+"\r\n", "GET", "k")
			b.want(other, "+OK\r\n", "SCRIPT", "KILL")
		},
	} {
		s := b.client()
		b.want(s, "+OK\r\n", "SCRIPT", "DEBUG", "SYNC")
		if got := b.do(s, "EVAL", "return 1", "0"); !bytes.Contains([]byte(got), []byte("Stopped at 1")) {
			t.Errorf("EVAL: %q", got)
		}
		leave(s)
		b.want(b.client(), "$-1\r\n", "GET", "k")
	}
}
