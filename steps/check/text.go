package check

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// maxShards is how many shards the text shows. The page and the JSON show all.
const maxShards = 20

// colours of the severities, for terminals.
var colours = map[Severity]string{Problem: "\x1b[31m", Risk: "\x1b[33m", Advice: "\x1b[36m"}

// WriteText writes the report as text. Colours only repeat the severity.
func (r *Report) WriteText(w io.Writer, coloured bool) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s · checked in %d ms\n\n", printable(r.Asked), printable(r.summary()), r.Millis)
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(table, "slots\tkeys\tmemory\tops/s\t  primary and replicas\n")
	for _, s := range r.Shards[:min(maxShards, len(r.Shards))] {
		fmt.Fprintf(table, "%d\t%d\t%s\t%d\t  %s\n", s.Slots, s.Keys, size(float64(s.Bytes)), s.Ops,
			printable(strings.Join(append([]string{s.Primary}, s.Replicas...), " ")))
	}
	table.Flush()
	if more := len(r.Shards) - maxShards; more > 0 {
		fmt.Fprintf(&b, "and %s: --json lists all\n", count(more, "more shard"))
	}
	if len(r.Busy) > 0 {
		b.WriteString("\nbusiest slots  ")
		var slots []string
		for _, s := range r.Busy {
			slots = append(slots, fmt.Sprintf("%d (%s, %.1f s)", s.Slot, count(int(s.Keys), "key"), s.Seconds))
		}
		b.WriteString(strings.Join(slots, ", ") + "\n")
	}
	for _, f := range r.Findings {
		word := string(f.Severity)
		if coloured {
			word = colours[f.Severity] + word + "\x1b[0m"
		}
		fmt.Fprintf(&b, "\n%s  %s\n", word, f.ID)
		line := func(name, text string) {
			if text != "" {
				fmt.Fprintf(&b, "  %-4s %s\n", name, printable(text))
			}
		}
		line("what", f.What)
		line("why", f.Why)
		line("note", f.Sure)
		line("how", f.How)
		label := "do"
		for _, do := range f.Do {
			line(label, do)
			label = ""
		}
		line("more", f.Link)
	}
	if r.Loss != nil {
		b.WriteString("\n" + r.Loss.text())
	}
	if len(r.Unjudged) > 0 {
		b.WriteString("\n")
	}
	for _, line := range r.Unjudged {
		fmt.Fprintf(&b, "note  %s\n", printable(line))
	}
	fmt.Fprintf(&b, "\n%s\n", r.headline())
	_, err := io.WriteString(w, b.String())
	return err
}

// printable replaces control characters, so that a server's text cannot control the terminal.
func printable(text string) string {
	return strings.Map(func(c rune) rune {
		if c < ' ' || c == 0x7f || c >= 0x80 && c < 0xa0 {
			return '?'
		}
		return c
	}, text)
}
