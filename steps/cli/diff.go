package cli

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// Diff is `clusterspec diff`.
func Diff() *cobra.Command {
	var asJSON, asMarkdown bool
	cmd := &cobra.Command{
		Use:   "diff EARLIER LATER",
		Short: "Compare two runs: new failures, new passes and other changes",
		Long: "Compare two runs, each given as report.json or its folder. Lists results that newly fail, newly pass, " +
			"changed, were added or removed, or became slower.\n\n" +
			"Targets are matched by name or by their --target text. Two runs with one target each are always " +
			"compared. A removed scenario does not count as a regression.\n\n" +
			"Exit codes:\n" +
			"  0  no new failures\n" +
			"  1  new failures\n" +
			"  2  a scenario no longer has a verdict\n" +
			"  3  a target of the later run could not be tested\n" +
			"  4  wrong command line\n" +
			"  5  nothing to compare",
		Example: "  clusterspec diff main/report.json branch/report.json\n  clusterspec diff --markdown main branch " +
			">> \"$GITHUB_STEP_SUMMARY\"",
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if asJSON && asMarkdown {
				return &steps.UsageError{Reason: "cannot combine --json with --markdown"}
			}
			earlier, err := readReport(args[0])
			if err != nil {
				return err
			}
			later, err := readReport(args[1])
			if err != nil {
				return err
			}
			changes := reports.Diff(earlier, later)
			if asJSON {
				enc := json.NewEncoder(cmd.OutOrStdout())
				enc.SetIndent("", " ")
				err = enc.Encode(changes)
			} else {
				err = reports.WriteChanges(cmd.OutOrStdout(), changes, asMarkdown)
			}
			if code := changes.Exit(); err == nil && code != reports.ExitExpected {
				err = &reports.ExitError{Code: code}
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the changes as JSON")
	cmd.Flags().BoolVar(&asMarkdown, "markdown", false, "print the changes as Markdown")
	return cmd
}
