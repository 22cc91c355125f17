// Package verdict has the errors that end a scenario early, and the verdict for each. Any other error is a fault of the
// harness.
package verdict

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Failure is a check that did not hold.
type Failure struct {
	Detail
	Node string   // "" if it is about several nodes
	Want []string // each of these would have been accepted
	Got  string
	At   time.Time
	// Asked is the request that Got answers, if the step sent several.
	Asked string
	// Absent is the command that the server does not have, if that caused the failure.
	Absent string
	// Waited says how long the step waited, "38ms of 2s", or "".
	Waited string
	// Wording says that an error has the expected code, and only other words.
	Wording bool
	// OfClient says that a client library has failed, and not the cluster.
	OfClient bool
}

// MaxGotBytes limits what a failure quotes. A faulty server can reply with hundreds of megabytes, which would be in the
// report several times.
const MaxGotBytes = 256 << 10

// ShownGot returns Got, or its beginning and its size if it is too long.
func (f *Failure) ShownGot() string { return shorten(f.Got) }

func shorten(got string) string {
	if len(got) <= MaxGotBytes {
		return got
	}
	return fmt.Sprintf("%s… (%d bytes in all)", strings.ToValidUTF8(got[:MaxGotBytes], ""), len(got))
}

func (f *Failure) Error() string {
	text := fmt.Sprintf("expected %s, got %s", strings.Join(f.Want, " or "), f.ShownGot())
	if f.Node != "" {
		text = "node " + f.Node + ": " + text
	}
	if f.Asked != "" {
		text += " in answer to " + f.Asked
	}
	if f.Waited != "" {
		text += " (after " + f.Waited + ")"
	}
	if f.Absent != "" {
		return reports.NotThere(f.Absent, text)
	}
	return text
}

// Unsupported says that the target or the machine cannot do what the scenario needs.
type Unsupported struct{ Reason string }

func (u *Unsupported) Error() string { return u.Reason }

// Missed says that a scenario came too late for a window of time on which it depends, so it shows nothing.
type Missed struct{ Reason string }

func (m *Missed) Error() string { return "the scenario was too slow: " + m.Reason }

// notRun says why a scenario was not started.
type notRun struct{ Reason string }

func (n *notRun) Error() string { return n.Reason }

// ErrInterrupted ends a step when the run is interrupted.
var ErrInterrupted = &notRun{"the run was interrupted"}

// StartError says that the target did not start.
type StartError struct{ Err error }

func (e *StartError) Error() string { return "starting nodes: " + e.Err.Error() }
func (e *StartError) Unwrap() error { return e.Err }

// ErrNotFormed is in the error of a cluster whose nodes did not come to agree, or did not answer.
var ErrNotFormed = errors.New("the cluster did not form")

// FormError says that nodes started but did not form a cluster.
type FormError struct {
	Err       error
	Logs      string
	Recording *record.Recording // of the nodes, if the run records scenarios
}

func (e *FormError) Error() string { return e.Err.Error() + e.Logs }
func (e *FormError) Unwrap() error { return e.Err }

// BrokenNodes adds the crashes and hangs of its nodes to the error of a cluster that no scenario could use.
type BrokenNodes struct {
	Err        error
	Breakdowns []error
}

func (e *BrokenNodes) Error() string { return e.Err.Error() }
func (e *BrokenNodes) Unwrap() error { return e.Err }

// BreakdownsIn returns the crashes and hangs that an error carries.
func BreakdownsIn(err error) []error {
	if broken, is := errors.AsType[*BrokenNodes](err); is {
		return broken.Breakdowns
	}
	return nil
}

// Of returns the verdict for the error that ended a scenario.
func Of(err error) reports.Verdict {
	var (
		failed  *Failure
		cannot  *Unsupported
		missing *target.Unavailable
		skipped *notRun
		forming *FormError
		broken  *Violation
		lacking *MissingCommand
		late    *Missed
	)
	switch {
	case errors.As(err, &failed) && failed.Absent != "":
		return reports.Unsupported
	case err == nil:
		return reports.Pass
	case errors.As(err, &cannot), errors.As(err, &missing), errors.As(err, &lacking):
		return reports.Unsupported
	case errors.As(err, &skipped), errors.Is(err, context.Canceled): // only the end of the run cancels a step
		return reports.NotRun
	case errors.As(err, &late):
		return reports.Inconclusive
	case errors.As(err, &failed), errors.As(err, &forming), errors.As(err, &broken):
		return reports.Fail
	}
	return reports.HarnessError
}

// InvalidStep returns the error for a mistake in a feature, which is not a fault of the target.
func InvalidStep(format string, args ...any) error {
	return fmt.Errorf("invalid step: "+format, args...)
}

// Violation is a broken invariant.
type Violation struct {
	Detail
	Node string // "" if it is about several nodes
	Text string
	Rule string // that it breaks
	// Crash names the node that has crashed and the cause, with the stack on further lines.
	Crash string
}

func (v *Violation) Error() string { return "invariant: " + v.Text }

// Violated returns the error for a broken invariant.
func Violated(node, format string, args ...any) error {
	return &Violation{Node: node, Text: fmt.Sprintf(format, args...)}
}

// LackError is an error that says what a scenario is missing.
type LackError struct {
	reports.Lack
	Err error
}

func (l *LackError) Error() string { return l.Err.Error() }

func (l *LackError) Unwrap() error { return l.Err }

// InRow adds the command of the row to a failure.
func InRow(command []string, err error) error {
	if f, ok := err.(*Failure); ok {
		f.Asked = show.Command(command)
	}
	return err
}
