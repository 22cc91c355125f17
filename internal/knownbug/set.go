package knownbug

import (
	"fmt"
	"iter"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports/result"
)

// Known is a bug of the release under test.
type Known struct {
	*Bug
	InRelease result.KnownBug
}

// Declared describes the bug as the reason of a deviation.
func (k *Known) Declared() *result.Declared {
	return &result.Declared{Reason: fmt.Sprintf("%s (%s): %s", k.Title, &k.InRelease, k.Because), Link: k.Source,
		OfRelease: true}
}

// Set has the bugs of one release.
type Set []Known

// In returns the first bug that shows in a scenario, or nil.
func (set Set) In(id string) *Known {
	for k := range set.sightings(id) {
		return k
	}
	return nil
}

// sightings iterates over the symptoms in a scenario.
func (set Set) sightings(id string) iter.Seq2[*Known, *Sighting] {
	return func(yield func(*Known, *Sighting) bool) {
		for _, k := range set {
			for _, s := range k.Scenarios {
				if s.IsIn(id) && !yield(&k, &s) {
					return
				}
			}
		}
	}
}

// Apply turns a failure with the symptom of a known bug into a deviation. It also notes the bug in a result that passes
// unexpectedly, or that fails in another way.
func (set Set) Apply(x *result.Result) {
	var bugs []*Known
	var excuses []judge.Excuse
	for k, s := range set.sightings(x.Case) {
		bugs, excuses = append(bugs, k), append(excuses, judge.Excuse{Kind: judge.KnownBug, Only: &s.Symptom})
		if x.Verdict == result.Pass && !s.Sometimes {
			x.KnownBug = &k.InRelease
		}
	}
	if x.Verdict != result.Fail || len(bugs) == 0 {
		return
	}
	decision := judge.Decide(x, excuses...)
	k := bugs[max(0, decision.Excuse)]
	x.Verdict, x.KnownBug = decision.Verdict, &k.InRelease
	x.KnownBug.Differs = decision.Objection
	if decision.IsExcused() {
		x.Declared = k.Declared()
	}
}

// InStorm returns the bug that explains the failure of a history, or nil.
func (set Set) InStorm(x *result.Result) *Known {
	for _, k := range set {
		for _, s := range k.Storm {
			if judge.Decide(x, judge.Excuse{Kind: judge.KnownBug, Only: &s}).IsExcused() {
				return &k
			}
		}
	}
	return nil
}
