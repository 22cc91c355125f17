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

// SuiteCompat is what cluster clients rely on. Its cases also belong to one of the parts.
const SuiteCompat = "compat"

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

// IsIn reports whether the case belongs to a part of the suite, or to SuiteCompat.
func (c *Case) IsIn(suite string) bool {
	return c.Suite() == suite || suite == SuiteCompat && slices.Contains(c.Tags, "@compat")
}

// IsKnownFault reports whether the case failed because of a fault that the server's release is known to have.
func (x *Result) IsKnownFault() bool {
	return x.Verdict == Deviation && x.Declared != nil && x.Declared.OfRelease
}

// InSuite counts a target's must-cases of a part of the suite.
func (r *Report) InSuite(target, suite string) Climb {
	return r.count(r.ResultsOn(target), func(k *Case) bool { return k.IsIn(suite) })
}

// hasWhole reports whether all must-cases of the core, or of SuiteCompat, were selected.
func (r *Report) hasWhole(suite string) bool {
	selected, size := 0, map[string]int{SuiteCore: r.CoreSize, SuiteCompat: r.CompatSize}[suite]
	for i := range r.Cases {
		if r.Cases[i].IsIn(suite) && r.Cases[i].Level == Must {
			selected++
		}
	}
	return size > 0 && selected >= size
}

// hasPassed reports whether a target has passed all of a suite, apart from known bugs of its release.
func (r *Report) hasPassed(target, suite string) bool {
	c := r.InSuite(target, suite)
	return r.hasWhole(suite) && c.Passed > 0 && c.First == nil && c.Unseen == 0
}

// IsCorrect reports whether a target has passed the whole core: it can be a peer of Redis.
func (r *Report) IsCorrect(target string) bool { return r.hasPassed(target, SuiteCore) }

// IsCompatible reports whether a target has passed all of SuiteCompat: cluster clients work with it.
func (r *Report) IsCompatible(target string) bool { return r.hasPassed(target, SuiteCompat) }

// claimsText says how much of the core and of SuiteCompat each target has passed. It leaves out either unless all
// its cases were selected.
func (r *Report) claimsText() string {
	var compatible, parts []string
	for _, t := range r.Targets {
		for _, suite := range []string{SuiteCompat, SuiteCore} {
			switch c := r.InSuite(t.Name, suite); {
			case !t.Joined || !r.hasWhole(suite) || c.NotRun > 0:
			case suite == SuiteCore || !r.hasPassed(t.Name, suite):
				parts = append(parts, fmt.Sprintf("%s passes %d of %d required %s cases%s", t.Name, c.Passed-c.Faults,
					c.Cases+c.Unseen, suite, c.knownBugsText()))
			default:
				compatible = append(compatible, t.Name)
			}
		}
	}
	if len(compatible) > 0 {
		parts = append(parts, "cluster clients work with "+text.List(compatible))
	}
	return strings.Join(parts, "; ")
}

// SuiteWords says how many must-cases of each part of the suite a target has passed: "core 430 of 430, commands 802 of
// 1100".
func (r *Report) SuiteWords(target string) string {
	var parts []string
	for _, suite := range append([]string{SuiteCompat}, Suites()...) {
		if c := r.InSuite(target, suite); c.Cases+c.Unseen > 0 && (suite != SuiteCompat || r.hasWhole(suite)) {
			parts = append(parts, suite+" "+c.Count())
		}
	}
	return strings.Join(parts, ", ")
}

// Count is "12 of 14", followed by the number of known bugs.
func (c Climb) Count() string {
	return fmt.Sprintf("%d of %d", c.Passed-c.Faults, c.Cases+c.Unseen) + c.knownBugsText()
}

func (c Climb) knownBugsText() string {
	if c.Faults == 0 {
		return ""
	}
	return " (" + text.Plural(c.Faults, "known bug") + ")"
}
