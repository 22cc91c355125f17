package result

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// KnownBug is a bug that the release of a server is known to have.
type KnownBug struct {
	// Name is its id in features/known-bugs.yaml.
	Name string `json:"name"`
	// Release is the line of releases that the server belongs to: "Redis 7.0".
	Release string `json:"release"`
	// FixedIn is the next version without the bug; empty if no fix is known.
	FixedIn string `json:"fixedIn,omitempty"`
	// Assumed means that the server is newer than the last release in which the bug was seen.
	Assumed bool `json:"assumed,omitempty"`
	// Differs says how the failure differs from the bug's symptom. The bug does not excuse it then.
	Differs string `json:"differs,omitempty"`
}

// String returns "known bug in Redis 7.0, fixed in 7.2.5".
func (b *KnownBug) String() string {
	if b.FixedIn == "" {
		return "known bug in " + b.Release + ", no fix known"
	}
	return "known bug in " + b.Release + ", fixed in " + b.FixedIn
}

// KnownBugNotices returns a sentence for each target that passes cases with known bugs, and for each on which bugs of
// an earlier release were excused.
func (r *Report) KnownBugNotices() (notices []string) {
	for _, t := range r.Targets {
		var passed, assumed []string
		for _, x := range r.Having(func(x *Result) bool { return x.Target == t.Name && x.KnownBug != nil }) {
			if x.Verdict == Pass {
				passed = append(passed, x.Case)
			} else if x.IsKnownFault() && x.KnownBug.Assumed {
				assumed = append(assumed, x.Case)
			}
		}
		if len(passed) > 0 {
			notices = append(notices, fmt.Sprintf("%s passes %s despite a known bug, which may have been fixed: %s",
				t.Name, text.Plural(len(passed), "case"), strings.Join(passed, ", ")))
		}
		if len(assumed) > 0 {
			notices = append(notices, fmt.Sprintf("%s is newer than the releases that were checked; %s the exact "+
				"symptom of a bug in those", t.Name, text.Verb(len(assumed), "excused failure", "has", "have")))
		}
	}
	return notices
}
