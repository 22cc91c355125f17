package record

import (
	"strings"
	"testing"
)

func TestMayExpireSoon(t *testing.T) {
	for request, want := range map[string]bool{
		"SET a b ex 1": true, "SET a b PX 5": true, "psetex a 5 b": true, "RESTORE a 5 b": true, "GCRA a 1 1 1": true,
		"EVAL redis.call('hpexpire') 0": true, "SET a b PX 9000000": false, "EXISTS next": false, "GET a": false,
	} {
		if got := mayExpireSoon(strings.Fields(request)); got != want {
			t.Errorf("%s: %v", request, got)
		}
	}
}
