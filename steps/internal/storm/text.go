package storm

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
)

// longestReason limits a reason in a terminal.
const longestReason = 400

// counts says how the histories ended.
func (s *Summary) counts() string {
	parts := []string{fmt.Sprint(s.runs(reports.Pass), " passed")}
	for _, other := range []struct {
		verdict reports.Verdict
		words   string
	}{
		{reports.Fail, "failed"}, {reports.Inconclusive, "ended early"}, {reports.Unsupported, "unsupported"},
		{reports.HarnessError, "with an error of the harness"},
	} {
		if n := s.runs(other.verdict); n > 0 {
			parts = append(parts, fmt.Sprint(n, " ", other.words))
		}
	}
	return histories(len(s.Runs)) + ": " + strings.Join(parts, ", ")
}

func (s *Summary) writes() string {
	return fmt.Sprintf("%d acknowledged writes were audited; %d were lost where the protocol allows it", s.Acknowledged,
		s.Lost)
}

// Progress returns a line about the storm so far.
func (s *Summary) Progress() string {
	return fmt.Sprintf("%7s  %s; %s", time.Since(s.Started).Round(time.Second), s.counts(),
		text.Plural(s.count(Confirmed), "finding"))
}

// String describes the run in a line, and its reason in another.
func (r *Run) String() string {
	return fmt.Sprintf("%7d  %s %s (%s)%s", r.Number, r.Verdict.Letter(), r.Title, text.Duration(r.DurationMillis),
		text.After("\n           ", text.OneLine(r.Reason, longestReason)))
}

// Progress returns a line about what is known of the finding so far.
func (f *Finding) Progress() string {
	return fmt.Sprintf("%7s  %s, %d steps: %s. %s", f.Name, f.Status, f.Steps,
		text.OneLine(f.Title, longestReason), f.frequency())
}

// WriteText writes the result for a terminal. dir has the files.
func (s *Summary) WriteText(w io.Writer, dir string) {
	if len(s.Runs) > 0 {
		fmt.Fprintf(w, "\n%s\n%s\n\n", s.counts(), s.writes())
		for _, r := range s.States {
			times := "not reached"
			if r.Times > 0 {
				times = text.Times(r.Times)
			}
			fmt.Fprintf(w, "  %-42s %s\n", r.State, times)
		}
	}
	for _, event := range slices.Sorted(maps.Keys(s.LeftOut)) {
		fmt.Fprintf(w, "left out %s: %s\n", event, text.OneLine(s.LeftOut[event], longestReason))
	}
	for _, probe := range slices.Sorted(maps.Keys(s.FailedProbes)) {
		fmt.Fprintf(w, "\nthe probe of %s failed: %s\n", probe, text.OneLine(s.FailedProbes[probe], longestReason))
	}
	for _, verdict := range []reports.Verdict{reports.HarnessError, reports.Unsupported} {
		if i := slices.IndexFunc(s.Runs, func(r *Run) bool { return r.Verdict == verdict }); i >= 0 {
			fmt.Fprintf(w, "\n%s\n", s.Runs[i])
		}
	}
	for _, f := range s.Findings {
		if f.Status == Dismissed {
			fmt.Fprintf(w, "\n%s dismissed: it failed while this machine stalled, and not when it was repeated\n",
				f.Name)
			continue
		}
		fmt.Fprintf(w, "\n%s %s: %s\n  events    %s\n  reason    %s\n", f.Name, f.Status,
			text.OneLine(f.Title, longestReason), f.Events, text.OneLine(f.Reason, longestReason))
		for _, frame := range f.Stack {
			fmt.Fprintf(w, "            %s\n", text.OneLine(frame, longestReason))
		}
		if f.Known != nil {
			fmt.Fprintf(w, "  known     %s; see scenario %s\n", f.Known.Fault, f.Known.Scenario)
		}
		fmt.Fprintf(w, "  seen in   %s, first after %s\n  scenario  %d steps. %s\n  repeat    %s\n",
			histories(len(f.Histories)), text.Duration(f.FoundAfterMillis), f.Steps, f.frequency(), f.Command)
	}
	code, reason := s.Verdict()
	fmt.Fprintf(w, "\nreport  %s\nexit %d  %s\n", dir, code, reason)
}
