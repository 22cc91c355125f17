package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestOwnEventsFollowTheReply: a RESP3 client gets events of its own requests after the complete reply.
func TestOwnEventsFollowTheReply(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"notify-keyspace-events": "Em$"}})
	s := b.client()
	b.do(s, "HELLO", "3")
	b.do(s, "SUBSCRIBE", "__keyevent@0__:keymiss", "__keyevent@0__:set")
	missed := func(key string) string {
		return ">3\r\n$7\r\nmessage\r\n$22\r\n__keyevent@0__:keymiss\r\n$4\r\n" + key + "\r\n"
	}
	b.want(s, "*2\r\n_\r\n_\r\n"+missed("{t}a")+missed("{t}b"), "MGET", "{t}a", "{t}b")
	b.want(s, "+OK\r\n", "MULTI")
	b.want(s, "+QUEUED\r\n", "SET", "{t}a", "1")
	b.want(s, "+QUEUED\r\n", "GET", "{t}b")
	b.want(s, "*2\r\n+OK\r\n_\r\n>3\r\n$7\r\nmessage\r\n$18\r\n__keyevent@0__:set\r\n$4\r\n{t}a\r\n"+missed("{t}b"),
		"EXEC")
	b.want(s, "$1\r\n1\r\n", "GET", "{t}a")
}

// events runs a request and returns the messages published meanwhile, as "channel payload".
func (b *bench) events(s, listener *Session, request string) (heard []string) {
	listener.Reply.Buf = nil
	b.do(s, strings.Fields(request)...)
	lines := strings.Split(string(listener.Reply.Buf), "\r\n")
	for ; len(lines) > 9; lines = lines[9:] { // "pmessage", pattern, channel and payload with their lengths
		channel := strings.Replace(strings.Replace(lines[6], "__:", " ", 1), "\n", "/", 1)
		heard = append(heard, strings.TrimPrefix(channel, "__")+" "+lines[8])
	}
	return heard
}

// TestLaterEvents compares the events of Redis 8.2 and 8.8 with those of a release candidate of redis-server 8.8:
// replaced values, and hash fields of an event.
func TestLaterEvents(t *testing.T) {
	b := newStandalone(t)
	s, listener := b.client(), b.client()
	b.do(listener, "PSUBSCRIBE", "*")
	b.want(s, "+OK\r\n", "CONFIG", "SET", "notify-keyspace-events", "Eoc$hglsz")
	for _, c := range []struct{ request, want string }{
		{"SET s 1", "keyevent@0 set s"},
		{"SET s 2", "keyevent@0 overwritten s, keyevent@0 set s"},
		{"INCR s", "keyevent@0 incrby s"},
		{"APPEND s x", "keyevent@0 append s"},
		{"GETSET s 5", "keyevent@0 overwritten s, keyevent@0 set s"},
		{"SADD q a", "keyevent@0 sadd q"},
		{"SET q 1", "keyevent@0 overwritten q, keyevent@0 type_changed q, keyevent@0 set q"},
		{"LPUSH l a", "keyevent@0 lpush l"},
		{"RENAME s l", "keyevent@0 rename_from s, keyevent@0 rename_to l, keyevent@0 overwritten l, " +
			"keyevent@0 type_changed l"},
		{"COPY l q REPLACE", "keyevent@0 copy_to q, keyevent@0 overwritten q"},
		{"SADD t 1", "keyevent@0 sadd t"},
		{"SUNIONSTORE q t", "keyevent@0 overwritten q, keyevent@0 type_changed q, keyevent@0 sunionstore q"},
		{"BITOP NOT q l", "keyevent@0 overwritten q, keyevent@0 type_changed q, keyevent@0 set q"},
	} {
		if got := strings.Join(b.events(s, listener, c.request), ", "); got != c.want {
			t.Errorf("%s: %s; want %s", c.request, got, c.want)
		}
	}
	b.want(s, "+OK\r\n", "CONFIG", "SET", "notify-keyspace-events", "hSTIV")
	b.do(s, "DEBUG", "SET-ACTIVE-EXPIRE", "0")
	for _, c := range []struct{ request, event, fields string }{
		{"HSET h a 1 bb 2 a 3", "hset", "a bb a"},
		{"HSETNX h c 1", "hset", "c"},
		{"HINCRBY h d 2", "hincrby", "d"},
		{"HINCRBYFLOAT h e 1.5", "hincrbyfloat", "e"},
		{"HDEL h a nope bb", "hdel", "a bb"},
		{"HEXPIRE h 100 FIELDS 2 c nope", "hexpire", "c"},
		{"HPERSIST h FIELDS 2 c d", "hpersist", "c"},
		{"HGETEX h EX 100 FIELDS 2 c d", "hexpire", "c d"},
		{"HGETEX h PERSIST FIELDS 1 c", "hpersist", "c"},
		{"HSETEX h FIELDS 2 x 1 y 2", "hset", "x y"},
		{"HGETDEL h FIELDS 2 x nope", "hdel", "x"},
		{"HEXPIRE h 0 FIELDS 1 c", "hdel", "c"},
		{"HSET h2 f 1", "hset", "f"},
	} {
		var list, want []string
		key, fields := strings.Fields(c.request)[1], strings.Fields(c.fields)
		for _, field := range fields {
			list = append(list, fmt.Sprintf("%d:%s", len(field), field))
			want = append(want, fmt.Sprintf("subkeyspaceitem@0 %s/%s %s", key, field, c.event))
		}
		all := strings.Join(list, ",")
		want = append([]string{fmt.Sprintf("subkeyspace@0 %s %s|%s", key, c.event, all),
			fmt.Sprintf("subkeyevent@0 %s %d:%s|%s", c.event, len(key), key, all)}, want...)
		want = append(want, fmt.Sprintf("subkeyspaceevent@0 %s|%s %s", c.event, key, all))
		if got := b.events(s, listener, c.request); !slices.Equal(got, want) {
			t.Errorf("%s:\n got  %q\n want %q", c.request, got, want)
		}
	}
	b.do(s, "CONFIG", "SET", "notify-keyspace-events", "Eghx")
	b.do(s, "HSET", "h3", "f", "1", "g", "2")
	b.do(s, "HPEXPIRE", "h3", "1", "FIELDS", "1", "f")
	b.later(5)
	if got := b.events(s, listener, "HGET h3 f"); !slices.Equal(got, []string{"keyevent@0 hexpired h3"}) {
		t.Errorf("a field whose time is over: %q", got)
	}
	b.do(s, "HPEXPIRE", "h3", "1", "FIELDS", "1", "g")
	b.later(5)
	if got := b.events(s, listener, "HGET h3 g"); !slices.Equal(got, []string{"keyevent@0 del h3"}) {
		t.Errorf("the last one: %q", got)
	}
}
