package steps

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

// TestInvariants breaks each invariant with a lie. It begins with the first write, so that the cluster can form; the
// steps of the scenario do not notice it.
func TestInvariants(t *testing.T) {
	for lie, want := range map[string]string{
		"slot-with-two-owners":  `invariant: slot 5 has two owners: node A says A, and node C says C`,
		"two-owners-in-a-view":  `invariant: slot 5 has two owners: node A says that A and C own it`,
		"same-config-epochs":    `invariant: A and B have the same config epoch 7 on node A`,
		"config-epoch-falls":    `invariant: node C: its config epoch decreased from 3 to 0`,
		"current-epoch-falls":   `invariant: node A: its current epoch decreased from 9 to 4`,
		"conf-of-another-time":  `and its nodes.conf "A is a primary with slots 0-5459 and config epoch 1"`,
		"conf-that-is-broken":   `invariant: nodes.conf of node A cannot be loaded`,
		"conf-with-a-late-vote": `invariant: nodes.conf of node A: the last vote was in epoch 99, after the current epoch 9`,
		"logs-a-crash":          `invariant: node A logged "=== REDIS BUG REPORT START`,
		"keeps-a-stray-key":     `invariant: node B holds key "hello" of slot 866, which A owns`,
		"lists-keys-twice":      `invariant: node A lists 2 keys, but its DBSIZE is 1`,
		"slot-without-keys":     `invariant: node A has 1 keys in slot 866, but its COUNTKEYSINSLOT is 0`,
		"counts-a-node-less":    `invariant: node A says cluster_known_nodes:2 in CLUSTER INFO, and 3 in CLUSTER NODES`,
		"old-slot-map":          `invariant: node A names "B" for slot 0 in CLUSTER SLOTS, and "A" in CLUSTER NODES`,
		"loses-a-write":         `lost a write that was acknowledged, though no replica was promoted and no node went down`,
		"reads-are-stale":       `clients are not linearizable: no order explains them`,
	} {
		t.Run(lie, func(t *testing.T) {
			t.Parallel()
			id := "a/traffic"
			if strings.Contains(want, "keys") || strings.Contains(want, "key ") || strings.Contains(want, "CLUSTER ") {
				id = "a/write" // of one key
			}
			r := run(t, Options{IDs: []string{id}}, lie).Results[0]
			if r.Verdict != reports.Fail || !strings.Contains(r.Reason, want) {
				t.Errorf("%s: %s\nwant %s", r.Verdict, r.Reason, want)
			}
			if f := r.Failure; f == nil || f.Step != "After the scenario" || len(r.Nodes) != 3 {
				t.Errorf("the evidence is %+v", f)
			}
		})
	}
}

func TestInvariantsAllowExpiredKeysInCount(t *testing.T) {
	if r := run(t, Options{IDs: []string{"a/write"}}, "counts-an-expired-key").Results[0]; r.Verdict != reports.Pass {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestLeftoversAreHarnessErrors(t *testing.T) {
	r := run(t, Options{IDs: []string{"a/moved"}}, "leaves-something").Results[0]
	if r.Verdict != reports.HarnessError || !strings.Contains(r.Reason, "invariant: something was left behind") ||
		!strings.Contains(r.Reason, "process 4711") {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestWritesAreCounted(t *testing.T) {
	r := run(t, Options{IDs: []string{"a/traffic"}}, "").Results[0]
	if r.Verdict != reports.Pass || r.Writes == nil || r.Writes.Acknowledged == 0 || r.Writes.Keys == 0 ||
		r.Writes.Lost != 0 {
		t.Errorf("%s, %s, %+v", r.Verdict, r.Reason, r.Writes)
	}
}
