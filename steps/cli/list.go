package cli

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// List is `clusterspec list`.
func List() *cobra.Command {
	var f filter
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the scenarios with their id, rung, level, required abilities and title",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cases, err := steps.List(f.options())
			if err != nil {
				return err
			}
			return writeCases(cmd, cases)
		},
	}
	f.add(cmd.Flags())
	return cmd
}

func writeCases(cmd *cobra.Command, cases []reports.Case) error {
	const padding = 2
	out := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, padding, ' ', 0)
	for _, c := range cases {
		needs := strings.Join(c.Needs, ",")
		if needs == "" {
			needs = "-"
		}
		fmt.Fprintf(out, "%s\t%d\t%s\t%s\t%s\n", c.ID, c.Phase, c.Level, needs, c.Title)
	}
	if len(cases) == 0 {
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	return out.Flush()
}
