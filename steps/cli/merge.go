package cli

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// Merge is `clusterspec merge`.
func Merge() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "merge RUN...",
		Short: "Merge several runs into one report",
		Long: "Merge runs on different targets, on different machines or of different scenarios into one report. " +
			"Each RUN is a report.json or its folder.\n\n" +
			"All runs must use the same version of the suite, and a scenario may have only one result per target.\n\n" +
			"Exit codes: the same as for `clusterspec run`.",
		Example: "  clusterspec run --target docker:redis:7.4 --out reports/out/redis-7.4\n  clusterspec run " +
			"--target docker:valkey/valkey:8 --out reports/out/valkey-8\n" +
			"  clusterspec merge reports/out/redis-7.4 reports/out/valkey-8",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var parts []*reports.Report
			for _, name := range args {
				part, err := readReport(name)
				if err != nil {
					return err
				}
				parts = append(parts, part)
			}
			whole, err := reports.Merge(parts...)
			if err != nil {
				return &steps.UsageError{Reason: err.Error()}
			}
			whole.Command = access.HideArgs(os.Args)
			written := reports.WriteAll(out, whole, nil)
			reports.NewConsole(cmd.OutOrStdout(),
				reports.ConsoleOptions{Color: reports.ColorWanted(os.Stdout, os.Getenv)}).End(whole, out)
			return exitError(whole, written)
		},
	}
	cmd.Flags().StringVar(&out, "out", filepath.Join("reports", "out", "merged"), "folder for the report")
	return cmd
}
