package result

import (
	"slices"
	"time"
)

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
// too is then expected to fail, unless it now has a severe failure that it did not have.
func (r *Report) HoldAgainst(base *Report, file string) {
	r.Baseline = &Baseline{File: file, Suite: base.Suite, Started: base.Started, Report: base}
	before := base.Grid()
	name := map[string]string{}
	pairs, _, _ := pairTargets(base, r)
	for _, p := range pairs {
		name[p.now] = p.before
		r.Targets[r.column(p.now)].expectProbesOf(base.Targets[base.column(p.before)])
	}
	for i := range r.Results {
		x := &r.Results[i]
		earlier := before[cell{x.Case, name[x.Target]}]
		x.Before = earlier.Verdict
		if (x.failedBefore() || x.undecidedBefore()) && x.isWorseThan(&earlier) {
			x.Before = ""
		}
	}
}

// expectProbesOf marks the failures of probes that an earlier run had too.
func (t *Target) expectProbesOf(earlier Target) {
	for i, p := range t.ProbeFailures {
		isSame := func(e ProbeFailure) bool { return e.Probe == p.Probe && e.Class == p.Class }
		t.ProbeFailures[i].Expected = p.Expected || slices.ContainsFunc(earlier.ProbeFailures, isSame)
	}
}

// isWorseThan reports whether the result has a severe failure that is not excused, and that an earlier one did not
// have.
func (x *Result) isWorseThan(earlier *Result) bool {
	return x.Verdict != Deviation && slices.ContainsFunc(x.Failure.All(),
		func(f Failure) bool {
			return f.Class.IsSevere() && !slices.ContainsFunc(earlier.Failure.All(), f.repeats)
		})
}

// repeats reports whether a failure is of the same kind as an earlier one, which may be from a report without classes.
func (f *Failure) repeats(earlier Failure) bool {
	if earlier.Class != "" {
		return earlier.Class == f.Class
	}
	if f.Class == ClassCrash && earlier.Crash != "" {
		return true
	}
	isSameCheck := earlier.Step == f.Step && earlier.Rule == f.Rule
	return isSameCheck && (f.Class == ClassWrongData || slices.Equal(earlier.Expected, f.Expected))
}

// failedBefore reports whether the case failed in the baseline too.
func (x *Result) failedBefore() bool { return x.Before == Fail || x.Before == Deviation }

// undecidedBefore reports whether the baseline left the case undecided too.
func (x *Result) undecidedBefore() bool {
	return x.Before == x.Verdict || x.Verdict == Flaky && x.failedBefore()
}
