// Package conformance runs the suite from `go test` in a server's own project. Each scenario is a subtest.
//
//	func TestCluster(t *testing.T) {
//		conformance.Test(t, "exec:./my-server --port {port} --dir {dir}", conformance.Options{Declaration: "clusterspec.yaml"})
//	}
//
// A run takes minutes, so use `go test -timeout`, or select scenarios with IDs. -run 'TestCluster/redirection/moved/1'
// shows a single scenario but runs all of them, so set IDs instead.
package conformance

import (
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/declaration"
	"github.com/clusterspec/clusterspec/steps"
)

// Options select scenarios and configure the run. The zero value runs the whole suite without a declaration.
type Options struct {
	// IDs select scenarios, or all below a slash: "redirection/moved". Tags is an expression over tags: "@must &&
	// ~@needs:kill". Levels are must, should and may.
	IDs    []string
	Tags   string
	Levels []reports.Level
	// Suite is "compat", "core", "commands", "control" or "all", as the flag --suite.
	Suite string
	// Declaration is a file with known deviations and missing features; "" means none. Its selection of scenarios
	// applies unless there is one here.
	Declaration string
	// Require fails scenarios for which the target lacks an ability. Otherwise they are skipped.
	Require bool
	// Retry is how often a failed scenario is repeated. If it then passes, the test fails with the message that it is
	// flaky.
	Retry int
	// Parallel is how many scenarios run at a time; 0 means two. NodeTimeout is cluster-node-timeout, on which all
	// waiting times depend; 0 means two seconds.
	Parallel    int
	NodeTimeout time.Duration
	// Seed determines all random choices; 0 means 1, as on the command line.
	Seed uint64
	// Form is a command that forms clusters for servers without CLUSTER MEET. Features is a folder with your own
	// scenarios, which replace those of the suite. They are the flags --form and --features.
	Form, Features string
	// Adapter is a program that operates such a server, as the flag --adapter.
	Adapter string
	// Client is a client library that is judged on the target, as the flag --client; "" judges the target itself.
	Client string
	// Patience is how long that library gets to recover, as the flag --patience; 0 means 70 seconds.
	Patience time.Duration
	// ReportDir is the folder for the report; "" means none.
	ReportDir string
}

// Test runs the suite on a target, with a subtest for each scenario, named by its id. The target has the same form as
// on the command line: "exec:COMMAND", "docker:IMAGE", "addr:HOST:PORT", "redis-server". Declared deviations and
// unsupported scenarios are skipped with their reasons. Everything else that does not pass is a failure, including
// stale entries of the declaration and a target that does not start.
func Test(t *testing.T, spec string, o Options) {
	t.Helper()
	report := run(t, spec, o)
	if o.ReportDir != "" {
		if err := reports.WriteAll(o.ReportDir, report, nil); err != nil {
			t.Error(err)
		}
	}
	for _, x := range report.Results {
		t.Run(x.Case, func(t *testing.T) { reportResult(t, report, x) })
	}
	if d := report.Declaration; d != nil {
		for _, s := range d.Stale {
			t.Errorf("%s:%d: %s: %s", d.File, s.Line, s.Entry, s.Why)
		}
	}
	for _, tested := range report.Targets {
		if !tested.Joined {
			t.Errorf("%s could not be tested: %s", tested.Name, tested.Reason)
		}
		for _, p := range tested.FailedProbes() {
			t.Error(p.Message)
		}
	}
	for _, notice := range append(report.KnownBugNotices(), report.StalledWords()) {
		if notice != "" {
			t.Log(notice)
		}
	}
	switch code := report.Exit(); {
	case code == reports.ExitNothing:
		t.Error("no scenario ran")
	case code != reports.ExitExpected && !t.Failed(): // skipped scenarios alone would look like success
		t.Error(report.Headline())
	}
}

// run runs the suite and applies the declaration to the report.
func run(t *testing.T, spec string, o Options) *reports.Report {
	t.Helper()
	name, server, err := catalog.ParseNamed(spec, target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	adapters := catalog.Adapters{Form: o.Form, Adapter: o.Adapter, Owners: []string{spec}}
	if err := adapters.Check(); err != nil {
		t.Fatal(err)
	}
	var known *declaration.File
	if o.Declaration != "" {
		if known, err = declaration.Read(o.Declaration); err != nil {
			t.Fatal(err)
		}
		o.selectFrom(known)
	}
	files := fs.FS(features.FS)
	var clients []string
	if o.Client != "" {
		files, clients = features.Libraries, []string{o.Client}
	}
	if o.Features != "" {
		files = steps.OwnFeatures(o.Features, files)
	}
	const parallel = 2
	options := steps.Options{
		Targets: []target.Target{adapters.Apply(server)}, Names: []string{name}, Features: files, IDs: o.IDs,
		Tags: o.Tags, Levels: o.Levels, Part: o.Suite, Require: o.Require, Retry: o.Retry, Clients: clients,
		Parallel: o.Parallel, NodeTimeout: o.NodeTimeout, Seed: max(1, o.Seed), Patience: o.Patience,
		Suite: "go test", Command: []string{"go", "test"}, AbsentPremises: known.AbsentPremises,
	}
	if o.Parallel == 0 {
		options.Parallel = parallel
	}
	report, err := steps.Run(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	if known != nil {
		all, err := steps.List(steps.Options{Features: files})
		if err != nil {
			t.Fatal(err)
		}
		known.Apply(report, all, time.Now())
	}
	return report
}

// selectFrom uses the selection in a declaration, unless there is another one.
func (o *Options) selectFrom(known *declaration.File) {
	if len(o.IDs)+len(o.Tags)+len(o.Levels)+len(o.Suite) > 0 {
		return
	}
	for _, s := range known.Settings {
		switch s.Name {
		case "id":
			o.IDs = s.Values
		case "suite":
			o.Suite = strings.Join(s.Values, "")
		case "tags":
			o.Tags = strings.Join(s.Values, " && ")
		case "level":
			for _, level := range s.Values {
				o.Levels = append(o.Levels, reports.Level(level))
			}
		}
	}
}

// reportResult passes, skips or fails a subtest according to a result.
func reportResult(t *testing.T, report *reports.Report, x reports.Result) {
	switch {
	case x.Declared != nil && x.Declared.Stale != "":
		t.Errorf("stale declaration: %s", x.Declared.Stale)
	case x.Verdict == reports.Pass:
	case x.Verdict == reports.Deviation:
		t.Skipf("declared: %s", x.Declared.Reason)
	case x.Verdict == reports.Unsupported:
		t.Skip(x.Reason)
	default:
		var page strings.Builder
		if err := reports.WriteExplanation(&page, report, x.Case, true); err != nil {
			t.Error(err)
		}
		t.Errorf("%s\n%s", x.Verdict.Word(), page.String())
	}
}
