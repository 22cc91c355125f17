package result

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// transcriptLines is how many of the last requests are shown for a failure.
const transcriptLines = 4

// maxFaultRunes keeps a known bug on one line.
const maxFaultRunes = 80

// LadderText describes a target's position on the ladder, what to build next, and the traffic of the first failure.
func (r *Report) LadderText(target string) string {
	var b strings.Builder
	climb, _ := r.Climb(target)
	results := r.ResultsOn(target)
	fmt.Fprintf(&b, "%s\n\n", text.OneLine(target, 0))
	for _, rung := range r.Ladder {
		at := r.OnRung(rung, results)
		if at.Cases+at.Unseen == 0 {
			continue
		}
		mark := " "
		switch {
		case rung.Number <= climb.Reached.Number:
			mark = "✓"
		case rung.Number == climb.Next.Number:
			mark = "→"
		}
		fmt.Fprintf(&b, "  %s %2d %-32s %3d of %d\n", mark, rung.Shown(), rung.Name, at.Passed-at.Faults,
			at.Cases+at.Unseen)
		b.WriteString(r.knownFaultsText(rung, results))
	}
	if r.IsCompatible(target) {
		fmt.Fprintf(&b, "\ncluster clients work with %s: %s %s\n", text.OneLine(target, 0), SuiteCompat,
			r.InSuite(target, SuiteCompat).Count())
	}
	if r.IsCorrect(target) {
		fmt.Fprintf(&b, "\n%s passes the core: %s\n", text.OneLine(target, 0), r.SuiteWords(target))
	}
	if missing := r.ToBuild(target); len(missing) > 0 {
		b.WriteString("\nnext to build\n")
		for _, next := range Outline(missing) {
			fmt.Fprintf(&b, "  %s\n", text.OneLine(next.Words(), 0))
		}
	}
	if wrong := r.FirstWrong(target); wrong != nil {
		b.WriteString("\nfirst failure: " + r.WrongText(wrong))
	}
	if climb.First == nil && climb.Unseen > 0 {
		fmt.Fprintf(&b, "\nunknown: only %d of %d on rung %d ran\n%s", climb.Cases, climb.Cases+climb.Unseen,
			climb.Next.Shown(), r.unsupportedReason(climb.Next, results))
	}
	if climb.Next.Number == 0 && climb.Reached.Number != 0 {
		b.WriteString("\nthe top is reached\n")
	}
	return b.String()
}

// knownFaultsText has a line for each known bug of the release on a rung.
func (r *Report) knownFaultsText(rung Rung, results map[string]*Result) (lines string) {
	for _, c := range r.Cases {
		if x := results[c.ID]; c.Phase == rung.Number && x != nil && x.IsKnownFault() {
			lines += fmt.Sprintf("         known bug in %s: %s\n", c.ID, text.OneLine(x.Declared.Reason, maxFaultRunes))
		}
	}
	return lines
}

// unsupportedReason is the reason of the first case on a rung that could not be tested.
func (r *Report) unsupportedReason(rung Rung, results map[string]*Result) string {
	for _, c := range r.Cases {
		if x := results[c.ID]; c.Phase == rung.Number && x != nil && x.Verdict == Unsupported && x.Reason != "" {
			return "  " + text.OneLine(x.Reason, 0) + "\n"
		}
	}
	return ""
}

// FirstWrong returns the failed result on the lowest rung, preferably a must-case; nil if only commands are missing.
func (r *Report) FirstWrong(target string) (first *Result) {
	results := r.ResultsOn(target)
	for _, rung := range r.Ladder {
		for _, c := range r.Cases {
			x := results[c.ID]
			if c.Phase != rung.Number || x == nil || x.Verdict == Pass || x.Verdict == Unsupported ||
				x.Verdict == NotRun || x.IsKnownFault() {
				continue
			}
			if c.Level == Must && !x.Wording {
				return x
			}
			first = cmp.Or(first, x)
		}
	}
	return first
}

// WrongText describes a failed result with its last requests and replies, and any crash, hang or lost write.
func (r *Report) WrongText(x *Result) string {
	var b strings.Builder
	title := ""
	for i := range r.Cases {
		if r.Cases[i].ID == x.Case {
			title = r.Cases[i].Title
		}
	}
	fmt.Fprintf(&b, "%s · %s\n", x.Case, title)
	if x.Failure == nil {
		fmt.Fprintf(&b, "  %s\n", text.OneLine(x.Reason, 0))
		return b.String()
	}
	return b.String() + x.Failure.checkText() + x.Failure.severeText()
}

// checkText has the last requests and replies of a failure, and what was expected.
func (f *Failure) checkText() string {
	var b strings.Builder
	said := f.Exchanges
	for i := len(said) - 1; i >= 0; i-- { // in a pipeline, right replies may follow the wrong one
		if said[i].Reply == f.Got {
			said = said[:i+1]
			break
		}
	}
	for _, e := range said[max(0, len(said)-transcriptLines):] {
		fmt.Fprintf(&b, "  %s> %s\n  %s< %s\n", e.Node, text.OneLine(e.Request, 0), e.Node, text.OneLine(e.Reply, 0))
	}
	if len(f.Expected) == 0 {
		fmt.Fprintf(&b, "  %s\n", text.OneLine(f.Message, 0))
		return b.String()
	}
	fmt.Fprintf(&b, "  expected %s\n", text.OneLine(strings.Join(f.Expected, " or "), 0))
	if len(said) == 0 || said[len(said)-1].Reply != f.Got {
		fmt.Fprintf(&b, "  got %s\n", text.OneLine(f.Got+text.After(" in answer to ", f.Request), 0))
	}
	return b.String()
}

// severeText has the crash with its stack, and the hangs and lost writes that the failed check does not state.
func (f *Failure) severeText() string {
	var b strings.Builder
	for _, line := range strings.FieldsFunc(f.Crash, func(r rune) bool { return r == '\n' }) {
		fmt.Fprintf(&b, "  %s\n", text.Printable(line))
	}
	if f.Class == ClassHang && f.Rule == "" {
		b.WriteString("  a node hangs\n")
	}
	for _, other := range f.Also {
		if other.Crash == "" || other.Crash != f.Crash {
			fmt.Fprintf(&b, "  besides: %s\n", text.OneLine(other.Message, 0))
		}
	}
	return b.String()
}
