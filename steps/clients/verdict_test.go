package clients_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/clients"
)

// TestWhoseFailure expects that a server fails a scenario if it refuses a library, and not if that cannot start.
func TestWhoseFailure(t *testing.T) {
	reference, err := catalog.Parse("reference", target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		err  error
		want reports.Verdict
	}{
		"broken":  {&target.Unavailable{Reason: "the cause"}, reports.Unsupported},
		"refused": {errors.New("the cause"), reports.Fail},
	} {
		clients.Add(clients.Library{Name: name, Missing: func() string { return "" },
			Open: func(context.Context, string, string, clients.Reads) (clients.Client, error) { return nil, c.err }})
		feature := `@area:clients
Feature: Libraries
  Source: none.

  Rule: They work

    @id:clients/start/1 @must
    Scenario: A library writes
      Given a cluster of 3 primaries
      And an application with ` + name + ` that knows only node A
      Then the application writes 1 keys
`
		report, err := steps.Run(t.Context(), steps.Options{Targets: []target.Target{reference},
			Features: fstest.MapFS{"clients/start.feature": {Data: []byte(feature)}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := report.Results[0]; got.Verdict != c.want || !strings.Contains(got.Reason, "the cause") {
			t.Errorf("%s: %s: %s", name, got.Verdict, got.Reason)
		}
	}
}
