package storm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Summary is the result of a storm, as in storm.json.
type Summary struct {
	Target      reports.Target `json:"target"`
	Seed        uint64         `json:"seed"`
	Control     bool           `json:"control,omitempty"`
	Started     time.Time      `json:"started"`
	Finished    time.Time      `json:"finished,omitzero"`
	Interrupted bool           `json:"interrupted,omitempty"`
	// Acknowledged counts the audited writes, and Lost those of them that were lost as the protocol allows.
	Acknowledged int `json:"acknowledged"`
	Lost         int `json:"lost"`
	// States has how often each state was reached, and LeftOut why the target cannot have a kind of event,
	// an option or a part of the load.
	States   []Reached         `json:"states"`
	LeftOut  map[string]string `json:"leftOut,omitempty"`
	Findings []*Finding        `json:"findings"`
	Runs     []*Run            `json:"histories"`
	// FailedProbes has the reason for each probe that the server neither passed nor refused.
	FailedProbes map[string]string `json:"failedProbes,omitempty"`
}

// Reached says how often the histories have reached a state.
type Reached struct {
	State record.State `json:"state"`
	Times int          `json:"times"`
}

// Run is a history that has run.
type Run struct {
	Number int    `json:"number"`
	Title  string `json:"title"`
	// Verdict is inconclusive if the history could not go on, through no fault of the server.
	Verdict reports.Verdict `json:"verdict"`
	Reason  string          `json:"reason,omitempty"`
	// Stalled says that it failed while this machine was stalled.
	Stalled        bool  `json:"stalled,omitempty"`
	DurationMillis int64 `json:"durationMillis"`

	timeline *timeline
}

// Status says how much a failure weighs.
type Status string

// The statuses of findings.
const (
	// Confirmed is a crash, a hang, a failure that was seen twice and that no stall of this machine explains, or one
	// that every repetition shows while most other histories pass.
	Confirmed Status = "confirmed"
	// KnownFault is a fault that the target's release is known to have.
	KnownFault Status = "known"
	// Unconfirmed is a failure that was seen once, or only while this machine was stalled.
	Unconfirmed Status = "unconfirmed"
	// Dismissed is a failure during a stall of this machine, whose history passed when it was repeated.
	Dismissed Status = "dismissed"
)

// Finding is the failures that have one cause, with the smallest history that shows it.
type Finding struct {
	Name      string `json:"name"` // of its folder
	Cause     string `json:"cause"`
	Status    Status `json:"status"`
	Known     *Known `json:"known,omitempty"`
	Histories []int  `json:"histories"` // that failed for the cause
	// FoundAfterMillis is the time from the start of the storm to the first of these failures.
	FoundAfterMillis int64 `json:"foundAfterMillis"`
	// The rest is about the smallest history. It failed in Failures of Tries repetitions.
	Title    string   `json:"title"` // the rule that it breaks
	Events   string   `json:"events"`
	Reason   string   `json:"reason"`
	Stack    []string `json:"stack,omitempty"` // of a crash
	Steps    int      `json:"steps"`
	Failures int      `json:"failures"`
	Tries    int      `json:"tries"`
	Command  string   `json:"command,omitempty"`
	// Logs has the logs of the nodes, and Bundle the README of the bundle if there is one, as paths below the storm's
	// folder.
	Logs   []string `json:"logs,omitempty"`
	Bundle string   `json:"bundle,omitempty"`

	script    *script
	played    *record.Played
	timeline  *timeline
	witnesses int  // failures that count
	stalled   int  // failures that do not
	certain   bool // a node has crashed or hung, or no repetition passes although most other histories do
	examined  bool
}

// Known describes a known bug.
type Known struct {
	Fault    string `json:"fault"`
	Source   string `json:"source,omitempty"`
	Scenario string `json:"scenario"` // of the suite
}

func newSummary(t reports.Target, o *Options) *Summary {
	s := &Summary{Target: t, Seed: o.Seed, Control: o.Control, Started: time.Now(), Findings: []*Finding{},
		Runs: []*Run{}}
	for _, state := range record.States() {
		s.States = append(s.States, Reached{State: state})
	}
	return s
}

func (s *Summary) noteAbilities(of *search) {
	s.LeftOut, s.FailedProbes = map[string]string{}, map[string]string{}
	for _, p := range s.Target.FailedProbes() {
		s.FailedProbes[p.Probe] = p.Message
	}
	for _, p := range of.probed {
		switch p.verdict {
		case reports.Pass, reports.NotRun:
		case reports.Unsupported:
			s.LeftOut[p.ability] = p.reason
		default:
			s.FailedProbes[p.ability] = p.reason
		}
	}
	for _, k := range of.allowed {
		if t := of.player.Target(); len(of.Events) == 0 &&
			(k.by == adapter && len(t.Operations) == 0 || slices.Contains(k.needs, canUpgrade) && t.Kind != "mix") {
			continue // nobody misses it
		}
		if reason := of.whyNever(k); reason != "" && (k.by == anybody || (k.by == controller) == s.Control) {
			s.LeftOut[k.name] = reason
		}
	}
}

// timelinesKept is how many histories that passed have a timeline on the page.
const timelinesKept = 100

// add adds a history that has ended.
func (s *Summary) add(number int, o *outcome) *Run {
	run := &Run{Number: number, Title: o.script.title(), Verdict: o.verdict, Reason: o.reason}
	at, _ := slices.BinarySearchFunc(s.Runs, number, func(r *Run, number int) int { return r.Number - number })
	s.Runs = slices.Insert(s.Runs, at, run)
	if o.played == nil {
		return run
	}
	result := o.played.Result()
	run.Stalled, run.DurationMillis = o.played.Stalled, result.DurationMillis
	if o.verdict != reports.Pass || len(s.Runs) <= timelinesKept {
		run.timeline = newTimeline(o)
	}
	if result.Writes != nil {
		s.Acknowledged += result.Writes.Acknowledged
	}
	for _, seen := range o.played.Observed {
		s.States[slices.Index(record.States(), seen.State)].Times++
		s.Lost += seen.Writes
	}
	return run
}

