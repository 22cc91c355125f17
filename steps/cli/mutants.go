package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/mutants"
)

// mutantFlags are the flags of `clusterspec defects --mutants`.
type mutantFlags struct {
	wanted   bool
	record   bool
	again    bool
	sample   int
	most     int
	seed     uint64
	limit    time.Duration
	checkout string
}

func (f *mutantFlags) add(flags *pflag.FlagSet) {
	flags.BoolVar(&f.wanted, "mutants", false,
		"test generated mutants of the reference instead of its deliberate errors; needs a checkout. NAME filters by "+
			"substring. Earlier results in the same folder are kept")
	flags.IntVar(&f.sample, "sample", 0, "with --mutants: test only a random sample of this size")
	flags.Uint64Var(&f.seed, "seed", 1, "with --sample: seed of the random choice")
	flags.IntVar(&f.most, "most", 0,
		"with --mutants: maximum number of scenarios per mutant (default: all that reach it)")
	flags.DurationVar(&f.limit, "limit", 0,
		"with --mutants: stop after this time, such as 3m; the next run continues")
	flags.BoolVar(&f.record, "record", false,
		"with --mutants: record again which scenarios reach each mutant; takes one full run")
	flags.BoolVar(&f.again, "again", false,
		"with --mutants: also retest mutants that survived an earlier run")
	flags.StringVar(&f.checkout, "checkout", ".", "with --mutants: folder with clusterspec's source")
}

// maxSavedScenarios is how many scenarios are saved for each mutant. The next run tries those first, and then all that
// have ever caught a deliberate error.
const maxSavedScenarios = 40

// mutantsAtOnce is how many mutants are tested at the same time, unless --parallel says otherwise. Their scenarios
// mostly wait.
const mutantsAtOnce = 24

// recorded caches the build and its coverage, which take long to make and stay valid until the code or the features
// change.
type recorded struct {
	Version string // fingerprint of code and features
	Build   *mutants.Build
	Reach   mutants.Reach
}

// testMutants builds the mutants, finds out which scenarios reach them, and runs those.
func (f *defectFlags) testMutants(cmd *cobra.Command, names []string) error {
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	dir, out := filepath.Join(f.out, "mutants"), cmd.OutOrStdout()
	made, err := f.makeMutants(ctx, out, dir)
	if err != nil {
		return err
	}
	ids, err := f.scenarios()
	if err != nil {
		return err
	}
	if err := made.Build.TryFirst(filepath.Join(f.mutants.checkout, "reports/published/mutants"), ids); err != nil {
		return err
	}
	noticeable := slices.DeleteFunc(slices.Clone(made.Build.Mutants), func(m mutants.Mutant) bool {
		return mutants.Equivalent(m.Name) != ""
	})
	fmt.Fprintf(out, "%d of %d mutants are skipped as equivalent: see steps/mutants/equivalent.txt\n",
		len(made.Build.Mutants)-len(noticeable), len(made.Build.Mutants))
	chosen := chooseMutants(noticeable, names, &f.mutants)
	if len(chosen) == 0 {
		return &steps.UsageError{Reason: fmt.Sprintf("no mutant has %q in its name", strings.Join(names, " "))}
	}
	results := mutantResults{dir: dir, found: reports.DefectTable{Suite: f.suite, Command: access.HideArgs(os.Args),
		Started: time.Now(), Target: "reference"}}
	pending, err := results.recall(made.Build.Mutants, chosen, f.mutants.again)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%d mutants, %d of them to test\n", len(chosen), len(pending))
	printRow := printRows(out, len(pending))
	if !cmd.Flags().Changed("parallel") {
		f.parallel = mutantsAtOnce
	}
	limited, cancel := ctx, func() {}
	if f.mutants.limit > 0 {
		limited, cancel = context.WithTimeout(ctx, f.mutants.limit)
	}
	defer cancel()
	var writeErr error
	err = made.Build.Hunt(limited, pending, made.Reach, f.mutants.most, f.parallel, func(row reports.DefectRow) {
		printRow(row)
		writeErr = results.add(row)
	})
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		fmt.Fprintf(out, "stopped after %s; %d mutants are left for the next run\n", f.mutants.limit,
			len(chosen)-len(results.found.Defects))
		err = nil
	}
	if err = errors.Join(err, writeErr); err != nil || len(results.found.Defects) == 0 {
		return err
	}
	results.print(out)
	return mutants.WriteLists(dir, made.Build.Mutants, results.all().Defects)
}

