package steps

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// TestOwnWordsForMissingCommands has a server whose refusal says nothing like "unknown". One command is probed, and
// the other is only found missing when the scenario sends it.
func TestOwnWordsForMissingCommands(t *testing.T) {
	const feature = `Feature: Own words
  Scenario: Present
    Given a node that serves every slot
    Then "SET a 1" sent to node A gives simple "OK"
  Scenario: Probed
    Given a node that serves every slot
    Then "ECHO a" sent to node A gives bulk "a"
  Scenario: Not probed
    Given a node that serves every slot
    Then "CLIENT SETNAME a" sent to node A gives simple "OK"
`
	server := &partialServer{has: []string{"PING", "SET", "GET", "CLUSTER NODES"}, id: strings.Repeat("1", 40),
		refusal: "ERR try PING, SET or GET"}
	report, err := Run(t.Context(), Options{Targets: []target.Target{server}, Once: true,
		Features: catalogue.OwnFeature("own.feature", feature, features.FS)})
	if err != nil || len(report.Results) != 3 {
		t.Fatal(report, err)
	}
	for i, want := range []string{"", "ECHO", "CLIENT SETNAME"} {
		if x := report.Results[i]; x.WaitsFor() != want || (x.Verdict == reports.Pass) != (want == "") {
			t.Errorf("%s: %s %s; want it to wait for %q", x.Case, x.Verdict, x.Reason, want)
		}
	}
}
