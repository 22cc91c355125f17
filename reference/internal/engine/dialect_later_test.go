package engine

import (
	"strings"
	"testing"
)

// TestLaterReleasesWithoutTheirServer has differences that TestSameRepliesAsRedis only sees with a newer server.
func TestLaterReleasesWithoutTheirServer(t *testing.T) {
	for _, c := range []struct {
		before, since string
		requests      string // separated by |
		part          string // of the last reply
	}{
		{"7.0", "7.2", "OBJECT HELP", "Print this"},
		{"7.0", "7.2", "EVAL redis.set_repl() 0", "one argument"},
		{"7.2", "7.4", "EVAL redis.log(9,'a') 0", "log level"},
		{"7.4", "8.0", "EVAL redis.acl_check_cmd('get') 0", "Wrong number"},
		{"8.6", "8.8", "ACL CAT", "string\r\n$5\r\narray"},
		{"7.0", "7.2", "HELLO 3|CLIENT TRACKING ON|EVAL redis.call('get','{t}read') 1 {t}named|SET {t}read 1",
			"invalidate"},
	} {
		for version, want := range map[string]bool{c.before: false, c.since: true} {
			b := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-" + version}})
			s, reply := b.client(), ""
			for request := range strings.SplitSeq(c.requests, "|") {
				reply = b.do(s, strings.Fields(request)...)
			}
			if reply += string(s.Reply.Buf); strings.Contains(reply, c.part) != want {
				t.Errorf("%s in %s: %q", c.requests, version, reply)
			}
		}
	}
}
