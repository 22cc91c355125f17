package stream_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

// TestReadsLastEntry: XREAD with + returns the last entry, or waits for the next one (Redis 7.4, Valkey 8).
func TestReadsLastEntry(t *testing.T) {
	node := enginetest.New(t)
	s, reader := node.Client(), node.Client()
	one := func(id string) string {
		return "*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n" + id + "\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n"
	}
	node.Want(s, "*-1\r\n", "XREAD", "STREAMS", "s", "+")
	if got := node.Send(reader, "XREAD", "BLOCK", "0", "STREAMS", "s", "+"); got != engine.Blocked {
		t.Fatalf("nobody waits for the first entry: %v", got)
	}
	node.Do(s, "XADD", "s", "1-0", "f", "v")
	if got := string(reader.Reply.Buf); got != one("1-0") {
		t.Errorf("who waited got %q", got)
	}
	node.Do(s, "XADD", "s", "2-0", "f", "v")
	node.Do(s, "XADD", "s", "3-0", "f", "v")
	node.Want(s, one("3-0"), "XREAD", "COUNT", "3", "STREAMS", "s", "+")
	node.Do(s, "XDEL", "s", "3-0")
	node.Want(s, one("2-0"), "XREAD", "BLOCK", "0", "STREAMS", "s", "+")
	node.Do(s, "XGROUP", "CREATE", "s", "g", "0")
	if got := node.Do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", "+"); !strings.HasPrefix(got,
		"-ERR The + ID is meaningless") {
		t.Errorf("a group reads the last entry: %q", got)
	}
	old := enginetest.New(t, "compatibility", "redis-7.2")
	old.Want(old.Client(), "-ERR Invalid stream ID specified as stream command argument\r\n", "XREAD", "STREAMS", "s",
		"+")
}

// TestReadsWhatOthersLeft compares XREADGROUP with CLAIM with a release candidate of redis-server 8.8.
func TestReadsWhatOthersLeft(t *testing.T) {
	node := enginetest.New(t, "compatibility", "redis-8.8")
	s, waiting := node.Client(), node.Client()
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
		node.Do(s, "XADD", "s", id, "f", "v")
	}
	node.Do(s, "XGROUP", "CREATE", "s", "g", "0")
	node.Do(s, strings.Fields("XREADGROUP GROUP g a COUNT 2 STREAMS s >")...)
	node.Pass(10)
	node.Want(s, entries("3-0 0 0"), read("b", "100", "")...)
	node.Want(s, "*-1\r\n", read("b", "100", "")...)
	node.Pass(90)
	node.Want(s, entries("1-0 100 1"), read("b", "100", "COUNT 1")...)
	node.Do(s, "XADD", "s", "4-0", "f", "v")
	node.Want(s, entries("2-0 100 1", "4-0 0 0"), read("b", "100", "")...)
	node.Do(s, "XDEL", "s", "1-0")
	node.Want(s, entries("3-0 90 1", "2-0 0 2", "4-0 0 1"), read("c", "0", "")...)

	if got := node.Send(waiting, read("d", "50", "BLOCK 1000")...); got != engine.Blocked {
		t.Fatalf("who waits for entries to be left: %v", got)
	}
	node.Pass(49)
	if got := string(waiting.Reply.Buf); got != "" {
		t.Errorf("it got %q too early", got)
	}
	node.Pass(2)
	if got, want := string(waiting.Reply.Buf), entries("2-0 51 3", "3-0 51 2", "4-0 51 2"); got != want {
		t.Errorf("it got %q, want %q", got, want)
	}
	for request, want := range map[string]string{
		"XREAD CLAIM 1 STREAMS s 0":                 "-ERR The CLAIM option is only supported by XREADGROUP.",
		"XREADGROUP GROUP g a CLAIM x STREAMS s >":  "-ERR min-idle-time is not an integer or out of range",
		"XREADGROUP GROUP g a CLAIM -1 STREAMS s >": "-ERR min-idle-time must be a positive integer",
		"XREADGROUP GROUP g a COUNT 1 STREAMS s":    "-ERR Unbalanced 'xreadgroup' list of streams",
	} {
		if got := node.Do(s, strings.Fields(request)...); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
	old := enginetest.New(t, "compatibility", "redis-8.2")
	old.Do(old.Client(), "XGROUP", "CREATE", "s", "g", "0", "MKSTREAM")
	old.Want(old.Client(), "-ERR syntax error\r\n", read("a", "0", "")...)
}

