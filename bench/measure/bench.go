// Package measure runs a benchmark of several servers and writes the result, with everything that is needed to check
// it.
//
// The measurements are in serving (throughput and latency), figures (single quantities), change (clients during changes
// of the cluster) and growth (costs by number of nodes, keys and connections). They use rig to start targets, load to
// generate load, pace for arrival times, duet to alternate between targets, and stats to compare them. The outcome is a
// result.Result. The page, console output, Markdown summary and plot files are made from it.
package measure

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/change"
	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/gate"
	"github.com/clusterspec/clusterspec/bench/growth"
	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/serving"
)

// Options configure a benchmark.
type Options struct {
	// Targets are in text form. The first is the base of all ratios, and is measured twice to find the noise floor.
	Targets []string
	// Parts are names from Parts.
	Parts   []string
	Seed    uint64
	Serving serving.Options
	Figures figures.Options
	Change  change.Options
	Growth  growth.Options
	// Gates judge the result, which records the verdicts.
	Gates []gate.Gate
	// Destructive allows writing to a cluster that is already running.
	Destructive bool
	// Portable generates load with package net, as on systems without epoll.
	Portable bool
	// Ways holds the TLS and password settings.
	Ways rig.Ways
	// Suite and Command are recorded in the result: the version of this program and its command line.
	Suite   string
	Command []string
}

// The parts of a benchmark.
const (
	PartServing = "serving" // throughput and latency of requests
	PartFigures = "figures" // redirections, migration, cluster queries, memory
	PartChange  = "change"  // latency and outages during migrations, failovers and restarts; the loss of a zone
	PartGrowth  = "growth"  // costs by number of nodes, keys and connections
)

// Parts lists all parts.
func Parts() []string { return []string{PartServing, PartFigures, PartChange, PartGrowth} }

// DefaultOptions are those of `clusterspec bench`: all parts, for the reference and redis-server, which is the base.
func DefaultOptions() Options {
	return Options{
		Targets: []string{"redis-server", "reference"}, Parts: Parts(), Seed: 1,
		Serving: serving.DefaultOptions(), Figures: figures.Options{Groups: figures.Groups()},
		Change: change.DefaultOptions(), Growth: growth.DefaultOptions(),
	}
}

// Validate checks the options without starting anything.
func (o Options) Validate() error {
	if len(o.Targets) == 0 {
		return errors.New("no target given; --target redis-server --target reference compares these two")
	}
	for _, name := range o.Parts {
		if !slices.Contains(Parts(), name) {
			return fmt.Errorf("unknown part %q (known: %s)", name, strings.Join(Parts(), ", "))
		}
	}
	return errors.Join(o.Serving.Validate(len(o.Targets)), o.Figures.Validate(), o.Change.Validate(),
		o.Growth.Validate())
}

// Environment describes the machine and the generator before a run.
func (o Options) Environment() result.Environment {
	e := result.NewEnvironment()
	e.Portable = e.Portable || o.Portable
	return e
}

func (o Options) measures(part string) bool { return slices.Contains(o.Parts, part) }

// Estimate is the approximate duration.
func (o Options) Estimate() (total time.Duration) {
	if o.measures(PartServing) {
		total += o.Serving.Estimate()
	}
	if o.measures(PartFigures) {
		total += o.figures().Estimate()
	}
	if o.measures(PartChange) {
		total += o.change().Estimate()
	}
	if o.measures(PartGrowth) {
		total += o.growth().Estimate()
	}
	return total
}

func (o Options) serving() serving.Options {
	o.Serving.Seed = o.Seed
	return o.Serving
}

func (o Options) figures() figures.Options {
	o.Figures.Targets, o.Figures.Seed = o.Targets, o.Seed
	return o.Figures
}

func (o Options) change() change.Options {
	o.Change.Targets, o.Change.Seed = o.Targets, o.Seed
	return o.Change
}

func (o Options) growth() growth.Options {
	o.Growth.Targets, o.Growth.Seed = o.Targets, o.Seed
	if !slices.ContainsFunc(o.Targets, rig.IsReference) {
		o.Growth.Simulate, o.Growth.SimulatedNodes = nil, nil // the simulator runs the reference's code
	}
	if !result.HasProc() {
		o.Growth.Targets = nil
	}
	return o.Growth
}

