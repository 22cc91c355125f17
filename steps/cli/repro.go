package cli

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/bundle"
)

// reproFlags are the flags of `clusterspec repro`.
type reproFlags struct {
	id, target, report, out, zip, suite string
	adapters                            catalog.Adapters
	features, secure                    string
	clients                             []string
	patience                            time.Duration
	ownKeys                             bool
	seed                                uint64
	nodeTimeoutMillis                   int
	connect                             access.Flags
}

// Repro is `clusterspec repro`.
func Repro(version string) *cobra.Command {
	f := reproFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "repro ID",
		Short: "Record one scenario and write a bundle for debugging: scripts, traffic, node states and logs",
		Long: "Record one scenario and write a folder for debugging. It contains:\n" +
			"  - the result, and a command and a Go test that repeat the scenario\n" +
			"  - a redis-cli script with the requests of its clients\n" +
			"  - all requests, replies, cluster bus frames and logs\n" +
			"  - each node's CLUSTER NODES and nodes.conf before, during and after the scenario\n\n" +
			"Recording frames needs a proxy on every link, which may affect the result. So frames are recorded in a " +
			"second run, whose verdict is in bus.log.\n\n" +
			"Without --target, it uses the target on which the scenario did not pass in the last report, with the " +
			"seed and flags of that run.\n\n" +
			"Exit codes: the same as for `clusterspec run`.",
		Example: "  clusterspec repro redirection/moved/1\n  clusterspec repro failure/failover/10 --target " +
			"'exec:./my-server' --zip ranks.zip",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.id = args[0]
			return f.run(cmd)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.target, "target", "", "server to test; see 'clusterspec run --help'")
	addClients(flags, &f.clients)
	addPatience(flags, &f.patience)
	f.adapters.Add(flags)
	flags.StringVar(&f.features, "features", "", "folder with your own .feature files")
	flags.StringVar(&f.report, "report", lastReport, "report.json with the result to reproduce, or its folder")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of all random choices")
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", int(steps.DefaultNodeTimeout/time.Millisecond),
		"cluster-node-timeout in milliseconds")
	flags.StringVar(&f.out, "out", "", "folder for the bundle (default reports/out/repro/ID)")
	flags.StringVar(&f.zip, "zip", "", "also pack the folder into this zip file")
	flags.BoolVar(&f.ownKeys, "own-keys", false, ownKeysHelp)
	addSecure(flags, &f.secure)
	f.connect.Add(flags)
	return cmd
}

