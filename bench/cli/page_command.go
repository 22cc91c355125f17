package cli

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/bench/measure"
	"github.com/clusterspec/clusterspec/bench/result"
)

// pageCommand is `clusterspec bench page`.
func pageCommand() *cobra.Command {
	var out string
	var results []*result.Result
	cmd := &cobra.Command{
		Use:   "page BENCH.json",
		Short: "Render the page and the summary of a result again",
		Long: "Render the page and the summary of a result again, from its bench.json.\n\n" +
			"Percentile curves use the histogram files next to it, or else the few percentiles in the result.",
		Example: "  clusterspec bench page reports/out/bench/bench.json\n  clusterspec bench page old/bench.json " +
			"--out /tmp/page",
		Args: reading(cobra.ExactArgs(1), result.ReadFile, &results),
		RunE: func(cmd *cobra.Command, args []string) error {
			r, dir := results[0], filepath.Dir(args[0])
			if out == "" {
				out = dir
			}
			files, err := readFiles(dir, r)
			if err != nil {
				return err
			}
			return measure.WriteAndSay(cmd.OutOrStdout(), out, r, files)
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "folder to write to (default: that of the result)")
	return cmd
}

// readFiles reads the histogram files of a result that exist.
func readFiles(dir string, r *result.Result) (map[string][]byte, error) {
	folder, err := os.OpenRoot(dir) // the file names come from the result: keep them inside its folder
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	files := make(map[string][]byte)
	for i := range r.Series {
		for _, p := range r.Series[i].Parties {
			for _, name := range []string{p.PercentileFile, p.IntervalFile} {
				if text, err := fs.ReadFile(folder.FS(), name); err == nil {
					files[name] = text
				}
			}
		}
	}
	return files, nil
}
