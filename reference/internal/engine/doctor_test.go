package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// TestDoctors checks the reports, which dashboards request too.
func TestDoctors(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"latency-monitor-threshold": "1"}})
	s := b.client()
	for _, took := range []int64{30, 10} {
		b.addSpike(table.byName["keys"], clock.Micros(1000*took))
		b.Now.Wall += 61_000
	}
	for request, want := range map[string]string{
		"LATENCY DOCTOR": "command: 2 spikes, 20 ms on average, 30 ms at most.",
		"LATENCY GRAPH command": "command - high 30 ms, low 10 ms (all time high 30 ms)\n" + strings.Repeat("-", 80) +
			"\n# \n# \n# \n##\n\n21\nmm\n",
		"LATENCY GRAPH none":      "-ERR No samples available for event 'none'",
		"MEMORY DOCTOR":           "This node stores almost no data",
		"MODULE LIST":             "*0\r\n",
		"MODULE LOAD x.so":        "-ERR MODULE command not allowed.",
		"LOLWUT VERSION 5 30 3 1": "Redis ver. " + RedisVersion,
		"MEMORY PURGE":            "+OK",
	} {
		if got := b.do(s, strings.Fields(request)...); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
}
