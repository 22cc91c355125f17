package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports/text"
)

// summaryUnexpected is how many unexpected results are named. It keeps the text within 15 lines and a table.
const summaryUnexpected = 6

// WriteSummary writes the report as short Markdown, a table and about 15 lines, for the summary page of a CI run.
func WriteSummary(w io.Writer, r *Report) error {
	var b strings.Builder
	fmt.Fprintf(&b, "### clusterspec: %s\n\n", markdown.Text(r.Headline()))
	summarizeCounts(&b, r)
	summarizeProblems(&b, r)
	summarizePolicies(&b, r)
	var absent []string
	for _, t := range r.Targets {
		if !t.Joined {
			absent = append(absent, markdown.Text(t.Name)+" ("+markdown.Text(text.OneLine(text.FirstLine(t.Reason),
				maxReasonRunes))+")")
		}
	}
	if len(absent) > 0 {
		fmt.Fprintf(&b, "Did not join: %s.\n\n", strings.Join(absent, "; "))
	}
	if text := r.UnequippedWords(); text != "" {
		fmt.Fprintf(&b, "Note: %s.\n\n", markdown.Text(text))
	}
	for _, notice := range r.KnownBugNotices() {
		fmt.Fprintf(&b, "Notice: %s.\n\n", markdown.Text(notice))
	}
	if text := r.StalledWords(); text != "" {
		fmt.Fprintf(&b, "Noise: %s.\n\n", text)
	}
	fmt.Fprintf(&b, "Exit %d · suite %s · seed %d · %s · `report.json` and `index.html` have the details.\n", r.Exit(),
		markdown.Text(r.Suite), r.Seed,
		text.Plural(len(r.Cases), "case"))
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	return nil
}

// summarizeCounts writes the table of targets and verdicts.
func summarizeCounts(b *strings.Builder, r *Report) {
	table := r.Tally()
	if len(table.Rows) == 0 {
		return
	}
	b.WriteString("| target |")
	for _, v := range table.Verdicts {
		fmt.Fprintf(b, " %s |", v)
	}
	b.WriteString("\n| :-- |" + strings.Repeat(" --: |", len(table.Verdicts)) + "\n")
	for _, row := range table.Rows {
		fmt.Fprintf(b, "| %s |", markdown.Text(row.Target.Name))
		for _, v := range table.Verdicts {
			fmt.Fprintf(b, " %d |", row.Counts[v])
		}
		b.WriteString("\n")
	}
	b.WriteString("\n")
}

// summarizeProblems lists missing commands, unexpected results and stale entries of the declaration.
func summarizeProblems(b *strings.Builder, r *Report) {
	missing := r.Waiting(LackServer)
	for i, w := range missing {
		if i == summaryUnexpected {
			fmt.Fprintf(b, "- and %d more commands\n", len(missing)-i)
			break
		}
		fmt.Fprintf(b, "- %s is not there on %s: %s for it\n", markdown.Text(w.Name), markdown.Text(w.Target),
			text.Verb(w.Cases, "case", "waits", "wait"))
	}
	unexpected := r.Having(func(x *Result) bool { return x.IsUnexpected() && !x.LacksCommand() })
	for i, x := range unexpected {
		if i == summaryUnexpected {
			fmt.Fprintf(b, "- and %d more\n", len(unexpected)-i)
			break
		}
		fmt.Fprintf(b, "- **%s** %s on %s: %s\n", x.Verdict.Letter(), markdown.Text(x.Case), markdown.Text(x.Target),
			markdown.Text(text.OneLine(why(&x), maxReasonRunes)))
	}
	stale := r.StaleEntries()
	for i, s := range stale {
		if i == summaryUnexpected {
			fmt.Fprintf(b, "- and %d more stale lines in %s\n", len(stale)-i, markdown.Text(r.Declaration.File))
			break
		}
		fmt.Fprintf(b, "- %s line %d, %s: %s\n", markdown.Text(r.Declaration.File), s.Line, markdown.Text(s.Entry),
			markdown.Text(text.OneLine(s.Why, maxReasonRunes)))
	}
	if len(missing)+len(unexpected)+len(stale) > 0 {
		b.WriteString("\n")
	}
}

// why says what made the result unexpected.
func why(x *Result) string {
	if x.IsStale() {
		return "stale declaration: " + x.Declared.Stale
	}
	return x.Summary()
}
