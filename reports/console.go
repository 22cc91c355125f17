package reports

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Console prints a run to a terminal or log: a line for each result, and a summary at the end. It is safe for
// concurrent use.
type Console struct {
	mu       sync.Mutex
	out      io.Writer
	options  ConsoleOptions
	idWidth  int
	onColumn int
	progress progress
}

// ConsoleOptions configure a Console.
type ConsoleOptions struct {
	// Color allows ANSI colours. They add no information to the text.
	Color bool
	// Quiet leaves out the lines during the run, but not the summary.
	Quiet bool
	// Progress says how progress is shown. With any style but the first, only results that need attention get a line.
	Progress ProgressStyle
	// Succeeds means that the command exits with 0 once the target was tested, whatever the results are. The summary
	// then names no exit code.
	Succeeds bool
}

// The summary describes at most this many unexpected results, and its rerun command has at most this many ids. The
// report has all of them.
const (
	maxUnexpectedShown = 20
	maxRerunIDs        = 12
)

// maxReasonRunes limits the reason on a line during the run, to keep it one line.
const maxReasonRunes = 100

// NewConsole returns a console that writes to out.
func NewConsole(out io.Writer, options ConsoleOptions) *Console {
	return &Console{out: out, options: options, idWidth: 24, onColumn: 12, progress: progress{style: options.Progress}}
}

