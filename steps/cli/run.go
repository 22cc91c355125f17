// Package cli has the commands that run and examine the suite: `clusterspec run`, `list`, `ladder`, `check` and others.
package cli

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/messages"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/steps"
)

// runFlags are the flags of `clusterspec run`.
type runFlags struct {
	filter
	targets                  []string
	require, requireTools    bool
	ownKeys, destructive     bool
	nodeTimeoutMillis        int
	patience                 time.Duration
	parallel, repeat, retry  int
	seed                     uint64
	shuffle, quiet, noReport bool
	verbose, orderlyShutdown bool
	out, secure              string
	adapters                 catalog.Adapters
	suite, profile, ndjson   string
	defectsFile              string
	known                    known
	connect                  access.Flags
	whole                    bool // for init: all levels
	recheck                  int  // for init
	isInit                   bool
	defects                  *reports.DefectTable
	fromFile                 []string // flags that a settings file has set
}

// Run is `clusterspec run`. The version goes into the report.
func Run(version string) *cobra.Command {
	f := runFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run the scenarios on one or more targets and write a report",
		Long: "Run the scenarios on one or more targets and write a report.\n\n" +
			"Default targets: the reference, redis-server if it is on PATH, and Redis in containers if Docker is " +
			"available. With --client, only the reference.\n\n" +
			"Targets:\n" + targetHelp() +
			"\n" +
			"Flags can also be set " +
			"in " + SettingsFile + " in the current folder, with their names as keys.\n\nExit codes:" + exitHelp(),
		Example: "  clusterspec run\n  clusterspec run --target redis-server --target 'exec:./my-server --port " +
			"{port} --dir {dir}'\n" +
			"  clusterspec run --target redis-server --id redirection/moved --level must\n" +
			"  clusterspec run --client go-redis --client 'mine=exec:./my-driver'",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.readSettings(cmd); err != nil {
				return err
			}
			return run(cmd, &f)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.targets, "target", nil,
		"server to test; NAME=TARGET names it in reports; may be repeated")
	f.filter.add(flags)
	flags.BoolVar(&f.require, "require", false,
		"fail if a target is unavailable or lacks an ability that a scenario needs")
	flags.BoolVar(&f.requireTools, "require-tools", false,
		"fail if this machine lacks a tool that a scenario needs, such as redis-cli")
	flags.StringVar(&f.profile, "profile", "",
		"use this version profile, such as redis-6.2, instead of the detected one")
	flags.BoolVar(&f.ownKeys, "own-keys", false, ownKeysHelp)
	flags.BoolVar(&f.destructive, "destructive", false,
		"allow flushing, resetting and reconfiguring running clusters (addr:)")
	addSecure(flags, &f.secure)
	f.adapters.Add(flags)
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", 0,
		fmt.Sprintf("cluster-node-timeout in milliseconds; all time limits are multiples of it (default %d, for the "+
			"reference %d)",
			steps.DefaultNodeTimeout.Milliseconds(), steps.EmbeddedNodeTimeout.Milliseconds()))
	addPatience(flags, &f.patience)
	addOrderlyShutdown(flags, &f.orderlyShutdown)
	flags.IntVar(&f.parallel, "parallel", 0,
		"number of scenarios to run in parallel on each target (default: depends on the CPUs)")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of all random choices")
	flags.IntVar(&f.repeat, "repeat", 1, "run each scenario this many times; mixed results count as flaky")
	flags.IntVar(&f.retry, "retry", 0,
		"retry a failed scenario up to this many times; if it then passes, it counts as flaky")
	flags.BoolVar(&f.shuffle, "shuffle", false, "run the scenarios in a random order determined by --seed")
	flags.BoolVar(&f.quiet, "quiet", false, "print only the summary, without progress")
	flags.BoolVar(&f.verbose, "verbose", false, "print a line for each result, also for those that need no attention")
	flags.StringVar(&f.defectsFile, "defects", "",
		"defects.json of 'clusterspec defects'; adds to the report which scenarios catch which deliberate errors")
	flags.StringVar(&f.out, "out", "reports/out", "folder for the report")
	flags.BoolVar(&f.noReport, "no-report", false, "do not write a report")
	flags.StringVar(&f.ndjson, "ndjson", "",
		"also write the results as Cucumber Messages to this file; with several targets, one file for each")
	f.known.add(flags)
	f.connect.Add(flags)
	return cmd
}

func addOrderlyShutdown(flags *pflag.FlagSet, into *bool) {
	flags.BoolVar(into, "orderly-shutdown", false,
		"stop the nodes with SIGTERM after each scenario, so that a sanitizer or Valgrind can report leaks")
}

// ownKeysHelp describes a flag that several commands have.
const ownKeysHelp = "allow writing temporary keys with the prefix clusterspec: to a running cluster (addr:)"

