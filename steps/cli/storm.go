package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/internal/storm"
)

// stormFlags are the flags of `clusterspec storm`.
type stormFlags struct {
	storm.Options
	run              runFlags // those that `run` has too
	histories, seeds string
	simulated        bool
}

const (
	// stormLasts is the default of --for.
	stormLasts = 2 * time.Minute
	// leastStormTimeout is the least node timeout in milliseconds. Histories wait for a number of node timeouts, and
	// some delays of the protocol are fixed.
	leastStormTimeout = 1000
	// Histories mostly wait, so several share a core.
	historiesPerCore = 4
	mostHistories    = 16
)

// Storm is `clusterspec storm`.
func Storm(version string, simulator Simulator) *cobra.Command {
	f := stormFlags{run: runFlags{suite: version}}
	cmd := &cobra.Command{
		Use:   "storm",
		Short: "Search for faults with random histories of failures, failovers and moves, and shrink what fails",
		Long: "Search for faults that no scenario describes. A storm draws histories from a seed: a cluster, clients " +
			"whose writes can be checked exactly, and rounds of events. After each round the cluster must recover, " +
			"and may have lost a write only where the protocol allows it.\n\n" +
			"A history that fails is repeated, shrunk, and written as a .feature file for `clusterspec run " +
			"--features`, with a bundle as `clusterspec repro` writes it. Ctrl-C keeps what has been found.\n\n" +
			"Events:\n" + eventHelp() + "\nExit codes: the same as for `clusterspec run`. A failure that cannot be " +
			"confirmed is inconclusive, and so is a storm that reaches no interesting state.",
		Example: "  clusterspec storm --target redis-server --seed 7 --for 10m\n" +
			"  clusterspec storm --target reference --control --for 10m\n" +
			"  clusterspec storm --target 'exec:./my-server --port {port}' --events move,failover\n" +
			"  clusterspec storm --simulate --seeds 1-1000",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.simulated {
				return f.simulate(cmd, simulator)
			}
			return f.storm(cmd)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.run.targets, "target", nil, "server to test; see 'clusterspec run --help'")
	flags.Uint64Var(&f.Seed, "seed", 1, "seed of the histories")
	flags.DurationVar(&f.For, "for", 0,
		"start no history after this time (default 2m, or unlimited with --histories or --seeds)")
	flags.StringVar(&f.histories, "histories", "", "run only the histories with these numbers, such as 7 or 1-20")
	flags.StringSliceVar(&f.Events, "events", nil, "draw only these kinds of events")
	flags.BoolVar(&f.Control, "control", false, "let a controller make the changes, also in a damaged cluster")
	flags.BoolVar(&f.simulated, "simulate", false, "run whole nodes of the reference in virtual time")
	flags.StringVar(&f.seeds, "seeds", "", "with --simulate: run the histories of these seeds, such as 7 or 1-1000")
	flags.DurationVar(&f.ShrinkFor, "shrink-for", 3*time.Minute, "time for shrinking each finding")
	flags.BoolVar(&f.StopAtFirst, "first", false, "stop after the first finding")
	flags.IntVar(&f.Parallel, "parallel", 0, "number of histories to run in parallel (default: depends on the CPUs)")
	flags.IntVar(&f.run.nodeTimeoutMillis, "node-timeout", 0,
		fmt.Sprintf("cluster-node-timeout in milliseconds, at least %d (default: as for run)", leastStormTimeout))
	flags.StringVar(&f.run.out, "out", "reports/out/storm", "folder for the page and the findings")
	flags.Bool("destructive", false, "has no effect: a storm starts its own nodes")
	_ = flags.MarkHidden("destructive") // scripts may pass it
	flags.StringVar(&f.run.profile, "profile", "",
		"use this version profile, such as redis-6.2, instead of the detected one")
	f.run.adapters.Add(flags)
	flags.StringVar(&f.run.known.declarationFile, "declaration", "",
		"file that rules out premises, such as elections (docs/running.md)")
	flags.BoolVar(&f.run.quiet, "quiet", false, "print only the summary, without progress")
	flags.BoolVar(&f.run.verbose, "verbose", false, "print a line for each history")
	addOrderlyShutdown(flags, &f.run.orderlyShutdown)
	addSecure(flags, &f.run.secure)
	f.run.connect.Add(flags)
	return cmd
}