func (f *reproFlags) run(cmd *cobra.Command) error {
	if err := f.fill(cmd); err != nil {
		return err
	}
	if err := cmp.Or(checkOut(f.out), prepareFiles(f.zip)); err != nil {
		return err
	}
	on, err := parseTargets([]string{f.target}, f.adapters, &f.connect)
	if err != nil {
		return err
	}
	kit, err := startSecured(f.secure, on.targets)
	if err != nil {
		return err
	}
	defer kit.Close()
	ctx, stop := ending.Context(cmd.Context())
	defer stop()
	b, err := f.record(ctx, on)
	if err != nil {
		return err
	}
	if b.Recording == nil {
		reason := b.Report.Targets[0].Reason
		if len(b.Report.Results) > 0 {
			reason = b.Report.Results[0].Reason
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s was not run on %s: %s\n", f.id, f.target, text.Printable(reason))
		return &reports.ExitError{Code: b.Report.Exit()}
	}
	if err := b.Write(f.out); err != nil {
		return err
	}
	if f.zip != "" {
		if err := bundle.Zip(f.out, f.zip); err != nil {
			return err
		}
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s on %s: %s\nbundle  %s\n", f.id, text.OneLine(b.Report.Targets[0].Name, 0),
		b.Report.Results[0].Verdict.Word(), f.out)
	if code := b.Report.Exit(); code != reports.ExitExpected {
		return &reports.ExitError{Code: code}
	}
	return nil
}

// record runs the scenario, and then once more with a proxy in every link. The bundle has no Recording if the scenario
// did not start.
func (f *reproFlags) record(ctx context.Context, on namedTargets) (b *bundle.Bundle, err error) {
	b = &bundle.Bundle{}
	if b.Report, b.Recording, err = f.once(ctx, on, false); err != nil || b.Recording == nil {
		return b, err
	}
	watched, recording, err := f.once(ctx, on, true)
	switch {
	case err != nil:
		b.Unwatched = err.Error()
	case recording == nil || len(recording.Frames) == 0:
		b.Unwatched = "no frame was seen"
		if len(watched.Results) > 0 && watched.Results[0].Reason != "" {
			b.Unwatched = watched.Results[0].Reason
		}
	default:
		b.Watched, b.Result = recording, &watched.Results[0]
	}
	return b, nil
}

// once runs the scenario and returns its recording, or nil if it did not start.
func (f *reproFlags) once(
	ctx context.Context, on namedTargets, watch bool,
) (*reports.Report, *steps.Recording, error) {
	var recorded *steps.Recording
	report, err := steps.Run(ctx, steps.Options{
		Targets: on.targets, Names: on.names, Features: f.files(), Clients: f.clients, Patience: f.patience,
		IDs: []string{f.id}, NodeTimeout: time.Duration(f.nodeTimeoutMillis) * time.Millisecond,
		OwnKeys: f.ownKeys, Seed: f.seed, Suite: f.suite, Command: access.HideArgs(os.Args),
		Watch: watch, Record: func(r *steps.Recording) { recorded = r },
	})
	if err == nil {
		report.Flags = (&runFlags{filter: filter{features: f.features}, adapters: f.adapters, secure: f.secure,
			ownKeys: f.ownKeys, nodeTimeoutMillis: f.nodeTimeoutMillis, patience: f.patience}).toRepeat()
	}
	return report, recorded, err
}

func (f *reproFlags) files() fs.FS {
	return (&filter{features: f.features, clients: f.clients}).files()
}

// fill completes the flags from the last report.
func (f *reproFlags) fill(cmd *cobra.Command) error {
	if len(f.clients) > 1 {
		return &steps.UsageError{Reason: "repro takes one --client"}
	}
	if f.target == "" && len(f.clients) == 1 {
		f.target = clientsTarget
	}
	if f.target == "" {
		if err := f.fromReport(cmd); err != nil {
			_, unknown := steps.List(steps.Options{Features: f.files(), IDs: []string{f.id}})
			return cmp.Or(unknown, err)
		}
	}
	cases, err := steps.List(steps.Options{Features: f.files(), IDs: []string{f.id}})
	if err != nil {
		return err
	}
	if len(cases) != 1 {
		return &steps.UsageError{Reason: fmt.Sprintf("%s matches %d scenarios; choose one, such as %s", f.id,
			len(cases), cases[0].ID)}
	}
	if f.out == "" {
		f.out = filepath.Join("reports", "out", "repro", strings.ReplaceAll(f.id, "/", "-"))
	}
	return nil
}

// fromReport takes the target, the seed and the flags from the last result that did not pass.
func (f *reproFlags) fromReport(cmd *cobra.Command) error {
	report, err := readReport(f.report)
	if err != nil {
		return &steps.UsageError{Reason: "--target or --report is required: " + err.Error()}
	}
	for _, x := range report.Unsettled() {
		for _, t := range report.Targets {
			if x.Case == f.id && x.Target == t.Name {
				f.target = t.Text()
				if t.Client != nil {
					f.clients = []string{t.Client.Text()}
				}
				if !cmd.Flags().Changed("seed") {
					f.seed = report.Seed
				}
				return takeFlags(cmd, report, &f.adapters)
			}
		}
	}
	return &steps.UsageError{Reason: fmt.Sprintf(
		"--target is required: %s has no failure of %s", f.report, f.id)}
}
