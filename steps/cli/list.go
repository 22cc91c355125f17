package cli

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/catalogue"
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
			ladder, err := catalogue.ReadLadder(f.files())
			if err != nil {
				return err
			}
			return writeCases(cmd, cases, ladder)
		},
	}
	f.add(cmd.Flags())
	return cmd
}

func writeCases(cmd *cobra.Command, cases []reports.Case, ladder *catalogue.Ladder) error {
	const padding = 2
	out := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, padding, ' ', 0)
	for _, c := range cases {
		needs := strings.Join(c.Needs, ",")
		if needs == "" {
			needs = "-"
		}
		rung, _ := ladder.Find(strconv.Itoa(c.Phase)) // listing has checked it
		fmt.Fprintf(out, "%s\t%d\t%s\t%s\t%s\n", c.ID, rung.Shown(), c.Level, needs, c.Title)
	}
	if len(cases) == 0 {
		return &reports.ExitError{Code: reports.ExitNothing}
	}
	return out.Flush()
}