// makeMutants builds the binary unless the code is unchanged, and finds out which scenarios to run for each mutant.
func (f *defectFlags) makeMutants(ctx context.Context, out io.Writer, dir string) (*recorded, error) {
	version, err := mutants.Fingerprint(f.mutants.checkout, features.FS)
	if err != nil {
		return nil, &steps.UsageError{Reason: err.Error()}
	}
	version += strings.Join(f.ids, " ")
	file := filepath.Join(dir, "recorded.json")
	made := recorded{Version: version}
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var earlier recorded
	if json.Unmarshal(text, &earlier) == nil && earlier.Version == version {
		if !f.mutants.record {
			return &earlier, nil
		}
		made.Build = earlier.Build
	} else {
		fmt.Fprintln(out, "building the mutants")
		if made.Build, err = mutants.Make(ctx, f.mutants.checkout, dir,
			func(line string) { fmt.Fprintln(out, line) }); err != nil {
			return nil, err
		}
	}
	if made.Reach, err = f.reachOf(ctx, out, made.Build, dir); err != nil {
		return nil, err
	}
	if text, err = json.Marshal(&made); err != nil {
		return nil, err
	}
	return &made, os.WriteFile(file, text, 0o644)
}

// reachOf returns which scenarios reach each mutant, from the saved coverage or by running all of them once.
func (f *defectFlags) reachOf(
	ctx context.Context, out io.Writer, build *mutants.Build, dir string,
) (mutants.Reach, error) {
	if !f.mutants.record {
		ids, err := f.scenarios()
		if err != nil {
			return nil, err
		}
		reach, err := build.Recall(ids)
		if err != nil {
			return nil, err
		}
		return reach, f.prefer(build, reach)
	}
	const printEvery = 50
	reach, err := build.Record(ctx, features.FS, f.ids, f.parallel, func(done, all int) {
		if done%printEvery == 0 || done == all {
			fmt.Fprintf(out, "recorded the coverage of %d of %d scenarios\n", done, all)
		}
	})
	if err != nil {
		return nil, err
	}
	if err := f.prefer(build, reach); err != nil {
		return nil, err
	}
	text, err := build.Remember(reach, maxSavedScenarios)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "reach.json")
	fmt.Fprintf(out, "to keep this coverage, copy %s to steps/mutants/reach.json\n", file)
	return reach, os.WriteFile(file, text, 0o644)
}

// scenarios returns the ids of the selected scenarios.
func (f *defectFlags) scenarios() (ids []string, err error) {
	cases, err := steps.List(steps.Options{Features: features.FS, IDs: f.ids})
	for _, c := range cases {
		ids = append(ids, c.ID)
	}
	return ids, err
}

// prefer puts those scenarios first that have noticed a defect in the mutant's function before.
func (f *defectFlags) prefer(build *mutants.Build, reach mutants.Reach) error {
	known, err := readEarlier(f.known, false)
	if err != nil || known == nil {
		return err
	}
	return build.Prefer(reach, f.mutants.checkout, known)
}

// chooseMutants returns the mutants whose names contain one of the words, or a random sample of them.
func chooseMutants(all []mutants.Mutant, words []string, f *mutantFlags) []mutants.Mutant {
	chosen := slices.DeleteFunc(slices.Clone(all), func(m mutants.Mutant) bool {
		return len(words) > 0 &&
			!slices.ContainsFunc(words, func(word string) bool { return strings.Contains(m.Name, word) })
	})
	if f.sample > 0 && f.sample < len(chosen) {
		random := rand.New(rand.NewPCG(f.seed, 0))
		random.Shuffle(len(chosen), func(i, j int) { chosen[i], chosen[j] = chosen[j], chosen[i] })
		chosen = chosen[:f.sample]
	}
	return chosen
}
