// Package reports renders the results of a run: on the console, as JUnit, as Markdown, and as text about one case or
// requirement. Package result holds the results themselves, and package page renders index.html.
//
// A runner fills a Report, sends its Events to a Console, and passes the Report to WriteAll.
package reports

import (
	"io"

	"github.com/clusterspec/clusterspec/reports/page"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Aliases for types of package result.
type (
	Client       = result.Client
	Policy       = result.Policy
	Report       = result.Report
	Host         = result.Host
	Target       = result.Target
	Case         = result.Case
	Level        = result.Level
	Rung         = result.Rung
	Climb        = result.Climb
	ToBuild      = result.ToBuild
	Result       = result.Result
	Verdict      = result.Verdict
	Step         = result.Step
	Failure      = result.Failure
	Class        = result.Class
	ProbeFailure = result.ProbeFailure
	KnownBug     = result.KnownBug
	Exchange     = result.Exchange
	Wait         = result.Wait
	Writes       = result.Writes
	NodeView     = result.NodeView
	Timeline     = result.Timeline
	Frame        = result.Frame
	Fault        = result.Fault
	Lack         = result.Lack
	Waiting      = result.Waiting
	Coverage     = result.Coverage
	Event        = result.Event
	ExitError    = result.ExitError
	Baseline     = result.Baseline
	Declaration  = result.Declaration
	Declared     = result.Declared
	StaleEntry   = result.StaleEntry
	Changes      = result.Changes
	Change       = result.Change
	ChangeGroup  = result.ChangeGroup
	Drift        = result.Drift
	Badge        = result.Badge
	DefectTable  = result.DefectTable
	DefectRow    = result.DefectRow
)

// Schema is the version of report.json, and DefectsSchema that of defects.json.
const (
	Schema        = result.Schema
	DefectsSchema = result.DefectsSchema
)

// The classes of failures.
const (
	ClassCrash      = result.ClassCrash
	ClassHang       = result.ClassHang
	ClassWrongData  = result.ClassWrongData
	ClassWrongReply = result.ClassWrongReply
	ClassTiming     = result.ClassTiming
)

// The levels of cases.
const (
	Must   = result.Must
	Should = result.Should
	May    = result.May
)

// The parts of the suite.
const (
	SuiteCompat   = result.SuiteCompat
	SuiteCore     = result.SuiteCore
	SuiteCommands = result.SuiteCommands
	SuiteControl  = result.SuiteControl
)

// Suites returns the parts of the suite.
func Suites() []string { return result.Suites() }

// The verdicts.
const (
	Pass         = result.Pass
	Fail         = result.Fail
	Unsupported  = result.Unsupported
	Deviation    = result.Deviation
	Flaky        = result.Flaky
	Inconclusive = result.Inconclusive
	HarnessError = result.HarnessError
	NotRun       = result.NotRun
)

// The values of Lack.Of: why a case is unsupported.
const (
	LackServer  = result.LackServer
	LackTarget  = result.LackTarget
	LackLeave   = result.LackLeave
	LackShape   = result.LackShape
	LackMachine = result.LackMachine
	LackVersion = result.LackVersion
)

// The exit codes of `clusterspec run`.
const (
	ExitExpected     = result.ExitExpected
	ExitUnexpected   = result.ExitUnexpected
	ExitInconclusive = result.ExitInconclusive
	ExitHarness      = result.ExitHarness
	ExitUsage        = result.ExitUsage
	ExitNothing      = result.ExitNothing
)

// The files of a defect table.
const (
	FileDefectsJSON = result.FileDefectsJSON
	FileDefects     = result.FileDefects
)

// Verdicts returns all verdicts in the order in which they are shown.
func Verdicts() []Verdict { return result.Verdicts() }

// OfMachine reports whether an ability depends on the machine that runs the suite: see result.OfMachine.
func OfMachine(ability string) bool { return result.OfMachine(ability) }

// NotThere is the reason of a result that failed because the server lacks a command.
func NotThere(command, detail string) string { return result.NotThere(command, detail) }

// Diff compares a run with an earlier one: see result.Diff.
func Diff(base, now *Report) Changes { return result.Diff(base, now) }

// Merge combines runs into one: see result.Merge.
func Merge(parts ...*Report) (*Report, error) { return result.Merge(parts...) }

// ReadJSON reads a report.json: see result.ReadJSON.
func ReadJSON(in io.Reader) (*Report, error) { return result.ReadJSON(in) }

// WriteJSON writes a report.json: see result.WriteJSON.
func WriteJSON(w io.Writer, r *Report) error { return result.WriteJSON(w, r) }

// ReadDefectsJSON reads a defects.json: see result.ReadDefectsJSON.
func ReadDefectsJSON(in io.Reader) (*DefectTable, error) { return result.ReadDefectsJSON(in) }

// WriteDefectsJSON writes a defects.json: see result.WriteDefectsJSON.
func WriteDefectsJSON(w io.Writer, t *DefectTable) error { return result.WriteDefectsJSON(w, t) }

// WriteHTML writes index.html: see page.Write.
func WriteHTML(w io.Writer, r *Report, defects *DefectTable) error { return page.Write(w, r, defects) }

// CommandLine quotes a command for the shell.
func CommandLine(words []string) string { return text.CommandLine(words) }
