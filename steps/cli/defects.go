package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/defects"
)

// defectFlags are the flags of `clusterspec defects`.
type defectFlags struct {
	known, oracle, out string
	part               string // --suite
	ids                []string
	all                bool
	together           int
	parallel           int
	nodeTimeoutMillis  int
	suite              string
	mutants            mutantFlags
}

// defaultOracle is the real server that is used without a report.
const defaultOracle = "redis-server"

// Defects is `clusterspec defects`: it tests the suite with the reference's deliberate errors.
func Defects(version string, known []defects.Defect) *cobra.Command {
	f := defectFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "defects [NAME...]",
		Short: "Test the suite: show which scenarios catch the deliberate errors of the reference",
		Long: "Test the suite: start the reference with one deliberate error (a defect) at a time, and run scenarios " +
			"until one catches it. Scenarios that caught it before run first, then those of its area, then all " +
			"others.\n\n" +
			"A scenario catches a defect if it fails with it, but passes without it and on a real server. It has to " +
			"fail twice, unless it caught the defect in an earlier run.\n\n" +
			"Exit codes: 0 all caught; 1 some not caught; 2 interrupted; 3 harness error; 4 wrong command line.",
		Example: "  clusterspec defects\n  clusterspec defects vote-twice-in-epoch --id bus/votes\n  clusterspec " +
			"defects --oracle reports/out/report.json",
		RunE: func(cmd *cobra.Command, names []string) error { return f.run(cmd, known, names) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.all, "all", false,
		"run every scenario on every defect, and list those that catch nothing; takes one full run per defect")
	flags.IntVar(&f.together, "together", 0,
		"quickly list scenarios that catch nothing, by enabling this many defects at once; skips those that caught "+
			"one in --known")
	flags.StringSliceVar(&f.ids, "id", nil,
		"select scenarios by id or id prefix; may be repeated")
	addSuite(flags, &f.part)
	flags.StringVar(&f.known, "known", "reports/published/defects.json",
		"earlier results; scenarios that caught a defect there run first")
	flags.StringVar(&f.oracle, "oracle", "",
		"report.json of a run without defects on the reference and a real server (default: run the scenarios on the "+
			"reference, and on redis-server if it is on PATH)")
	flags.IntVar(&f.parallel, "parallel", 12, "number of defects to test in parallel; with --together, of scenarios")
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", int(steps.DefaultNodeTimeout/time.Millisecond),
		"cluster-node-timeout in milliseconds")
	flags.StringVar(&f.out, "out", "reports/out", "folder for defects.json and defects.md")
	f.mutants.add(flags)
	return cmd
}

func (f *defectFlags) run(cmd *cobra.Command, known []defects.Defect, names []string) error {
	if err := checkOut(f.out); err != nil {
		return err
	}
	if f.mutants.wanted {
		return f.testMutants(cmd, names)
	}
	chosen, err := chooseDefects(known, names)
	if err != nil {
		return err
	}
	if f.parallel < 1 || f.nodeTimeoutMillis < 1 {
		return &steps.UsageError{Reason: "--parallel and --node-timeout must be at least 1"}
	}
	if err := f.selectSuite(); err != nil {
		return err
	}
	options := defects.Options{
		Defects: chosen, Target: withDefect, Features: features.FS, IDs: f.ids, All: f.all, Parallel: f.parallel,
		NodeTimeout: time.Duration(f.nodeTimeoutMillis) * time.Millisecond,
		Suite:       f.suite, Command: access.HideArgs(os.Args),
	}
	if options.Known, err = readEarlier(f.known, cmd.Flags().Changed("known")); err != nil {
		return err
	}
	if f.together > 0 {
		return f.findSilent(cmd, options)
	}
	if options.Oracle, err = f.findOracle(); err != nil {
		return err
	}
	options.Progress = printRows(cmd.OutOrStdout(), len(chosen))
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	table, err := defects.Run(ctx, options)
	if err != nil {
		return err
	}
	if ctx.Err() != nil {
		return f.writePartial(cmd, table, len(chosen))
	}
	return f.writeResults(cmd, table)
}

// selectSuite narrows the ids to those of --suite.
func (f *defectFlags) selectSuite() error {
	if f.part == "" {
		return nil
	}
	cases, err := steps.List(steps.Options{Features: features.FS, Part: f.part, IDs: f.ids})
	if err != nil {
		return err
	} else if len(cases) == 0 {
		return &steps.UsageError{Reason: "no scenario matches both --suite and --id"}
	}
	f.ids = nil
	for _, c := range cases {
		f.ids = append(f.ids, c.ID)
	}
	return nil
}

