package engine

import (
	"fmt"
	"strings"
	"testing"
)

// TestReadsWhatOthersLeft compares XREADGROUP with CLAIM with a release candidate of redis-server 8.8.
func TestReadsWhatOthersLeft(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-8.8"}})
	s, waiting := b.client(), b.client()
	read := func(who, minIdle, more string) []string {
		return strings.Fields(fmt.Sprintf("XREADGROUP GROUP g %s CLAIM %s %s STREAMS s >", who, minIdle, more))
	}
	// entries by ID, milliseconds since the last delivery, and delivery count
	entries := func(list ...string) string {
		text := fmt.Sprintf("*1\r\n*2\r\n$1\r\ns\r\n*%d\r\n", len(list))
		for _, entry := range list {
			words := strings.Fields(entry)
			text += fmt.Sprintf("*4\r\n$3\r\n%s\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n:%s\r\n:%s\r\n", words[0], words[1],
				words[2])
		}
		return text
	}
	for _, id := range []string{"1-0", "2-0", "3-0"} {
		b.do(s, "XADD", "s", id, "f", "v")
	}
	b.do(s, "XGROUP", "CREATE", "s", "g", "0")
	b.do(s, strings.Fields("XREADGROUP GROUP g a COUNT 2 STREAMS s >")...)
	b.later(10)
	b.want(s, entries("3-0 0 0"), read("b", "100", "")...)
	b.want(s, "*-1\r\n", read("b", "100", "")...)
	b.later(90)
	b.want(s, entries("1-0 100 1"), read("b", "100", "COUNT 1")...)
	b.do(s, "XADD", "s", "4-0", "f", "v")
	b.want(s, entries("2-0 100 1", "4-0 0 0"), read("b", "100", "")...)
	b.do(s, "XDEL", "s", "1-0")
	b.want(s, entries("3-0 90 1", "2-0 0 2", "4-0 0 1"), read("c", "0", "")...)

	if got := b.execute(waiting, read("d", "50", "BLOCK 1000")...); got != Blocked {
		t.Fatalf("who waits for entries to be left: %v", got)
	}
	b.pass(49)
	if got := string(waiting.Reply.Buf); got != "" {
		t.Errorf("it got %q too early", got)
	}
	b.pass(2)
	if got, want := string(waiting.Reply.Buf), entries("2-0 51 3", "3-0 51 2", "4-0 51 2"); got != want {
		t.Errorf("it got %q, want %q", got, want)
	}
	for request, want := range map[string]string{
		"XREAD CLAIM 1 STREAMS s 0":                 "-ERR The CLAIM option is only supported by XREADGROUP.",
		"XREADGROUP GROUP g a CLAIM x STREAMS s >":  "-ERR min-idle-time is not an integer or out of range",
		"XREADGROUP GROUP g a CLAIM -1 STREAMS s >": "-ERR min-idle-time must be a positive integer",
		"XREADGROUP GROUP g a COUNT 1 STREAMS s":    "-ERR Unbalanced 'xreadgroup' list of streams",
	} {
		if got := b.do(s, strings.Fields(request)...); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
	old := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-8.2"}})
	old.do(old.client(), "XGROUP", "CREATE", "s", "g", "0", "MKSTREAM")
	old.want(old.client(), "-ERR syntax error\r\n", read("a", "0", "")...)
}

// TestLagOfRelease: since Redis 8, deleted entries do not count towards the lag. It compares with a release candidate
// of redis-server 8.8.
func TestLagOfRelease(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-8.8"}})
	s := b.client()
	for _, step := range []struct{ requests, progress string }{
		{"XGROUP CREATE x g $ MKSTREAM|XADD x 1-0 f v|XREADGROUP GROUP g a STREAMS x >|XADD x 2-0 f v|XADD x 3-0 f v|" +
			"XDEL x 2-0", "read 1, lag unknown"},
		{"XDEL x 1-0", "read 1, lag 1"},
		{"XREADGROUP GROUP g a STREAMS x >", "read 3, lag 0"},
		{"XADD x 4-0 f v|XADD x 5-0 f v|XTRIM x MAXLEN 1", "read 3, lag 1"},
		{"XGROUP SETID x g 3-0 ENTRIESREAD 9999", "read 5, lag 1"},
	} {
		for _, request := range strings.Split(step.requests, "|") {
			b.do(s, strings.Fields(request)...)
		}
		_, reply, _ := strings.Cut(b.do(s, "XINFO", "GROUPS", "x"), "entries-read\r\n")
		read, lag, _ := strings.Cut(reply, "$3\r\nlag\r\n")
		got := "read " + strings.Trim(read, ":\r\n") + ", lag " + strings.Trim(lag, ":\r\n")
		got = strings.ReplaceAll(got, "$-1", "unknown")
		if got != step.progress {
			t.Errorf("after %s: %s; want %s", step.requests, got, step.progress)
		}
	}
}
