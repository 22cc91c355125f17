package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// Badge is `clusterspec badge`.
func Badge() *cobra.Command {
	var file, name, out string
	cmd := &cobra.Command{
		Use:   "badge",
		Short: "Write SVG badges for the last run: one overall and one for each area",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			report, err := readReport(file)
			if err != nil {
				return err
			}
			for _, t := range report.Targets {
				if name != "" && name != t.Name && name != t.Spec || name == "" && !t.Joined && !t.Named {
					continue
				}
				if err := writeBadges(cmd, out, report.Badges(t.Name)); err != nil || report.Knows(t) {
					return err
				}
				return &reports.ExitError{Code: max(report.Exit(), reports.ExitUnexpected)}
			}
			return &steps.UsageError{Reason: fmt.Sprintf("%s has no target %q", file, name)}
		},
	}
	cmd.Flags().StringVar(&file, "report", lastReport, "report.json or its folder")
	cmd.Flags().StringVar(&name, "target", "", "target to make badges for (default: the first in the report)")
	cmd.Flags().StringVar(&out, "out", filepath.Join("reports", "out", "badges"), "folder for overall.svg and AREA.svg")
	return cmd
}

func writeBadges(cmd *cobra.Command, dir string, badges []reports.Badge) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("creating the badge folder: %w", err)
	}
	for _, b := range badges {
		var svg bytes.Buffer
		if err := b.WriteSVG(&svg); err != nil {
			return err
		}
		file := filepath.Join(dir, cmp.Or(b.Area, "overall")+".svg")
		if err := os.WriteFile(file, svg.Bytes(), 0o644); err != nil {
			return fmt.Errorf("writing a badge: %w", err)
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s  %s\n", file, b.Message)
	}
	return nil
}
