package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// TestScriptsChooseWhoHears: redis.set_repl excludes replicas or the append-only file from the changes that follow.
func TestScriptsChooseWhoHears(t *testing.T) {
	b := newRecorder(t, nil)
	replica := b.client()
	b.do(replica, "PSYNC", "?", "-1")
	b.do(b.client(), "SET", "k", "v")
	b.recorded()
	for _, tt := range []struct{ script, file, stream string }{
		{"NONE b,ALL c", "SET c 1", "SET c 1"},
		{"ALL a,NONE b,AOF c,ALL d", "SET a 1; SET c 1; SET d 1", "MULTI,SET a 1,SET d 1,EXEC"},
		{"ALL a,REPLICA b", "SET a 1", "MULTI,SET a 1,SET b 1,EXEC"},
		{"AOF a", "SET a 1", ""},
		{"NONE a", "", ""},
	} {
		replica.Reply.Buf = nil
		var script strings.Builder
		for step := range strings.SplitSeq(tt.script, ",") {
			to, key, _ := strings.Cut(step, " ")
			script.WriteString("redis.set_repl(redis.REPL_" + to + ") redis.call('SET', '" + key + "', '1') ")
		}
		if got := b.do(b.client(), "EVAL", script.String(), "0"); got != null {
			t.Fatalf("%s: %q", tt.script, got)
		}
		if got := b.recorded(); got != tt.file {
			t.Errorf("%s: the file gets %q, want %q", tt.script, got, tt.file)
		}
		var want []byte
		for line := range strings.SplitSeq(tt.stream, ",") {
			if words := strings.Fields(line); len(words) > 0 {
				want = resp.AppendCommandStrings(want, words...)
			}
		}
		if got := string(replica.Reply.Buf); got != string(want) {
			t.Errorf("%s: replicas get %q, want %q", tt.script, got, want)
		}
	}
}

// TestRefusedCommandsOfScriptsAreCounted: in the same way as those of clients.
func TestRefusedCommandsOfScriptsAreCounted(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "EVAL", "redis.pcall('GET') redis.pcall('SUBSCRIBE', 'a') redis.pcall('NOTHING') return 1", "0")
	b.do(s, "EVAL_RO", "return redis.call('SET', 'a', 'b')", "0")
	stats := b.do(s, "INFO", "commandstats")
	for _, name := range []string{"get", "subscribe", "set"} {
		line := stats[strings.Index(stats, "cmdstat_"+name+":")+1:]
		if line, _, _ = strings.Cut(line, "\r\n"); !strings.Contains(line, "calls=0,") ||
			!strings.Contains(line, "rejected_calls=1,") {
			t.Errorf("%s: %.200q", name, line)
		}
	}
}

// TestErrorsOfScriptsAreCountedOnce, whether the script fails with it, returns it, or continues (Redis's test
// "Consistent eval error reporting").
func TestErrorsOfScriptsAreCountedOnce(t *testing.T) {
	for script, failed := range map[string]string{
		"return redis.call('SET', 'a', 'b')": "1", "return redis.pcall('SET', 'a', 'b')": "1",
		"local t = redis.pcall('SET', 'a', 'b') return t.err": "0",
	} {
		b := newBench(t, testSetup{})
		s := b.client()
		b.do(s, "EVAL_RO", script, "0")
		stats := b.do(s, "INFO", "commandstats", "errorstats", "stats")
		for _, want := range []string{"errorstat_ERR:count=1\r\n", "total_error_replies:1\r\n",
			"rejected_calls=0,failed_calls=" + failed + "\r\n"} {
			if !strings.Contains(stats, want) {
				t.Errorf("%s: no %q in %q", script, want, stats)
			}
		}
	}
}

// TestScriptsDoNotWait: a command that would block returns to the script at once, as if it had timed out.
func TestScriptsDoNotWait(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-7.4"}})
	s := b.client()
	b.do(s, "XGROUP", "CREATE", "{t}s", "g", "$", "MKSTREAM")
	for call, want := range map[string]string{
		"'WAITAOF', 0, 1, 0": "*2\r\n:0\r\n:0\r\n",
		"'WAIT', 1, 0":       ":0\r\n",
		"'BLPOP', '{t}l', 0": "$-1\r\n",
		"'BLMOVE', '{t}l', '{t}m', 'LEFT', 'LEFT', 0":                         "$-1\r\n",
		"'BZPOPMIN', '{t}z', 0":                                               "$-1\r\n",
		"'XREAD', 'BLOCK', 0, 'STREAMS', '{t}s', '$'":                         "$-1\r\n",
		"'XREADGROUP', 'GROUP', 'g', 'c', 'BLOCK', 0, 'STREAMS', '{t}s', '>'": "$-1\r\n",
	} {
		b.want(s, want, "EVAL", "return redis.call("+call+")", "1", "{t}l")
	}
	own := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s = own.client()
	own.want(s, "*2\r\n:0\r\n:0\r\n", "EVAL", "return redis.call('WAITAOF', 0, 1, 0)", "0")
	own.do(s, "DEBUG", "SET-DISABLE-DENY-SCRIPTS", "1")
	if got := own.do(s, "EVAL", "return redis.call('SUBSCRIBE', 'a')", "0"); !strings.HasSuffix(got, "$-1\r\n") {
		t.Errorf("a command that has no reply for the script gives %q", got)
	}
}
