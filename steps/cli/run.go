// Package cli has the commands that run and examine the suite: `clusterspec run`, `list`, `ladder`, `check` and others.
package cli

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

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
	parallel, repeat, retry  int
	seed                     uint64
	shuffle, quiet, noReport bool
	out, form, secure        string
	suite, profile, ndjson   string
	defectsFile              string
	known                    known
	connect                  access.Flags
	whole                    bool // for init: all levels
	starts                   bool // this is init
	defects                  *reports.DefectTable
	fromFile                 []string // flags that a settings file has set
}

// Run is `clusterspec run`. The version goes into the report.
func Run(version string) *cobra.Command {
	f := runFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run the features against one or more targets and write a report",
		Long: "Run the features against one or more targets and write a report.\n\n" +
			"Without --target: the reference, redis-server if it is on PATH, and Redis in containers if a Docker " +
			"engine answers.\n\nTargets:\n" + targetHelp() +
			"\nA file " + SettingsFile + " in this folder is read as well: flags of this command, each as a key.\n" +
			"\nExit codes:" + exitHelp(),
		Example: "  clusterspec run\n  clusterspec run --target redis-server --target 'exec:./my-server --port " +
			"{port} --dir {dir}'\n" +
			"  clusterspec run --target redis-server --id redirection/moved --level must",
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
		"what to judge; NAME=TARGET gives it a name in reports; may be repeated")
	f.filter.add(flags)
	flags.BoolVar(&f.require, "require", false,
		"count it as a failure if a target does not join or lacks an ability that a scenario needs")
	flags.BoolVar(&f.requireTools, "require-tools", false,
		"count it as a failure if this machine lacks something that a scenario needs (redis-cli, a client library)")
	flags.StringVar(&f.profile, "profile", "",
		"judge targets by this profile, such as redis-6.2, instead of by their own version")
	flags.BoolVar(&f.ownKeys, "own-keys", false,
		"on a cluster that already runs (addr:), write and delete keys below clusterspec:, which expire; without it, "+
			"only look")
	flags.BoolVar(&f.destructive, "destructive", false,
		"allow to flush, reset and reconfigure clusters that already run (addr:)")
	addSecure(flags, &f.secure)
	flags.StringVar(&f.form, "form", "", formHelp)
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", 0,
		fmt.Sprintf("cluster-node-timeout in milliseconds; all waiting is measured in it (default %d, for the "+
			"reference %d)",
			steps.DefaultNodeTimeout.Milliseconds(), steps.EmbeddedNodeTimeout.Milliseconds()))
	flags.IntVar(&f.parallel, "parallel", 0,
		"scenarios at the same time on each target (default: as many as the processors can take)")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of all random choices")
	flags.IntVar(&f.repeat, "repeat", 1, "how often each scenario is run; one that both passes and fails is flaky")
	flags.IntVar(&f.retry, "retry", 0,
		"how often a scenario that failed is run again, until it passes; then it is flaky")
	flags.BoolVar(&f.shuffle, "shuffle", false, "run the scenarios in a random order, which depends on the seed")
	flags.BoolVar(&f.quiet, "quiet", false, "print only the summary, not each result")
	flags.StringVar(&f.defectsFile, "defects", "",
		"defects.json of clusterspec defects: the report then shows which scenarios catch which deliberate errors")
	flags.StringVar(&f.out, "out", "reports/out", "folder of the report")
	flags.BoolVar(&f.noReport, "no-report", false, "write no report")
	flags.StringVar(&f.ndjson, "ndjson", "",
		"also write the results as Cucumber Messages to this file; with several targets, one file for each")
	f.known.add(flags)
	f.connect.Add(flags)
	return cmd
}

const formHelp = "a command that forms a cluster of started nodes, for a server without CLUSTER MEET (docs/ladder.md)"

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
			"not below 0"}
	}
	if err := f.known.read(); err != nil {
		return err
	}
	if err := f.readDefects(); err != nil {
		return err
	}
	if f.known.failed != nil {
		if err := f.again(cmd); err != nil {
			return err
		}
	}
	on, err := parseTargets(f.targets, f.form, &f.connect)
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
		fmt.Fprintf(cmd.OutOrStdout(), "no scenario is selected by %s; the last report stays as it is\n",
			f.filter.words())
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	if err := prepareFiles(f.ndjson, f.known.written()); err != nil {
		return err
	}
	if !f.noReport {
		leave, err := startReport(f.out)
		if err != nil {
			return err
		}
		defer leave()
	}
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	console := reports.NewConsole(cmd.OutOrStdout(),
		reports.ConsoleOptions{Color: reports.ColorWanted(os.Stdout, os.Getenv), Quiet: f.quiet, Succeeds: f.starts})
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
	options.Progress = f.known.judging(console.Event)
	report, err := steps.Run(ctx, options)
	if err != nil {
		return err
	}
	report.Targets, report.Flags = append(report.Targets, absent...), f.toRepeat()
	if err := f.known.apply(report, f.unfiltered()); err != nil {
		return err
	}
	return f.deliver(report, console)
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

// deliver writes the report, prints the summary, and returns the exit code.
func (f *runFlags) deliver(report *reports.Report, console *reports.Console) error {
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
	changed, err := f.known.keep(report)
	written = errors.Join(written, err)
	console.Say(changed)
	return ended(report, written)
}

// ended returns the exit code of a report, with any error of writing it.
func ended(report *reports.Report, written error) error {
	code := report.Exit()
	switch {
	case code == reports.ExitExpected:
		return written
	case written == nil:
		return &reports.ExitError{Code: code}
	}
	return errors.Join(written, &reports.ExitError{Code: code})
}