// Listener receives the progress of a run. If it has a method Zone(*result.Zone), it receives those too.
type Listener interface {
	// Starting is called before each measurement, with the elapsed time and the estimate for the whole run.
	Starting(name string, elapsed, estimate time.Duration)
	Series(*result.Series)
	Figures([]result.Figure)
	Timeline(*result.Timeline)
	Growths([]result.Growth)
}

// Run starts the targets, measures, and stops the targets. If ctx ends, it returns what was measured until then and no
// error. files are the histogram files of the result, by name.
func Run(ctx context.Context, o Options, listen Listener) (_ *result.Result, files map[string][]byte, err error) {
	if err := o.Validate(); err != nil {
		return nil, nil, err
	}
	ctx, done, err := rig.Reaching(ctx, o.Ways)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, done()) }()
	if o.Portable {
		ctx = load.WithPortable(ctx)
	}
	r := &result.Result{
		Schema: result.Schema, Suite: o.Suite, Command: o.Command, Seed: o.Seed,
		Started: time.Now().UTC(), Environment: o.Environment(),
	}
	m := &measurement{options: o, listen: listen, result: r, files: make(map[string][]byte), begun: time.Now()}
	err = m.all(ctx)
	r.Interrupted = ctx.Err() != nil
	r.Environment.Finish()
	r.Finished = time.Now().UTC()
	r.Gates = gate.Judge(o.Gates, r)
	return r, m.files, err
}

// measurement is the state of a run.
type measurement struct {
	options Options
	listen  Listener
	result  *result.Result
	files   map[string][]byte
	begun   time.Time
}

func (m *measurement) all(ctx context.Context) error {
	for _, part := range []struct {
		name    string
		measure func(context.Context) error
	}{{PartServing, m.serving}, {PartFigures, m.figures}, {PartChange, m.change}, {PartGrowth, m.growth}} {
		if ctx.Err() != nil || part.name != PartServing && !m.options.measures(part.name) {
			continue
		}
		if err := part.measure(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (m *measurement) figures(ctx context.Context) error {
	return figures.Measure(ctx, m.options.figures(), m.starting, func(found []result.Figure) {
		m.result.Figures = append(m.result.Figures, found...)
		m.listen.Figures(found)
	})
}

func (m *measurement) change(ctx context.Context) error {
	err := change.Measure(ctx, m.options.change(), m.starting, func(t result.Timeline) {
		m.result.Timelines = append(m.result.Timelines, t)
		m.listen.Timeline(&t)
	})
	if err != nil {
		return err
	}
	change.MeasureZones(ctx, m.options.change(), m.starting, func(z result.Zone) {
		m.result.Zones = append(m.result.Zones, z)
		if listen, can := m.listen.(interface{ Zone(*result.Zone) }); can {
			listen.Zone(&z)
		}
	})
	return nil
}

func (m *measurement) growth(ctx context.Context) error {
	return growth.Measure(ctx, m.options.growth(), m.starting, func(found []result.Growth) {
		m.result.Growths = append(m.result.Growths, found...)
		m.listen.Growths(found)
	})
}

func (m *measurement) starting(name string) {
	m.listen.Starting(name, time.Since(m.begun), m.options.Estimate())
}

// serving starts one node of each target, records their versions and modes, and measures throughput and latency.
func (m *measurement) serving(ctx context.Context) (err error) {
	servers, stop, err := rig.StartNodes(ctx, m.options.Targets, m.options.Destructive)
	defer func() { err = errors.Join(err, stop()) }()
	if err != nil {
		return err
	}
	for i, s := range servers {
		m.result.Targets = append(m.result.Targets, s.Target)
		if m.options.measures(PartFigures) && s.IsStandalone(ctx) {
			m.options.Figures.Standalone = append(m.options.Figures.Standalone, m.options.Targets[i])
		}
	}
	if !m.options.measures(PartServing) {
		return nil
	}
	return serving.Measure(ctx, m.options.serving(), servers, m.starting,
		func(s *result.Series, files map[string][]byte) {
			m.result.Series = append(m.result.Series, *s)
			maps.Copy(m.files, files)
			m.listen.Series(s)
		})
}
