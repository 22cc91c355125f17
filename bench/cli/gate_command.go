package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench/gate"
	"github.com/clusterspec/clusterspec/bench/measure"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/serving"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/internal/writable"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/userfile"
)

// gateFlags are the flags of `clusterspec bench gate`.
type gateFlags struct {
	gate.Options
	connect connection
	file    string // YAML file with gates; empty: the built-in ones
	result  string // an earlier result to judge; empty: run a benchmark
	out     string
}

// gateCommand is `clusterspec bench gate`.
func gateCommand(version string, own Reference, builtIn []byte) *cobra.Command {
	f := &gateFlags{Options: gate.Options{SlotOf: own.SlotOf, Targets: measure.DefaultOptions().Targets,
		Serving: serving.DefaultOptions(), Budget: 20 * time.Second, Seed: 1}}
	f.Serving.Duration = 3 * time.Second
	var past *result.Result
	cmd := &cobra.Command{
		Use:   "gate",
		Short: "Check benchmark results against limits",
		Long: "Measure what the gates need, or use an earlier result (--result), and return an exit code.\n\n" +
			"A ratio passes if its whole interval is within the limit, relaxed by 3 %, and fails if none of it is.\n" +
			"Otherwise the measurement continues until the budget is used up; then the gate is inconclusive.\n" +
			"Gates on times are also inconclusive if the machine is too busy. Counted values are not affected.\n\n" +
			"Exit code: 0 all passed, 1 one failed, 2 none failed but some are inconclusive,\n" +
			"3 the harness or a target failed, 4 wrong command line or file.\n" +
			"The format of the file is in docs/benchmarks.md.",
		Example: "  clusterspec bench gate\n" +
			"  clusterspec bench gate --file gates.yaml --target redis-server --target 'exec:./my-server'\n" +
			"  clusterspec bench gate --result reports/out/bench/bench.json",
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if err := cobra.NoArgs(cmd, args); err != nil {
				return err
			}
			if f.Gates, err = readGates(f.file, builtIn, gate.Parse); err != nil {
				return err
			}
			if f.out != "" {
				if err := writable.Folder(f.out); err != nil {
					return err
				}
			}
			if f.result == "" {
				return f.check()
			}
			past, err = readPast(f.result, f.Gates)
			return err
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if past != nil {
				past.Gates = gate.Judge(f.Gates, past)
				return f.conclude(cmd.OutOrStdout(), past)
			}
			return amongSeveral(f.run(cmd, version), f.Targets)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.file, "file", "", "file of gates (default: the built-in bench/gates.yaml)")
	flags.StringVar(&f.result, "result", "", "bench.json of an earlier run to check, instead of measuring")
	flags.StringArrayVar(&f.Targets, "target", f.Targets,
		"server to measure; may be repeated, the first is the base of all ratios")
	flags.DurationVar(&f.Serving.Duration, "duration", f.Serving.Duration, "time for one measurement of a series")
	flags.DurationVar(&f.Budget, "budget", f.Budget,
		"maximum time for each measurement while its gates are inconclusive")
	flags.Uint64Var(&f.Seed, "seed", f.Seed, "seed for keys, order of slices, and confidence intervals")
	flags.BoolVar(&f.Destructive, "destructive", false,
		"allow writing to a running cluster (addr:...)")
	flags.StringVar(&f.out, "out", "",
		"folder for the result with its verdicts, as page, JSON and summary (default: none)")
	f.connect.add(flags)
	cmd.MarkFlagsMutuallyExclusive("result", "target")
	return cmd
}

// readGates reads the gates or goals from a file, or the built-in ones.
func readGates(path string, builtIn []byte, parse func(string, []byte) ([]gate.Gate, error)) ([]gate.Gate, error) {
	if path == "" {
		return parse("bench/gates.yaml", builtIn)
	}
	text, err := userfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("reading gates: %w", err)
	}
	return parse(path, text)
}

// check finds mistakes on the command line before anything is started.
func (f *gateFlags) check() (err error) {
	if f.Ways, err = f.connect.ways(f.Targets); err != nil {
		return err
	}
	if err := checkTargets(f.Targets, f.Ways); err != nil {
		return err
	}
	f.Serving.Seed = f.Seed
	return f.Validate()
}

// readPast reads an earlier result, and checks that it contains what the gates need.
func readPast(path string, gates []gate.Gate) (*result.Result, error) {
	r, err := result.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var specs []string
	for _, t := range r.Targets {
		text := t.Spec
		if !strings.HasPrefix(t.Name, t.Spec) { // the user gave it a name
			text = t.Name + "=" + t.Spec
		}
		specs = append(specs, text)
	}
	if err := checkGates(gates, specs); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// gatesOn reads the gates and checks that they fit the targets.
func gatesOn(path string, specs []string) ([]gate.Gate, error) {
	gates, err := readGates(path, nil, gate.Parse)
	if err != nil {
		return nil, err
	}
	return gates, checkGates(gates, specs)
}

func checkGates(gates []gate.Gate, specs []string) error {
	for _, g := range gates {
		if err := gate.CheckTargets(g, specs); err != nil {
			return fmt.Errorf("gate %q: %w", g.Name, err)
		}
	}
	return nil
}

// run measures and judges.
func (f *gateFlags) run(cmd *cobra.Command, version string) error {
	ctx, stop := ending.Context(noticing(cmd))
	defer stop()
	r := &result.Result{
		Schema: result.Schema, Suite: version, Command: commandLine(), Seed: f.Seed,
		Started: time.Now().UTC(), Environment: result.NewEnvironment(),
	}
	err := gate.Run(ctx, f.Options, r, func(what string) {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s (%v elapsed)\n", what, time.Since(r.Started).Round(time.Second))
	})
	r.Environment.Finish()
	r.Finished = time.Now().UTC()
	if err != nil {
		return err
	}
	return f.conclude(cmd.OutOrStdout(), r)
}

// conclude prints the verdicts, writes the result if asked to, and returns a non-zero exit code as an error.
func (f *gateFlags) conclude(w io.Writer, r *result.Result) error {
	if f.out != "" {
		files, err := readFiles(filepath.Dir(f.result), r)
		if err != nil {
			return err
		}
		if err := measure.WriteAndSay(w, f.out, r, files); err != nil {
			return err
		}
	}
	if err := gate.Write(w, r.Gates); err != nil {
		return err
	}
	switch gate.Worst(r.Gates) {
	case result.GateFailed:
		return &reports.ExitError{Code: reports.ExitUnexpected}
	case result.GateInconclusive:
		return &reports.ExitError{Code: reports.ExitInconclusive}
	}
	return nil
}
