package stream_test

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

// TestXNack compares with replies of Redis 8.8.
func TestXNack(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	for _, step := range [][2]string{
		{"XADD s 1-1 a 1", "$3\r\n1-1\r\n"}, {"XADD s 2-1 a 1", "$3\r\n2-1\r\n"}, {"XADD s 3-1 a 1", "$3\r\n3-1\r\n"},
		{"XGROUP CREATE s g 0", "+OK\r\n"},
		{"XNACK s g FAIL IDS 1 1-1", ":0\r\n"},
		{"XINFO CONSUMERS s g", "*0\r\n"},
		{"XREADGROUP GROUP g c COUNT 2 STREAMS s >", ""},
		{"XNACK s g FAIL IDS 1 1-1", ":1\r\n"},
		{"XPENDING s g - + 10",
			"*2\r\n*4\r\n$3\r\n1-1\r\n$0\r\n\r\n:-1\r\n:1\r\n*4\r\n$3\r\n2-1\r\n$1\r\nc\r\n:0\r\n:1\r\n"},
		{"XNACK s g SILENT IDS 2 2-1 3-1", ":1\r\n"},
		{"XNACK s g FATAL IDS 1 3-1 FORCE", ":1\r\n"},
		{"XPENDING s g 2 + 10",
			"*2\r\n*4\r\n$3\r\n2-1\r\n$0\r\n\r\n:-1\r\n" +
				":0\r\n*4\r\n$3\r\n3-1\r\n$0\r\n\r\n:-1\r\n:9223372036854775807\r\n"},
		{"XNACK s g FAIL IDS 1 1-1 RETRYCOUNT 7", ":1\r\n"},
		{"XCLAIM s g e 1000000 1-1 JUSTID", "*1\r\n$3\r\n1-1\r\n"},
		{"XNACK s g WRONG IDS 1 1-1", "-ERR mode must be SILENT, FAIL, or FATAL\r\n"},
		{"XNACK s g FAIL FORCE FORCE FORCE", "-ERR syntax error, expected IDS keyword\r\n"},
		{"XNACK s g FAIL IDS 2 1-1", "-ERR number of IDs doesn't match numids\r\n"},
		{"XNACK s g FAIL IDS 1 1-1 RETRYCOUNT -1", "-ERR Invalid RETRYCOUNT value, must be >= 0\r\n"},
		{"XNACK s none FAIL IDS 1 1-1", "-NOGROUP No such key 's' or consumer group 'none'\r\n"},
	} {
		if got := node.Do(s, strings.Fields(step[0])...); step[1] != "" && got != step[1] {
			t.Errorf("%s: %q, want %q", step[0], got, step[1])
		}
	}
}

// TestReleasedEntriesOfOthers: a node that got released entries from a file or a primary hides their consumer as well.
func TestReleasedEntriesOfOthers(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	node.Do(s, "XADD", "s", "1-1", "a", "1")
	node.Do(s, "XGROUP", "CREATE", "s", "g", "0")
	node.Do(s, "XCLAIM", "s", "g", "", "0", "1-1", "TIME", "0", "RETRYCOUNT", "1", "FORCE", "JUSTID")
	node.Want(s, "*0\r\n", "XINFO", "CONSUMERS", "s", "g")
	node.Want(s, "*4\r\n:1\r\n$3\r\n1-1\r\n$3\r\n1-1\r\n*0\r\n", "XPENDING", "s", "g")
	node.Do(s, "XCLAIM", "s", "g", "", "0", "1-1") // by a consumer whose name is empty
	node.Want(s, "*4\r\n:1\r\n$3\r\n1-1\r\n$3\r\n1-1\r\n*1\r\n*2\r\n$0\r\n\r\n$1\r\n1\r\n", "XPENDING", "s", "g")
}
