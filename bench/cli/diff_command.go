package cli

import (
	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench/diff"
	"github.com/clusterspec/clusterspec/bench/result"
)

// diffCommand is `clusterspec bench diff`.
func diffCommand() *cobra.Command {
	var markdown bool
	var results []*result.Result
	cmd := &cobra.Command{
		Use:   "diff BEFORE.json AFTER.json",
		Short: "Compare two benchmark results",
		Long: "Compare two results of `clusterspec bench`.\n\n" +
			"The machine may have been busier in one run, so this compares the ratios to the base, and both runs\n" +
			"need the same base. A difference counts as a change if it is significant, and larger than 3 % and\n" +
			"the noise floors.",
		Example: "  clusterspec bench diff old/bench.json new/bench.json\n  clusterspec bench diff --markdown " +
			"old/bench.json new/bench.json >> \"$GITHUB_STEP_SUMMARY\"",
		Args: reading(cobra.ExactArgs(2), result.ReadFile, &results),
		RunE: func(cmd *cobra.Command, _ []string) error {
			d, err := diff.Compare(results[0], results[1])
			if err != nil {
				return err
			}
			if markdown {
				return d.WriteMarkdown(cmd.OutOrStdout())
			}
			return d.WriteText(cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&markdown, "markdown", false, "write Markdown")
	return cmd
}
