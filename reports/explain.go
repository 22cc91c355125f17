package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteExplanation explains a case as text: what it checks and why, and the result on each target. Targets that passed
// get one line, unless the case passed everywhere or whole is set.
func WriteExplanation(w io.Writer, r *Report, id string, whole bool) error {
	c := r.CaseOf(id)
	if c == nil {
		return fmt.Errorf("explaining %q: the report has no such case; it has %s%s", id,
			text.Plural(len(r.Cases), "case"),
			withPrefix(r, id))
	}
	p := &explanation{}
	p.line("%s · %s · %s", c.ID, strings.ToUpper(string(c.Level)), c.Title)
	p.field("requires", c.Rule)
	p.field("proves", requirementIDs(id))
	p.field("source", c.Source)
	p.field("feature", fmt.Sprintf("%s:%d", c.Feature, c.Line))
	passed := true
	grid := r.Grid()
	for _, t := range r.Targets {
		x, ok := grid.Of(id, t.Name)
		passed = passed && (!ok || x.Verdict == Pass)
	}
	for _, t := range r.Targets {
		x, ok := grid.Of(id, t.Name)
		switch {
		case !ok:
			p.line("\n%s did not join: %s", t.Name, t.Reason)
		case x.Verdict == Pass && !passed && !whole && !x.IsStale():
			p.line("\n%s  %s %s, %s", t.Name, x.Verdict.Letter(), x.Verdict.Word(), text.Duration(x.DurationMillis))
		default:
			p.result(r, t, x)
		}
	}
	_, err := io.WriteString(w, p.text.String())
	return err
}

// withPrefix lists the cases whose ids begin with the given one.
func withPrefix(r *Report, id string) string {
	var below []string
	for _, c := range r.Cases {
		if strings.HasPrefix(c.ID, strings.TrimSuffix(id, "/")+"/") {
			below = append(below, c.ID)
		}
	}
	if len(below) == 0 {
		return ""
	}
	return ", such as " + strings.Join(below[:min(3, len(below))], ", ")
}

// explanation is the text being written.
type explanation struct{ text strings.Builder }

func (p *explanation) line(format string, args ...any) {
	p.text.WriteString(text.Printable(fmt.Sprintf(format, args...)) + "\n")
}

