// Package figures measures single quantities, with the targets taking turns: the cost of a redirection, the speed of
// slot migration, the time of cluster queries, and the memory for a key, a connection or a full sync.
package figures

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// Options configure a measurement.
type Options struct {
	// Targets are in text form. The first is the base, and is measured twice.
	Targets []string
	// Standalone lists the targets that are not in cluster mode. Groups that need a cluster leave them out.
	Standalone []string
	Seed       uint64
	// Groups are names from Groups or MoreGroups.
	Groups []string
	// Duration is the measuring time of each load, for all targets together; 0 means DefaultDuration.
	Duration time.Duration
	// Trials is the number of trials of each target for quantities that vary; 0 means the default of the group.
	Trials int
	// Thorough measures the groups with the most noise for longer.
	Thorough bool
	// SlotOf is the reference's hash function, to be measured in this process; nil: none.
	SlotOf SlotOf
}

// DefaultDuration is the measuring time of a load.
const DefaultDuration = 3 * time.Second

// group is a set of figures that are measured together.
type group struct {
	name    string
	figures []result.Figure
	// trials is the default number of trials of each target; 1 for quantities that do not vary.
	trials   int
	estimate time.Duration // duration for one target
	open     func(ctx context.Context, spec string) (subject, error)
	// own, if set, replaces open and sets up all subjects together, the base first and twice. If it returns none, the
	// group does not apply.
	own func(ctx context.Context, o Options) ([]subject, error)
	// load, if set, replaces open: the targets are loaded in turn, and the figures are those of loadMetrics.
	load *closedLoop
	// optional groups are not measured by default.
	optional     bool
	needsCluster bool
	// thorough multiplies the trials or the duration if Options.Thorough is set; 0 means 1.
	thorough int
}

// subject is a target prepared for a group.
type subject interface {
	// name is the target's name in the result.
	name() string
	// trial measures each figure of the group once. NaN means that it cannot be measured for this target.
	trial(ctx context.Context) ([]float64, error)
	close() error
}

var groups = slices.Concat([]group{lookup, redirection, migrations, atomics}, queries,
	[]group{footprint, peak, work, applications}, commands, []group{movedReplies}, benchmarks, tails, serverTimes,
	[]group{slotMoves, readsDuringMove})

// Groups returns the names of the groups that are measured by default.
func Groups() []string { return named(false) }

// MoreGroups returns the names of the optional groups.
func MoreGroups() []string { return named(true) }

func named(optional bool) (names []string) {
	for _, g := range groups {
		if g.optional == optional {
			names = append(names, g.name)
		}
	}
	return names
}

// TitleOf is the title of a group's first figure.
func TitleOf(group string) string {
	for _, g := range groups {
		if g.name == group {
			return g.figures[0].Title
		}
	}
	return ""
}

// GroupOf returns the group that contains a figure.
func GroupOf(figure string) (string, error) {
	var known []string
	for _, g := range groups {
		for _, f := range g.figures {
			if f.ID == figure {
				return g.name, nil
			}
			known = append(known, f.ID)
		}
	}
	return "", fmt.Errorf("unknown figure %q (known: %s)", figure, strings.Join(known, ", "))
}

// Validate checks the options.
func (o Options) Validate() error {
	if o.Duration < 0 {
		return fmt.Errorf("the duration of figures is negative: %v", o.Duration)
	}
	for _, name := range o.Groups {
		if known := slices.Concat(Groups(), MoreGroups()); !slices.Contains(known, name) {
			return fmt.Errorf("unknown figures %q (known: %s)", name, strings.Join(known, ", "))
		}
	}
	return nil
}

// Estimate is the approximate duration.
func (o Options) Estimate() (total time.Duration) {
	for _, g := range o.groups() {
		g, o := g.configure(o)
		if g.load != nil {
			total += o.duration()
		}
		total += g.estimate * time.Duration(len(o.Targets)+1)
	}
	return total
}

// configure returns the group with its number of trials, and the options with the targets and the duration for it.
func (g group) configure(o Options) (group, Options) {
	if o.Thorough && g.thorough > 0 {
		g.trials *= g.thorough
		g.estimate *= time.Duration(g.thorough)
		o.Duration = o.duration() * time.Duration(g.thorough)
	}
	if o.Trials > 0 && g.trials > 1 {
		g.trials = o.Trials
	}
	isStandalone := func(spec string) bool { return slices.Contains(o.Standalone, spec) }
	// If no target is in cluster mode, all stay, so that forming the cluster reports the error.
	if rest := slices.DeleteFunc(slices.Clone(o.Targets), isStandalone); g.needsCluster && len(rest) > 0 {
		o.Targets = rest
	}
	return g, o
}