// writePartial writes the results of an interrupted run.
func (f *defectFlags) writePartial(cmd *cobra.Command, table *reports.DefectTable, all int) error {
	fmt.Fprintf(cmd.OutOrStdout(), "\ninterrupted: %d of %d defects were tested\n", len(table.Defects), all)
	if len(table.Defects) > 0 {
		err := f.writeResults(cmd, table)
		if _, printed := err.(*reports.ExitError); err != nil && !printed {
			return err
		}
	}
	return &reports.ExitError{Code: reports.ExitInconclusive}
}

// printRows prints a line for each finished row.
func printRows(out io.Writer, all int) func(reports.DefectRow) {
	var mutex sync.Mutex
	done := 0
	return func(row reports.DefectRow) {
		mutex.Lock()
		defer mutex.Unlock()
		done++
		fmt.Fprintf(out, "%3d/%d  %-30s %s\n", done, all, row.Name, cmp.Or(strings.Join(row.CaughtBy, " "), "UNCAUGHT"))
	}
}

// findSilent lists the scenarios that notice no defect. It writes no table.
func (f *defectFlags) findSilent(cmd *cobra.Command, options defects.Options) error {
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	out := cmd.OutOrStdout()
	silent, err := defects.Silent(ctx, options, f.together, func(group []string, left int) {
		fmt.Fprintf(out, "%3d left after %s\n", left, strings.Join(group, " "))
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n%d scenarios catch nothing\n", len(silent))
	for _, id := range silent {
		fmt.Fprintln(out, id)
	}
	return nil
}

// withDefect returns the reference with a defect; "" for none.
func withDefect(name string) (target.Target, error) {
	spec := "reference"
	if name != "" {
		spec += ":defect=" + name
	}
	return catalog.Parse(spec, target.Env{})
}

func chooseDefects(known []defects.Defect, names []string) ([]defects.Defect, error) {
	if len(names) == 0 {
		return known, nil
	}
	var all []string
	for _, d := range known {
		all = append(all, d.Name)
	}
	var chosen []defects.Defect
	for _, name := range names {
		i := slices.Index(all, name)
		if i < 0 {
			return nil, &steps.UsageError{Reason: fmt.Sprintf("unknown defect %q%s", name,
				cmp.Or(didYouMean(near.Word(name, all)), "; reports/published/defects.md lists them"))}
		}
		chosen = append(chosen, known[i])
	}
	return chosen, nil
}

// readEarlier reads an earlier table. A missing file is an error only if the user named it.
func readEarlier(path string, asked bool) (*reports.DefectTable, error) {
	in, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) && !asked {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the earlier results: %w", err)
	}
	defer in.Close()
	return reports.ReadDefectsJSON(in)
}

// findOracle reads the report of correct servers, or uses redis-server if it is on PATH.
func (f *defectFlags) findOracle() (*defects.Oracle, error) {
	if f.oracle == "" {
		if _, err := exec.LookPath(defaultOracle); err != nil {
			return defects.Asked(nil), nil
		}
		server, err := catalog.Parse(defaultOracle, target.Env{})
		if err != nil {
			return nil, err
		}
		return defects.Asked(server), nil
	}
	in, err := os.Open(f.oracle)
	if err != nil {
		return nil, fmt.Errorf("reading the report of --oracle: %w", err)
	}
	defer in.Close()
	report, err := reports.ReadJSON(in)
	if err != nil {
		return nil, err
	}
	return defects.Reported(report)
}

// writeResults writes the table and lists the defects that no scenario noticed.
func (f *defectFlags) writeResults(cmd *cobra.Command, table *reports.DefectTable) error {
	if err := reports.WriteDefectTable(f.out, table); err != nil {
		return err
	}
	out, uncaught := cmd.OutOrStdout(), table.Uncaught()
	fmt.Fprintf(out, "\n%s (%s); results are in %s\n", table.Headline(),
		table.Finished.Sub(table.Started).Round(time.Second), f.out)
	if table.All {
		fmt.Fprintf(out, "%d scenarios catch nothing\n", len(table.Silent))
	}
	for i := range table.Defects {
		if row := &table.Defects[i]; !row.Caught() {
			fmt.Fprintf(out, "UNCAUGHT %s: %s %s\n", row.Name, row.Does, row.Symptom)
		}
	}
	if len(uncaught) > 0 {
		return &reports.ExitError{Code: reports.ExitUnexpected}
	}
	return nil
}
