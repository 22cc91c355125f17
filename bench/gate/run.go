package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/serving"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
)

// Options say what to measure, and for how long at most.
type Options struct {
	Targets []string // in text form; the first is the base
	Gates   []Gate
	// Serving configures series. Duration is the time of one measurement.
	Serving serving.Options
	// Budget limits the total time of each measurement. Inconclusive ones continue until then.
	Budget      time.Duration
	Seed        uint64
	Destructive bool
	// Ways holds the TLS and password settings.
	Ways rig.Ways
	// SlotOf is the reference's hash function; nil: figures that need it are not measured.
	SlotOf figures.SlotOf
}

// Validate checks the options without starting anything.
func (o Options) Validate() error {
	if o.Budget < o.Serving.Duration {
		return fmt.Errorf("a budget of %v is not enough to measure for %v", o.Budget, o.Serving.Duration)
	}
	for _, g := range o.Gates {
		if err := o.check(g); err != nil {
			return fmt.Errorf("gate %q: %w", g.Name, err)
		}
	}
	return o.Serving.Validate(len(o.Targets))
}

func (o Options) check(g Gate) error {
	if g.Figure != "" {
		if _, err := figures.GroupOf(g.Figure); err != nil {
			return err
		}
	} else if known := o.Serving.IDs(); !slices.Contains(known, g.Series) {
		return fmt.Errorf("unknown series %q (known: %s)", g.Series, names(known))
	}
	return CheckTargets(g, o.Targets)
}

// CheckTargets returns an error if a gate fits none of the targets, of which the first is the base.
func CheckTargets(g Gate, specs []string) error {
	switch {
	case len(specs) == 0:
		return errors.New("there are no targets")
	case g.Of != "" && !slices.ContainsFunc(specs, g.isOf):
		return fmt.Errorf("it applies to %s, but the targets are %s", g.Of, names(specs))
	case g.To != "" && !matches(g.To, specs[0]):
		return fmt.Errorf("it compares with %s, but the base (the first target) is %s", g.To, specs[0])
	case g.IsRatio && (len(specs) == 1 || g.isOf(specs[0]) && !slices.ContainsFunc(specs[1:], g.isOf)):
		return fmt.Errorf("a ratio needs a target besides the base, %s", specs[0])
	}
	return nil
}

func (g Gate) isOf(text string) bool { return matches(g.Of, text) }

// matches reports whether a gate names the target that was given as text: by the whole text, its text form or its name.
func matches(of, text string) bool {
	name, spec, err := catalog.SplitName(text)
	return err == nil && (of == text || of == spec || name != "" && of == name)
}

// Run starts the targets and measures what the gates need, continuing inconclusive measurements within the budget. If
// ctx ends, the remaining gates are inconclusive, and there is no error. The result has all measurements and verdicts.
func Run(ctx context.Context, o Options, r *result.Result, starting func(what string)) (err error) {
	ctx, done, err := rig.Reaching(ctx, o.Ways)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	servers, stop, err := rig.StartNodes(ctx, o.Targets, o.Destructive)
	defer func() { err = errors.Join(err, stop()) }()
	if err != nil {
		return err
	}
	for _, s := range servers {
		r.Targets = append(r.Targets, s.Target)
	}
	m := &runner{Options: o, result: r, starting: starting, servers: servers}
	for _, what := range o.measurements() {
		if err := m.decide(ctx, what); err != nil && ctx.Err() == nil {
			return err
		}
	}
	r.Interrupted = ctx.Err() != nil
	r.Gates = Judge(o.Gates, r)
	return nil
}

// measurement is a series, or a group of figures that are measured together.
type measurement struct{ series, group string }

func (m measurement) String() string { return m.series + m.group }

// measurementOf returns the measurement that a gate needs.
func measurementOf(g Gate) measurement {
	group, _ := figures.GroupOf(g.Figure) // checked by Validate
	return measurement{g.Series, group}
}

// measurements returns each one that is needed, beginning with those that start servers of their own.
func (o Options) measurements() (all []measurement) {
	for _, isSeries := range []bool{false, true} {
		for _, g := range o.Gates {
			if m := measurementOf(g); (g.Series != "") == isSeries && !slices.Contains(all, m) {
				all = append(all, m)
			}
		}
	}
	return all
}

// runner is the state of Run.
type runner struct {
	Options
	result   *result.Result
	starting func(string)
	servers  []*rig.Server
	session  *serving.Session // nil until the first series
}

// decide measures until all gates of a measurement are decided or the budget is used up.
func (m *runner) decide(ctx context.Context, what measurement) error {
	var gates []Gate
	for _, g := range m.Gates {
		if measurementOf(g) == what {
			gates = append(gates, g)
		}
	}
	begun := time.Now()
	for again := ""; ctx.Err() == nil; again = ", again" {
		m.starting(what.String() + again)
		turn := time.Now()
		if err := m.measure(ctx, what); err != nil {
			return err
		}
		m.result.Environment.Finish()
		isDecided := !slices.ContainsFunc(Judge(gates, m.result),
			func(o result.Gate) bool { return o.Verdict == result.GateInconclusive })
		if isDecided || time.Since(begun)+time.Since(turn) > m.Budget {
			return nil
		}
	}
	return nil
}

// measure measures once, and adds the values to the result.
func (m *runner) measure(ctx context.Context, what measurement) error {
	if what.group != "" {
		return figures.Measure(ctx,
			figures.Options{Targets: m.Targets, Seed: m.Seed, Groups: []string{what.group}, SlotOf: m.SlotOf},
			func(string) {}, func(found []result.Figure) {
				for i := range found {
					m.add(&found[i])
				}
			})
	}
	if m.session == nil {
		var err error
		if m.session, err = serving.Open(ctx, m.Serving, m.servers); err != nil {
			return err
		}
	}
	s, _, err := m.session.Measure(ctx, what.series)
	if err != nil {
		return err
	}
	m.result.Series = slices.DeleteFunc(m.result.Series, func(old result.Series) bool { return old.ID == s.ID })
	m.result.Series = append(m.result.Series, *s)
	return nil
}

// add adds the trials of a figure to earlier ones.
func (m *runner) add(f *result.Figure) {
	for i := range m.result.Figures {
		if old := &m.result.Figures[i]; old.ID == f.ID {
			old.Add(f, m.Seed)
			return
		}
	}
	m.result.Figures = append(m.result.Figures, *f)
}
