package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/gate"
	"github.com/clusterspec/clusterspec/bench/measure"
)

// goalTargets are the default targets of --goals. A standalone redis-server is the stricter base, because it does not
// compute slots.
var goalTargets = []string{"standalone=exec:redis-server {options} --cluster-enabled no", "redis-server", "reference"}

// selection holds the flags that choose series and figures, and the gates or goals to check.
type selection struct {
	file  string // gates and goals; empty: no gates, and the built-in goals
	goals bool
	only  string
}

func (s *selection) add(flags *pflag.FlagSet) {
	flags.StringVar(&s.file, "gates", "",
		"file of gates to check and report (clusterspec bench gate also returns an exit code)")
	flags.BoolVar(&s.goals, "goals", false,
		"measure and report the goals in --gates (default: bench/gates.yaml), plus all optional figures")
	flags.StringVar(&s.only, "only", "",
		"measure only the series and groups of figures whose names match this regular expression")
}

// apply narrows the options and sets their gates. groupsGiven means that the user has chosen the groups of figures.
func (s *selection) apply(o *measure.Options, builtIn []byte, groupsGiven bool) (err error) {
	only, err := regexp.Compile(s.only)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	if s.goals {
		return s.applyGoals(o, builtIn, only, groupsGiven)
	}
	if s.only != "" {
		if err := restrict(o, o.Serving.IDs(), o.Figures.Groups, only); err != nil {
			return err
		}
	}
	if s.file != "" {
		o.Gates, err = gatesOn(s.file, o.Targets)
	}
	return err
}

// applyGoals selects what the goals need and the optional figures. It drops the goals that other flags exclude.
func (s *selection) applyGoals(o *measure.Options, builtIn []byte, only *regexp.Regexp, groupsGiven bool) error {
	goals, err := readGates(s.file, builtIn, gate.ParseGoals)
	if err != nil {
		return err
	}
	needs := make([]string, len(goals)) // the series or group of each goal
	for i, g := range goals {
		if needs[i], err = neededBy(g, o); err != nil {
			return fmt.Errorf("goal %q: %w", g.Name, err)
		}
	}
	isUnneeded := func(name string) bool { return !slices.Contains(needs, name) }
	groups := o.Figures.Groups
	if !groupsGiven {
		groups = append(slices.DeleteFunc(figures.Groups(), isUnneeded), figures.MoreGroups()...)
	}
	if err := restrict(o, slices.DeleteFunc(o.Serving.IDs(), isUnneeded), groups, only); err != nil {
		return err
	}
	o.Figures.Thorough = true
	for i, g := range goals {
		if slices.Contains(o.Serving.Only, needs[i]) || slices.Contains(o.Figures.Groups, needs[i]) {
			o.Gates = append(o.Gates, g)
		}
	}
	return nil
}

// neededBy checks a goal and returns the series or the group of figures that it needs.
func neededBy(g gate.Gate, o *measure.Options) (string, error) {
	if err := gate.CheckTargets(g, o.Targets); err != nil {
		return "", err
	}
	if g.Figure != "" {
		return figures.GroupOf(g.Figure)
	}
	all := measure.DefaultOptions().Serving
	all.Pipelines = slices.Concat(all.Pipelines, o.Serving.Pipelines)
	if !slices.Contains(all.IDs(), g.Series) && !slices.Contains(o.Serving.IDs(), g.Series) {
		return "", fmt.Errorf("unknown series %q (known: %s)", g.Series, strings.Join(o.Serving.IDs(), ", "))
	}
	return g.Series, nil
}

// restrict limits a run to those of the series and groups that match only and belong to a selected part.
func restrict(o *measure.Options, series, groups []string, only *regexp.Regexp) error {
	var parts, known []string
	matching := func(part string, names []string) []string {
		if !slices.Contains(o.Parts, part) {
			return nil
		}
		known = append(known, names...)
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !only.MatchString(name) })
		if len(names) > 0 {
			parts = append(parts, part)
		}
		return names
	}
	o.Serving.Only, o.Figures.Groups = matching(measure.PartServing, series), matching(measure.PartFigures, groups)
	o.Parts = parts
	switch {
	case len(known) == 0:
		return errors.New("nothing to measure: --goals and --only select from the parts serving and figures")
	case len(parts) == 0:
		return fmt.Errorf("--only %q matches no series or group of figures (selected: %s)", only,
			strings.Join(known, ", "))
	}
	return nil
}
