package protocol

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/docs/protocol/internal/published"
)

// TestEvidence has a server for each status. Only one on which all scenarios passed keeps the requirement.
func TestEvidence(t *testing.T) {
	digest := &published.Digest{
		Servers: []string{"Redis 1", "Redis 2", "Redis 3", "Redis 4", "Redis 5", "Redis 6", "Redis 7", "Valkey 1",
			"Valkey 2"},
		Results: map[string]string{"a/1": "-UPPPPPPP", "a/2/1": "-UFPP-PPP", "a/10": "FFFFFFFFF"},
		Differences: []published.Difference{
			{IDs: []string{"a/2"}, Bug: true, Text: "crashes", Servers: []int{0, 2, 3}},
			{IDs: []string{"a"}, Text: "replies otherwise", Servers: []int{3, 4}},
			{IDs: []string{"a/10"}, Text: "elsewhere", Servers: []int{6}},
		},
		Defects: []published.Defect{{Name: "caught", Does: "errs", CaughtBy: []string{"b/1", "a/2/1"}},
			{Name: "elsewhere", CaughtBy: []string{"a/10"}}},
	}
	e := evidenceOf([]Scenario{{ID: "a/1"}, {ID: "a/2/1"}}, digest)
	var got strings.Builder
	for _, r := range e.Releases {
		fmt.Fprintf(&got, "%s: %s: %s\n", r.Status, r.Servers, r.Results)
	}
	fmt.Fprint(&got, e.Differences, e.Defects)
	const want = `kept: Redis 7; Valkey 1, 2: 2 passed
kept as far as tested: Redis 6: 1 passed, 1 not run (a/2/1)
differs: Redis 5: 2 passed
known bug: Redis 4: 2 passed
broken: Redis 3: 1 passed, 1 failed (a/2/1)
unsupported: Redis 2: 2 unsupported
not run: Redis 1: 2 not run
[{Redis 1, 3, 4 crashes} {Redis 4, 5 replies otherwise}] [{caught errs}]`
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
	for _, r := range evidenceOf([]Scenario{{ID: "a/1"}, {ID: "new/1"}}, digest).Releases {
		if r.Status == Kept {
			t.Errorf("%s keep a requirement with a scenario that is in no run", r.Servers)
		}
	}
}

func TestUnknownID(t *testing.T) {
	for word, want := range map[string]string{
		"CLAIM-0":                       "there is no requirement CLAIM-0; the nearest: CLAIM-1, CLAIM-2, CLAIM-3;",
		"calim-3":                       "the nearest: CLAIM-3, ",
		"epoch2":                        "the nearest: EPOCH-2, ",
		"EPOCH-99999999999999999999999": "the nearest: EPOCH-",
		"UNICORN-1":                     "there is no requirement UNICORN-1; clusterspec spec lists them all",
	} {
		if err := UnknownID(word); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", word, err, want)
		}
	}
	for _, word := range []string{"claim-3", "bus/claims/3", "last", ""} {
		if err := UnknownID(word); err != nil {
			t.Errorf("%q: %v", word, err)
		}
	}
}
