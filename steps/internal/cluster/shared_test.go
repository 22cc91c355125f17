package cluster

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
)

// TestSharedRequests checks which requests reach a cluster that others use, and that they use only the suite's keys.
func TestSharedRequests(t *testing.T) {
	g := &Shared{c: &Cluster{Shape: catalogue.Shape{Primaries: 1}, Members: []*Member{{}}}, id: "abcdefgh",
		allowed: OwnKeys, toReal: map[int]int{}, toScenario: map[int]int{}, written: map[string]bool{}}
	g.realSlots = [][]int{slotsIn([]wire.SlotRange{{From: 100, To: 200}})}
	for _, command := range []string{
		"FLUSHALL", "FLUSHDB", "CONFIG SET x y", "CLUSTER FAILOVER", "CLUSTER RESET", "CLUSTER FORGET x",
		"CLUSTER SETSLOT 1 STABLE", "SHUTDOWN", "DEBUG SLEEP 1", "REPLICAOF NO ONE", "MIGRATE a b",
		"SWAPDB 0 1", "SCRIPT FLUSH", "FUNCTION FLUSH", "KEYS *", "SORT a BY b_*",
		`EVAL "return redis.call('del','theirs')" 0`, `EVAL "return redis.call('del',KEYS[1],'theirs')" 1 a`,
		`EVAL "local f = redis.call return f('del','theirs')" 0`, "ACL SETUSER x", "HELLO 3 AUTH a b", "CLIENT KILL x",
	} {
		args, err := parse.Command(command)
		if err != nil {
			t.Fatal(err)
		}
		if sent, _, err := g.NewTranslator().Request(args); err == nil {
			t.Errorf("%s is sent as %q", command, sent)
		}
	}
	for command, keys := range map[string]int{
		"SET a b": 1, "MSET a 1 b 2": 2, "ZUNIONSTORE a 2 b c": 3, "XREAD COUNT 1 STREAMS a b 0 0": 2,
		"EVAL \"return redis.call('get',KEYS[1])\" 1 a": 1, "SORT a LIMIT 0 1 STORE b": 2, "BITOP NOT a b": 2,
		"BLPOP a b 0": 2, "OBJECT ENCODING a": 1, "CLUSTER KEYSLOT a": 0, "GEORADIUS a 1 1 1 m STORE b": 2,
	} {
		args, _ := parse.Command(command)
		sent, _, err := g.NewTranslator().Request(args)
		own := 0
		for _, word := range sent {
			if strings.HasPrefix(word, SharedPrefix+"abcdefgh:{") {
				own++
				if slot := wire.SlotOf(word); slot < 100 || slot > 200 {
					t.Errorf("%s is in slot %d", word, slot)
				}
			}
		}
		if err != nil || own != keys {
			t.Errorf("%s is sent as %q, %v", command, sent, err)
		}
	}
}
