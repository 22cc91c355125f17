package gate

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// Inconclusive gates are measured again, adding rounds; decided ones are not.
func TestRunRepeatsUndecidedGates(t *testing.T) {
	needs.Program(t, "redis-server")
	// the true ratio is 1, exactly at the bound
	atBound := Gate{Name: "at the bound", Series: "get-p16", Metric: duet.Throughput, IsRatio: true,
		Bound: Bound{AtLeast, 1 / (1 - slack)}}
	kept := Gate{Name: "kept", Figure: "work/slot-trips", Bound: Bound{Exactly, 7}}
	broken := Gate{Name: "broken", Figure: "work/reads-p1", Bound: Bound{AtMost, 0.5}}
	o := options(atBound, kept, broken)
	o.Budget = time.Hour // the third measurement ends the run, however slow the machine
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var started []string
	turns := 0
	r := &result.Result{Environment: result.NewEnvironment()}
	err := Run(ctx, o, r, func(what string) {
		started = append(started, what)
		if strings.HasPrefix(what, "get-p16") {
			if turns++; turns == 3 {
				turns--
				cancel()
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	outcomes := r.Gates
	if len(outcomes) != 5 || outcomes[0].Name != "at the bound" || outcomes[1].Verdict != result.GatePassed ||
		outcomes[3].Verdict != result.GateFailed {
		t.Errorf("%+v", outcomes)
	}
	if started[0] != "work" || started[1] != "get-p16" || len(started) > 2+turns {
		t.Errorf("measured were %q", started)
	}
	once := duet.RoundsIn(o.Serving.Duration, 3)
	if len(r.Series) != 1 || r.Series[0].Rounds != turns*once || r.Series[0].Comparisons[0].Pairs != turns*once {
		t.Errorf("%d turns, %+v", turns, r.Series)
	}
	if outcomes[0].Verdict == result.GateInconclusive && turns < 2 {
		t.Error("the inconclusive gate was measured only once")
	}
}

// If the run ends early, gates that were not measured are inconclusive.
func TestInterruptedRun(t *testing.T) {
	needs.Program(t, "redis-server")
	ctx, cancel := context.WithCancel(t.Context())
	r := &result.Result{Environment: result.NewEnvironment()}
	gate := Gate{Name: "kept", Figure: "work/slot-trips", Bound: Bound{Exactly, 7}}
	err := Run(ctx, options(gate), r, func(string) { cancel() })
	if err != nil || len(r.Gates) != 1 || Worst(r.Gates) != result.GateInconclusive || !r.Interrupted {
		t.Errorf("%v, %+v", err, r.Gates)
	}
}
