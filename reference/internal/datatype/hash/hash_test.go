package hash_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

// TestFieldsWithoutValues tests HSCAN with NOVALUES (Redis 7.4, Valkey 8).
func TestFieldsWithoutValues(t *testing.T) {
	for release, want := range map[string]string{"default": "*2\r\n$1\r\n0\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n",
		"redis-7.2": "-ERR syntax error\r\n"} {
		node := enginetest.New(t, "compatibility", release)
		s := node.Client()
		node.Do(s, "HSET", "h", "a", "1", "b", "2")
		node.Want(s, want, "HSCAN", "h", "0", "NOVALUES", "COUNT", "10")
	}
}
