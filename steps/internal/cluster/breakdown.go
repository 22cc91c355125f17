package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file finds breakdowns: nodes that have crashed or hang.

// Allowance is what a scenario has given a node a reason for.
type Allowance struct {
	Shutdown bool // to exit with 0
	Abort    bool // to exit with any code, as with a disk that it cannot write to
	Silence  bool // to stop answering
}

// exitLimit is how long after its sockets have closed the status of a process may be unknown.
const exitLimit = 500 * time.Millisecond

// Breakdowns returns a *verdict.Violation for each node that has crashed or hangs, unless it has done so before.
// suspect is the node that has just left a request of the scenario unanswered, or "".
func (c *Cluster) Breakdowns(ctx context.Context, suspect string) (found []error) {
	intact := slices.DeleteFunc(c.started(), func(m *Member) bool { return m.isBroken })
	unanswered := pingUntilSure(ctx, intact, suspect, ping)
	for _, m := range intact {
		if err := m.breakdown(unanswered[m]); err != nil {
			m.isBroken, found = true, append(found, err)
		}
	}
	return found
}

// forAll calls do for all nodes at the same time, and returns the errors in their order.
func forAll(members []*Member, do func(*Member) error) []error {
	errs := make([]error, len(members))
	var running sync.WaitGroup
	for i, m := range members {
		running.Go(func() { errs[i] = do(m) })
	}
	running.Wait()
	return errs
}

// breakdown returns the crash or the hang of a node, or nil. unanswered is the error of its last PING.
func (m *Member) breakdown(unanswered error) error {
	hasVanished := IsReset(unanswered) && !m.Allowed.Shutdown && !m.Allowed.Abort
	_, hasStatus := m.Node.(target.ExitReporter)
	for began := time.Now(); hasVanished && hasStatus && m.badExit() == nil && time.Since(began) < exitLimit; {
		time.Sleep(PollInterval)
	}
	_, isOurs := m.Node.(target.Killer)
	switch crash := m.Crash(); {
	case crash != nil:
		return crash
	case hasVanished && !isOurs && syserr.Refused(unanswered):
		return crashed(m.Name, &Crash{Cause: "connection refused"}, "no longer accepts connections")
	case target.TimedOut(unanswered):
		return m.hang("does not answer PING")
	}
	return nil
}

// Crash returns a *verdict.Violation if the node has logged a crash, or has ended in a way that is not allowed.
func (m *Member) Crash() error {
	if crash := CrashIn(strings.TrimPrefix(m.log(), m.excusedLog)); crash != nil {
		return crashed(m.Name, crash, fmt.Sprintf("logged %q", crash.Cause))
	}
	return m.badExit()
}

// badExit returns a *verdict.Violation for the first exit that is not allowed. A step judges the refusal to start.
func (m *Member) badExit() error {
	for _, exit := range m.exits()[m.excusedExits:] {
		switch {
		case exit.IsClean() && (exit.Stopped || m.Allowed.Shutdown):
		case !exit.BySignal() && (exit.Starting || m.Allowed.Abort):
		case exit.Stopped:
			return crashed(m.Name, &Crash{Cause: exit.Status}, "was asked to stop, and ended with "+exit.Status)
		default:
			return crashed(m.Name, &Crash{Cause: exit.Status}, "ended by itself with "+exit.Status)
		}
	}
	return nil
}

func (m *Member) exits() []target.Exit {
	if reporter, knows := m.Node.(target.ExitReporter); knows {
		return reporter.Exits()
	}
	return nil
}

// ExcuseCrash accepts what the node has logged so far, and how it has ended.
func (m *Member) ExcuseCrash() { m.excusedLog, m.excusedExits = m.log(), len(m.exits()) }

// revokeAllowance prepares an intact node for another scenario.
func (m *Member) revokeAllowance() {
	if m.badExit() == nil {
		m.Allowed, m.excusedExits = Allowance{}, len(m.exits())
	}
}

func crashed(node string, c *Crash, how string) error {
	return &verdict.Violation{Node: node, Rule: "no node crashes", Text: "node " + node + " " + how,
		Crash:  strings.Join(append([]string{"node " + node + " crashed: " + c.Cause}, c.Stack...), "\n"),
		Detail: verdict.Detail{Class: reports.ClassCrash, RuleID: judge.RuleNoCrash, Value: c.Cause, Certain: true}}
}

func (m *Member) hang(how string) error { return hung(m.Name, "node "+m.Name+" hangs: it "+how) }

func hung(node, text string) error {
	return &verdict.Violation{Node: node, Rule: "no node hangs", Text: text,
		Detail: verdict.Detail{Class: reports.ClassHang, RuleID: judge.RuleNoHang, Certain: true}}
}

// BreakdownsOf is like Breakdowns for nodes that have not become a Cluster.
func BreakdownsOf(ctx context.Context, started target.Cluster) []error {
	c := &Cluster{}
	for _, n := range started.Nodes() {
		m := &Member{Node: n, Name: n.Name(), Access: access.Of(ctx)}
		defer m.Disconnect()
		c.Members = append(c.Members, m)
	}
	return c.Breakdowns(ctx, "")
}

// crashAtStart returns a *verdict.Violation if a signal has ended a node that did not start, and otherwise nil.
func crashAtStart(err error) error {
	ended, is := errors.AsType[*target.EndedError](err)
	if !is || !(target.Exit{Status: ended.How}).BySignal() {
		return nil
	}
	return &verdict.Violation{Rule: "no node crashes", Text: "a node ended while it started, with " + ended.How,
		Detail: verdict.Detail{Class: reports.ClassCrash, RuleID: judge.RuleNoCrash, Value: ended.How, Certain: true}}
}
