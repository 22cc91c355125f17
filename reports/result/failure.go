package result

import "slices"

// Class is a kind of failure.
type Class string

// The classes of failures.
const (
	// ClassCrash: a node has ended by itself or with a bad status, or has logged a panic or a checker's report.
	ClassCrash Class = "crash"
	// ClassHang: a node is running, but has stopped answering.
	ClassHang Class = "hang"
	// ClassWrongData: a key is missing, or has another value than the acknowledged writes gave it.
	ClassWrongData Class = "wrong-data"
	// ClassWrongReply: any other reply, frame or file is wrong.
	ClassWrongReply Class = "wrong-reply"
	// ClassTiming: a reply or a state did not come in time.
	ClassTiming Class = "timing"
)

// IsSevere reports whether a failure of this class is excused only by an entry that names it.
func (c Class) IsSevere() bool { return c == ClassCrash || c == ClassHang || c == ClassWrongData }

// Failure is the evidence of a failed check.
type Failure struct {
	// Step is the failed step, with its keyword.
	Step string `json:"step"`
	// Class is the kind of failure. Reports of earlier releases have none.
	Class Class `json:"class,omitempty"`
	// Message says in one sentence what is wrong.
	Message string `json:"message"`
	// Expected are the accepted replies in wire form, Got is the actual one, and Node the name of the node that sent
	// it.
	Expected []string `json:"expected,omitempty"`
	Got      string   `json:"got,omitempty"`
	Node     string   `json:"node,omitempty"`
	// Value is the actual value alone, without the explanation that Got may have: a reply, a count, a role, or the
	// cause of a crash. Not every check has one.
	Value string `json:"value,omitempty"`
	// Request is the request that Got replies to, if the step made several.
	Request string `json:"request,omitempty"`
	// Rule is the invariant that is broken, if that is the failure.
	Rule string `json:"rule,omitempty"`
	// RuleID identifies the invariant, or the check in a step that has several: "no-crash".
	RuleID string `json:"ruleId,omitempty"`
	// Facts identify circumstances that tell one cause from another: "late-votes".
	Facts []string `json:"facts,omitempty"`
	// DependsOnTime means that a correct server could fail like this on a machine that stalls.
	DependsOnTime bool `json:"dependsOnTime,omitempty"`
	// Crash names a node that has crashed and the cause in its log, with the stack on further lines.
	Crash string `json:"crash,omitempty"`
	// AtMillis is the time since the scenario's start.
	AtMillis int64 `json:"atMillis"`
	// Exchanges are the last requests and replies before the failure, oldest first.
	Exchanges []Exchange `json:"exchanges,omitempty"`
	// Also lists the other crashes, hangs and lost writes that were found when the scenario had ended.
	Also []Failure `json:"also,omitempty"`
}

// All returns the failure, followed by those in Also. It returns none for a nil Failure.
func (f *Failure) All() []Failure {
	if f == nil {
		return nil
	}
	return append([]Failure{*f}, f.Also...)
}

// ProbeFailure is a crash or a hang of a server while the harness was finding out what it supports.
type ProbeFailure struct {
	// Probe is the command or the ability that was tried, as declarations write it: "cluster-links".
	Probe string `json:"probe"`
	// Class is crash or hang.
	Class Class `json:"class"`
	// Message says what has happened. Further lines have the end of the log.
	Message string `json:"message"`
	// Expected means that the declaration or the baseline has this failure.
	Expected bool `json:"expected,omitempty"`
}

// FailedProbes returns the failures of the target's probes that are not expected.
func (t Target) FailedProbes() []ProbeFailure {
	return slices.DeleteFunc(slices.Clone(t.ProbeFailures), func(p ProbeFailure) bool { return p.Expected })
}

// withFailedProbes returns the targets that have FailedProbes.
func (r *Report) withFailedProbes() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return len(t.FailedProbes()) == 0 })
}
