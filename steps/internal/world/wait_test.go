package world

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// waitingWorld returns a World with a node timeout of 200 ms.
func waitingWorld(t *testing.T) *World {
	w := New(t.Context(),
		Options{Pool: &cluster.Pool{PoolOptions: cluster.PoolOptions{NodeTimeout: 200 * time.Millisecond}}})
	w.BeginStep("within 1 node timeout it holds")
	return w
}

// holdsFrom returns a statement that holds from one attempt up to another.
func holdsFrom(w *World, first, last int) func() error {
	looks := 0
	return func() error {
		looks++
		return w.Check("A", first <= looks && looks <= last, "look "+strconv.Itoa(looks), "another look")
	}
}

func TestWithin(t *testing.T) {
	w := waitingWorld(t)
	if err := w.Within(5, holdsFrom(w, 3, 3)); err != nil {
		t.Error(err)
	}
	if w.Checks != 1 {
		t.Errorf("three looks count as %d checks", w.Checks)
	}
	err := w.Within(1, holdsFrom(w, 1000, 1000))
	if verdict.Of(err) != reports.Fail || !strings.Contains(err.Error(), "got look ") ||
		!strings.Contains(err.Error(), "of 200ms)") {
		t.Errorf("the last value and the time are missing: %v", err)
	}
	if len(w.Waits) != 2 || w.Waits[0].Allowed != 5 || w.Waits[0].UsedMillis >= w.Waits[0].AllowedMillis ||
		w.Waits[1].NodeTimeouts < 1 {
		t.Errorf("%+v", w.Waits)
	}
}

func TestWithinReportsInvalidStepAtOnce(t *testing.T) {
	w := waitingWorld(t)
	began := time.Now()
	err := w.Within(100, func() error { return verdict.InvalidStep("there is no node Q") })
	if verdict.Of(err) != reports.HarnessError || time.Since(began) > 2*time.Second {
		t.Errorf("%v after %s", err, time.Since(began))
	}
}

func TestThroughout(t *testing.T) {
	w := waitingWorld(t)
	began := time.Now()
	if err := w.Throughout(1, holdsFrom(w, 1, 1000)); err != nil || time.Since(began) < w.NodeTimeout {
		t.Errorf("%v after %s", err, time.Since(began))
	}
	if err := w.Throughout(1, holdsFrom(w, 1, 2)); verdict.Of(err) != reports.Fail {
		t.Errorf("what stopped holding at the third look: %v", err)
	}
	slow := func(fast int) func() error {
		looks := 0
		return func() error {
			if looks++; looks > fast {
				time.Sleep(w.NodeTimeout)
			}
			return w.Check("A", looks <= fast, "what came later", "what held")
		}
	}
	if err := w.Throughout(1, slow(2)); err != nil {
		t.Errorf("a look that ended after the time counts: %v", err)
	}
	if err := w.Throughout(1, slow(0)); verdict.Of(err) != reports.Fail {
		t.Errorf("the only look was late, and counts for nothing: %v", err)
	}
}
