package figures

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// Every figure is measured on a real server and has a plausible value.
func TestAllFigures(t *testing.T) {
	needs.Time(t)
	needs.Program(t, "redis-server")
	for _, g := range []group{redirection, migrations, queriesAt(6), work, applications, serverTimes[0], slotMoves,
		readsDuringMove} {
		t.Run(g.name, func(t *testing.T) {
			g.trials = 1
			found, err := g.measure(t.Context(), Options{Targets: []string{"redis-server"}, Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			if len(found) != len(g.figures) {
				t.Fatalf("%d figures, want %d", len(found), len(g.figures))
			}
			for _, f := range found {
				if len(f.Parties) != 2 || f.Parties[1].Name != f.Parties[0].Name+result.TwinSuffix {
					t.Fatalf("%s: the parties are %+v", f.ID, f.Parties)
				}
				for _, p := range f.Parties {
					if p.Missing != "" || len(p.Trials) != 1 || f.Unit == "ns" && p.Median > float64(time.Second) ||
						f.MoreIsBetter && p.Median <= 0 {
						t.Errorf("%s: %+v", f.ID, p)
					}
				}
			}
		})
	}
}

// Slot lookup is measured in this process, with go-redis as the base, and only if the reference is a target.
func TestLookup(t *testing.T) {
	needs.Program(t, "redis-server")
	g := lookup
	g.trials = 2
	o := Options{Targets: []string{"redis-server", "reference"}, Seed: 1,
		SlotOf: func(key []byte) uint16 { return wire.CRC16(key) % wire.Slots }}
	found, err := g.measure(t.Context(), o)
	if err != nil || len(found) != 2 {
		t.Fatalf("%v, %d figures", err, len(found))
	}
	for _, f := range found {
		if len(f.Parties) != 3 || f.Parties[0].Name != lookupLibrary ||
			f.Parties[1].Name != lookupLibrary+result.TwinSuffix || f.Parties[2].Name != "reference" {
			t.Fatalf("%+v", f.Parties)
		}
		for _, p := range f.Parties {
			if p.Median < 1 || p.Median > float64(time.Millisecond) {
				t.Errorf("%s of %s takes %v ns", f.ID, p.Name, p.Median)
			}
		}
	}
	o.Groups, o.Trials = []string{g.name}, 7
	err = Measure(t.Context(), o, func(string) {}, func(f []result.Figure) { found = f })
	if err != nil || len(found) != 2 || len(found[0].Parties[0].Trials) != o.Trials {
		t.Errorf("%v, %+v, want %d trials", err, found, o.Trials)
	}
	o.Targets = o.Targets[:1]
	if found, err := g.measure(t.Context(), o); err != nil || len(found) != 0 {
		t.Errorf("without the reference: %v, %v", found, err)
	}
}

// If a target does not support a measurement, it has a reason instead of a value, and the others are measured.
func TestUnsupportedFigures(t *testing.T) {
	g := lookup
	g.trials, g.own = 1, nil
	g.open = func(ctx context.Context, spec string) (subject, error) {
		if spec == "unable" {
			return nil, fmt.Errorf("opening it: %w", &unsupportedError{"unable 1", "it has no such thing"})
		}
		return newLibraryLookup(ctx)
	}
	found, err := g.measure(t.Context(), Options{Targets: []string{"able", "unable"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		if p := f.Parties; len(p) != 3 || p[0].Missing != "" || len(p[0].Trials) != 1 || p[2].Name != "unable 1" ||
			p[2].Missing != "it has no such thing" {
			t.Errorf("%+v", p)
		}
	}
}

// A server that cannot do its part has no peak figures, and does not end the benchmark.
func TestPeakOfAServerThatLacksSomething(t *testing.T) {
	needs.Program(t, "redis-server")
	o := Options{Targets: []string{"exec:redis-server {options} --rename-command SET PUT"}}
	found, err := peak.measure(t.Context(), o)
	if err != nil || len(found) != len(peak.figures) {
		t.Fatalf("%v, %d figures", err, len(found))
	}
	if why := found[0].Parties[0].Missing; !strings.Contains(why, "a full sync: SET failed") {
		t.Errorf("the reason is %q", why)
	}
}

// ending is a subject that ends the run during its third trial.
type ending struct {
	turns int
	end   context.CancelFunc
}

func (e *ending) name() string { return "it" }
func (e *ending) close() error { return nil }

func (e *ending) trial(ctx context.Context) ([]float64, error) {
	if e.turns++; e.turns == 3 {
		e.end()
	}
	return []float64{float64(e.turns), 0}, ctx.Err()
}

// An interrupted group keeps its complete rounds.
func TestInterruptedGroup(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	g := lookup
	g.own = func(context.Context, Options) ([]subject, error) {
		return []subject{&ending{end: cancel}, &ending{end: cancel}}, nil
	}
	found, err := g.measure(ctx, Options{Seed: 1})
	if err != nil || len(found) != 2 {
		t.Fatalf("%v, %v", found, err)
	}
	for _, p := range found[0].Parties {
		if !slices.Equal(p.Trials, []float64{1, 2}) {
			t.Errorf("%+v", p)
		}
	}
}

// A second measurement must not change the figures of the first.
func TestFiguresAreNotShared(t *testing.T) {
	for _, g := range groups {
		for _, f := range g.figures {
			if f.Parties != nil || f.ID == "" || f.Title == "" || f.Unit == "" {
				t.Errorf("%+v", f)
			}
		}
	}
}

func TestValidate(t *testing.T) {
	if err := (Options{Groups: Groups()}).Validate(); err != nil {
		t.Error(err)
	}
	if err := (Options{Groups: []string{"speed"}}).Validate(); err == nil {
		t.Error("unknown figures pass")
	}
	if names := Groups(); !slices.Contains(names, "queries-500") {
		t.Errorf("%v", names)
	}
}

// Each target has a server of its own, and the base two. One that is not in cluster mode can take part.
func TestLoads(t *testing.T) {
	needs.Program(t, "redis-server")
	alone := "alone=exec:redis-server {options} --cluster-enabled no"
	for _, name := range []string{"command/lrange-100-p1", "command/multi-p4", "moved-replies"} {
		o := Options{Targets: []string{alone, "redis-server"}, Seed: 1, Groups: []string{name}, Duration: time.Second}
		names := []string{"alone", "alone" + result.TwinSuffix}
		if name == "moved-replies" {
			o.Targets, names = o.Targets[1:], nil
		}
		var found []result.Figure
		err := Measure(t.Context(), o, func(string) {}, func(f []result.Figure) { found = f })
		if err != nil || len(found) != len(loadMetrics) {
			t.Fatalf("%s: %v, %d figures", name, err, len(found))
		}
		for _, f := range found {
			for i, p := range f.Parties {
				if len(p.Trials) < 6 || p.Median <= 0 || i < len(names) && p.Name != names[i] {
					t.Errorf("%s: %+v", f.ID, p)
				}
			}
			if len(f.Parties) != len(o.Targets)+1 || len(f.Comparisons) != len(o.Targets) {
				t.Errorf("%s: %d parties, %d comparisons", f.ID, len(f.Parties), len(f.Comparisons))
			}
		}
	}
}

// Groups that need a cluster leave out standalone targets, and Thorough only extends the noisy groups.
func TestConfigure(t *testing.T) {
	all := []string{"standalone", "clustered", "reference"}
	o := Options{Targets: all, Standalone: all[:1], Thorough: true}
	if g, o := migrations.configure(o); !slices.Equal(o.Targets, all[1:]) || g.trials != 48 {
		t.Errorf("migration: %d trials of %q", g.trials, o.Targets)
	}
	if _, o := movedReplies.configure(o); o.duration() != 4*DefaultDuration {
		t.Errorf("MOVED replies: %v", o.duration())
	}
	if g, o := footprint.configure(o); !slices.Equal(o.Targets, all) || g.trials != 1 {
		t.Errorf("footprint: %d trials of %q", g.trials, o.Targets)
	}
	if g, o := migrations.configure(Options{Targets: all, Standalone: all}); len(o.Targets) != 3 || g.trials != 6 {
		t.Errorf("only standalone targets: %d trials of %q", g.trials, o.Targets)
	}
}

func TestReadBenchmark(t *testing.T) {
	const head = "\"test\",\"rps\",\"avg_latency_ms\",\"p99_latency_ms\"\n"
	values, err := readBenchmark(head + "\"SET\",\"100.5\",\"1\",\"2\"\n\"GET\",\"200\",\"1\",\"0.5\"\n")
	if want := []float64{200, 0.5e6, 100.5, 2e6}; err != nil || !slices.Equal(values, want) {
		t.Errorf("%v, %v, want %v", values, err, want)
	}
	for _, text := range []string{"", "x", "\"test\",\"rps\"\n\"GET\",\"1\"\n\"SET\",\"1\"\n",
		head + "\"GET\",\"1\",\"1\",\"1\"\n\"GET\",\"1\",\"1\",\"1\"\n"} {
		if _, err := readBenchmark(text); err == nil {
			t.Errorf("%q is taken for a result", text)
		}
	}
}