// targetHelp lists the text forms of targets.
func targetHelp() string {
	text := ""
	for _, form := range catalog.Forms() {
		text += fmt.Sprintf("  %-22s %s\n", form.Text, form.Means)
	}
	return text
}

func exitHelp() (text string) {
	for code, meaning := range result.ExitMeanings() {
		text += fmt.Sprintf("\n  %d  %s", code, meaning)
	}
	return text
}

func run(cmd *cobra.Command, f *runFlags) error {
	if f.nodeTimeoutMillis < 0 || f.parallel < 0 || f.repeat < 1 || f.retry < 0 {
		return &steps.UsageError{Reason: "--repeat must be at least 1, and --node-timeout, --parallel and --retry " +
			"must not be negative"}
	}
	if err := f.known.read(); err != nil {
		return err
	}
	if err := f.readDefects(); err != nil {
		return err
	}
	if f.known.failed != nil {
		if err := f.selectFailed(cmd); err != nil {
			return err
		}
	}
	if len(f.clients) > 0 && len(f.targets) == 0 {
		f.targets = []string{clientsTarget}
	}
	on, err := parseTargets(f.targets, f.adapters, &f.connect)
	if err != nil {
		return err
	}
	// List the scenarios first: finding targets can take a while, and an invalid selection must not replace the last
	// report.
	cases, err := steps.List(f.options(on))
	if err == nil && len(cases) == 0 && f.dropFileSelection(cmd) {
		cases, err = steps.List(f.options(on))
	}
	if err != nil {
		return err
	}
	if len(cases) == 0 {
		fmt.Fprintf(cmd.OutOrStdout(), "no scenario matches %s; the last report is kept\n",
			f.filter.words())
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	if err := prepareFiles(f.ndjson, f.known.written()); err != nil {
		return err
	}
	if !f.noReport {
		done, err := startReport(f.out)
		if err != nil {
			return err
		}
		defer done()
	}
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	shown := reports.ConsoleOptions{Color: reports.ColorWanted(os.Stdout, os.Getenv), Quiet: f.quiet,
		Succeeds: f.isInit}
	if !f.quiet && !f.verbose {
		shown.Progress = progressOn(cmd.OutOrStdout(), len(cases) <= fewCases)
	}
	console := reports.NewConsole(cmd.OutOrStdout(), shown)
	var absent []reports.Target
	if len(on.targets) == 0 {
		on.targets, absent = f.discover(ctx, cmd.OutOrStdout(), console)
	}
	kit, err := startSecured(f.secure, on.targets)
	if err != nil {
		return err
	}
	defer kit.Close()
	options := f.options(on)
	options.AbsentPremises = f.known.declaration.AbsentPremises
	options.Progress = f.known.declaring(console.Event)
	report, err := steps.Run(ctx, options)
	if err != nil {
		return err
	}
	f.known.isIncomplete = ctx.Err() != nil
	report.Targets, report.Flags = append(report.Targets, absent...), f.toRepeat()
	if err := f.known.apply(report, f.unfiltered()); err != nil {
		return err
	}
	return f.finish(report, console)
}

// readDefects reads the table of defects for the report, if --defects is set.
func (f *runFlags) readDefects() error {
	if f.defectsFile == "" {
		return nil
	}
	file, err := os.Open(f.defectsFile)
	if err != nil {
		return &steps.UsageError{Reason: fmt.Sprintf("%v; `clusterspec defects` writes it", err)}
	}
	defer file.Close()
	if f.defects, err = reports.ReadDefectsJSON(file); err != nil {
		return &steps.UsageError{Reason: f.defectsFile + ": " + err.Error()}
	}
	return nil
}

// finish writes the report, prints the summary, and returns the exit code.
func (f *runFlags) finish(report *reports.Report, console *reports.Console) error {
	var written error
	dir := ""
	if !f.noReport {
		dir = f.out
		written = reports.WriteAll(dir, report, f.defects)
	}
	if f.ndjson != "" {
		written = errors.Join(written, messages.WriteFiles(f.ndjson, report, f.files()))
	}
	console.End(report, dir)
	changed, err := f.known.updateDeclaration(report)
	written = errors.Join(written, err)
	console.Say(changed)
	return exitError(report, written)
}

// exitError returns the exit code of a report, with any error of writing it.
func exitError(report *reports.Report, written error) error { return exitWith(report.Exit(), written) }

// exitWith returns an exit code, with any error of writing the results.
func exitWith(code int, written error) error {
	switch {
	case code == reports.ExitExpected:
		return written
	case written == nil:
		return &reports.ExitError{Code: code}
	}
	return errors.Join(written, &reports.ExitError{Code: code})
}
