package growth

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// Every cost is measured at every size of a real server. A size that cannot be reached ends the line, with the reason.
func TestMeasure(t *testing.T) {
	needs.Program(t, "redis-server")
	o := Options{Targets: []string{"redis-server"}, Seed: 1, Nodes: []int{3}, Keys: []int{100_000},
		Connections: []int{10, 200}}
	var growths []result.Growth
	err := Measure(t.Context(), o, func(string) {}, func(g []result.Growth) { growths = append(growths, g...) })
	if err != nil {
		t.Fatal(err)
	}
	const costs = 2 + 2 + 3
	if len(growths) != costs {
		t.Fatalf("%d costs", len(growths))
	}
	for _, g := range growths {
		if len(g.Lines) != 1 || g.Lines[0].Stopped != "" || !strings.HasPrefix(g.Lines[0].Name, "redis-server") ||
			g.X == "" || g.Unit == "" {
			t.Errorf("%s: %+v", g.ID, g.Lines)
			continue
		}
		for _, p := range g.Lines[0].Points {
			if p.Y <= 0 {
				t.Errorf("%s at %v: %v", g.ID, p.X, p.Y)
			}
		}
		most := 800.0 // later releases keep kilobytes of statistics for each slot, which has only six keys here
		if strings.HasPrefix(g.Lines[0].Name, "redis-server 7.") {
			most = 400
		}
		if key := g.Lines[0].Points[0].Y; g.ID == "keys/memory" && (key < 80 || key > most) {
			t.Errorf("a key of 16 bytes with a value of 64 takes %v bytes", key)
		}
	}
}

// The simulator's line is in the same chart as those of real processes.
func TestSimulated(t *testing.T) {
	o := Options{SimulatedNodes: []int{10, 1000},
		Simulate: func(nodes int, timeout, watched time.Duration, cpu func() time.Duration) (float64, time.Duration,
			error) {
			if timeout != nodesTimeout || watched != idleDuration || cpu() <= 0 {
				t.Errorf("a node timeout of %v, watched for %v", timeout, watched)
			}
			return float64(100 * nodes), time.Duration(nodes), nil
		}}
	costs := byNodes(nil).costs
	if err := simulate(t.Context(), o, func(string) {}, costs); err != nil {
		t.Fatal(err)
	}
	for i, want := range []result.Point{{X: 1000, Y: 100_000}, {X: 1000, Y: 1000}} {
		if l := costs[i].Lines; len(l) != 1 || l[0].Name != simulatedName || len(l[0].Points) != 2 ||
			l[0].Points[1] != want {
			t.Errorf("%s: %+v", costs[i].ID, l)
		}
	}
}

// An interrupted run keeps the sizes that it has measured.
func TestInterruptedGrowth(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	w := sweep{x: "things", sizes: []int{1, 2, 20, 3}, costs: []result.Growth{{ID: "cost"}},
		at: func(ctx context.Context, s *subject, size int) ([]float64, error) {
			if size == 3 {
				cancel()
			}
			if size == 1 {
				return []float64{math.NaN()}, nil // unknown
			}
			return []float64{float64(size)}, ctx.Err()
		}}
	if w.isMeasured() {
		t.Error("nothing is something")
	}
	if err := w.measureAll(ctx, Options{Targets: []string{"it", "another"}}, func(string) {}); err != nil ||
		!w.isMeasured() {
		t.Errorf("%v, %+v", err, w.costs)
	}
	if l := w.costs[0].Lines; len(l) != 1 || len(l[0].Points) != 2 || l[0].Stopped != "" {
		t.Errorf("%+v", l)
	}
}

func TestValidate(t *testing.T) {
	if err := DefaultOptions().Validate(); err != nil {
		t.Error(err)
	}
	for _, o := range []Options{{Nodes: []int{10, 3}}, {Nodes: []int{0}}, {Connections: []int{100_000}}} {
		if o.Validate() == nil {
			t.Errorf("%+v passes", o)
		}
	}
}
