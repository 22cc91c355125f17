// Command clusterspec tests and benchmarks servers that speak Redis Cluster, and includes a reference cluster. See
// README.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/compose/usage"
	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/internal/durationflag"
	"github.com/clusterspec/clusterspec/internal/faultapi"
	referencecli "github.com/clusterspec/clusterspec/reference/cli"
	"github.com/clusterspec/clusterspec/reference/control"
	"github.com/clusterspec/clusterspec/reference/sim"
	"github.com/clusterspec/clusterspec/reference/slot"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	stepscli "github.com/clusterspec/clusterspec/steps/cli"
	"github.com/clusterspec/clusterspec/steps/defects"
)

func main() {
	if code, ran := referencecli.RunAsServer(os.Args); ran {
		os.Exit(code)
	}
	os.Exit(run(os.Args[1:]))
}

// run runs a command line and returns the exit code.
func run(args []string) int {
	parsed := false
	root := newRoot(args)
	root.PersistentPreRun = func(*cobra.Command, []string) { parsed = true }
	err := usage.Suggest(root, args, root.Execute())
	return exitCode(err, parsed)
}

// newRoot returns all commands, ready to execute a command line.
func newRoot(args []string) *cobra.Command {
	root := &cobra.Command{
		Use:           "clusterspec",
		Short:         "Test and benchmark servers that implement Redis Cluster, or run the reference cluster",
		Version:       version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	checked := control.Check(findings)
	root.Long = root.Short + ".\n\n" + whereToStart
	addGroup(root, "Test a server or a client library", stepscli.Ladder(version()), stepscli.Run(version()),
		stepscli.Init(version()), stepscli.Storm(version(), simulate), bench.Command(version(), benchReference()))
	addGroup(root, "Read the results", stepscli.Explain(), stepscli.Repro(version()), stepscli.Diff(), stepscli.Merge(),
		stepscli.Badge())
	addGroup(root, "Test an application", faultapi.Cluster(checked.Beside, parseTarget), referencecli.Node())
	addGroup(root, "Operate a cluster", stepscli.Check(sim.MeasureLoss), checked.Command(version(), access.Lend),
		checked.Ctl(access.Lend))
	addGroup(root, "Study the protocol and the suite", protocol.Command(), stepscli.List(),
		stepscli.Defects(version(), knownDefects()))
	root.AddCommand(versionCommand())
	durationflag.Widen(root)
	usage.Strict(root, args)
	usage.WrapHelp(root)
	root.SetArgs(args)
	return root
}

// parseTarget passes the kinds of target to `cluster start`, which does without them in the image.
func parseTarget(text string) (target.Target, error) {
	_, t, err := catalog.ParseNamed(text, target.Env{})
	return t, err
}

// simulate passes the reference's storm in virtual time to the command of the harness.
func simulate(ctx context.Context, s stepscli.Simulation) (map[int]string, bool) {
	return referencecli.Simulation(s).Run(ctx)
}

// benchReference passes functions of the reference to the benchmark, which must not import it.
func benchReference() bench.Reference {
	return bench.Reference{
		SlotOf: func(key []byte) uint16 { return uint16(slot.Of(key)) },
		SimulateBus: func(nodes int, nodeTimeout, watched time.Duration, cpu func() time.Duration) (float64,
			time.Duration, error) {
			cost, err := sim.MeasureBus(nodes, nodeTimeout, watched, cpu)
			return cost.Bytes, cost.CPU, err
		},
	}
}

// exitCode prints the error unless the command did, and returns the exit code. If parsed is false, the command line
// was invalid and the command did not run.
func exitCode(err error, parsed bool) int {
	if err == nil {
		return reports.ExitExpected
	}
	if exit, printed := err.(*reports.ExitError); printed { // the command has printed everything
		return exit.Code
	}
	fmt.Fprintln(os.Stderr, "clusterspec:", access.Hide(err.Error())) // it may contain a URL with a password
	var exit *reports.ExitError
	var usage *steps.UsageError
	var refused *faultclient.Error
	var absent *target.Unavailable
	switch {
	case !parsed, errors.As(err, &usage), errors.As(err, &refused) && refused.Status == http.StatusBadRequest:
		return reports.ExitUsage
	case errors.As(err, &exit):
		return exit.Code
	case errors.As(err, &absent):
		return reports.ExitNothing
	}
	return reports.ExitHarness
}

// knownDefects lists the deliberate errors of the reference and of the controller.
func knownDefects() []defects.Defect {
	var all []defects.Defect
	for _, d := range referencecli.Defects() {
		all = append(all, defects.Defect{Name: d.Name, Area: d.Area, Does: d.Does})
	}
	for _, d := range control.Defects() {
		all = append(all, defects.Defect{Name: d.Name, Area: "control", Does: d.Does, Controller: true})
	}
	return all
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		Run:   func(cmd *cobra.Command, _ []string) { fmt.Fprintln(cmd.OutOrStdout(), "clusterspec", version()) },
	}
}

// version is the module version, or the commit of a build from a checkout.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		return v
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.revision" {
			return setting.Value
		}
	}
	return "devel"
}
