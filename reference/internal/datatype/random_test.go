package datatype_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

// TestChosenMembers: random members are evenly distributed, and distinct unless repetition was requested.
func TestChosenMembers(t *testing.T) {
	node := enginetest.New(t)
	client := node.Client()
	const size = 10
	for n := range size {
		node.Do(client, "SADD", "s", fmt.Sprint("m", n))
		node.Do(client, "ZADD", "z", fmt.Sprint(n), fmt.Sprint("m", n))
	}
	for _, name := range []string{"SRANDMEMBER s", "ZRANDMEMBER z"} {
		for _, want := range []int{1, 3, size - 1, size, -1, -3, -50} {
			const rounds = 1500
			count := make(map[string]int)
			for range rounds {
				chosen := make(map[string]int)
				for _, line := range strings.Split(node.Do(client, append(strings.Fields(name), fmt.Sprint(want))...),
					"\r\n") {
					if strings.HasPrefix(line, "m") {
						chosen[line]++
						count[line]++
					}
				}
				total := 0
				for member, n := range chosen {
					total += n
					if n > 1 && want > 0 {
						t.Fatalf("%s %d returns %s twice", name, want, member)
					}
				}
				if total != max(want, -want) {
					t.Fatalf("%s %d returns %d members", name, want, total)
				}
			}
			expected := rounds * max(want, -want) / size
			for n := range size {
				if got := count[fmt.Sprint("m", n)]; got < expected*7/10 || got > expected*13/10 {
					t.Errorf("%s %d returned m%d %d times of about %d", name, want, n, got, expected)
				}
			}
		}
	}
}

// TestTooManyChosenMembers: a count whose reply would not fit in memory is rejected.
func TestTooManyChosenMembers(t *testing.T) {
	node := enginetest.New(t)
	client := node.Client()
	node.Do(client, "SADD", "s", "m")
	node.Do(client, "ZADD", "z", "1", "m")
	for _, request := range []string{"SRANDMEMBER s -9223372036854775807",
		"ZRANDMEMBER z -4611686018427387903 WITHSCORES"} {
		if got := node.Do(client, strings.Fields(request)...); got != "-"+engine.ErrOutOfRange+"\r\n" {
			t.Errorf("%s: %.80q", request, got)
		}
	}
}

// TestManyRandomElements: a reply that exceeds the client's output limit ends early. Without a limit, it is an error.
func TestManyRandomElements(t *testing.T) {
	const limit = 1_000_000
	for _, most := range []int{0, limit} {
		node := enginetest.New(t, "client-output-buffer-limit", fmt.Sprintf("normal %d 0 0", most))
		s := node.Client()
		node.Do(s, "SADD", "s", "a")
		node.Do(s, "HSET", "h", "a", "1")
		node.Do(s, "ZADD", "z", "1", "a")
		for _, request := range []string{"SRANDMEMBER s", "HRANDFIELD h", "ZRANDMEMBER z"} {
			got := node.Do(s, append(strings.Fields(request), "-999999999")...)
			switch {
			case most == 0 && got != "-"+engine.ErrOutOfRange+"\r\n":
				t.Errorf("%s without a limit: %.40q", request, got)
			case most > 0 && (!strings.HasPrefix(got, "*999999999\r\n$1\r\na\r\n") || len(got) < most ||
				len(got) > most+10):
				t.Errorf("%s: %d bytes, %.40q", request, len(got), got)
			}
		}
	}
}
