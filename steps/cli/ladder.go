package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
)

// ladderFlags are the flags of `clusterspec ladder`.
type ladderFlags struct {
	filter
	target, secure, suite string
	adapters              catalog.Adapters
	nodeTimeoutMillis     int
	watch, destructive    bool
	connect               access.Flags
}

// Ladder is `clusterspec ladder`.
func Ladder(version string) *cobra.Command {
	f := ladderFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "ladder",
		Short: "Show which rung of the ladder a server has reached, what to build next, and its first failure",
		Long: "Show which rung of the ladder a server has reached, what to build next, and its first failure.\n\n" +
			"Tests the core rung by rung, and stops at the first multi-node rung that fails. Once the core has " +
			"passed, it tests the rest, unless --suite is core. A server without a cluster bus climbs --suite " +
			"compat, with --adapter. With --watch it repeats " +
			"whenever the program changes, starting with the last failure.\n\n" +
			"Exit codes: 0 top rung reached; 1 a failure or missing command; 3 the server did not start; 4 wrong " +
			"command line; 5 the server is not on this machine, or nothing was selected.",
		Example: "  clusterspec ladder --target 'exec:./my-server --port {port}' --watch\n  clusterspec ladder " +
			"--target 'exec:./my-server --port {port} --peers {nodes} --slots {slots}'",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.target, "target", "", "server to test; see 'clusterspec run --help'")
	f.adapters.Add(flags)
	f.addSelection(flags)
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", 0, "cluster-node-timeout in milliseconds")
	flags.BoolVar(&f.destructive, "destructive", false,
		"allow flushing, resetting and reconfiguring a running cluster (addr:)")
	flags.BoolVar(&f.watch, "watch", false, "test again whenever the program or a file on its command line changes")
	addSecure(flags, &f.secure)
	f.connect.Add(flags)
	return cmd
}

