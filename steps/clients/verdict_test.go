package clients_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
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
	for name, c := range map[string]struct {
		err  error
		want reports.Verdict
	}{
		"broken":  {&target.Unavailable{Reason: "the cause"}, reports.Unsupported},
		"refused": {errors.New("the cause"), reports.Fail},
	} {
		got := resultWith(t, name, "the application writes 1 keys",
			func() (clients.Client, error) { return nil, c.err })
		if got.Verdict != c.want || !strings.Contains(got.Reason, "the cause") {
			t.Errorf("%s: %s: %s", name, got.Verdict, got.Reason)
		}
	}
}

// TestFailedPublisher expects that the subscriber has stopped listening when it is closed.
func TestFailedPublisher(t *testing.T) {
	listening := make(chan struct{})
	got := resultWith(t, "mute", "the application receives what another one publishes",
		func() (clients.Client, error) { return &mute{t: t, listening: listening}, nil })
	if got.Verdict != reports.Fail || !strings.Contains(got.Reason, "cannot publish") {
		t.Errorf("%s: %s", got.Verdict, got.Reason)
	}
}

// mute is a client that fails to publish as soon as another one listens.
type mute struct {
	t         *testing.T
	listening chan struct{}
	inUse     atomic.Bool
}

func (m *mute) Do(ctx context.Context, verb string, _ ...string) ([]string, error) {
	m.inUse.Store(true)
	defer m.inUse.Store(false)
	if verb == "publish" {
		<-m.listening
		return nil, errors.New("cannot publish")
	}
	m.listening <- struct{}{}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (m *mute) Close() {
	if m.inUse.Load() {
		m.t.Error("a client was closed during a call")
	}
}

// resultWith adds a library, and runs one step with an application that uses it.
func resultWith(t *testing.T, library, step string, open func() (clients.Client, error)) reports.Result {
	t.Helper()
	reference, err := catalog.Parse("reference", target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	clients.Add(clients.Library{Name: library, Missing: func() string { return "" },
		Open: func(context.Context, string, string, clients.Reads) (clients.Client, error) { return open() }})
	feature := `@area:clients
Feature: Libraries
  Source: none.

  Rule: They work

    @id:clients/start/1 @must
    Scenario: A library works
      Given a cluster of 3 primaries
      And an application with ` + library + ` that knows only node A
      Then ` + step + "\n"
	report, err := steps.Run(t.Context(), steps.Options{Targets: []target.Target{reference},
		Features: fstest.MapFS{"clients/start.feature": {Data: []byte(feature)}}})
	if err != nil {
		t.Fatal(err)
	}
	return report.Results[0]
}
