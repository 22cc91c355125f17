package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench/fleet"
	"github.com/clusterspec/clusterspec/bench/measure"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
)

// indexVariable is set by Kubernetes in the pods of an indexed Job.
const indexVariable = "JOB_COMPLETION_INDEX"

// stdout as a file name means the standard output.
const stdout = "-"

// workerCommand is `clusterspec bench worker`.
func workerCommand(version string) *cobra.Command {
	var (
		start, out  string
		index       int
		destructive bool
		plan        fleet.Plan
		flagged     access.Flags
		way         access.Access
	)
	cmd := &cobra.Command{
		Use:   "worker PLAN",
		Short: "Run one of several load generators with a common plan",
		Long: "Run one of several load generators with a common plan.\n\n" +
			"The plan is a file with the cluster, the load, the number of workers, the start and the duration.\n" +
			"Each worker sends its part of the rate and writes a report; `clusterspec bench merge` combines them.\n" +
			"The first worker writes the keys before the start. Workers do not communicate, so their clocks must\n" +
			"agree (NTP).\n\n" +
			"Ctrl-C stops the worker and keeps its results. The format of the plan is in docs/benchmarks.md.",
		Example: "  clusterspec bench worker plan.yaml --index 0 --destructive --start 2026-03-09T14:30:00Z --out " +
			"worker-0.json\n" +
			"  clusterspec bench merge worker-*.json",
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if err := cobra.ExactArgs(1)(cmd, args); err != nil {
				return err
			}
			if plan, err = fleet.ReadPlan(args[0]); err != nil {
				return err
			}
			if way, err = flagged.Access(); err != nil {
				return err
			}
			if len(plan.Addrs) > 0 { // without the password, because the report contains them
				if plan.Addrs, way, err = access.Parse(strings.Join(plan.Addrs, ","), way); err != nil {
					return fmt.Errorf("%s: addrs: %w", args[0], err)
				}
			}
			if start != "" {
				if plan.Start, err = time.Parse(time.RFC3339, start); err != nil {
					return fmt.Errorf("--start: %w", err)
				}
				plan.Start = plan.Start.UTC()
			}
			if !cmd.Flags().Changed("index") {
				if index, err = indexOf(os.Getenv(indexVariable), plan.Workers); err != nil {
					return err
				}
			}
			if !destructive {
				return errors.New(
					"a worker writes keys named key:000000000000 and so on to the cluster in the plan; " +
						"--destructive allows this")
			}
			return plan.Validate()
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, stop := ending.Context(cmd.Context())
			defer stop()
			progress := cmd.ErrOrStderr()
			if out == stdout {
				progress = io.Discard // keeps a log of both streams a valid report
			}
			r, err := fleet.Work(access.With(ctx, way), plan, index,
				func(what string) { fmt.Fprintf(progress, "worker %d: %s\n", index, what) })
			if r == nil {
				return err
			}
			r.Suite = version
			return errors.Join(err, writeReport(cmd.OutOrStdout(), out, r))
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&index, "index", 0, "index of this worker, from 0 (default: $"+indexVariable+
		")")
	flags.StringVar(&start, "start", "",
		"start time of all workers, such as 2026-03-09T14:30:00Z; overrides the plan")
	flags.StringVar(&out, "out", stdout,
		"file for the report; - writes only the report, to standard output")
	flags.BoolVar(&destructive, "destructive", false, "allow writing to the cluster of the plan")
	flagged.Add(flags)
	return cmd
}

// indexOf reads the worker's index from the environment. With a single worker it may be missing.
func indexOf(text string, workers int) (int, error) {
	if text == "" && workers == 1 {
		return 0, nil
	}
	index, err := strconv.Atoi(text)
	if err != nil {
		return 0, fmt.Errorf("the plan has %d workers: set --index or $%s (now %q)", workers,
			indexVariable, text)
	}
	return index, nil
}

func writeReport(text io.Writer, out string, r *fleet.Report) error {
	if out == stdout {
		return fleet.WriteReport(text, r)
	}
	var whole bytes.Buffer
	if err := fleet.WriteReport(&whole, r); err != nil {
		return err
	}
	return measure.WriteFile(filepath.Dir(out), filepath.Base(out), whole.Bytes())
}

// mergeCommand is `clusterspec bench merge`.
func mergeCommand() *cobra.Command {
	var out string
	var reports []*fleet.Report
	cmd := &cobra.Command{
		Use:   "merge REPORT.json...",
		Short: "Combine the reports of all workers",
		Long: "Combine the reports of all workers of a plan.\n\n" +
			"Histograms are added up, so that percentiles cover all requests. The result is invalid if a worker\n" +
			"was late, was the bottleneck or was interrupted.",
		Example: "  clusterspec bench merge --out reports/out/bench worker-*.json",
		Args:    reading(cobra.MinimumNArgs(1), fleet.ReadReport, &reports),
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, files, err := fleet.Merge(reports)
			if err != nil {
				return err
			}
			r.Command = commandLine()
			text := cmd.OutOrStdout()
			if err := measure.WriteSeries(text, &r.Series[0]); err != nil {
				return err
			}
			return measure.WriteAndSay(text, out, r, files)
		},
	}
	cmd.Flags().StringVar(&out, "out", defaultOut, "folder for the result")
	return cmd
}
