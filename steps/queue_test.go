package steps

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// stepScenario returns a scenario with one step.
func stepScenario(id, step string) *catalogue.Scenario {
	return &catalogue.Scenario{Case: reports.Case{ID: id, Steps: []string{step}}}
}

func TestLongestFirst(t *testing.T) {
	all := catalogue.Catalogue{
		stepScenario("now", "Then it holds"), stepScenario("now too", "Then it holds"),
		stepScenario("maybe", "Then within 9 node timeouts it holds"),
		stepScenario("long", "Then for 2 node timeouts it holds"),
		stepScenario("one", "Then for 1 node timeout it holds"),
	}
	var order []string
	for _, s := range all.LongestFirst() {
		order = append(order, s.ID)
	}
	if want := []string{"long", "one", "maybe", "now", "now too"}; !slices.Equal(order, want) {
		t.Errorf("%q, want %q", order, want)
	}
}

// hasTurn reports whether a scenario may start.
func hasTurn(q *queue, s *catalogue.Scenario) bool {
	select {
	case <-q.turns[s]:
		return true
	default:
		return false
	}
}

func TestQueue(t *testing.T) {
	a, b, c, d := stepScenario("a", "x"), stepScenario("b", "x"), stepScenario("c", "x"), stepScenario("d", "x")
	empty := &catalogue.Scenario{Case: reports.Case{ID: "godog skips it"}}
	q := newQueue(catalogue.Catalogue{empty, a, b, c, d}, concurrency{1, 2})
	if !hasTurn(q, a) || hasTurn(q, b) {
		t.Fatal("one may run, and it is the first")
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go q.adapt(ctx, time.Hour, lateness) // with this node timeout, no timer is too late
	q.wait(ctx, b)
	time.Sleep(3 * latenessInterval)
	if hasTurn(q, c) {
		t.Error("three run where two may")
	}
	q.done()
	q.wait(ctx, c)
	cancel()
	q.wait(ctx, d) // the run is over
}

func TestQueueOnBusyMachine(t *testing.T) {
	a, b := stepScenario("a", "x"), stepScenario("b", "x")
	q := newQueue(catalogue.Catalogue{a, b}, concurrency{1, 2})
	ctx, cancel := context.WithTimeout(t.Context(), 5*latenessInterval)
	defer cancel()
	q.adapt(ctx, 0, lateness) // with this node timeout, every timer is too late
	if hasTurn(q, b) {
		t.Error("it has begun")
	}
	q.done()
	if !hasTurn(q, b) {
		t.Error("nobody runs, and it has not begun")
	}
}