func (o Options) duration() time.Duration { return cmp.Or(o.Duration, DefaultDuration) }

func (o Options) groups() (chosen []group) {
	for _, g := range groups {
		if slices.Contains(o.Groups, g.name) {
			chosen = append(chosen, g)
		}
	}
	return chosen
}

// Measure measures one group after the other, and passes on each result. If ctx ends, it passes on the complete rounds
// of the current group and returns no error.
func Measure(ctx context.Context, o Options, starting func(name string), done func([]result.Figure)) error {
	for _, g := range o.groups() {
		if ctx.Err() != nil {
			return nil
		}
		starting(g.name)
		g, o := g.configure(o)
		measure := g.measure
		if g.load != nil {
			measure = g.measureLoad
		}
		figures, err := measure(ctx, o)
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("measuring %s: %w", g.name, err)
		}
		if len(figures) > 0 {
			done(figures)
		}
	}
	return nil
}

// openAll prepares all subjects, the base first and twice.
func (g group) openAll(ctx context.Context, o Options) (subjects []subject, err error) {
	if g.own != nil {
		return g.own(ctx, o)
	}
	for _, spec := range append([]string{o.Targets[0]}, o.Targets...) {
		s, err := g.open(ctx, spec)
		var cannot *unsupportedError
		if errors.As(err, &cannot) {
			s, err = &unsupportedTarget{cannot}, nil
		}
		if err != nil {
			return subjects, err
		}
		subjects = append(subjects, s)
	}
	return subjects, nil
}

// unsupportedError means that a group cannot be measured for a target at all.
type unsupportedError struct{ target, why string }

func (e *unsupportedError) Error() string { return e.target + ": " + e.why }

// unsupportedTarget replaces a target that cannot be measured.
type unsupportedTarget struct{ *unsupportedError }

func (a *unsupportedTarget) name() string                             { return a.target }
func (a *unsupportedTarget) close() error                             { return nil }
func (a *unsupportedTarget) trial(context.Context) ([]float64, error) { return nil, nil }

// measure prepares the targets and runs their trials in turn, in an order that is shuffled in every round.
func (g group) measure(ctx context.Context, o Options) (_ []result.Figure, err error) {
	var subjects []subject
	defer func() {
		for _, s := range subjects {
			err = errors.Join(err, s.close())
		}
	}()
	figures := slices.Clone(g.figures)
	for i := range figures {
		figures[i].Parties = nil
	}
	if subjects, err = g.openAll(ctx, o); err != nil || len(subjects) == 0 {
		return nil, err
	}
	var names []string
	for _, s := range subjects {
		names = append(names, s.name())
	}
	for _, name := range partyNames(names) {
		for k := range figures {
			figures[k].Parties = append(figures[k].Parties, result.Measured{Name: name})
		}
	}
	rounds, err := g.play(ctx, o.Seed, subjects, figures)
	if err != nil || rounds == 0 {
		return nil, err
	}
	for k := range figures {
		figures[k].Conclude(rounds >= stats.MinPairs, o.Seed)
	}
	return figures, nil
}

// play runs the trials and adds them to the figures. It returns the number of complete rounds, which is less than
// planned if ctx ends.
func (g group) play(
	ctx context.Context, seed uint64, subjects []subject, figures []result.Figure,
) (rounds int, err error) {
	order := rand.New(rand.NewPCG(seed, 3))
	for ; rounds < g.trials; rounds++ {
		found := make([][]float64, len(subjects))
		for _, i := range order.Perm(len(subjects)) {
			found[i], err = subjects[i].trial(ctx)
			if ctx.Err() != nil {
				return rounds, nil
			}
			if cannot := (*unsupportedError)(nil); errors.As(err, &cannot) {
				err, subjects[i] = subjects[i].close(), &unsupportedTarget{cannot}
			}
			if err != nil {
				return rounds, fmt.Errorf("%s: %w", subjects[i].name(), err)
			}
		}
		for i, values := range found {
			for k, v := range values {
				figures[k].Parties[i].Add(v)
			}
			if a, isAbsent := subjects[i].(*unsupportedTarget); isAbsent {
				for k := range figures {
					figures[k].Parties[i].Missing = a.why
				}
			}
		}
	}
	return rounds, nil
}

// unmeasurable is the value of a figure that cannot be measured for a target.
var unmeasurable = math.NaN()
