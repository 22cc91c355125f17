package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// Detail is what package judge needs to know of a Failure or a Violation. reports.Failure describes the fields.
type Detail struct {
	Class  reports.Class // "": a wrong reply, or timing if a step has waited in vain
	RuleID string
	Value  string
	Facts  []string
	// Certain means that no stall of this machine can cause the failure.
	Certain bool
}

func (d *Detail) detail() *Detail { return d }

// DetailOf returns the Detail of the failure in an error, or nil if it has none.
func DetailOf(err error) *Detail {
	var detailed interface{ detail() *Detail }
	if errors.As(err, &detailed) {
		return detailed.detail()
	}
	return nil
}

// With completes the Detail of the failure in an error, if it has one, and returns the error. Fields that are set stay.
func With(more Detail, err error) error {
	if d := DetailOf(err); d != nil {
		*d = Detail{Class: cmp.Or(d.Class, more.Class), RuleID: cmp.Or(d.RuleID, more.RuleID),
			Value: cmp.Or(d.Value, more.Value), Facts: slices.Concat(d.Facts, more.Facts),
			Certain: d.Certain || more.Certain}
	}
	return err
}

// Found adds the actual value to the failure in an error, if it has one. Known bugs are recognized by that value.
func Found(value any, err error) error {
	if err == nil {
		return nil
	}
	return With(Detail{Value: fmt.Sprint(value)}, err)
}

// None is the value of a check that has found nothing.
const None = "none"

// Unanswered returns the Detail of a request without a reply. The error is nil if its connection is still open.
func Unanswered(err error) Detail {
	if err == nil || target.TimedOut(err) {
		return Detail{Class: reports.ClassTiming, RuleID: judge.RuleAnswers, Value: judge.TimedOut}
	}
	return Detail{Class: reports.ClassWrongReply, RuleID: judge.RuleAnswers, Value: judge.Closed}
}

// Describe returns the error that has ended a scenario as data for a report, without its step and time.
func Describe(err error) reports.Failure {
	d := cmp.Or(DetailOf(err), &Detail{})
	f := reports.Failure{Message: err.Error(), Class: cmp.Or(d.Class, reports.ClassWrongReply), RuleID: d.RuleID,
		Value: shorten(d.Value), Facts: d.Facts, DependsOnTime: !d.Certain}
	if broken, is := errors.AsType[*Violation](err); is {
		f.Node, f.Rule, f.Crash = broken.Node, broken.Rule, broken.Crash
	}
	if failed, is := errors.AsType[*Failure](err); is {
		f.Expected, f.Got, f.Node, f.Request = failed.Want, failed.ShownGot(), failed.Node, failed.Asked
	}
	if errors.Is(err, ErrNotFormed) {
		f.Class, f.RuleID = reports.ClassTiming, judge.RuleForms
	}
	return f
}
