// Package cli is `clusterspec bench` with its subcommands.
package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/gate"
	"github.com/clusterspec/clusterspec/bench/growth"
	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/measure"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/internal/writable"
)

// Reference has functions of the reference to be measured in this process, since this package does not import it. The
// zero value has none.
type Reference struct {
	SlotOf      figures.SlotOf
	SimulateBus growth.Simulator
}

// Command is `clusterspec bench`. The version is recorded in results. gatesYAML are the default gates of `bench gate`.
func Command(version string, own Reference, gatesYAML []byte) *cobra.Command {
	o, out, noReport := measure.DefaultOptions(), "", false
	var connect connection
	var chosen selection
	o.Suite, o.Figures.SlotOf, o.Growth.Simulate = version, own.SlotOf, own.SimulateBus
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Compare the speed of servers",
		Long: "Compare the speed of servers and write a report.\n\n" +
			"serving    throughput in closed loops, latency in open loops at fixed rates, and latency by rate\n" +
			"figures    slot lookup, redirections, keys moved per second, cluster queries with 6, 50 and 500 nodes,\n" +
			"           memory of keys, connections and a full sync, system calls, round trips, and go-redis\n" +
			"change     latency and outages during slot migration, a failover and a rolling restart;\n" +
			"           the recovery when a third of the primaries die at once, as in the loss of a zone\n" +
			"growth     the cost of a node, a key and a connection as their number grows\n\n" +
			"All targets are compared with the first one, in slices of 50 ms or in alternating trials.\n" +
			"The first one is also compared with itself; differences below that noise, or below 3 %, are\n" +
			"inconclusive. Ctrl-C stops the run and keeps the results so far.",
		Example: "  clusterspec bench\n  clusterspec bench --target redis-server --target docker:valkey/valkey:8 " +
			"--part serving --duration 60s\n  clusterspec bench --goals --only '^get-|moved'",
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if o.Ways, err = connect.ways(o.Targets); err != nil {
				return err
			}
			if chosen.goals && !cmd.Flags().Changed("target") {
				o.Targets = goalTargets
			}
			if err := checkUsage(cmd, args, o); err != nil {
				return err
			}
			if err := writable.Folder(out); err != nil && !noReport {
				return fmt.Errorf("%w: choose another with --out, or use --no-report", err)
			}
			return chosen.apply(&o, gatesYAML, cmd.Flags().Changed("figures"))
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.Command = commandLine()
			if !cmd.Flags().Changed("target") && len(o.Gates) == 0 && !chosen.goals {
				o.Targets = availableTargets(cmd.Context(), o.Targets, cmd.ErrOrStderr())
			}
			return amongSeveral(runCommand(cmd, o, out, noReport), o.Targets)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&o.Targets, "target", o.Targets,
		"server to measure; may be repeated, the first is the base of all ratios (forms: see clusterspec run --help; "+
			"NAME=TARGET sets its name)")
	flags.StringSliceVar(&o.Parts, "part", o.Parts, "what to measure: "+strings.Join(measure.Parts(), ", "))
	flags.Uint64Var(&o.Seed, "seed", o.Seed, "seed for keys, order of slices, and confidence intervals")
	s := &o.Serving
	flags.DurationVar(&s.Duration, "duration", s.Duration,
		"serving: measuring time of each series, shared by all targets")
	flags.StringSliceVar(&s.Workloads, "workload", s.Workloads, "serving: kinds of request")
	flags.IntSliceVar(&s.Pipelines, "pipeline", s.Pipelines,
		"serving: pipeline depths for GET and SET")
	flags.IntVar(&s.Connections, "connections", s.Connections, "serving: connections to each target")
	flags.IntVar(&s.Keys, "keys", s.Keys, "serving: number of keys")
	flags.IntVar(&s.ValueBytes, "value-bytes", s.ValueBytes, "serving: size of the values")
	flags.StringVar(&s.Distribution, "distribution", s.Distribution,
		"serving: distribution of the keys: "+load.DistributionUniform+" or "+load.DistributionZipfian)
	flags.BoolVar(&s.Sweep, "sweep", s.Sweep, "serving: measure latency at several rates")
	flags.StringSliceVar(&o.Figures.Groups, "figures", o.Figures.Groups, "figures: groups to measure")
	flags.DurationVar(&o.Figures.Duration, "figure-duration", figures.DefaultDuration,
		"figures: measuring time of each command group, shared by all targets")
	c := &o.Change
	flags.Float64Var(&c.RatePerSecond, "rate", c.RatePerSecond, "change: request rate per second")
	flags.DurationVar(&c.NodeTimeout, "node-timeout", c.NodeTimeout, "change: cluster-node-timeout")
	flags.DurationVar(&c.Steady, "steady", c.Steady, "change: pause after each change")
	flags.IntSliceVar(&c.ZoneShards, "zone-shards", c.ZoneShards,
		"change: sizes of the clusters that lose a zone; 0 is as many shards as the cores and the memory hold")
	flags.IntVar(&c.ZoneTrials, "zone-trials", c.ZoneTrials, "change: losses of a zone for each size and target")
	flags.DurationVar(&c.ZoneFor, "zone-for", 0,
		"change: repeat no loss of a zone that would end after this time (default: no limit)")
	flags.BoolVar(&c.ZoneOnly, "zone-only", false, "change: measure only the loss of a zone")
	w := &o.Growth
	flags.IntSliceVar(&w.Nodes, "grow-nodes", w.Nodes, "growth: sizes of clusters")
	flags.IntSliceVar(&w.Keys, "grow-keys", w.Keys, "growth: numbers of keys")
	flags.IntSliceVar(&w.Connections, "grow-connections", w.Connections, "growth: numbers of connections")
	flags.IntSliceVar(&w.SimulatedNodes, "grow-simulated", w.SimulatedNodes,
		"growth: sizes of clusters in the reference's simulator")
	chosen.add(flags)
	flags.BoolVar(&o.Portable, "portable", false,
		"generate load with package net, as on systems without epoll")
	flags.BoolVar(&o.Destructive, "destructive", false,
		"allow writing to a running cluster (addr:...)")
	connect.add(flags)
	flags.StringVar(&out, "out", defaultOut, "folder for the result")
	flags.BoolVar(&noReport, "no-report", false, "print the results and write no files")
	cmd.AddCommand(gateCommand(version, own, gatesYAML), diffCommand(), pageCommand(), workerCommand(version),
		mergeCommand())
	return cmd
}

