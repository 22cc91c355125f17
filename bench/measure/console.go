package measure

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Console prints the progress and the results of a run.
type Console struct{ Text, Progress io.Writer }

func (c *Console) Starting(name string, elapsed, estimate time.Duration) {
	left := max(estimate-elapsed, time.Second).Round(time.Second)
	fmt.Fprintf(c.Progress, "%s (%v elapsed, about %v left)\n", text.OneLine(name, 0),
		elapsed.Round(time.Second), left)
}

func (c *Console) Series(s *result.Series)     { WriteSeries(c.Text, s) }
func (c *Console) Figures(f []result.Figure)   { WriteFigures(c.Text, f) }
func (c *Console) Timeline(t *result.Timeline) { WriteTimeline(c.Text, t) }
func (c *Console) Zone(z *result.Zone)         { writeZone(c.Text, z) }
func (c *Console) Growths(g []result.Growth)   { WriteGrowths(c.Text, g) }

// WriteSeries formats a series for a terminal.
func WriteSeries(w io.Writer, s *result.Series) error {
	fmt.Fprintf(w, "\n%s\n", text.OneLine(title(s), 0))
	parties := [][]string{{"", "requests/s", "CPU/request", "p50", "p99", "p99.9", "max", "generator"}}
	for _, p := range s.Parties {
		parties = append(parties, partyCells(&p))
	}
	var workers, compared [][]string
	if len(s.Workers) > 0 {
		workers = append(workers, result.WorkerHead)
	}
	for i := range s.Workers {
		workers = append(workers, s.Workers[i].Cells())
	}
	for _, c := range s.Comparisons {
		compared = append(compared, comparisonCells(&c))
	}
	if err := errors.Join(align(w, "  ", parties), align(w, "  ", workers), align(w, "  ", compared)); err != nil {
		return err
	}
	for _, note := range s.Notes() {
		fmt.Fprintln(w, "  "+text.OneLine(note, 0))
	}
	return nil
}

// WriteFigures formats figures for a terminal.
func WriteFigures(w io.Writer, figures []result.Figure) error {
	fmt.Fprintln(w)
	var rows [][]string
	for i := range figures {
		rows = append(rows, figureRows(&figures[i])...)
	}
	return align(w, "", rows)
}

// WriteTimeline formats a timeline for a terminal.
func WriteTimeline(w io.Writer, t *result.Timeline) error {
	fmt.Fprintf(w, "\n%s\n", text.OneLine(timelineTitle(t), 0))
	rows := [][]string{{"phase", "requests", "failed", "redirects", "p50", "p99", "worst second", "max", ""}}
	for i := range t.Phases {
		rows = append(rows, phaseCells(&t.Phases[i]))
	}
	if err := align(w, "  ", rows); err != nil {
		return err
	}
	for _, note := range t.Notes() {
		fmt.Fprintln(w, "  "+text.OneLine(note, 0))
	}
	return nil
}

func writeZone(w io.Writer, z *result.Zone) error {
	fmt.Fprintf(w, "\n%s: median (range)\n", z.Title())
	err := align(w, "  ", append([][]string{result.ZoneHead}, z.Rows()...))
	for _, note := range z.Notes() {
		fmt.Fprintln(w, "  "+text.OneLine(note, 0))
	}
	return err
}

// WriteGrowths formats growths for a terminal.
func WriteGrowths(w io.Writer, growths []result.Growth) error {
	for i := range growths {
		fmt.Fprintf(w, "\n%s\n", growths[i].Title)
		if err := align(w, "  ", growthRows(&growths[i])); err != nil {
			return err
		}
	}
	return nil
}

// align writes rows with aligned columns.
func align(w io.Writer, indent string, rows [][]string) error {
	const padding = 2
	table := tabwriter.NewWriter(w, 0, 0, padding, ' ', 0)
	for _, cells := range rows {
		printable := make([]string, len(cells))
		for i, cell := range cells {
			printable[i] = text.Printable(cell)
		}
		fmt.Fprintln(table, indent+strings.Join(printable, "\t"))
	}
	return table.Flush()
}
