package cli

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// selectFailed selects the scenarios that did not pass in an earlier run, with its seed and, unless --target is given,
// its targets. For a target that could not be tested it selects all scenarios.
func (f *runFlags) selectFailed(cmd *cobra.Command) error {
	if err := takeFlags(cmd, f.known.failed, &f.adapters); err != nil {
		return err
	}
	f.takeClients(f.known.failed)
	all, err := steps.List(f.unfiltered())
	if err != nil {
		return err
	}
	exists := func(id string) bool { return slices.ContainsFunc(all, func(c reports.Case) bool { return c.ID == id }) }
	earlier, notPassed := f.known.failed, map[string]bool{}
	var again, gone []string
	for _, x := range earlier.Unsettled() {
		notPassed[x.Target] = true
		if !slices.Contains(again, x.Case) {
			again = append(again, x.Case)
		}
	}
	for _, t := range earlier.Unjudged() {
		notPassed[t.Name] = true
		again = again[:0]
		for _, c := range earlier.Cases {
			again = append(again, c.ID)
		}
	}
	for _, id := range again {
		if exists(id) {
			f.ids = append(f.ids, id)
		} else {
			gone = append(gone, id)
		}
	}
	for _, id := range gone {
		fmt.Fprintf(cmd.OutOrStdout(), "note     %s is no longer in the suite\n", id)
	}
	if len(f.ids) == 0 {
		fmt.Fprintf(cmd.OutOrStdout(), "nothing to rerun in %s: %s\n", f.known.failedFile, tally(earlier))
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	if !cmd.Flags().Changed("seed") {
		f.seed = earlier.Seed
	}
	if len(f.targets) == 0 {
		for _, t := range earlier.Targets {
			if notPassed[t.Name] && (t.Client == nil || !slices.Contains(f.targets, t.Text())) {
				f.targets = append(f.targets, t.Text())
			}
		}
	}
	return nil
}

// takeClients selects the libraries of an earlier run, unless --client is given.
func (f *runFlags) takeClients(earlier *reports.Report) {
	if len(f.clients) > 0 {
		return
	}
	for _, t := range earlier.Targets {
		if t.Client != nil && !slices.Contains(f.clients, t.Client.Text()) {
			f.clients = append(f.clients, t.Client.Text())
		}
	}
}

// toRepeat returns the flags that a repetition of the run needs.
func (f *runFlags) toRepeat() map[string]string {
	flags := map[string]string{"features": f.features, "form": f.adapters.Form, "adapter": f.adapters.Adapter,
		"secure": f.secure, "profile": f.profile}
	if f.nodeTimeoutMillis != 0 {
		flags["node-timeout"] = strconv.Itoa(f.nodeTimeoutMillis)
	}
	if f.patience != 0 {
		flags["patience"] = f.patience.String()
	}
	if f.destructive {
		flags["destructive"] = "true"
	}
	if f.orderlyShutdown {
		flags["orderly-shutdown"] = "true"
	}
	if f.ownKeys {
		flags["own-keys"] = "true"
	}
	maps.DeleteFunc(flags, func(_, value string) bool { return value == "" })
	return flags
}

// takeFlags sets the flags of an earlier run that the command has and that the command line does not set.
func takeFlags(cmd *cobra.Command, earlier *reports.Report, adapters *catalog.Adapters) error {
	if adapters.Form+adapters.Adapter == "" && earlier.Flags["form"]+earlier.Flags["adapter"] != "" {
		adapters.Owners = earlier.Adapted()
	}
	for name, value := range earlier.Flags {
		// permissions must be given again for each run
		if flag := cmd.Flags().Lookup(name); flag == nil || flag.Changed || name == "destructive" ||
			name == "own-keys" {
			continue
		}
		if err := cmd.Flags().Set(name, value); err != nil {
			return &steps.UsageError{Reason: fmt.Sprintf("the earlier run had --%s: %v", name, err)}
		}
	}
	return nil
}
