package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// The parts of the suite.
const (
	SuiteCore     = "core"     // the cluster protocol
	SuiteCommands = "commands" // how everything else behaves in a cluster
	SuiteControl  = "control"  // the controller
)

// Suites returns the parts of the suite.
func Suites() []string { return []string{SuiteCore, SuiteCommands, SuiteControl} }

// Suite returns the part of the suite that the case belongs to.
func (c *Case) Suite() string {
	switch {
	case slices.Contains(c.Tags, "@core"):
		return SuiteCore
	case c.Area == "control":
		return SuiteControl
	}
	return SuiteCommands
}

// IsKnownFault reports whether the case failed because of a fault that the server's release is known to have.
func (x *Result) IsKnownFault() bool {
	return x.Verdict == Deviation && x.Declared != nil && x.Declared.OfRelease
}

// InSuite counts a target's must-cases of a part of the suite.
func (r *Report) InSuite(target, suite string) Climb {
	return r.count(r.ResultsOn(target), func(k *Case) bool { return k.Suite() == suite })
}

// hasWholeCore reports whether all must-cases of the core were selected.
func (r *Report) hasWholeCore() bool {
	selected := 0
	for i := range r.Cases {
		if r.Cases[i].Suite() == SuiteCore && r.Cases[i].Level == Must {
			selected++
		}
	}
	return r.CoreSize > 0 && selected >= r.CoreSize
}

// IsCorrect reports whether a target has passed the whole core, apart from known faults of its release.
func (r *Report) IsCorrect(target string) bool {
	core := r.InSuite(target, SuiteCore)
	return r.hasWholeCore() && core.Passed > 0 && core.First == nil && core.Unseen == 0
}

// coreText says which targets are correct and how far the others are; "" unless the whole core was selected.
func (r *Report) coreText() string {
	var correct, others []string
	for _, t := range r.Targets {
		switch core := r.InSuite(t.Name, SuiteCore); {
		case !t.Joined || !r.hasWholeCore() || core.NotRun > 0:
		case r.IsCorrect(t.Name):
			correct = append(correct, t.Name)
		default:
			others = append(others, fmt.Sprintf("%s passes %d of %d cases of the core", t.Name, core.Passed-core.Faults,
				core.Cases+core.Unseen))
		}
	}
	if len(correct) == 1 {
		others = append(others, correct[0]+" is a correct Redis Cluster")
	} else if len(correct) > 1 {
		others = append(others, text.List(correct)+" are correct Redis Clusters")
	}
	return strings.Join(others, "; ")
}

// SuiteWords says how many must-cases of each part of the suite a target has passed: "core 430 of 430, commands 802 of
// 1100".
func (r *Report) SuiteWords(target string) string {
	var parts []string
	for _, suite := range Suites() {
		if c := r.InSuite(target, suite); c.Cases+c.Unseen > 0 {
			parts = append(parts, suite+" "+c.Count())
		}
	}
	return strings.Join(parts, ", ")
}

// Count is "12 of 14", followed by the number of known faults.
func (c Climb) Count() string {
	count := fmt.Sprintf("%d of %d", c.Passed-c.Faults, c.Cases+c.Unseen)
	if c.Faults > 0 {
		count += fmt.Sprintf(" (%s)", text.Plural(c.Faults, "known fault"))
	}
	return count
}
