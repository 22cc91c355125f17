package reports

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteDefectTable writes defects.json and defects.md to dir, and creates dir if necessary.
func WriteDefectTable(dir string, t *DefectTable) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("making the folder of the table of defects: %w", err)
	}
	var text, page bytes.Buffer
	if err := errors.Join(WriteDefectsJSON(&text, t), WriteDefects(&page, t)); err != nil {
		return err
	}
	return errors.Join(replaceFile(filepath.Join(dir, FileDefectsJSON), text.Bytes()),
		replaceFile(filepath.Join(dir, FileDefects), page.Bytes()))
}

// WriteDefects writes the table as Markdown: one table per area, then the scenarios that caught nothing.
func WriteDefects(w io.Writer, t *DefectTable) error {
	var b strings.Builder
	b.WriteString("# Deliberate errors and the scenarios that catch them\n\n")
	fmt.Fprintf(&b, "%s. Suite %s, %s.\n", markdown.Text(t.Headline()), markdown.Text(t.Suite),
		t.Started.UTC().Format(time.DateOnly))
	area := ""
	first := func(d DefectRow) int {
		return slices.IndexFunc(t.Defects, func(other DefectRow) bool { return other.Area == d.Area })
	}
	byArea := func(a, b DefectRow) int { return first(a) - first(b) }
	for _, d := range slices.SortedStableFunc(slices.Values(t.Defects), byArea) {
		if d.Area != area {
			area = d.Area
			fmt.Fprintf(&b, "\n## %s\n\n| defect | what a node with it does | caught by | first failure |\n| :-- | "+
				":-- | :-- | :-- |\n", markdown.Text(area))
		}
		caught := "**none**"
		if d.Caught() {
			caught = "`" + strings.Join(d.CaughtBy, "`, `") + "`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", d.Name, markdown.Text(d.Does), caught,
			markdown.Text(text.OneLine(d.Symptom, maxReasonRunes)))
	}
	writeSilent(&b, t)
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing the table of defects: %w", err)
	}
	return nil
}

func writeSilent(b *strings.Builder, t *DefectTable) {
	if !t.All {
		b.WriteString("\nThe run stopped at the first scenarios that caught each defect, so it does not show " +
			"which scenarios catch nothing.\n")
		return
	}
	fmt.Fprintf(b, "\n## Scenarios that catch nothing\n\n")
	if len(t.Silent) == 0 {
		b.WriteString("Every scenario catches something.\n")
	}
	for _, id := range t.Silent {
		fmt.Fprintf(b, "- `%s`\n", id)
	}
}
