package diff

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports/text"
)

var head = []string{"", "target", "ratio to the base before", "now", "now / before", ""}

// headline counts the changes.
func (d *Diff) headline() string {
	counts := make(map[stats.Verdict]int)
	for _, c := range d.Changes {
		counts[c.Verdict]++
	}
	return fmt.Sprintf("Against %s, of %d ratios: %d faster, %d slower, %d equal, %d inconclusive.", d.Base,
		len(d.Changes),
		counts[stats.Faster], counts[stats.Slower], counts[stats.Equal], counts[stats.Inconclusive])
}

func (d *Diff) notes() []string { return append(append([]string(nil), d.Warnings...), d.Missing...) }

// WriteText formats the difference for a terminal.
func (d *Diff) WriteText(w io.Writer) error {
	const padding = 2
	table := tabwriter.NewWriter(w, 0, 0, padding, ' ', 0)
	fmt.Fprintln(table, strings.Join(head, "\t"))
	for _, c := range d.Changes {
		cells := c.Cells()
		for i := range cells {
			cells[i] = text.OneLine(cells[i], 0)
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, note := range d.notes() {
		fmt.Fprintln(w, text.OneLine(note, 0))
	}
	_, err := fmt.Fprintln(w, text.OneLine(d.headline(), 0))
	return err
}

// WriteMarkdown formats the difference as Markdown.
func (d *Diff) WriteMarkdown(w io.Writer) error {
	fmt.Fprintf(w, "# What changed\n\n%s\n\n| %s |\n|%s\n", markdown.Text(d.headline()), strings.Join(head, " | "),
		"---|---|---|---|---:|---|")
	for _, c := range d.Changes {
		fmt.Fprint(w, markdown.Row(c.Cells()))
	}
	for _, note := range d.notes() {
		fmt.Fprintf(w, "\n- %s\n", markdown.Text(note))
	}
	_, err := fmt.Fprintln(w)
	return err
}
