package reports

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports/text"
)

// policies prints what the client libraries have decided, side by side.
func (c *Console) policies(b *strings.Builder, r *Report) {
	table := r.Policies()
	if len(table.Rows) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n", c.strong("policies"))
	out := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	for _, t := range table.Columns {
		fmt.Fprintf(out, "\t%s", text.OneLine(t.Name, 0))
	}
	for _, row := range table.Rows {
		fmt.Fprintf(out, "\n  %s", text.OneLine(row.What, 0))
		for _, outcome := range row.Outcomes {
			fmt.Fprintf(out, "\t%s", text.OneLine(outcome, 0))
		}
	}
	fmt.Fprintln(out)
	out.Flush()
}

// summarizePolicies writes the same in Markdown.
func summarizePolicies(b *strings.Builder, r *Report) {
	table := r.Policies()
	if len(table.Rows) == 0 {
		return
	}
	b.WriteString("| policy |")
	for _, t := range table.Columns {
		fmt.Fprintf(b, " %s |", markdown.Text(t.Name))
	}
	b.WriteString("\n|" + strings.Repeat(" :-- |", 1+len(table.Columns)) + "\n")
	for _, row := range table.Rows {
		fmt.Fprintf(b, "| %s |", markdown.Text(row.What))
		for _, outcome := range row.Outcomes {
			fmt.Fprintf(b, " %s |", markdown.Text(outcome))
		}
		b.WriteString("\n")
	}
	b.WriteString("\n")
}
