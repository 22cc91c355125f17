// Package judge decides whether a failure counts. It is pure.
//
// Known bugs, declarations, stalls and storms only offer excuses. Decide accepts one if it covers every failure of a
// result, and no excuse covers a crash, a hang or wrong data that it does not name.
package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Kind is a kind of excuse.
type Kind string

// The kinds of excuses.
const (
	KnownBug    Kind = "known bug"     // of the server's release
	Difference  Kind = "difference"    // a profile expects the scenario to fail, as in a cluster of two kinds of nodes
	Declared    Kind = "declared"      // a deviation in a declaration
	Sometimes   Kind = "sometimes"     // the same, of a scenario that may also pass
	Unsupported Kind = "unsupported"   // the target lacks a command, an ability or an area
	Premise     Kind = "premise"       // the server lacks a part of Redis's design
	Stall       Kind = "stall"         // this machine has stalled, so the scenario runs again
	TooLate     Kind = "too late"      // a step has missed a window of time, so the scenario runs again
	NotOfClient Kind = "not of client" // the cluster has failed while a client library was tested
	FailedProbe Kind = "failed probe"  // a storm leaves out what the server does not have
	EndedEarly  Kind = "ended early"   // the next steps of a storm's history no longer fit the cluster
	Dismissed   Kind = "dismissed"     // this machine has stalled during a storm's history
)

// kinds has the verdict that each kind of excuse gives, and whether it only covers what a delay can cause.
var kinds = map[Kind]struct {
	verdict result.Verdict
	isDelay bool
}{
	KnownBug:    {verdict: result.Deviation},
	Difference:  {verdict: result.Deviation},
	Declared:    {verdict: result.Deviation},
	Sometimes:   {verdict: result.Deviation},
	Unsupported: {verdict: result.Unsupported},
	Premise:     {verdict: result.Unsupported},
	Stall:       {verdict: result.Inconclusive, isDelay: true},
	TooLate:     {verdict: result.Inconclusive, isDelay: true},
	NotOfClient: {verdict: result.Inconclusive},
	FailedProbe: {verdict: result.Unsupported},
	EndedEarly:  {verdict: result.Inconclusive},
	Dismissed:   {verdict: result.Inconclusive, isDelay: true},
}

// Kinds returns all kinds of excuses. TestExcuses injects a crash, a hang and a lost write behind each.
func Kinds() []Kind { return slices.Sorted(maps.Keys(kinds)) }

// Excuse is a reason why a failure may not count.
type Excuse struct {
	Kind Kind
	// Only restricts the excuse to one way of failing; nil: any that is not severe.
	Only Pattern
}

// Pattern describes one way in which a scenario fails.
type Pattern interface {
	// Mismatch says how the first failure of a result differs from the pattern, or returns "".
	Mismatch(x *result.Result) string
	// Names reports whether the pattern expects a severe failure, which is the first one or was found afterwards.
	Names(f *result.Failure, isFirst bool) bool
}

// Decision is the verdict for a result.
type Decision struct {
	Verdict result.Verdict
	// Excuse is the index of the excuse that applies, or -1.
	Excuse int
	// Objection says why the first excuse does not apply, if none does.
	Objection string
}

// IsExcused reports whether one of the excuses applies.
func (d Decision) IsExcused() bool { return d.Excuse >= 0 }

// Decide returns the verdict for a result that has not passed: that of the first excuse that covers all its failures,
// and otherwise Fail.
func Decide(x *result.Result, excuses ...Excuse) Decision {
	refused := Decision{Verdict: result.Fail, Excuse: -1}
	for i, e := range excuses {
		objection := e.objection(x)
		if objection == "" {
			return Decision{Verdict: kinds[e.Kind].verdict, Excuse: i}
		}
		refused.Objection = cmp.Or(refused.Objection, objection)
	}
	return refused
}

// objection says why an excuse does not cover a result, or returns "".
func (e Excuse) objection(x *result.Result) string {
	if e.Only != nil {
		if mismatch := e.Only.Mismatch(x); mismatch != "" {
			return mismatch
		}
	}
	for i, f := range x.Failure.All() {
		if !e.covers(&f, i == 0) {
			return fmt.Sprintf("a failure of class %s is not expected: %s", f.Class, text.FirstLine(f.Message))
		}
	}
	return ""
}

func (e Excuse) covers(f *result.Failure, isFirst bool) bool {
	switch kind, isListed := kinds[e.Kind]; {
	case !isListed:
		return false
	case kind.isDelay:
		return f.DependsOnTime && f.Class != result.ClassCrash && f.Class != result.ClassHang
	case f.Class.IsSevere():
		return e.Only != nil && e.Only.Names(f, isFirst)
	}
	return true
}

// IsSevere reports whether a result has a crash, a hang or wrong data.
func IsSevere(x *result.Result) bool {
	return slices.ContainsFunc(x.Failure.All(), func(f result.Failure) bool { return f.Class.IsSevere() })
}