// findingFor returns the finding with the cause of a failure, which may be new.
func (s *Summary) findingFor(o *outcome) *Finding {
	name := o.script.name
	for _, f := range s.Findings {
		if f.Cause == o.cause && (f.Known == nil) == (o.known == nil) {
			return f
		}
		if f.Name == name { // a repetition of its history has failed for another cause
			name += "b"
		}
	}
	f := &Finding{Name: name, Cause: o.cause, Known: o.known,
		FoundAfterMillis: time.Since(s.Started).Milliseconds()}
	s.Findings = append(s.Findings, f)
	return f
}

// witness adds a failure, and decides the status.
func (f *Finding) witness(o *outcome) {
	f.certain = f.certain || o.brokeDown
	if o.counts() {
		f.witnesses++
	} else {
		f.stalled++
	}
	f.decide()
}

func (f *Finding) decide() {
	switch {
	case f.Known != nil:
		f.Status = KnownFault
	case f.certain || f.witnesses > 1:
		f.Status = Confirmed
	case f.witnesses == 0 && f.stalled == len(f.Histories) && f.Tries > 0:
		f.Status = Dismissed
	default:
		f.Status = Unconfirmed
	}
}

// show makes a script that of the finding. It has failed as in o, and has not been repeated.
func (f *Finding) show(s *script, o *outcome) {
	f.script, f.Events, f.Steps, f.Failures, f.Tries = s, s.title(), len(s.lines), 0, 0
	f.evidence(o)
}

func (f *Finding) evidence(o *outcome) {
	f.Title, f.Reason, f.Stack, f.played, f.timeline = o.rule, o.reason, o.stack, o.played, newTimeline(o)
}

// ID returns the id of the finding's scenario.
func (f *Finding) ID() string { return f.script.id() }

// Played returns the last run in which the finding's history failed.
func (f *Finding) Played() *record.Played { return f.played }

// Feature returns the text of the finding's file.
func (f *Finding) Feature() string {
	const longest = 300
	return f.script.feature(text.OneLine(f.Title, longest), f.Events+".", text.OneLine(f.Reason, longest),
		f.frequency()+".", f.Command)
}

func (f *Finding) frequency() string {
	switch {
	case f.Tries > 0:
		return fmt.Sprintf("It failed in %d of %s", f.Failures, text.Plural(f.Tries, "repetition"))
	case f.witnesses+f.stalled > 1:
		return "This scenario has run once and failed, as larger or other ones did before"
	}
	return "This scenario has run once and failed"
}

func (s *Summary) count(status Status) (n int) {
	for _, f := range s.Findings {
		if f.Status == status {
			n++
		}
	}
	return n
}

func (s *Summary) runs(verdict reports.Verdict) (n int) {
	for _, r := range s.Runs {
		if r.Verdict == verdict {
			n++
		}
	}
	return n
}

// played returns how many histories have tested the server.
func (s *Summary) played() int {
	return s.runs(reports.Pass) + s.runs(reports.Fail) + s.runs(reports.Inconclusive)
}

// Verdict returns the exit code, which means the same as that of `clusterspec run`, and its reason.
func (s *Summary) Verdict() (code int, reason string) {
	switch {
	case s.count(Confirmed) > 0:
		return reports.ExitUnexpected, text.Plural(s.count(Confirmed), "finding")
	case len(s.FailedProbes) > 0:
		return reports.ExitUnexpected, text.Plural(len(s.FailedProbes), "probe") + " failed"
	case s.Interrupted:
		return reports.ExitInconclusive, "the storm was interrupted"
	case !s.Target.Joined && !s.Target.Broken:
		return reports.ExitNothing, "the target cannot be tested: " + text.FirstLine(s.Target.Reason)
	case !s.Target.Joined:
		return reports.ExitHarness, "the target cannot be tested: " + text.FirstLine(s.Target.Reason)
	case s.runs(reports.HarnessError) > 0:
		return reports.ExitHarness, "the harness failed in " + histories(s.runs(reports.HarnessError))
	case s.played() == 0:
		return reports.ExitNothing, "the target could run no history"
	case s.count(Unconfirmed) > 0:
		return reports.ExitInconclusive, text.Plural(s.count(Unconfirmed), "failure") + " could not be confirmed"
	case s.runs(reports.Pass) == 0:
		return reports.ExitInconclusive, "no history ran to its end"
	case !slices.ContainsFunc(s.States, func(r Reached) bool { return r.Times > 0 }):
		return reports.ExitInconclusive, "no history reached an interesting state"
	}
	return reports.ExitExpected, "no finding in " + histories(s.played()) + text.After("; ", s.excusedText())
}

// excusedText counts what has not passed and does not fail the storm, or returns "".
func (s *Summary) excusedText() string {
	var parts []string
	if n := s.runs(reports.Inconclusive); n > 0 {
		parts = append(parts, fmt.Sprint(n, " ended early"))
	}
	if n := s.count(KnownFault); n > 0 {
		parts = append(parts, text.Plural(n, "known bug"))
	}
	if n := s.count(Dismissed); n > 0 {
		parts = append(parts, text.Plural(n, "failure")+" dismissed after a retry")
	}
	return strings.Join(parts, ", ")
}

func histories(n int) string {
	if n == 1 {
		return "1 history"
	}
	return fmt.Sprint(n, " histories")
}