// TestLagOfRelease: since Redis 8, deleted entries do not count towards the lag. It compares with a release candidate
// of redis-server 8.8.
func TestLagOfRelease(t *testing.T) {
	node := enginetest.New(t, "compatibility", "redis-8.8")
	s := node.Client()
	for _, step := range []struct{ requests, progress string }{
		{"XGROUP CREATE x g $ MKSTREAM|XADD x 1-0 f v|XREADGROUP GROUP g a STREAMS x >|XADD x 2-0 f v|XADD x 3-0 f v|" +
			"XDEL x 2-0", "read 1, lag unknown"},
		{"XDEL x 1-0", "read 1, lag 1"},
		{"XREADGROUP GROUP g a STREAMS x >", "read 3, lag 0"},
		{"XADD x 4-0 f v|XADD x 5-0 f v|XTRIM x MAXLEN 1", "read 3, lag 1"},
		{"XGROUP SETID x g 3-0 ENTRIESREAD 9999", "read 5, lag 1"},
	} {
		for _, request := range strings.Split(step.requests, "|") {
			node.Do(s, strings.Fields(request)...)
		}
		_, reply, _ := strings.Cut(node.Do(s, "XINFO", "GROUPS", "x"), "entries-read\r\n")
		read, lag, _ := strings.Cut(reply, "$3\r\nlag\r\n")
		got := "read " + strings.Trim(read, ":\r\n") + ", lag " + strings.Trim(lag, ":\r\n")
		got = strings.ReplaceAll(got, "$-1", "unknown")
		if got != step.progress {
			t.Errorf("after %s: %s; want %s", step.requests, got, step.progress)
		}
	}
}

// TestConsumersAsLater: since Redis 7.2, a read without entries creates the consumer, and XINFO shows when it last
// received entries.
func TestConsumersAsLater(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	node.Do(s, "XGROUP", "CREATE", "s", "g", "$", "MKSTREAM")
	node.Want(s, "*-1\r\n", "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	node.Pass(30)
	consumer := func(pending, idle, inactive string) string {
		return "*1\r\n*8\r\n$4\r\nname\r\n$1\r\nc\r\n$7\r\npending\r\n:" + pending + "\r\n$4\r\nidle\r\n:" + idle +
			"\r\n$8\r\ninactive\r\n:" + inactive + "\r\n"
	}
	node.Want(s, consumer("0", "30", "-1"), "XINFO", "CONSUMERS", "s", "g")
	node.Do(s, "XADD", "s", "1-1", "f", "v")
	node.Do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	node.Pass(20)
	node.Do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	node.Pass(5)
	node.Want(s, consumer("1", "5", "25"), "XINFO", "CONSUMERS", "s", "g")
	if full := node.Do(s, "XINFO", "STREAM", "s", "FULL"); !strings.Contains(full, "$11\r\nactive-time\r\n:") {
		t.Errorf("XINFO STREAM FULL: %q", full)
	}
	node.Do(s, "XDEL", "s", "1-1")
	node.Want(s, "-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id\r\n", "XSETID", "s", "1-0")
}

// TestReadGroupTellsEntriesRead: the number of entries read by a group is propagated, as since Redis 7.4.
func TestReadGroupTellsEntriesRead(t *testing.T) {
	for release, propagated := range map[string]bool{"default": true, "redis-7.2": false, "valkey-8.0": true} {
		node := enginetest.New(t, "compatibility", release)
		replica := node.Replica()
		s := node.Client()
		for _, request := range []string{"XADD s 1-1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >"} {
			node.Do(s, strings.Fields(request)...)
		}
		if got := string(replica.Reply.Buf); strings.Contains(got, "ENTRIESREAD") != propagated {
			t.Errorf("%s: %q", release, got)
		}
	}
}
