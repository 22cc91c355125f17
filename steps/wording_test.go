package steps

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/reports"
)

const wordingSuite = `@area:a @must
Feature: Errors
  Background:
    Given a cluster of 3 primaries

  @id:a/words
  Scenario: other words
    Then "MGET hello world" sent to node A gives error "CROSSSLOT in other words"

  @id:a/code
  Scenario: another code
    Then "MGET hello world" sent to node A gives error "ERR Keys in request don't hash to the same slot"

  @id:a/address
  Scenario: another address
    Then "GET world" sent to node A gives error "MOVED 9059 <C.addr>"

  @id:a/later
  Scenario: other words, and then a wrong reply
    Then "MGET hello world" sent to node A gives error "CROSSSLOT in other words"
    And "PING" sent to node A gives simple "PANG"
`

func TestWordsOfErrorsHaveTheLevelShould(t *testing.T) {
	musts := []string{"address fail", "code fail", "later fail"}
	for _, c := range []struct {
		levels []reports.Level
		want   []string
	}{{nil, append(musts, "words fail")}, {[]reports.Level{reports.Must}, musts}} {
		report, err := Run(t.Context(), Options{Targets: []target.Target{embedded.New()},
			Features: featureFile(wordingSuite), Levels: c.levels})
		if err != nil {
			t.Fatal(err)
		}
		if got := verdicts(report); !slices.Equal(got, c.want) {
			t.Errorf("with the levels %v: %v", c.levels, got)
		}
		if counted := report.InSuite(report.Targets[0].Name, reports.SuiteCommands); counted.Passed != 1 {
			t.Errorf("with the levels %v, %d must-cases count as passed", c.levels, counted.Passed)
		}
	}
}
