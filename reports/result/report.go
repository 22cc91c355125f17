// Package result holds the results of a run.
//
// Its types are the content of report.json, field by field. Console output, index.html, junit.xml and summary.md are
// rendered from them alone. A Report is self-contained: it can be read, rendered and compared on another machine,
// without the suite that made it.
//
// The methods of Report (Exit, Unexpected, Counts) are pure functions of the verdicts in Results. No counters are
// stored.
package result

import "time"

// Schema is the version of report.json. The number rises when a field is removed or changes its meaning, but not for
// new fields.
const Schema = "clusterspec.report/1"

// Report is one run of the suite.
type Report struct {
	// Schema is the constant Schema of the program that wrote the report.
	Schema string `json:"schema"`
	// Suite is the version of the suite, as `clusterspec version` prints it.
	Suite string `json:"suite"`
	// Command is the command line of the run, beginning with the program.
	Command []string `json:"command"`
	// Flags are further flags of `clusterspec run` that a rerun needs, apart from targets, scenarios and seed, such as
	// "form".
	Flags map[string]string `json:"flags,omitempty"`
	// Started and Finished are wall-clock times.
	Started  time.Time `json:"started"`
	Finished time.Time `json:"finished"`
	// Seed is the seed of all randomness in the run. It is a string in JSON, since many readers store numbers as 53-bit
	// floats.
	Seed uint64 `json:"seed,string"`
	// Host is the machine the suite ran on.
	Host Host `json:"host"`
	// Targets are all targets that were requested or found, including those that did not take part, in the order of the
	// columns.
	Targets []Target `json:"targets"`
	// Declaration lists the known deviations, and Baseline is the earlier run to compare with; nil if the run had none.
	Declaration *Declaration `json:"declaration,omitempty"`
	Baseline    *Baseline    `json:"baseline,omitempty"`
	// Cases are the selected scenarios, in the order of the features.
	Cases []Case `json:"cases"`
	// Ladder are the rungs that Case.Phase refers to, lowest first.
	Ladder []Rung `json:"ladder,omitempty"`
	// CoreSize is the number of must-cases that the core has, selected or not.
	CoreSize int `json:"coreSize,omitempty"`
	// CompatSize is the same for SuiteCompat.
	CompatSize int `json:"compatSize,omitempty"`
	// Results has at most one entry per case and target. If there is none, the case did not run on that target.
	Results []Result `json:"results"`
}

// Host describes the machine that ran the suite, as far as it may explain timings.
type Host struct {
	// OS is the operating system and architecture: "linux/amd64".
	OS string `json:"os"`
	// Kernel is the kernel's release: "6.8.0-45-generic".
	Kernel string `json:"kernel,omitempty"`
	// CPU is the processor's model name.
	CPU string `json:"cpu,omitempty"`
	// Cores is the number of logical processors available to the suite.
	Cores int `json:"cores"`
	// GoVersion is the version of Go that built the suite: "go1.26.0".
	GoVersion string `json:"goVersion"`
}

// Target is one column of the report.
type Target struct {
	// Name is a short, unique label: "reference", "redis-server 7.0.15", "docker:redis:7.4".
	Name string `json:"name"`
	// Spec is the target's text form on a command line.
	Spec string `json:"spec"`
	// Operations are those that its adapter has: form, move, promote, add.
	Operations []string `json:"operations,omitempty"`
	// Label is the name given on the command line; empty if Name was generated.
	Label string `json:"label,omitempty"`
	// Kind is reference, exec, docker, mix or addr.
	Kind string `json:"kind"`
	// Client is set if the column judges a client library on this target. Name is that of the library then.
	Client *Client `json:"client,omitempty"`
	// Server and Version are what the target reports: "redis", "7.0.15".
	Server  string `json:"server,omitempty"`
	Version string `json:"version,omitempty"`
	// Digest identifies the program: an image digest or the hash of a binary.
	Digest string `json:"digest,omitempty"`
	// Profile is the name of the version profile that applied: "redis-7.0".
	Profile string `json:"profile,omitempty"`
	// Leave is the permission on a running cluster: "look: ..." (read-only), "own keys: ..." or "destructive: ...".
	Leave string `json:"leave,omitempty"`
	// Lacks maps the abilities that the target lacks, by their @needs: names, to what the probe observed.
	Lacks map[string]string `json:"lacks,omitempty"`
	// ProbeFailures are the crashes and hangs while the target was examined. They fail the run unless they are
	// expected.
	ProbeFailures []ProbeFailure `json:"probeFailures,omitempty"`
	// Joined means that the target took part. Otherwise Reason says why, with a short first line. For a target that
	// took part, Reason is a caveat, for example that its version is newer than any known one.
	Joined bool   `json:"joined"`
	Reason string `json:"reason,omitempty"`
	// Broken means that the target did not take part although nothing was missing: the server does not start or does
	// not answer, for example.
	Broken bool `json:"broken,omitempty"`
	// Required means that the run is unexpected if the target does not take part.
	Required bool `json:"required,omitempty"`
	// Named means that a user asked for the target. If it cannot be tested, the run is not a success.
	Named bool `json:"named,omitempty"`
}

// Case is one row of the report: a scenario.
type Case struct {
	// ID is unique and stays the same in all releases: "redirect/moved/3".
	ID string `json:"id"`
	// Title is the scenario's name.
	Title string `json:"title"`
	// Area groups the rows: "redirect", "failover".
	Area string `json:"area"`
	// Feature is the scenario's file, relative to the features folder, and Line its first line.
	Feature string `json:"feature"`
	Line    int    `json:"line"`
	// Rule is the rule that the scenario checks.
	Rule string `json:"rule,omitempty"`
	// Source is where the rule comes from: a section of the specification, or a source file of a server.
	Source string `json:"source,omitempty"`
	// Level is how binding the rule is.
	Level Level `json:"level"`
	// Phase is the number of the case's rung in Report.Ladder; 0 if it is on none.
	Phase int `json:"phase,omitempty"`
	// Tags are the scenario's tags including the '@'; Needs are the abilities a target must have: "kill", "partition".
	Tags  []string `json:"tags,omitempty"`
	Needs []string `json:"needs,omitempty"`
	// Steps are the scenario's steps with their keywords, including those of its background.
	Steps []string `json:"steps,omitempty"`
}

// Level is how binding a rule is.
type Level string

// The levels, named after RFC 2119.
const (
	Must   Level = "must"
	Should Level = "should"
	May    Level = "may"
)
