package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// declarationHead is the beginning of a new declaration. The settings that it was made with follow.
const declarationHead = `# Known failures and missing features of what is tested here.
# A stale entry fails the run. The format is described in clusterspec's docs/running.md.
#
#   clusterspec run --declaration %s
`

// withoutSlow is the default of --tags.
const withoutSlow = "~@slow"

// Init is `clusterspec init`.
func Init(version string) *cobra.Command {
	f := runFlags{suite: version}
	cmd := &cobra.Command{
		Use:   "init --target TARGET | --client LIBRARY",
		Short: "Test a server or a client library once, and record its failures in a new declaration",
		Long: "Test a server once and record its failures in a new declaration, each with the reason \"TODO: why\". " +
			"Runs the scenarios of level must, except slow ones, unless --level, --tags or --whole says otherwise. " +
			"" +
			"Nothing is written for a target that passes no scenario.\n\n" +
			"Afterwards `clusterspec run` fails on new failures, and on entries that now pass or fail in another way.",
		Example: "  clusterspec init --suite core --target 'exec:./my-server --port {port} --dir {dir}'",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return f.init(cmd) },
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.targets, "target", nil, "server to test; see 'clusterspec run --help'")
	addClients(flags, &f.clients)
	addPatience(flags, &f.patience)
	f.adapters.Add(flags)
	flags.StringVar(&f.known.declarationFile, "declaration", "clusterspec.yaml",
		"file to write; it must not exist yet")
	f.addSelection(flags)
	addSecure(flags, &f.secure)
	flags.BoolVar(&f.whole, "whole", false, "run all levels, including slow scenarios")
	flags.StringVar(&f.out, "out", "reports/out", "folder for the report")
	flags.IntVar(&f.nodeTimeoutMillis, "node-timeout", 0,
		"cluster-node-timeout in milliseconds (default: as for 'clusterspec run')")
	flags.IntVar(&f.parallel, "parallel", 2, "number of scenarios to run in parallel")
	flags.IntVar(&f.recheck, "repeat", 4, "run scenarios that fail or have races at least this many times, to find "+
		"those that fail only sometimes (with --client: 1)")
	return cmd
}

// init runs the scenarios and writes the declaration. It succeeds if the file was written, whatever the results.
func (f *runFlags) init(cmd *cobra.Command) error {
	file := f.known.declarationFile
	if len(f.clients) == 1 && len(f.targets) == 0 {
		f.targets = []string{clientsTarget}
	}
	if len(f.targets) != 1 || len(f.clients) > 1 {
		return &steps.UsageError{Reason: "init needs exactly one --target, or one --client"}
	}
	if len(f.clients) > 0 && !cmd.Flags().Changed("parallel") {
		f.parallel = 0 // its scenarios wait for up to a minute
	}
	if len(f.clients) > 0 && !cmd.Flags().Changed("repeat") {
		f.recheck = 1
	}
	if f.recheck < 1 {
		return &steps.UsageError{Reason: "--repeat must be at least 1"}
	}
	if _, err := os.Stat(file); err == nil {
		return &steps.UsageError{Reason: fmt.Sprintf(
			"%s already exists; update it with `clusterspec run --declaration %s --update-declaration`", file, file)}
	}
	f.repeat, f.seed, f.known.update, f.isInit = 1, 1, true, true
	if !f.whole {
		f.tags = cmp.Or(f.tags, withoutSlow)
		if len(f.levels) == 0 {
			f.levels = []string{string(reports.Must)}
		}
	}
	f.known.head = fmt.Sprintf(declarationHead, file) + f.settings()
	isPart := len(f.ids) > 0 || f.rung != "" || cmd.Flags().Changed("tags") || cmd.Flags().Changed("level")
	f.known.passesOthers = func() bool { return isPart && len(f.clients) == 0 && f.passesFirstScenario(cmd) }
	err := run(cmd, f)
	if err == nil && f.known.isIncomplete {
		return &reports.ExitError{Code: reports.ExitInconclusive}
	}
	var ended *reports.ExitError
	switch _, missing := os.Stat(file); {
	case missing == nil && errors.As(err, &ended):
		return nil
	case missing != nil && err == nil:
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	return err
}

// firstScenario is the one that asks least of a server.
const firstScenario = "basics/ping/1"

// passesFirstScenario tells a server that fails all of a few selected scenarios from one that does not work at all.
func (f *runFlags) passesFirstScenario(cmd *cobra.Command) bool {
	first, silent := *f, &cobra.Command{}
	first.filter, first.known, first.noReport, first.quiet = filter{ids: []string{firstScenario}}, known{}, true, true
	first.recheck = 0
	silent.SetOut(io.Discard)
	silent.SetContext(cmd.Context())
	return run(silent, &first) == nil
}

// settings returns the flags as YAML, so that later runs use the same scenarios under the same load.
func (f *runFlags) settings() string {
	text := fmt.Sprintf("targets: [%s]\n", quoted(f.targets[0]))
	if len(f.clients) > 0 {
		text += "client: " + quoted(f.clients[0]) + "\n"
	}
	if f.patience != 0 {
		text += "patience: " + f.patience.String() + "\n"
	}
	if f.adapters.Adapter != "" {
		text += "adapter: " + quoted(f.adapters.Adapter) + "\n"
	}
	if f.adapters.Form != "" {
		text += "form: " + quoted(f.adapters.Form) + "\n"
	}
	for _, s := range [][2]string{{"secure", f.secure}, {"suite", f.part}, {"rung", f.rung}, {"up-to", f.upTo}} {
		if s[1] != "" {
			text += s[0] + ": " + s[1] + "\n"
		}
	}
	if f.phase != 0 {
		text += fmt.Sprintf("phase: %d\n", f.phase)
	}
	if len(f.ids) > 0 {
		text += "id: [" + strings.Join(f.ids, ", ") + "]\n"
	}
	if levels := strings.Join(f.levels, ", "); levels == string(reports.Must) {
		text += "level: must          # remove this line to also run the levels should and may\n"
	} else if levels != "" {
		text += "level: [" + levels + "]\n"
	}
	if f.tags == withoutSlow {
		text += "tags: \"~@slow\"       # remove this line to also run slow scenarios\n"
	} else if f.tags != "" {
		text += "tags: " + quoted(f.tags) + "\n"
	}
	if f.nodeTimeoutMillis != 0 {
		text += fmt.Sprintf("node-timeout: %d\n", f.nodeTimeoutMillis)
	}
	if f.parallel != 0 {
		text += fmt.Sprintf("%-20s # more is faster, but a slow server may then fail other scenarios\n",
			fmt.Sprint("parallel: ", f.parallel))
	}
	return text
}

// quoted returns a text in single quotes for YAML.
func quoted(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