// field writes a name and a text, which may have several lines. It skips empty texts.
func (p *explanation) field(name, text string) {
	if text != "" {
		p.line("  %-10s %s", name, strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n             "))
	}
}

// result describes the result on one target.
func (p *explanation) result(r *Report, t Target, x Result) {
	p.line("\n%s  %s %s, %s%s", t.Name, x.Verdict.Letter(), x.Verdict.Word(), text.Duration(x.DurationMillis),
		text.After(" · ", t.Identity()))
	if x.Runs > 1 {
		p.field("runs", fmt.Sprintf("passed %d of %d", x.Passed, x.Runs))
	}
	if x.Stalled > 0 {
		p.field("noise",
			fmt.Sprintf("repeated %s, because it failed while this machine stalled%s", text.Times(x.Stalled),
				text.After(": ", x.StalledReason)))
	}
	p.field("before", string(x.Before))
	if d := x.Declared; d != nil {
		p.field("declared", d.Reason+text.After(" · ", d.Link)+text.After(" · until ", d.Expires))
		p.field("stale", d.Stale)
	}
	if f := x.Failure; f != nil {
		p.field("step", f.Step)
		p.field("class", string(f.Class))
		p.field("expected", strings.Join(f.Expected, "\nor "))
		if f.Got != "" {
			p.field("got", f.Got)
		} else {
			p.field("because", f.Message)
		}
		p.field("crash", f.Crash)
		p.field("besides", otherFailures(f))
		p.field("not known", whyNotKnown(&x))
		p.field("seen",
			strings.TrimSpace(text.After("on node ", f.Node)+" "+text.Duration(f.AtMillis)+" into the scenario"))
	} else {
		p.field("reason", x.Reason)
	}
	p.steps(x.Steps)
	p.waits(x.Waits)
	if wr := x.Writes; wr != nil {
		p.field("writes",
			fmt.Sprintf("%d acknowledged to %d keys; %d lost, %d unread at the end", wr.Acknowledged, wr.Keys, wr.Lost,
				wr.Unread))
	}
	for _, policy := range x.Policies {
		p.field("policy", policy.What+": "+policy.Outcome)
	}
	p.timeline(x.Timeline)
	p.nodeViews(result.ReadBeliefs(x.Nodes))
	p.line("")
	p.field("reproduce", r.RerunOn(t, x.Case))
}

func (p *explanation) steps(steps []Step) {
	if len(steps) > 0 {
		p.line("\n  steps")
	}
	for _, s := range steps {
		p.line("    %s %8s  %s", s.Verdict.Letter(), text.Duration(s.DurationMillis),
			s.Keyword+" "+strings.ReplaceAll(s.Text, "\n", "\n                  "))
	}
}

func (p *explanation) waits(waits []Wait) {
	if len(waits) > 0 {
		p.line("\n  waits")
	}
	for _, w := range waits {
		p.line("    %8s of %-8s  %s", text.Duration(w.UsedMillis), text.Duration(w.AllowedMillis), w.What)
	}
}

// timelineEntry is an exchange, a frame or a fault as text.
type timelineEntry struct {
	at   int64
	text string
}

// timeline lists exchanges, frames and faults by time.
func (p *explanation) timeline(line Timeline) {
	var all []timelineEntry
	hasLibrary := slices.ContainsFunc(line.Exchanges, func(e Exchange) bool { return e.Library })
	for _, e := range line.Exchanges {
		sender := "client"
		if e.Library {
			sender = "library"
		} else if hasLibrary {
			sender = "suite  "
		}
		said := fmt.Sprintf("%s → %-4s %s: %s", sender, e.Node, e.Request, e.Reply)
		all = append(all, timelineEntry{e.AtMillis, said})
	}
	for _, f := range line.Frames {
		lost := ""
		if f.Lost {
			lost = " (lost)"
		}
		all = append(all,
			timelineEntry{f.AtMillis,
				fmt.Sprintf("bus  %3s → %-4s %s%s%s", f.From, f.To, f.Type, text.After(": ", f.Text), lost)})
	}
	for _, f := range line.Faults {
		all = append(all, timelineEntry{f.AtMillis, fmt.Sprintf("*** %s %s: %s", f.Kind, text.List(f.Nodes), f.Text)})
	}
	if len(all) == 0 {
		return
	}
	slices.SortStableFunc(all, func(a, b timelineEntry) int { return cmp.Compare(a.at, b.at) })
	p.line("\n  timeline (seconds)")
	for _, m := range all {
		p.line("    %8s  %s", text.Seconds(m.at), m.text)
	}
	if line.Dropped > 0 {
		p.line("              and %d more that were not recorded", line.Dropped)
	}
}

// nodeViews lists for each node what the others know about it, with equal views combined.
func (p *explanation) nodeViews(grid result.Beliefs) {
	if len(grid.Rows) == 0 {
		return
	}
	p.line("\n  views of the nodes")
	for _, row := range grid.Rows {
		if !row.Node.Alive {
			p.line("    %s did not answer", row.Node.Name)
		}
	}
	for i, s := range grid.Subjects {
		who := map[string][]string{}
		var said []string
		for _, row := range grid.Rows {
			if !row.Node.Alive {
				continue
			}
			belief := viewText(row.Cells[i])
			if who[belief] == nil {
				said = append(said, belief)
			}
			who[belief] = append(who[belief], row.Node.Name)
		}
		for _, belief := range said {
			p.line("    %-4s %s, according to %s", s.Name, belief, text.List(who[belief]))
		}
	}
}

// viewText describes one node's view of another.
func viewText(b result.Belief) string {
	if !b.Known {
		return "is unknown"
	}
	words := "is " + b.Role + " with config epoch " + b.Epoch
	if len(b.Slots) > 0 {
		words += ", slots " + strings.Join(b.Slots, " ")
	}
	return words + text.After(", ", strings.Join(b.Trouble, ", "))
}

// otherFailures returns the messages of the failures that were found after the first, one on each line.
func otherFailures(f *Failure) string {
	var lines []string
	for _, other := range f.Also {
		lines = append(lines, other.Message)
	}
	return strings.Join(lines, "\n")
}

// whyNotKnown says why a known bug of the scenario does not excuse its failure, or returns "".
func whyNotKnown(x *Result) string {
	if x.KnownBug == nil || x.KnownBug.Differs == "" {
		return ""
	}
	return fmt.Sprintf("this is not the known bug %s: %s", x.KnownBug.Name, x.KnownBug.Differs)
}
