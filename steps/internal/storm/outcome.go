package storm

import (
	"regexp"
	"slices"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/monitor"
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
	rule    string // that is broken
	cause   string // the same for failures that differ only in names and numbers
	round   int    // in which it failed
	crashed bool
	stack   []string // of the crash
	// timeless says that no slowness of this machine explains it.
	timeless bool
}

// counts reports whether the outcome is a failure that the server has to answer for.
func (o *outcome) counts() bool {
	return o.verdict == reports.Fail && (o.timeless || !o.played.Stalled)
}

func (o *outcome) fails(cause string) bool { return o.verdict == reports.Fail && o.cause == cause }

// wrongData matches what an audit expects of the keys. The audit goes by the failovers that it has seen, whatever has
// caused them.
var wrongData = regexp.MustCompile(`^(every acknowledged write|no value|no write|acknowledged writes in|` +
	`on every replica|ASKING that|the expiry|both writes)`)

// excusedByController matches the warning with which an operation fails by design (docs/control.md).
var excusedByController = regexp.MustCompile(`may have come back`)

// judge decides what a run means.
func judge(s *script, played *record.Played) *outcome {
	result := played.Result()
	o := &outcome{script: s, played: played, verdict: result.Verdict, reason: result.Reason, round: s.rounds}
	at := slices.IndexFunc(result.Steps, func(step reports.Step) bool { return step.Error != "" })
	if at >= 0 {
		o.round = max(1, s.lines[at].round)
	}
	for _, node := range result.Nodes {
		if crash := cluster.CrashIn(node.Log); crash != nil && o.verdict != reports.NotRun {
			o.verdict, o.crashed, o.timeless, o.rule = reports.Fail, true, true, "no node crashes"
			o.cause, o.stack = "a node crashes: "+generalized(crash.Cause), crash.Stack
			o.reason = "node " + node.Name + " crashed: " + crash.Cause
			return o
		}
	}
	if o.verdict == reports.HarnessError && played.Stalled { // such as a node that has not started in time
		o.verdict, o.reason = reports.Inconclusive, "this machine has stalled: "+o.reason
	}
	if o.verdict != reports.Fail {
		return o
	}
	if f := result.Failure; f != nil && f.Rule != "" { // it is broken, whichever step has waited meanwhile
		o.rule, o.cause, o.timeless = f.Rule, generalized(text.FirstLine(result.Reason)), monitor.IsRule(f.Rule)
		return o
	}
	expected := text.FirstLine(result.Reason) // of a cluster that does not form
	if result.Failure != nil && len(result.Failure.Expected) > 0 {
		expected = result.Failure.Expected[0]
	}
	o.cause, o.timeless = generalized(expected), wrongData.MatchString(expected)
	o.rule = "expected " + expected
	if at < 0 {
		return o
	}
	l := s.lines[at]
	switch {
	case l.rule != "":
		o.rule, o.cause = l.rule, generalized(l.rule)
	case l.role != demand:
		o.rule, o.cause = l.text, generalized(l.text)+": "+o.cause
	}
	if e := s.round.events; l.round == s.rounds && len(e) > 0 && e[0].kind.class == final {
		o.cause = e[0].kind.name + ": " + o.cause // each operation has faults of its own
	}
	if l.role == premise || l.role == action && hadFailover(played, s, at) ||
		excusedByController.MatchString(o.reason) {
		o.verdict = reports.Inconclusive
	}
	o.reason = l.text + ": " + o.reason
	return o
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

// knownFaults has the rules and reasons by which a storm shows faults of released servers, each with the scenario
// for which features/profiles.yaml lists the fault, and what else the history must have needed.
var knownFaults = []struct {
	reason   *regexp.Regexp
	scenario string
	needs    []string
}{
	{regexp.MustCompile(`expected no replica of a replica`), "partition/frames/21", nil},
	{regexp.MustCompile(`had suspected, just after its start`), "failure/detection/13", nil},
	{regexp.MustCompile(`^a primary without slots has no say|^a node is declared failed only`),
		"failure/detection/7", nil},
	{regexp.MustCompile(`^CLUSTER FAILOVER succeeds in a healthy cluster`), "failure/again/1", nil},
	{regexp.MustCompile(`^a primary at whose address another node answers`), "failure/usurped/2", nil},
	{regexp.MustCompile(`^a replica that has missed the last epoch`), "bus/votes/15", nil},
	{regexp.MustCompile(`^a replica whose election another one has overtaken`), "failure/votes/2", nil},
	{regexp.MustCompile(`and late votes of .* for an earlier one`), "bus/elections/14", nil},
	{regexp.MustCompile(`had first heard from others that`), "failure/overtaken/3", nil},
	{regexp.MustCompile(`calls \w+ a primary in CLUSTER SLOTS, and not in CLUSTER NODES`), "bus/successors/7", nil},
	{regexp.MustCompile(`nofailover (true, .* false|false, .* true)$`), "endpoints/saved/1/2", nil},
	{regexp.MustCompile(`crashed: .*(isPausedActions|areClientsPaused)`), "bus/dirty/3", nil},
	{regexp.MustCompile(`corrupted cluster config file`), "setup/nodesconf/7", nil},
	{regexp.MustCompile(`^` + ruleTargetFollows), "failure/writes/17", nil},
	{regexp.MustCompile(`same roles and slots on every node, got \w+ as a primary with slots .* as a primary with slots`),
		"bus/claims/20", []string{canRestart}},
	{regexp.MustCompile(`^expected a subscriber that gets messages(?s:.*)\}shard at node`), "pubsub/shard/18", nil},
	{regexp.MustCompile(`expected no open slot, got slot \d+ importing`), "migration/closed/5", nil},
	{regexp.MustCompile(`expected no open slot, got slot \d+ migrating`), "migration/closed/6", []string{canRestart}},
}

// knownFault returns the fault of the target's release that explains a failure, or nil.
func knownFault(p Player, o *outcome) *Known {
	for _, known := range knownFaults {
		fault, lacks := p.KnownFault(known.scenario), func(n string) bool { return !slices.Contains(o.script.needs, n) }
		if fault != nil && known.reason.MatchString(o.rule+"\n"+o.reason) && !slices.ContainsFunc(known.needs, lacks) {
			return &Known{Fault: fault.Reason, Source: fault.Link, Scenario: known.scenario}
		}
	}
	return nil
}
