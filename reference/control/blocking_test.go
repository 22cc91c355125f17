package control_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/browsertest"
)

// TestMovesInACycle has three operations, each of which sends keys to the source of the next.
func TestMovesInACycle(t *testing.T) {
	t.Parallel()
	const keys = 20000
	cluster := startCluster(t, 3, 0)
	c := startController(t, cluster[0])
	for i, tag := range []string{"b", "c", "a"} {
		cluster[i].Must(`EVAL "for i = 1, %d do redis.call('SET', KEYS[1] .. i, 'v') end return 1" 1 {%s}`, keys, tag)
	}
	var ops [3]operation
	for i, slot := range []int{3300, 7365, 15495} {
		c.must("POST", "/cluster/migration/start", fmt.Sprintf(
			`{"moves": [{"slots": "%d", "to": %q}], "keys_per_second": 1000000}`, slot, idOf(cluster[(i+1)%3])), &ops[i])
	}
	for i, op := range ops {
		if op = c.ended(op.ID); op.State != "completed" || op.KeysMigrated != keys {
			t.Errorf("%+v", op)
		}
		if stats := cluster[i].Must("INFO errorstats"); strings.Contains(stats, "IOERR") {
			t.Errorf("a MIGRATE has timed out: %s", stats)
		}
	}
}

func TestPageWarnsOfABigKeyInAPlan(t *testing.T) {
	t.Parallel()
	browser := browsertest.Find(t)
	cluster := startCluster(t, 2, 0, "--cluster-node-timeout", "15000")
	cluster[1].Must("SETRANGE {a}big 30000000 x")
	c := startController(t, cluster[0])
	var op operation
	c.must("POST", "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "0-999", "to": %q}]}`, idOf(cluster[1])), &op)
	c.ended(op.ID)
	browser.Open("http://"+c.address+"/", browsertest.Desk).Ask(onPage +
		`await click("Plan rebalancing"); await see("{a}big", $("dialog")); return "";`)
}

func TestBigKeyIsAWarning(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 2, 0, "--cluster-node-timeout", "15000")
	cluster[0].Must("SETRANGE {b}big 30000000 x")
	c := startController(t, cluster[0])
	var op struct {
		ID       string
		Warnings []string
	}
	for _, query := range []string{"?dry_run=true", ""} {
		op.Warnings = nil
		c.must("POST", "/cluster/migration/start"+query,
			fmt.Sprintf(`{"moves": [{"slots": "3300", "to": %q}]}`, idOf(cluster[1])), &op)
		if len(op.Warnings) != 1 || !strings.Contains(op.Warnings[0], `"{b}big"`) {
			t.Errorf("the warnings of %q are %q", query, op.Warnings)
		}
	}
	if ended := c.ended(op.ID); ended.State != "completed" {
		t.Errorf("%+v", ended)
	}
}
