package result

import "time"

// Result is the outcome of a case on a target.
type Result struct {
	// Case is the ID of a Case, and Target the Name of a Target in the same report.
	Case   string `json:"case"`
	Target string `json:"target"`
	// Verdict is the outcome. Reason explains it in one sentence, except for a pass.
	Verdict Verdict `json:"verdict"`
	Reason  string  `json:"reason,omitempty"`
	// Lacking is what kept the case from running; nil if nothing did or it is unknown.
	Lacking *Lack `json:"lacking,omitempty"`
	// Started is a wall-clock time. DurationMillis includes the creation of the cluster.
	Started        time.Time `json:"started,omitzero"`
	DurationMillis int64     `json:"durationMillis"`
	// Runs is the number of runs if there were several, and Passed how many of them passed.
	Runs   int `json:"runs,omitempty"`
	Passed int `json:"passed,omitempty"`
	// Unpassed are the results of those runs that did not pass. They are not stored.
	Unpassed []Result `json:"-"`
	// Stalled is how often the case was repeated because it had failed while the harness's own machine was stalled, or
	// had missed a window of time.
	Stalled int `json:"stalled,omitempty"`
	// StalledReason is the Reason of the last of these failures.
	StalledReason string `json:"stalledReason,omitempty"`
	// Checks is the number of assertions. A pass needs at least one.
	Checks int `json:"checks"`
	// Steps are the results of the scenario's steps, including those that were not reached.
	Steps []Step `json:"steps,omitempty"`
	// Failure is the evidence of the failed check; nil if none failed.
	Failure *Failure `json:"failure,omitempty"`
	// Wording says that the only failure is in the words of an error, whose code is right. It has the level should.
	Wording bool `json:"wording,omitempty"`
	// Waits are the steps that waited for the cluster, with the time they took.
	Waits []Wait `json:"waits,omitempty"`
	// Writes sums up the writes of background clients; nil if there were none.
	Writes *Writes `json:"writes,omitempty"`
	// Policies are what a client library has decided in the scenario.
	Policies []Policy `json:"policies,omitempty"`
	// Nodes is the state of each node at the end, or at the failure.
	Nodes []NodeView `json:"nodes,omitempty"`
	// Declared is the entry of the declaration that applies to this result; nil if there is none.
	Declared *Declared `json:"declared,omitempty"`
	// KnownBug is a bug of the server's release that shows in this case, whatever the verdict; nil if there is none.
	KnownBug *KnownBug `json:"knownBug,omitempty"`
	// Before is the verdict in the baseline. It is empty if there is no baseline, if that lacks the case, or if the
	// case now has a severe failure that it did not have there.
	Before Verdict `json:"before,omitempty"`
	// Timeline is the traffic and the faults, for a sequence diagram.
	Timeline Timeline `json:"timeline,omitzero"`
}

// Step is one step of a scenario and its result.
type Step struct {
	// Keyword is "Given", "When", "Then", "And" or "But", without a trailing space.
	Keyword string `json:"keyword"`
	// Text is the rest of the line, followed by the doc string or table on further lines.
	Text string `json:"text"`
	// Verdict is pass, fail, unsupported, inconclusive or harness-error for a step that was reached, else not-run.
	Verdict        Verdict `json:"verdict"`
	DurationMillis int64   `json:"durationMillis"`
	// Error is the step's error if it did not pass.
	Error string `json:"error,omitempty"`
}

// Exchange is one request and its reply, in a readable form that preserves types and bytes.
type Exchange struct {
	// AtMillis is when the request was sent, since the scenario's start.
	AtMillis int64 `json:"atMillis"`
	// Node is the name of the node that received it.
	Node    string `json:"node"`
	Request string `json:"request"`
	Reply   string `json:"reply"`
	// Library is set if the client library that is judged has sent it.
	Library bool `json:"library,omitempty"`
}

// Wait is one step that waited, and the time it was allowed.
type Wait struct {
	// What is what it waited for: "node B marks node A as failed".
	What string `json:"what"`
	// UsedMillis and AllowedMillis are the two times. If UsedMillis is not less than AllowedMillis, the wait timed out.
	UsedMillis    int64 `json:"usedMillis"`
	AllowedMillis int64 `json:"allowedMillis"`
	// NodeTimeouts and Allowed are the same times in multiples of cluster-node-timeout.
	NodeTimeouts float64 `json:"nodeTimeouts"`
	Allowed      float64 `json:"allowed"`
	// RunsMillis is the UsedMillis of every run if there were several; UsedMillis is then the maximum.
	RunsMillis []int64 `json:"runsMillis,omitempty"`
}

// Writes counts acknowledged and lost writes.
type Writes struct {
	// Acknowledged is the number of acknowledged writes, to Keys different keys.
	Acknowledged int `json:"acknowledged"`
	Keys         int `json:"keys"`
	// Lost is the number of keys that do not have their last acknowledged value at the end, and Unread that of keys
	// that could not be read.
	Lost   int `json:"lost"`
	Unread int `json:"unread,omitempty"`
}

// NodeView is a node's view of the cluster when the scenario ended.
type NodeView struct {
	// Name is the node's name in the scenario: "A".
	Name string `json:"name"`
	// Addr is its client address, host:port.
	Addr string `json:"addr"`
	// Alive means that it answered. ClusterNodes is then its CLUSTER NODES reply.
	Alive        bool   `json:"alive"`
	ClusterNodes string `json:"clusterNodes,omitempty"`
	// Log is the end of its log, if the target can read it.
	Log string `json:"log,omitempty"`
}

// Summary is the shortest description of what was wrong.
func (x *Result) Summary() string {
	if x.Reason == "" && x.Failure != nil {
		return x.Failure.Message
	}
	return x.Reason
}
