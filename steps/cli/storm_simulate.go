package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
)

// Simulation says which histories `clusterspec storm --simulate` runs. The reference has a type with the same fields.
type Simulation struct {
	First, Last   int
	Defects       string
	Parallel      int
	For           time.Duration
	StopAtFirst   bool
	Out, Progress io.Writer
	Each          io.Writer
}

// Simulator runs a simulation. It returns the text of each finding by its seed, and whether an interesting state was
// reached. Package main passes in that of the reference, which the harness must not import.
type Simulator func(context.Context, Simulation) (findings map[int]string, reached bool)

// simulatedFlags are the flags that mean something in virtual time.
var simulatedFlags = []string{"simulate", "seeds", "target", "for", "first", "parallel", "out", "quiet", "verbose"}

// simulation returns what the flags ask for.
func (f *stormFlags) simulation(cmd *cobra.Command) (s Simulation, err error) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains(simulatedFlags, flag.Name) {
			err = fmt.Errorf("--simulate does not take --%s; it takes --%s", flag.Name,
				strings.Join(simulatedFlags[1:], ", --"))
		}
	})
	if err = cmp.Or(err, f.checkNumbers(cmd)); err != nil {
		return s, err
	}
	out := cmd.OutOrStdout()
	s = Simulation{First: 1, Parallel: cmp.Or(f.Parallel, runtime.NumCPU()), For: f.For, StopAtFirst: f.StopAtFirst,
		Out: out, Progress: out, Each: io.Discard}
	if f.run.quiet {
		s.Progress = io.Discard
	} else if f.run.verbose {
		s.Each = out
	}
	if target := strings.Join(f.run.targets, " "); target != "" && target != "reference" {
		var isReference bool
		if s.Defects, isReference = strings.CutPrefix(target, "reference:defect="); !isReference ||
			strings.ContainsAny(s.Defects, " =") {
			return s, fmt.Errorf("--simulate runs only the targets reference and reference:defect=NAME")
		}
		if _, err := parseTargets(f.run.targets, f.run.adapters, &f.run.connect); err != nil {
			return s, err
		}
	}
	if cmd.Flags().Changed("seeds") {
		s.First, s.Last, err = parseRange("seeds", f.seeds)
	} else {
		s.For = cmp.Or(s.For, stormLasts)
	}
	return s, err
}

func (f *stormFlags) simulate(cmd *cobra.Command, run Simulator) error {
	s, err := f.simulation(cmd)
	if err != nil {
		return &steps.UsageError{Reason: err.Error()}
	}
	file := func(seed int) string { return filepath.Join(f.run.out, fmt.Sprintf("simulated-%d.txt", seed)) }
	if err := prepareFiles(file(s.First)); err != nil {
		return err
	}
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	findings, reached := run(ctx, s)
	output := &stormOutput{}
	for seed, story := range findings {
		output.write(file(seed), []byte(story))
	}
	code, reason := reports.ExitExpected, "no finding"
	switch {
	case len(findings) > 0:
		code, reason = reports.ExitUnexpected, text.Plural(len(findings), "finding")+", in "+f.run.out
	case ctx.Err() != nil:
		code, reason = reports.ExitInconclusive, "the storm was interrupted"
	case !reached:
		code, reason = reports.ExitInconclusive, "no history reached an interesting state"
	}
	fmt.Fprintf(s.Out, "\nexit %d  %s\n", code, reason)
	return exitWith(code, output.err)
}
