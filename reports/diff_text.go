package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteChanges writes the changes between two runs as text, or as Markdown for the summary page of a CI run. No change
// is a single line.
func WriteChanges(w io.Writer, c Changes, markdownWanted bool) error {
	escape, item, head := text.Printable, "  ", "\n%s (%d)\n"
	if markdownWanted {
		escape, item, head = markdown.Text, "- ", "\n#### %s (%d)\n\n"
	}
	var b strings.Builder
	switch {
	case c.Empty():
		b.WriteString("No verdict has changed.\n")
	case c.Compared == 0 && len(c.Added) == 0:
		b.WriteString("There is nothing to compare: no case ran in both runs.\n")
	}
	for _, why := range c.Unjudged {
		fmt.Fprintf(&b, "\nNot tested in the later run: %s\n", escape(text.OneLine(why, 0)))
	}
	for _, g := range c.Groups() {
		if len(g.Changes) > 0 {
			fmt.Fprintf(&b, head, g.Title, len(g.Changes))
		}
		for _, change := range g.Changes {
			b.WriteString(item + escape(changeText(change)) + "\n")
		}
	}
	if len(c.TargetsGone) > 0 {
		fmt.Fprintf(&b, "\nOnly in the earlier run: %s\n", escape(strings.Join(c.TargetsGone, ", ")))
	}
	if len(c.TargetsAdded) > 0 {
		fmt.Fprintf(&b, "\nOnly in the later run: %s\n", escape(strings.Join(c.TargetsAdded, ", ")))
	}
	for _, d := range c.Drift {
		if d.Cases == 0 {
			continue
		}
		fmt.Fprintf(&b, "\nTime on %s: %.2f times the earlier one (median of %s)\n", escape(d.Target), d.Ratio,
			text.Plural(d.Cases, "case"))
		for _, change := range append(append([]Change(nil), d.Slower...), d.Faster...) {
			b.WriteString(item +
				escape(fmt.Sprintf("%s: %s, was %s", change.Case.ID, text.Duration(change.Now.DurationMillis),
					text.Duration(change.Before.DurationMillis))) + "\n")
		}
	}
	_, err := io.WriteString(w, strings.TrimPrefix(b.String(), "\n"))
	return err
}

// changeText describes a change on one line.
func changeText(c Change) string {
	was, is, why := "not there", "not there", ""
	if c.Before != nil {
		was = c.Before.Verdict.Word()
	}
	if c.Now != nil {
		is = c.Now.Verdict.Word()
		if c.Now.Verdict != Pass {
			why = text.After(": ", text.OneLine(c.Now.Summary(), maxReasonRunes))
		}
	}
	return fmt.Sprintf("%s on %s: %s, was %s%s", c.Case.ID, c.Target, is, was, why)
}
