package steps

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
)

// These errors end a scenario early. Any other error is a fault of the harness.

// failure is a check that did not hold.
type failure struct {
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
}

// maxGotBytes limits what a failure quotes. A faulty server can reply with hundreds of megabytes, which would be in the
// report several times.
const maxGotBytes = 256 << 10

// shownGot returns Got, or its beginning and its size if it is too long.
func (f *failure) shownGot() string {
	if len(f.Got) <= maxGotBytes {
		return f.Got
	}
	return fmt.Sprintf("%s… (%d bytes in all)", strings.ToValidUTF8(f.Got[:maxGotBytes], ""), len(f.Got))
}

func (f *failure) Error() string {
	text := fmt.Sprintf("expected %s, got %s", strings.Join(f.Want, " or "), f.shownGot())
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

// unsupported says that the target or the machine cannot do what the scenario needs.
type unsupported struct{ Reason string }

func (u *unsupported) Error() string { return u.Reason }

// notRun says why a scenario was not started.
type notRun struct{ Reason string }

func (n *notRun) Error() string { return n.Reason }

// errInterrupted ends a step when the run is interrupted.
var errInterrupted = &notRun{"the run was interrupted"}

// startError says that the target did not start.
type startError struct{ err error }

func (e *startError) Error() string { return "starting nodes: " + e.err.Error() }
func (e *startError) Unwrap() error { return e.err }

// formError says that nodes started but did not form a cluster.
type formError struct {
	err       error
	logs      string
	recording *Recording // of the nodes, if the run records scenarios
}

func (e *formError) Error() string { return e.err.Error() + e.logs }
func (e *formError) Unwrap() error { return e.err }

// verdictOf returns the verdict for the error that ended a scenario.
func verdictOf(err error) reports.Verdict {
	var (
		failed  *failure
		cannot  *unsupported
		missing *target.Unavailable
		skipped *notRun
		forming *formError
		broken  *violation
		lacking *missingCommand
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
	case errors.As(err, &failed), errors.As(err, &forming), errors.As(err, &broken):
		return reports.Fail
	}
	return reports.HarnessError
}

// invalidStep returns the error for a mistake in a feature, which is not a fault of the target.
func invalidStep(format string, args ...any) error {
	return fmt.Errorf("invalid step: "+format, args...)
}
