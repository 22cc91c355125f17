package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
)

const exampleAdapter = "../docs/examples/adapter.sh"

var plannedChangeIDs = []string{"clients/moved/1", "clients/promoted/1", "clients/joined/1"}

func TestExampleAdapterMakesEveryChange(t *testing.T) {
	needs.Program(t, "redis-cli")
	adapted := target.Adapted(redisServer(t), target.AdapterProgram(exampleAdapter))
	report := runSuite(t, Options{Targets: []target.Target{adapted}, IDs: plannedChangeIDs})
	if operations := report.Targets[0].Operations; len(operations) != 4 || len(verdicts(report)) > 0 {
		t.Errorf("operations %v, verdicts %v", operations, verdicts(report))
	}
}

func TestAdapterThatFailsIsShown(t *testing.T) {
	failing := target.AdapterProgram(`f() { [ "$1" = can ] && echo move promote add || { echo "no $1"; exit 3; }; }; f`)
	report, err := Run(t.Context(), Options{Targets: []target.Target{target.Adapted(embedded.New(), failing)},
		Features: features.FS, IDs: plannedChangeIDs, Once: true})
	if err != nil || len(report.Results) != len(plannedChangeIDs) {
		t.Fatal(err)
	}
	for i, printed := range []string{"no move", "no promote", "no add"} {
		if x := report.Results[i]; x.Verdict != reports.Fail || !strings.Contains(x.Reason, printed) {
			t.Errorf("%s: %s: %s", x.Case, x.Verdict, x.Reason)
		}
	}
}

// A server without a bus must be able to earn the claim.
func TestCompatNeedsNoBusAndNoCommandsOfRedisOperators(t *testing.T) {
	p, err := (&Options{Features: features.FS, Part: reports.SuiteCompat}).plan()
	if err != nil || len(p.chosen) < 100 || len(p.chosen) > 200 {
		t.Fatalf("compat has %d cases, and should have 100 to 200: %v", len(p.chosen), err)
	}
	c := &candidate{static: true, missingCommands: map[string]string{},
		report: reports.Target{Operations: []string{"form", "move", "promote", "add"}}}
	for _, command := range []string{"ASKING", "MIGRATE", "CONFIG SET", meetCommand, "CLUSTER ADDSLOTS",
		"CLUSTER REPLICATE", "CLUSTER SETSLOT", "CLUSTER FAILOVER", "CLUSTER COUNTKEYSINSLOT", "CLUSTER MYID"} {
		c.missingCommands[command] = "an error"
	}
	for _, s := range p.chosen {
		if command := c.missingCommandFor(s); command != "" {
			t.Errorf("%s needs %s", s.ID, command)
		}
		if slices.ContainsFunc(s.Needs, func(n string) bool { return n != "restart" && !reports.OfMachine(n) }) {
			t.Errorf("%s needs %v", s.ID, s.Needs)
		}
	}
}
