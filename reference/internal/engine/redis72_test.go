package engine

import (
	"strings"
	"testing"
)

// TestLaterThanTheOracle compares with replies of Redis 7.2 that differ from those of the oracle, redis-server 7.0.
func TestLaterThanTheOracle(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "ZADD", "z", "1", "a", "2.5", "b")
	b.do(s, "SET", "k", "v")
	for _, tt := range [][2]string{
		{"ZRANK z b", ":1\r\n"},
		{"ZRANK z b WITHSCORE", "*2\r\n:1\r\n$3\r\n2.5\r\n"},
		{"ZREVRANK z a withscore", "*2\r\n:1\r\n$1\r\n1\r\n"},
		{"ZRANK z nosuch WITHSCORE", "*-1\r\n"},
		{"ZRANK nosuch a WITHSCORE", "*-1\r\n"},
		{"ZRANK z a SCORE", "-ERR syntax error\r\n"},
		{"ZRANK z a WITHSCORE x", "-ERR wrong number of arguments for 'zrank' command\r\n"},
		{"ZRANK k a WITHSCORE", "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n"},
		{"BLPOP l 1e30", "-ERR timeout is out of range\r\n"},
		{"BLPOP l 0x7FFFFFFFFFFFFF", "-ERR timeout is out of range\r\n"},
		{"BLPOP l 9223372036854775", "-ERR timeout is out of range\r\n"}, // after adding the current time
		{"BZPOPMIN z inf", "-ERR timeout is out of range\r\n"},
		{"BLPOP l -1e30", "-ERR timeout is negative\r\n"},
	} {
		if got := b.do(s, strings.Fields(tt[0])...); got != tt[1] {
			t.Errorf("%s: %q, want %q", tt[0], got, tt[1])
		}
	}
}

// TestConsumersAsLater: since Redis 7.2, a read without entries creates the consumer, and XINFO shows when it last
// received entries.
func TestConsumersAsLater(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "XGROUP", "CREATE", "s", "g", "$", "MKSTREAM")
	b.want(s, "*-1\r\n", "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	b.pass(30)
	consumer := func(pending, idle, inactive string) string {
		return "*1\r\n*8\r\n$4\r\nname\r\n$1\r\nc\r\n$7\r\npending\r\n:" + pending + "\r\n$4\r\nidle\r\n:" + idle +
			"\r\n$8\r\ninactive\r\n:" + inactive + "\r\n"
	}
	b.want(s, consumer("0", "30", "-1"), "XINFO", "CONSUMERS", "s", "g")
	b.do(s, "XADD", "s", "1-1", "f", "v")
	b.do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	b.pass(20)
	b.do(s, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	b.pass(5)
	b.want(s, consumer("1", "5", "25"), "XINFO", "CONSUMERS", "s", "g")
	if full := b.do(s, "XINFO", "STREAM", "s", "FULL"); !strings.Contains(full, "$11\r\nactive-time\r\n:") {
		t.Errorf("XINFO STREAM FULL: %q", full)
	}
	b.do(s, "XDEL", "s", "1-1")
	b.want(s, "-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id\r\n", "XSETID", "s", "1-0")
}
