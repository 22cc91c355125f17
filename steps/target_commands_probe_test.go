package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/show"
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

// TestProbesDoNotDependOnTheSelection expects that the commands of a scenario are tried with the same requests, whether
// it runs alone or with all others.
func TestProbesDoNotDependOnTheSelection(t *testing.T) {
	whole, err := (&Options{Features: features.FS}).plan()
	if err != nil {
		t.Fatal(err)
	}
	c := &candidate{}
	together := c.probesFor(whole)
	for _, id := range []string{"basics/get/2", "redirection/moved/1", "distribution/everywrite/1"} {
		alone, err := (&Options{Features: features.FS, IDs: []string{id}}).plan()
		if err != nil {
			t.Fatal(err)
		}
		needed := c.commandsOf(alone.chosen[0])
		want := slices.DeleteFunc(slices.Clone(together), func(request []string) bool {
			return !slices.Contains(needed, show.CommandName(request))
		})
		if got := c.probesFor(alone); len(got) == 0 || !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("%s: %d requests alone, %d with the others", id, len(got), len(want))
		}
	}
}

// TestOneDialectIsEnough expects that no scenario needs the commands of both Redis and Valkey for atomic moves.
func TestOneDialectIsEnough(t *testing.T) {
	p, err := (&Options{Features: features.FS}).plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range p.chosen {
		needed := (&candidate{}).commandsOf(s)
		if slices.Contains(needed, "CLUSTER MIGRATION") && slices.Contains(needed, "CLUSTER MIGRATESLOTS") {
			t.Errorf("%s can run on neither: it needs %q", s.ID, needed)
		}
	}
}
