package result

import "time"

// Baseline is the earlier run that a report is compared with.
type Baseline struct {
	// File is the path of its report as given, Suite the version of its suite, and Started its start.
	File    string    `json:"file"`
	Suite   string    `json:"suite"`
	Started time.Time `json:"started"`

	// Report is the run itself. It is set only in the program that made the comparison, and never written.
	Report *Report `json:"-"`
}

// HoldAgainst makes an earlier run the baseline, and records each result's earlier verdict. A case that failed there
// too is then expected to fail.
func (r *Report) HoldAgainst(base *Report, file string) {
	r.Baseline = &Baseline{File: file, Suite: base.Suite, Started: base.Started, Report: base}
	before := base.Grid()
	name := map[string]string{}
	pairs, _, _ := pairTargets(base, r)
	for _, p := range pairs {
		name[p.now] = p.before
	}
	for i := range r.Results {
		x := &r.Results[i]
		x.Before = before[cell{x.Case, name[x.Target]}].Verdict
	}
}

// failedBefore reports whether the case failed in the baseline too.
func (x *Result) failedBefore() bool { return x.Before == Fail || x.Before == Deviation }

// undecidedBefore reports whether the baseline left the case undecided too.
func (x *Result) undecidedBefore() bool {
	return x.Before == x.Verdict || x.Verdict == Flaky && x.failedBefore()
}