// defaultOut is the default folder for results.
var defaultOut = filepath.Join("reports", "out", "bench")

// checkUsage finds mistakes on the command line before anything is started.
func checkUsage(cmd *cobra.Command, args []string, o measure.Options) error {
	if err := cobra.NoArgs(cmd, args); err != nil {
		return err
	}
	if err := checkTargets(o.Targets, o.Ways); err != nil {
		return err
	}
	return o.Validate()
}

func checkTargets(specs []string, ways rig.Ways) error {
	for _, spec := range specs {
		if _, _, err := catalog.ParseNamed(spec, target.Env{Access: ways.Running}); err != nil {
			return err
		}
	}
	return nil
}

// availableTargets returns the default targets that this machine can run, and prints why the others are left out.
func availableTargets(ctx context.Context, defaults []string, out io.Writer) (found []string) {
	for _, spec := range defaults {
		t, err := catalog.Parse(spec, target.Env{})
		if prober, can := t.(target.Prober); can && err == nil {
			err = prober.Probe(ctx)
		}
		if err != nil {
			fmt.Fprintf(out,
				"without %s (%v): use --target to compare with another server\n", spec,
				err)
			continue
		}
		found = append(found, spec)
	}
	return found
}

func runCommand(cmd *cobra.Command, o measure.Options, out string, noReport bool) error {
	ctx, stop := ending.Context(noticing(cmd))
	defer stop()
	text, environment := cmd.OutOrStdout(), o.Environment()
	for _, note := range environment.Notes() {
		fmt.Fprintln(text, note)
	}
	result, files, err := measure.Run(ctx, o, &measure.Console{Text: text, Progress: cmd.ErrOrStderr()})
	if result == nil || result.IsEmpty() && (err != nil || result.Interrupted) {
		return cmp.Or(err, context.Cause(ctx)) // nothing was measured: keep the files of the last run
	}
	if len(result.Gates) > 0 {
		fmt.Fprintln(text)
		err = errors.Join(err, gate.Write(text, result.Gates))
	}
	if noReport {
		return err
	}
	return errors.Join(err, measure.WriteAndSay(text, out, result, files))
}

// noticing returns the command's context, in which a target that is slow to start says what it waits for.
func noticing(cmd *cobra.Command) context.Context {
	return target.WithNotice(cmd.Context(), func(text string) { fmt.Fprintln(cmd.ErrOrStderr(), "waiting ", text) })
}

// amongSeveral makes a target that this machine lacks an error of the harness, unless it was the only one.
func amongSeveral(err error, targets []string) error {
	if absent := (*target.Unavailable)(nil); errors.As(err, &absent) && len(targets) > 1 {
		return errors.New(err.Error())
	}
	return err
}

// reading reads the files named on the command line. A file that cannot be read counts as a wrong command line.
func reading[T any](count cobra.PositionalArgs, read func(path string) (T, error), into *[]T) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if err := count(cmd, args); err != nil {
			return err
		}
		for _, path := range args {
			one, err := read(path)
			if err != nil {
				return err
			}
			*into = append(*into, one)
		}
		return nil
	}
}