// ColorWanted reports whether to use colour: only on a terminal that is not dumb, and only if NO_COLOR is unset or
// empty.
func ColorWanted(f *os.File, getenv func(string) string) bool {
	if getenv("NO_COLOR") != "" || getenv("TERM") == "dumb" {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// Event prints a line for an event. It ignores write errors, since a closed terminal must not end a run.
func (c *Console) Event(e Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.progress.erase(c.out)
	defer c.progress.show(c.out, e)
	switch {
	case c.options.Quiet && e.Waiting == nil:
	case e.Result != nil && (c.options.Progress == ProgressEachResult || needsAttention(e.Result)):
		c.result(e)
	case e.Waiting != nil:
		fmt.Fprintf(c.out, "waiting  %s%s\n", text.OneLine(e.Waiting.Name, 0),
			text.After(" · ", text.OneLine(e.Waiting.Reason, 0)))
	case e.Target != nil && e.Target.Joined:
		c.onColumn = max(c.onColumn, len(e.Target.Name))
		fmt.Fprintf(c.out, "joined   %s%s\n", text.OneLine(e.Target.Name, 0),
			text.After(" · ", text.OneLine(e.Target.Identity(), 0)))
		if _, evidence, has := strings.Cut(text.Printable(e.Target.Reason), "\n"); has {
			fmt.Fprintf(c.out, "         %s\n", strings.ReplaceAll(evidence, "\n", "\n         "))
		}
	case e.Target != nil:
		state, verdict := e.Target.Absence()
		fmt.Fprintf(c.out, "%s   %s%s\n", c.colour(verdict, state), text.OneLine(e.Target.Name, 0),
			text.After(" · ", text.OneLine(text.FirstLine(e.Target.Reason), 0)))
	}
}

func (c *Console) result(e Event) {
	x := e.Result
	c.idWidth = max(c.idWidth, len(x.Case))
	total := fmt.Sprint(e.Total)
	reason := x.Reason
	if reason == "" && x.Failure != nil {
		reason = x.Failure.Message
	}
	line := fmt.Sprintf("%*d/%s  %s  %-*s  %-*s  %8s", len(total), e.Done, total, c.mark(x.Verdict, 13), c.idWidth,
		text.OneLine(x.Case, 0),
		c.onColumn, text.OneLine(x.Target, 0), text.Duration(x.DurationMillis))
	if x.Verdict != Pass {
		line += text.After("  ", text.OneLine(reason, maxReasonRunes))
	}
	fmt.Fprintln(c.out, line)
}

// End prints the summary: unexpected results, counts, targets, what this machine lacks, the location of the report, and
// how to rerun what failed. dir is the folder of the report, or empty if none was written.
func (c *Console) End(r *Report, dir string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.progress.erase(c.out)
	var b strings.Builder
	c.unexpected(&b, r)
	c.policies(&b, r)
	c.counts(&b, r)
	c.targets(&b, r)
	c.ladder(&b, r)
	c.leftOut(&b, r)
	b.WriteString("\n")
	if noise := r.StalledWords(); noise != "" {
		fmt.Fprintf(&b, "noise   %s\n", noise)
	}
	for _, notice := range r.KnownBugNotices() {
		fmt.Fprintf(&b, "notice  %s\n", text.OneLine(notice, 0))
	}
	if dir != "" {
		fmt.Fprintf(&b, "report  %s\n", filepath.Join(dir, FileHTML))
	}
	c.rerun(&b, r, dir)
	code := fmt.Sprintf("exit %d", r.Exit())
	if c.options.Succeeds && r.Exit() <= ExitInconclusive {
		code = "result"
	}
	fmt.Fprintf(&b, "%s  %s\n", code, c.strong(text.OneLine(r.Headline(), 0)))
	io.WriteString(c.out, b.String())
}

// Say prints a line in place of the progress, or only erases that if the line is empty.
func (c *Console) Say(line string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.progress.erase(c.out)
	if line != "" {
		fmt.Fprintln(c.out, text.Printable(line))
	}
}

func (c *Console) unexpected(b *strings.Builder, r *Report) {
	// missing commands are listed by the ladder
	unexpected := r.Having(func(x *Result) bool { return x.IsUnexpected() && !x.IsStale() && !x.LacksCommand() })
	for _, group := range []struct {
		title   string
		results []Result
	}{{"unexpected", unexpected}, {"stale declaration", r.Having((*Result).IsStale)},
		{"harness errors", r.Having((*Result).IsBroken)}} {
		if len(group.results) == 0 {
			continue
		}
		fmt.Fprintf(b, "\n%s (%d)\n", c.strong(group.title), len(group.results))
		c.explainAll(b, r, group.results)
	}
	if r.Declaration != nil {
		c.staleEntries(b, r.Declaration)
	}
	for _, t := range r.Targets {
		for _, p := range t.FailedProbes() {
			fmt.Fprintf(b, "\n%s\n  %s · probe: %s\n     %s\n", c.strong("failed probe"), text.OneLine(t.Name, 0),
				text.OneLine(p.Probe, 0), strings.ReplaceAll(text.Printable(p.Message), "\n", "\n     "))
		}
	}
	for _, t := range r.Missing() {
		fmt.Fprintf(b, "\n%s\n  %s · %s\n", c.strong("required, but did not join"), text.OneLine(t.Name, 0),
			text.OneLine(text.FirstLine(t.Reason), 0))
	}
	for _, t := range r.NotJudged() {
		// the first line is next to the target's name
		if _, evidence, has := strings.Cut(text.Printable(t.Reason), "\n"); has {
			fmt.Fprintf(b, "\n%s\n  %s\n     %s\n", c.strong("could not be tested"), text.OneLine(t.Name, 0),
				strings.ReplaceAll(evidence, "\n", "\n     "))
		}
	}
}

// explainAll prints the first results. Those that break the same invariant are one entry, since a single difference
// between two replies of a server shows after most scenarios. So are those without a cluster.
func (c *Console) explainAll(b *strings.Builder, r *Report, results []Result) {
	alike := map[string]int{}
	for i := range results {
		alike[sharedCause(&results[i])]++
	}
	shown, left, listed := 0, len(results), map[string]bool{}
	for _, x := range results {
		cause := sharedCause(&x)
		if listed[cause] {
			continue
		}
		if shown == maxUnexpectedShown {
			fmt.Fprintf(b, "\n  and %d more in the report\n", left)
			return
		}
		c.explain(b, r, x)
		shown++
		left--
		if others := alike[cause] - 1; cause != "" && others > 0 {
			also := text.Verb(others, "other case", "breaks", "break") + " this invariant"
			if x.Failure.RuleID == judge.RuleForms {
				also = text.Verb(others, "other case", "has", "have") + " no cluster either"
			}
			fmt.Fprintf(b, "     %-9s %s\n", "also", also)
			left -= others
			listed[cause] = true
		}
	}
}

// varying matches what differs between two violations of the same invariant.
var varying = regexp.MustCompile(`\bnode \S+|\d+`)

// sharedCause describes the invariant that a result breaks, or why its cluster did not form, or is empty.
func sharedCause(x *Result) string {
	f := x.Failure
	if f == nil || (f.Rule == "" && f.RuleID != judge.RuleForms) {
		return ""
	}
	return x.Target + " " + varying.ReplaceAllString(text.FirstLine(x.Summary()), "")
}

// staleEntries lists the entries of the declaration that should be removed or checked.
func (c *Console) staleEntries(b *strings.Builder, d *Declaration) {
	if len(d.Stale) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n", c.strong("stale in "+text.OneLine(d.File, 0)))
	for _, s := range d.Stale {
		fmt.Fprintf(b, "  line %d  %s: %s\n", s.Line, text.OneLine(s.Entry, 0), text.OneLine(s.Why, 0))
	}
}

// explain prints one result with its most important evidence.
func (c *Console) explain(b *strings.Builder, r *Report, x Result) {
	title := ""
	if k := r.CaseOf(x.Case); k != nil {
		title = k.Title
	}
	fmt.Fprintf(b, "\n  %s  %s%s\n", c.mark(x.Verdict, 0), text.OneLine(x.Case, 0),
		text.After(" · ", text.OneLine(title, 0)))
	field := func(name, value string) {
		if value != "" {
			fmt.Fprintf(b, "     %-9s %s\n", name, strings.ReplaceAll(text.Printable(value), "\n", "\n               "))
		}
	}
	field("on", x.Target)
	if x.IsStale() {
		field("declared", x.Declared.Reason+text.After(" · ", x.Declared.Link))
		field("stale", x.Declared.Stale)
	}
	f := x.Failure
	if f == nil {
		field("reason", x.Reason)
		return
	}
	field("step", f.Step)
	field("class", string(f.Class))
	field("expected", strings.Join(f.Expected, "\nor "))
	if f.Got != "" {
		field("got", f.Got+text.After(" in answer to ", f.Request))
	} else {
		field("because", f.Message)
	}
	field("crash", f.Crash)
	field("besides", otherFailures(f))
	field("not known", whyNotKnown(&x))
	if f.Node != "" {
		field("node", fmt.Sprintf("%s, %s into the scenario", f.Node, text.Duration(f.AtMillis)))
	}
}

func (c *Console) counts(b *strings.Builder, r *Report) {
	table := r.Tally()
	if len(table.Rows) == 0 {
		return
	}
	width := 0
	for _, row := range table.Rows {
		width = max(width, len(row.Target.Name))
	}
	fmt.Fprintf(b, "\n%s (all selected cases)\n  %-*s", c.strong("verdicts"), width, "")
	for _, v := range table.Verdicts {
		fmt.Fprintf(b, "  %s", c.colour(v, string(v)))
	}
	b.WriteString("\n")
	for _, row := range table.Rows {
		fmt.Fprintf(b, "  %-*s", width, text.OneLine(row.Target.Name, 0))
		for _, v := range table.Verdicts {
			count := fmt.Sprint(row.Counts[v])
			if row.Counts[v] == 0 {
				count = "·"
			}
			fmt.Fprintf(b, "  %*s", len(v), count)
		}
		b.WriteString("\n")
	}
}

func (c *Console) targets(b *strings.Builder, r *Report) {
	if len(r.Targets) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n", c.strong("targets"))
	for _, t := range r.Targets {
		if t.Joined {
			fmt.Fprintf(b, "  joined  %s%s\n", text.OneLine(t.Name, 0), text.After(" · ", text.OneLine(t.Identity(),
				0)))
			for _, premise := range t.AbsentPremises() {
				fmt.Fprintf(b, "          without %s · %s\n", premise, text.OneLine(t.Lacks[premise], 0))
			}
		}
	}
	for _, t := range r.Targets {
		if !t.Joined && !isLeftOut(t) {
			state, _ := t.Absence()
			fmt.Fprintf(b, "  %s  %s%s\n", state, text.OneLine(t.Name, 0),
				text.After(" · ", text.OneLine(text.FirstLine(t.Reason), 0)))
		}
	}
}

// rerun prints a command for each target with unexpected results, or a single one if there are many and the report was
// written.
func (c *Console) rerun(b *strings.Builder, r *Report, dir string) {
	ids := map[string][]string{}
	for _, x := range r.Having(func(x *Result) bool { return x.Verdict == Fail && x.IsUnexpected() }) {
		ids[x.Target] = append(ids[x.Target], x.Case)
	}
	for _, t := range r.Targets {
		switch list := ids[t.Name]; {
		case len(list) > maxRerunIDs && dir != "":
			fmt.Fprintf(b, "rerun   clusterspec run --rerun-failed %s\n", text.ShellQuote(filepath.Join(dir, FileJSON)))
			return
		case len(list) > maxRerunIDs:
			fmt.Fprintf(b, "rerun   %d cases on %s: write a report to use --rerun-failed\n", len(list),
				text.OneLine(t.Name, 0))
		case len(list) > 0:
			fmt.Fprintf(b, "rerun   %s\n", text.Printable(r.RerunOn(t, list...)))
		}
	}
}

// mark is the verdict's letter, followed by its word padded to width columns if width is not 0.
func (c *Console) mark(v Verdict, width int) string {
	text := v.Letter()
	if width > 0 {
		text = fmt.Sprintf("%s %-*s", text, width, string(v))
	}
	return c.colour(v, text)
}

// ansi are the verdicts' colours. Only hues, so that they work on light and dark terminals.
var ansi = map[Verdict]string{
	Pass: "32", Fail: "1;31", HarnessError: "1;35", Inconclusive: "33", Flaky: "33", Deviation: "36",
	Unsupported: "2", NotRun: "2",
}

func (c *Console) colour(v Verdict, text string) string {
	if !c.options.Color {
		return text
	}
	return "\x1b[" + ansi[v] + "m" + text + "\x1b[0m"
}

func (c *Console) strong(text string) string {
	if !c.options.Color {
		return text
	}
	return "\x1b[1m" + text + "\x1b[0m"
}

// ladder prints how far each target has come, and what to build next.
func (c *Console) ladder(b *strings.Builder, r *Report) {
	title := "\n" + c.strong("ladder") + " (cases of level must that apply)\n"
	for _, t := range r.Targets {
		climb, climbed := r.Climb(t.Name)
		missing := r.ToBuild(t.Name)
		if !climbed && len(missing) == 0 {
			continue
		}
		words := climb.Words()
		if r.IsCorrect(t.Name) {
			words = "at the top"
		}
		if r.InSuite(t.Name, SuiteCore).Cases > 0 {
			words += "; " + r.SuiteWords(t.Name)
		}
		fmt.Fprintf(b, "%s  %s: %s\n", title, text.OneLine(t.Name, 0), text.OneLine(words, 0))
		title = ""
		for _, next := range result.Outline(missing) {
			fmt.Fprintf(b, "    %s\n", text.OneLine(next.Words(), 0))
		}
	}
}
