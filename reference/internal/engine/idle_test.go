package engine

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
)

// TestIdletime compares which commands update the access time of a key. The tolerance is a second.
func TestIdletime(t *testing.T) {
	o := redistest.Start(t)
	b, theirs := newBench(t, testSetup{like: o}), redistest.Connect(t, o)
	theirs.Do("FLUSHALL")
	s := b.client()
	both := func(request string) (ours, redis string) {
		b.Now = wallClock()
		b.BeginWork()
		args := strings.Fields(request)
		return b.do(s, args...), string(theirs.Do(args...))
	}
	uses := []string{
		"GET", "STRLEN", "TOUCH", "DUMP", "APPEND # x", "EXPIRE # 100", "PERSIST", "SETNX # v", "TYPE", "TTL", "PTTL",
		"EXPIRETIME", "EXISTS", "OBJECT ENCODING #", "OBJECT IDLETIME #",
	}
	for i := range uses {
		both("SET key" + strconv.Itoa(i) + " v")
	}
	time.Sleep(3 * time.Second)
	used := 0
	for i, request := range uses {
		key := "key" + strconv.Itoa(i)
		if !strings.Contains(request, "#") {
			request += " #"
		}
		both(strings.Replace(request, "#", key, 1))
		ours, redis := both("OBJECT IDLETIME " + key)
		n, err := strconv.Atoi(strings.Trim(ours, ":\r\n"))
		want, _ := strconv.Atoi(strings.Trim(redis, ":\r\n"))
		if err != nil || n < want-1 || n > want+1 {
			t.Errorf("after %s the key is idle for %q here, %q in redis-server", request, ours, redis)
		}
		if n < 2 {
			used++
		}
	}
	if used != 8 {
		t.Errorf("%d requests used their keys, want 8", used)
	}
	b.want(s, "$-1\r\n", "OBJECT", "IDLETIME", "nosuch")
	b.do(s, "RESTORE", "key0", "0", "\x00\x05hello\x0a\x00cr\xdfve4 \x0a", "REPLACE", "IDLETIME", "1000")
	b.want(s, ":1000\r\n", "OBJECT", "IDLETIME", "key0")
}
