package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// isLeftOut reports whether the run would have used a target by default, if this machine had it.
func isLeftOut(t Target) bool { return !t.Joined && !t.Named && !t.Broken }

// leftOut prints the targets and cases for which this machine lacks something. Their reasons say how to get it.
func (c *Console) leftOut(b *strings.Builder, r *Report) {
	title := "\n" + c.strong("left out, since this machine lacks something") + "\n"
	entry := func(what, reason string) {
		fmt.Fprintf(b, "%s  %s\n    %s\n", title, text.OneLine(what, 0), text.OneLine(text.FirstLine(reason), 0))
		title = ""
	}
	for _, t := range r.Targets {
		if isLeftOut(t) {
			entry("the target "+t.Name, t.Reason)
		}
	}
	for _, lack := range machineLacks(r) {
		entry(fmt.Sprintf("%s on %s, for %s", text.Plural(len(lack.cases), "case"), text.List(lack.targets), lack.name),
			lack.reason)
	}
}

// machineLack is a thing that this machine lacks, with what did not run without it.
type machineLack struct {
	name, reason string
	cases        map[string]bool
	targets      []string
}

// machineLacks groups the results that are unsupported on this machine by their reason.
func machineLacks(r *Report) (all []*machineLack) {
	for _, x := range r.Results {
		if x.Verdict != Unsupported || x.Lacking == nil || x.Lacking.Of != LackMachine {
			continue
		}
		at := slices.IndexFunc(all, func(lack *machineLack) bool { return lack.reason == x.Reason })
		if at < 0 {
			at = len(all)
			all = append(all, &machineLack{name: x.Lacking.Name, reason: x.Reason, cases: map[string]bool{}})
		}
		lack := all[at]
		lack.cases[x.Case] = true
		if !slices.Contains(lack.targets, x.Target) {
			lack.targets = append(lack.targets, x.Target)
		}
	}
	return all
}
