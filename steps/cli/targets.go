package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// clientsTarget is where client libraries are judged unless a target is named.
const clientsTarget = "reference"

func addPatience(flags *pflag.FlagSet, patience *time.Duration) {
	flags.DurationVar(patience, "patience", 0,
		fmt.Sprintf("with --client: how long a library gets to recover (default %.0fs)", steps.DefaultPatience.Seconds()))
}

// namedTargets are the targets of a run with the names that the user gave them, or "".
type namedTargets struct {
	targets []target.Target
	names   []string
}

// parseTargets parses the targets of a command line with its flags for adapters and connections.
func parseTargets(texts []string, adapters catalog.Adapters, connect *access.Flags) (on namedTargets, err error) {
	if adapters.Owners == nil {
		adapters.Owners = texts
	}
	way, err := connect.Access()
	if err := errors.Join(err, adapters.Check()); err != nil {
		return on, &steps.UsageError{Reason: err.Error()}
	}
	taken := map[string]bool{}
	for _, text := range texts {
		name, t, err := catalog.ParseNamed(text, target.Env{Access: way})
		if err != nil {
			return on, &steps.UsageError{Reason: err.Error()}
		}
		if name != "" && taken[name] {
			return on, &steps.UsageError{Reason: fmt.Sprintf("two targets are named %q; names must be unique", name)}
		}
		taken[name] = true
		on.targets, on.names = append(on.targets, adapters.Apply(t)), append(on.names, name)
	}
	return on, nil
}

// discover returns the targets that are available on this machine, for runs without --target, and those that are
// missing.
func (f *runFlags) discover(
	ctx context.Context, out io.Writer, console *reports.Console,
) (targets []target.Target, absent []reports.Target) {
	ctx = target.WithNotice(ctx, func(text string) {
		console.Event(reports.Event{Waiting: &reports.Target{Name: catalog.DefaultImage, Reason: text}})
	})
	for _, found := range catalog.Discover(ctx, target.Env{}) {
		if found.Note != "" {
			fmt.Fprintf(out, "note     %s %s\n", found.Spec, found.Note)
		}
		if found.Unavailable == "" {
			targets = append(targets, found.Target)
			continue
		}
		missing := reports.Target{
			Name: found.Spec, Spec: found.Spec, Kind: found.Target.Kind(),
			Reason: found.Unavailable, Required: f.require,
		}
		absent = append(absent, missing)
		console.Event(reports.Event{Target: &missing})
	}
	return targets, absent
}

func (f *runFlags) options(on namedTargets) steps.Options {
	options := f.filter.options()
	options.Targets, options.Names, options.Proposed = on.targets, on.names, len(f.targets) == 0
	options.Require, options.RequireTools, options.Destructive = f.require, f.requireTools, f.destructive
	options.OwnKeys, options.OrderlyShutdown = f.ownKeys, f.orderlyShutdown
	options.NodeTimeout = time.Duration(f.nodeTimeoutMillis) * time.Millisecond
	options.Repeat, options.Profile = f.repeat, f.profile
	options.Retry, options.Recheck, options.Patience = f.retry, f.recheck, f.patience
	options.Parallel, options.Shuffle, options.Seed = f.parallel, f.shuffle, f.seed
	options.Suite, options.Command = f.suite, access.HideArgs(os.Args)
	return options
}
