package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
)

// TestACLRulesOfRedis: ACL GETUSER shows the same rules for commands as redis-server. In Redis 7.0 their order is
// random.
func TestACLRulesOfRedis(t *testing.T) {
	o := redistest.Start(t)
	conn := redistest.Connect(t, o)
	b := newBench(t, testSetup{like: o, options: map[string]string{"compatibility": "redis-7.0"}})
	s := b.client()
	for _, rules := range []string{
		"+memory|doctor", "+memory|doctor +memory", "+memory +@all +client|id", "+@all -memory|doctor -memory",
		"+@all -client +client|id", "+select|0 +select|1", "+@read", "+@read -get", "+@all -@dangerous",
		"+@all -@write -@admin", "+@string +@hash -hdel", "+@connection -auth", "+@pubsub +get +set",
	} {
		request := append([]string{"ACL", "SETUSER", "u", "reset"}, strings.Fields(rules)...)
		if got, want := b.do(s, request...), string(conn.Do(request...)); got != want {
			t.Errorf("%s: %q, redis-server %q", rules, got, want)
		}
		got, want := b.do(s, "ACL", "GETUSER", "u"), string(conn.Do("ACL", "GETUSER", "u"))
		if !slices.Equal(sortedWords(got), sortedWords(want)) {
			t.Errorf("%s:\n here         %q\n redis-server %q", rules, got, want)
		}
	}
}

func sortedWords(text string) []string { return slices.Sorted(strings.FieldsSeq(text)) }
