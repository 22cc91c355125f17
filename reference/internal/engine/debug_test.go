package engine

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
)

// TestReload: DEBUG RELOAD keeps what an RDB file contains, and replies when the file is on disk.
func TestReload(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s, watching, other := b.client(), b.client(), b.client()
	for _, request := range []string{
		"SET string value", "SET number 12", "SETEX ends 1000 x", "PSETEX over 5 x", "RPUSH list a b c", "SADD set a b",
		"SADD ints 3 1 2", "HSET hash f v g w", "ZADD zset 1.5 a -inf b",
	} {
		b.do(s, strings.Fields(request)...)
	}
	b.do(watching, "WATCH", "string")
	b.do(s, "DEBUG", "SET-ACTIVE-EXPIRE", "0")
	digest := func() string {
		return b.do(s, "DEBUG", "DIGEST-VALUE", "string", "number", "ends", "list", "set", "ints", "hash", "zset")
	}
	ttl := b.do(s, "PEXPIRETIME", "ends")
	before := digest()

	if got := b.do(s, "DEBUG", "RELOAD"); got != "" {
		t.Fatalf("answered before anything is on disk: %q", got)
	}
	b.want(other, "+OK\r\n", "SET", "meanwhile", "written")
	b.Now.Wall += 6
	if d := b.written(func() {}); len(d.keys) != 9 {
		t.Errorf("%d keys on disk", len(d.keys))
	}
	if got := string(s.Reply.Buf); got != "+OK\r\n" {
		t.Errorf("answered with %q", got)
	}
	if after := digest(); after != before {
		t.Errorf("before %s after %s", before, after)
	}
	b.want(s, ttl, "PEXPIRETIME", "ends")
	b.want(s, "$7\r\nwritten\r\n", "GET", "meanwhile")
	b.want(s, ":9\r\n", "DBSIZE") // without the expired key
	b.do(watching, "MULTI")
	b.want(watching, "*-1\r\n", "EXEC") // WATCH fails, as after FLUSHALL
}

// TestReloadThatCannotSave: the keys stay as they are.
func TestReloadThatCannotSave(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s := b.client()
	b.do(s, "SET", "key", "value")
	b.do(s, "DEBUG", "RELOAD")
	b.Tick(b.Now)
	b.Dumped(b.host.steps[0].Run, errors.New("no space"))
	if got := string(s.Reply.Buf); got != "-ERR\r\n" {
		t.Errorf("answered with %q", got)
	}
	b.want(s, "$5\r\nvalue\r\n", "GET", "key")
	b.do(s, "MULTI")
	b.do(s, "DEBUG", "RELOAD")
	b.want(s, "*1\r\n-ERR Command not allowed inside a transaction\r\n", "EXEC")
}

// TestDebugProtocol checks the two types that consist of more than a reply.
func TestDebugProtocol(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s := b.client()
	b.want(s, "-ERR RESP2 is not supported by this command\r\n", "DEBUG", "PROTOCOL", "push")
	b.want(s, "$39\r\nSome real reply following the attribute\r\n", "DEBUG", "PROTOCOL", "attrib")
	b.do(s, "HELLO", "3")
	b.want(s, ">2\r\n$16\r\nserver-cpu-usage\r\n:42\r\n$40\r\nSome real reply following the push reply\r\n", "DEBUG",
		"PROTOCOL", "push")
	b.want(s, "|1\r\n$14\r\nkey-popularity\r\n*2\r\n$7\r\nkey:123\r\n:90\r\n$39\r\nSome real reply following the "+
		"attribute\r\n", "DEBUG", "PROTOCOL", "attrib")
}

// TestDebugObject compares the reply with redis-server's, except for the address and the serialized length, which is
// that of our DUMP without type, version and checksum.
func TestDebugObject(t *testing.T) {
	o := redistest.Start(t)
	b := newBench(t, testSetup{like: o,
		options: map[string]string{"enable-debug-command": "yes", "rdbcompression": "no"}})
	s, theirs := b.client(), redistest.Connect(t, o)
	theirs.Do("FLUSHALL")
	length := regexp.MustCompile(`serializedlength:\d+`)
	// address, times, and details of quicklists
	different := regexp.MustCompile(`0x\S+|lru(_seconds_idle)?:\d+| ql_.*\d`)
	for _, request := range []string{
		"SET k 12", "SET k hello", "SET k " + strings.Repeat("x1%Y", 15), "RPUSH k a b", "SADD k a b", "SADD k 1 2",
		"HSET k f v", "ZADD k 1 a 2 b",
	} {
		args := strings.Fields(request)
		b.do(s, "DEL", "k")
		b.do(s, args...)
		theirs.Do("DEL", "k")
		theirs.Do(args...)
		dump := b.do(s, "DUMP", "k")
		bytes, _ := strconv.Atoi(dump[1:strings.Index(dump, "\r\n")])
		plain := func(reply string) string { return different.ReplaceAllString(reply, "") }
		want := length.ReplaceAllString(string(theirs.Do("DEBUG", "OBJECT", "k")),
			"serializedlength:"+strconv.Itoa(bytes-11))
		if got := b.do(s, "DEBUG", "OBJECT", "k"); plain(got) != plain(want) {
			t.Errorf("%s gives %q, redis-server %q", request, got, want)
		}
	}
}

// TestReloadOptions tests NOSAVE and NOFLUSH.
func TestReloadOptions(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s := b.client()
	b.do(s, "SET", "key", "old")
	b.do(s, "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)")
	file := b.wholeSnapshot()
	b.ReadDump = func() ([]byte, error) { return file, nil }
	b.do(s, "MSET", "key", "new", "{key}2", "x")
	for _, c := range []struct{ options, reply, key, size string }{
		{"NOSAVE NOFLUSH", "-ERR Error trying to load the RDB dump", "new", ":2"},
		{"NOSAVE NOFLUSH MERGE", "+OK", "old", ":2"},
		{"nosave", "+OK", "old", ":1"},
		{"SAVE", "-ERR DEBUG RELOAD only supports", "old", ":1"},
	} {
		if got := b.do(s, strings.Fields("DEBUG RELOAD "+c.options)...); !strings.HasPrefix(got, c.reply) {
			t.Errorf("%s: %q", c.options, got)
		}
		b.want(s, "$3\r\n"+c.key+"\r\n", "GET", "key")
		b.want(s, c.size+"\r\n", "DBSIZE")
		b.want(s, ":1\r\n", "FCALL", "f", "0")
	}
	file = file[:len(file)/2]
	if got := b.do(s, "DEBUG", "RELOAD", "NOSAVE"); !strings.HasPrefix(got, "-ERR Error trying to load") {
		t.Errorf("a damaged file: %q", got)
	}
	b.want(s, ":1\r\n", "DBSIZE")
}
