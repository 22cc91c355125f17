package measure

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/internal/markdown"
)

// writeOverview writes a short overview: for each target and workload the ratios to the base.
func writeOverview(b *strings.Builder, r *result.Result) {
	var rows [][]string
	for _, t := range r.Targets[min(1, len(r.Targets)):] {
		for i := range r.Series {
			if s := &r.Series[i]; s.Curve == "" {
				rows = append(rows, overviewRows(s, t.Name)...)
			}
		}
	}
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(b, "\n## At a glance\n\nRatios to %s. A ratio in parentheses is inconclusive.\n\n| | "+
		"requests/s | CPU/request | p50 | p99 |\n|---|---:|---:|---:|---:|\n",
		markdown.Text(r.Targets[0].Name))
	for _, row := range rows {
		b.WriteString(markdown.Row(row))
	}
}

// overviewRows is a target's row for a series; none if nothing was compared.
func overviewRows(s *result.Series, target string) [][]string {
	row, found := []string{target + ": " + s.Name()}, false
	for _, m := range duet.Metrics {
		cell := ""
		for _, c := range s.Comparisons {
			if c.Other != target || c.Metric != m {
				continue
			}
			found = true
			cell = fmt.Sprintf("%.2f", c.Ratio)
			if c.Verdict == stats.Inconclusive {
				cell = "(" + cell + ")"
			}
		}
		row = append(row, cell)
	}
	if !found {
		return nil
	}
	return [][]string{row}
}

// folded writes a collapsible section.
func folded(b *strings.Builder, title string, write func()) {
	fmt.Fprintf(b, "\n<details><summary>%s</summary>\n", title)
	write()
	fmt.Fprintf(b, "\n</details>\n")
}
