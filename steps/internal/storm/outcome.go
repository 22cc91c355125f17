package storm

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// outcome is what one run of a history means.
type outcome struct {
	script *script
	played *record.Played // nil if the harness could not run it
	// verdict is Inconclusive if the history could not go on, through no fault of the server.
	verdict reports.Verdict
	reason  string

	// The rest is set for a failure.
	rule  string   // that is broken
	cause string   // the same for failures that differ only in names and numbers
	round int      // in which it failed
	stack []string // of a crash
	known *Known   // the bug of the release that explains it
	// brokeDown says that a node has crashed or hangs, and isDismissed that a stall of this machine explains the
	// failure.
	brokeDown, isDismissed bool
}

// counts reports whether the outcome is a failure that the server has to answer for.
func (o *outcome) counts() bool { return o.verdict == reports.Fail && !o.isDismissed }

func (o *outcome) fails(cause string) bool { return o.verdict == reports.Fail && o.cause == cause }

// revivedKeys is the warning of the controller with which a move fails by design (docs/control.md).
var revivedKeys = &judge.Symptom{Step: "*the operation is completed", Got: []string{"*may have come back*"}}

// outcomeOf decides what a run means.
func outcomeOf(s *script, played *record.Played) *outcome {
	x := played.Result()
	o := &outcome{script: s, played: played, verdict: x.Verdict, reason: x.Reason, round: s.rounds}
	at := slices.IndexFunc(x.Steps, func(step reports.Step) bool { return step.Error != "" })
	if at >= 0 {
		o.round = max(1, s.lines[at].round)
	}
	o.isDismissed = played.Stalled && judge.Decide(x, judge.Excuse{Kind: judge.Dismissed}).IsExcused()
	if o.verdict == reports.HarnessError && o.isDismissed { // such as a node that has not started in time
		o.verdict, o.reason = reports.Inconclusive, "this machine has stalled: "+o.reason
	}
	if o.verdict != reports.Fail {
		return o
	}
	x.Failure.Facts = append(x.Failure.Facts, o.facts()...)
	o.describe(x.Failure, at)
	if bug := played.KnownBugs.InStorm(x); bug != nil {
		o.known = &Known{Fault: bug.Declared().Reason, Source: bug.Source, Scenario: bug.IDs()[0]}
		return o
	}
	excuses := []judge.Excuse{{Kind: judge.EndedEarly, Only: revivedKeys}}
	if at >= 0 && x.Failure.Rule == "" && o.noLongerFits(at) { // a rule is broken whichever step has waited meanwhile
		excuses = append(excuses, judge.Excuse{Kind: judge.EndedEarly})
	}
	o.verdict = judge.Decide(x, excuses...).Verdict
	return o
}

// noLongerFits reports whether a step may fail because the cluster has taken another course than the history assumes.
func (o *outcome) noLongerFits(step int) bool {
	role := o.script.lines[step].role
	return role == premise || (role == action && hadFailover(o.played, o.script, step))
}

// describe sets the rule, the cause and the reason from the worst failure. at is the step that has failed, or -1.
func (o *outcome) describe(first *reports.Failure, at int) {
	f := first
	if !f.Class.IsSevere() && len(f.Also) > 0 {
		f, at = &first.Also[0], -1
	}
	o.brokeDown = first.Crash != "" || f.Class == reports.ClassCrash || f.Class == reports.ClassHang
	switch {
	case first.Crash != "":
		lines := strings.Split(first.Crash, "\n")
		o.rule, o.cause, o.reason, o.stack = "no node crashes", generalized(lines[0]), lines[0], lines[1:]
	case f.Class == reports.ClassHang:
		o.rule, o.cause = "no node hangs", "a node hangs"
	case f.Rule != "":
		o.rule, o.cause = f.Rule, generalized(text.FirstLine(f.Message))
	default:
		o.describeCheck(f, at)
	}
}

// describeCheck is describe for the check of a step.
func (o *outcome) describeCheck(f *reports.Failure, at int) {
	expected := text.FirstLine(f.Message) // of a cluster that does not form
	if len(f.Expected) > 0 {
		expected = f.Expected[0]
	}
	o.rule, o.cause = "expected "+expected, generalized(expected)
	if at < 0 {
		return
	}
	s, l := o.script, o.script.lines[at]
	switch {
	case l.rule != "":
		o.rule, o.cause = l.rule, generalized(l.rule)
	case l.role != demand:
		o.rule, o.cause = l.text, generalized(l.text)+": "+o.cause
	}
	if e := s.round.events; l.round == s.rounds && len(e) > 0 && e[0].kind.class == final {
		o.cause = e[0].kind.name + ": " + o.cause // each operation has faults of its own
	}
	o.reason = l.text + ": " + o.reason
}

// stateFacts has the fact that each observed state gives a later failure.
var stateFacts = map[record.State]string{
	record.AutomaticFailover: "after-failover", record.PlannedFailover: "after-failover",
	record.ForcedFailover: "after-failover", record.ReplicaMoved: "after-replica-move",
}

// facts returns what the history has done before its failure, for the preconditions of known bugs.
func (o *outcome) facts() (facts []string) {
	if s := o.script; o.round > 0 {
		for _, e := range s.compatible(s.history.rounds[o.round-1], s.can) {
			facts = append(facts, "during:"+e.kind.name)
		}
	}
	for _, seen := range o.played.Observed {
		if fact := stateFacts[seen.State]; fact != "" {
			facts = append(facts, fact)
		}
	}
	for _, fault := range o.played.Result().Timeline.Faults {
		if fault.Kind == "restart" {
			facts = append(facts, "after-restart")
		}
	}
	slices.Sort(facts)
	return slices.Compact(facts)
}

// hadFailover reports whether an automatic failover has changed the roles in the round of a step.
func hadFailover(played *record.Played, s *script, step int) bool {
	first := slices.IndexFunc(s.lines, func(l line) bool { return l.round == s.lines[step].round })
	began := stepTimes(played.Result())[max(0, first-1)] // the audit before it, which follows the recovery
	return slices.ContainsFunc(played.Observed,
		func(o record.Observation) bool { return o.State == record.AutomaticFailover && o.At.After(began) })
}

// particulars matches ids, quoted keys, lists of nodes, and numbers.
var particulars = regexp.MustCompile(`\b[0-9a-f]{40}\b|"\{[^"]*"|\b[A-Z]\d?\b(, [A-Z]\d?\b)*|\d+([-.:]\d+)*`)

func generalized(message string) string {
	const longest = 120
	return text.OneLine(particulars.ReplaceAllString(message, "…"), longest)
}