func (f *ladderFlags) run(cmd *cobra.Command) error {
	if f.target == "" {
		return &steps.UsageError{Reason: "--target is required, for example: clusterspec ladder --target " +
			"'exec:./my-server --port {port}'"}
	}
	out := cmd.OutOrStdout()
	if cases, err := steps.List(f.options()); err != nil {
		return err
	} else if len(cases) == 0 {
		fmt.Fprintf(out, "no scenario matches %s\n", f.words())
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	if !f.watch {
		_, err := f.climb(ctx, out)
		return err
	}
	files := watched(f.target)
	if len(files) == 0 {
		return &steps.UsageError{Reason: fmt.Sprintf("--watch: %s contains no file to watch", f.target)}
	}
	failed := ""
	for ctx.Err() == nil {
		before := stateOf(files)
		began := time.Now()
		if failed != "" { // probably the scenario that the change is about
			if err := f.retest(ctx, out, failed); err != nil {
				return err
			}
		}
		first, err := f.climb(ctx, out)
		if _, printed := err.(*reports.ExitError); err != nil && !printed {
			return err
		}
		failed = first
		fmt.Fprintf(out, "\n%.1f s; waiting for %s to change\n", time.Since(began).Seconds(), strings.Join(files, ", "))
		awaitChange(ctx, files, before)
	}
	return nil
}

// runWith runs the scenarios with steps.Run or steps.Climb.
func (f *ladderFlags) runWith(
	ctx context.Context, out io.Writer, ids []string, by func(context.Context, steps.Options) (*reports.Report, error),
) (*reports.Report, error) {
	on, err := parseTargets([]string{f.target}, f.adapters, &f.connect)
	if err != nil {
		return nil, err
	}
	kit, err := startSecured(f.secure, on.targets)
	if err != nil {
		return nil, err
	}
	defer kit.Close()
	console := reports.NewConsole(out, reports.ConsoleOptions{Quiet: true, Progress: progressOn(out, false)})
	defer console.Say("")
	o := f.options()
	if ids != nil {
		o.IDs = ids
	}
	o.Targets, o.Names, o.Suite, o.Seed, o.Once, o.Destructive = on.targets, on.names, f.suite, 1, true, f.destructive
	o.NodeTimeout, o.Progress = time.Duration(f.nodeTimeoutMillis)*time.Millisecond, console.Event
	return by(ctx, o)
}

// retest runs a scenario that failed before, and prints its result at once.
func (f *ladderFlags) retest(ctx context.Context, out io.Writer, id string) error {
	report, err := f.runWith(ctx, out, []string{id}, steps.Run)
	if err != nil || ctx.Err() != nil || len(report.Results) == 0 {
		return err
	}
	if result := &report.Results[0]; result.Verdict != reports.Pass {
		fmt.Fprintf(out, "\nstill failing: %s\n", report.WrongText(result))
		return nil
	}
	fmt.Fprintf(out, "\n%s passes now\n\n", id)
	return nil
}

// climb tests the server once, prints the result, and returns the first scenario that failed.
func (f *ladderFlags) climb(ctx context.Context, out io.Writer) (failed string, err error) {
	report, err := f.runWith(ctx, out, nil, steps.Climb)
	if err != nil {
		return "", err
	}
	if ctx.Err() != nil { // a part of the results would look like a complete one
		fmt.Fprintln(out, "interrupted")
		return "", &reports.ExitError{Code: reports.ExitInconclusive}
	}
	joined := report.Targets[0]
	further := ""
	if len(report.Results) > 0 {
		text := report.LadderText(joined.Name)
		if f.splitsRungs() {
			text = strings.TrimSuffix(text, "\nthe top is reached\n")
		}
		fmt.Fprint(out, text)
		further = " any further"
	}
	hasSevere := printSevere(out, report)
	if first := report.FirstWrong(joined.Name); first != nil {
		failed = first.Case
	}
	if !joined.Joined {
		fmt.Fprintf(out, "%s cannot be tested%s: %s\n", joined.Name, further, joined.Reason)
		if !joined.Broken && len(report.Results) == 0 {
			return failed, &reports.ExitError{Code: reports.ExitNothing}
		}
		return failed, &reports.ExitError{Code: reports.ExitHarness}
	}
	if f.part != reports.SuiteCompat && slices.ContainsFunc(report.ToBuild(joined.Name), isMeet) {
		if err := f.goOnWithoutMeet(ctx, out, joined); err != nil {
			return failed, err
		}
	}
	if f.splitsRungs() {
		fmt.Fprintf(out, "\nOnly what %s selects was tested, so this earns no rung.\n", f.words())
		return failed, exitError(report, nil)
	}
	reached, climbed := report.Climb(joined.Name)
	failsIn := func(suite string) bool { return report.InSuite(joined.Name, suite).First != nil }
	if !climbed || hasSevere || reached.Next.Number != 0 || slices.ContainsFunc(reports.Suites(), failsIn) {
		return failed, &reports.ExitError{Code: reports.ExitUnexpected}
	}
	return failed, nil
}

// printSevere prints the crashes, hangs and wrong data that decide no rung, and reports whether there are any.
func printSevere(out io.Writer, report *reports.Report) bool {
	probes := report.Targets[0].FailedProbes()
	for _, p := range probes {
		fmt.Fprintf(out, "\nfailed probe: %s\n", text.Printable(p.Message))
	}
	optional := report.Having(func(x *reports.Result) bool {
		return x.Verdict == reports.Fail && judge.IsSevere(x) && report.CaseOf(x.Case).Level != reports.Must
	})
	if len(optional) > 0 {
		fmt.Fprintf(out, "\nsevere failure: %s", report.WrongText(&optional[0]))
	}
	return len(probes)+len(optional) > 0
}

// splitsRungs reports whether the selection may leave out a part of the way up.
func (f *ladderFlags) splitsRungs() bool {
	return len(f.ids) > 0 || len(f.levels) > 0 || f.tags != "" || f.rung != "" || f.phase != 0
}

func isMeet(missing reports.ToBuild) bool { return missing.Command == "CLUSTER MEET" }

// goOnWithoutMeet says what a server without CLUSTER MEET can still earn, and tests that if it has an adapter.
func (f *ladderFlags) goOnWithoutMeet(ctx context.Context, out io.Writer, t reports.Target) error {
	fmt.Fprint(out, "\nOnly a peer of Redis needs CLUSTER MEET and the bus. ")
	if len(t.Operations) == 0 || f.part != "" {
		fmt.Fprint(out, "To show that cluster clients work with a server that is\noperated in another way, give it "+
			"--adapter PROGRAM (docs/adapters.md), and climb --suite compat.\n")
		return nil
	}
	fmt.Fprint(out, "This is what cluster clients need (--suite compat):\n\n")
	compat := *f
	compat.part = reports.SuiteCompat
	_, err := compat.climb(ctx, out)
	if ended := (*reports.ExitError)(nil); errors.As(err, &ended) && ended.Code == reports.ExitUnexpected {
		return nil
	}
	return err
}

// watched returns the files in the words of a target: the program and its scripts.
func watched(named string) []string {
	var files []string
	_, spec, _ := catalog.SplitName(named) // climb reports errors
	for _, word := range strings.Fields(strings.TrimPrefix(spec, "exec:")) {
		path, err := exec.LookPath(word)
		if err != nil {
			path = word
		}
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			files = append(files, filepath.Clean(path))
		}
	}
	return files
}

// stateOf returns the files' times and sizes, or "" while one of them is being replaced.
func stateOf(files []string) string {
	var all strings.Builder
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			fmt.Fprintln(&all, info.ModTime().UnixNano(), info.Size())
		} else {
			return ""
		}
	}
	return all.String()
}

// awaitChange waits until the files have changed and then stayed the same for a moment, since compilers write for a
// while.
func awaitChange(ctx context.Context, files []string, before string) {
	const interval = 100 * time.Millisecond
	for last := before; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		now := stateOf(files)
		if now != "" && now != before && now == last {
			return
		}
		last = now
	}
}