func eventHelp() (text string) {
	for _, kind := range storm.Kinds() {
		text += fmt.Sprintf("  %-25s %s\n", kind[0], kind[1])
	}
	return text
}

var numberRange = regexp.MustCompile(`^(\d{1,9})(?:-(\d{1,9}))?$`)

// parseRange parses the value of a flag: "7" or "1-20".
func parseRange(flag, text string) (first, last int, err error) {
	if m := numberRange.FindStringSubmatch(text); m != nil {
		first, _ = strconv.Atoi(m[1])
		last, _ = strconv.Atoi(cmp.Or(m[2], m[1]))
	}
	if first < 1 || last < first {
		return 0, 0, fmt.Errorf("--%s takes a number from 1 or a range, such as 7 or 1-20, not %q", flag, text)
	}
	return first, last, nil
}

// complete checks the flags, and sets the defaults that depend on others.
func (f *stormFlags) complete(cmd *cobra.Command) (err error) {
	if err := cmp.Or(f.checkNumbers(cmd), f.Check()); err != nil {
		return err
	}
	switch timeout := f.run.nodeTimeoutMillis; {
	case len(f.run.targets) != 1:
		return fmt.Errorf("a storm needs exactly one --target, such as --target redis-server")
	case cmd.Flags().Changed("seeds"):
		return fmt.Errorf("--seeds is for --simulate; use --seed and --histories")
	case timeout != 0 && timeout < leastStormTimeout:
		return fmt.Errorf("--node-timeout must be at least %d for a storm", leastStormTimeout)
	case cmd.Flags().Changed("histories"):
		f.First, f.Last, err = parseRange("histories", f.histories)
	default:
		f.For = cmp.Or(f.For, stormLasts)
	}
	f.Parallel = cmp.Or(f.Parallel, min(historiesPerCore*runtime.NumCPU(), mostHistories))
	return err
}

func (f *stormFlags) checkNumbers(cmd *cobra.Command) error {
	const most = 256
	switch {
	case cmd.Flags().Changed("for") && f.For <= 0, f.ShrinkFor < 0:
		return fmt.Errorf("--for must be positive, and --shrink-for must not be negative")
	case f.Parallel < 0 || f.Parallel > most:
		return fmt.Errorf("--parallel must be from 1 to %d", most)
	}
	return nil
}

func (f *stormFlags) storm(cmd *cobra.Command) error {
	if err := f.complete(cmd); err != nil {
		return &steps.UsageError{Reason: err.Error()}
	}
	if err := f.run.known.read(); err != nil {
		return err
	}
	on, err := parseTargets(f.run.targets, f.run.adapters, &f.run.connect)
	if err != nil {
		return err
	}
	if on.targets[0].Kind() == "addr" {
		return &steps.UsageError{Reason: "a storm kills and restarts nodes, so it has to start them itself; " +
			"the running cluster was not touched. Name the server's program or image, such as --target redis-server"}
	}
	output := &stormOutput{flags: f, console: cmd.OutOrStdout(), shown: time.Now()}
	if err := output.prepare(); err != nil {
		return err
	}
	kit, err := startSecured(f.run.secure, on.targets)
	if err != nil {
		return err
	}
	defer kit.Close()
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	summary, err := f.search(ctx, on, output)
	if err != nil {
		return err
	}
	return output.finish(summary)
}

func (f *stormFlags) search(ctx context.Context, on namedTargets, output *stormOutput) (*storm.Summary, error) {
	console := reports.NewConsole(output.console, reports.ConsoleOptions{Quiet: f.run.quiet})
	player, err := steps.NewPlayer(ctx, steps.Options{
		Targets: on.targets, Names: on.names, Features: features.FS, Profile: f.run.profile, Seed: f.Seed,
		NodeTimeout: time.Duration(f.run.nodeTimeoutMillis) * time.Millisecond,
		Suite:       f.run.suite, Command: access.HideArgs(os.Args),
		AbsentPremises: f.run.known.declaration.AbsentPremises, OrderlyShutdown: f.run.orderlyShutdown,
		Progress: func(e reports.Event) {
			if e.Waiting != nil {
				console.Event(e)
			}
		},
	}, storm.Sample)
	if err != nil {
		return nil, err
	}
	target := player.Target()
	console.Event(reports.Event{Target: &target})
	f.Ended, f.Changed = output.ended, output.changed
	return storm.Search(ctx, player, f.Options)
}
