package steps

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Options say what to run, on which targets and how.
type Options struct {
	// Targets are tested side by side. Names has a name for each in reports; "" derives it from the target.
	Targets []target.Target
	Names   []string
	// Proposed says that the program chose the targets itself. A target that cannot take part is not an error then.
	Proposed bool
	// Clients are client libraries, in the text form of --client. Each is judged on each target, with features such as
	// features.Libraries. Patience is how long it gets to recover; 0 means DefaultPatience.
	Clients  []string
	Patience time.Duration
	// Features holds the feature files.
	Features fs.FS

	// Tags is a tag expression as in godog: "@must && ~@needs:kill". Levels and IDs select further; an id may end at
	// any slash: "redirection/moved". Empty means all.
	Tags   string
	Levels []reports.Level
	IDs    []string
	// Part selects a part of the suite: "compat", "core", "commands" or "control". Empty means all.
	Part string
	// Rung selects one rung of the ladder, TopRung all rungs up to one: by position, name or id.
	Rung, TopRung string
	// Phase and UpTo are the same by id, and also select what the first release had there; 0 means all.
	Phase, UpTo int

	// Require makes it a failure if a target does not join or lacks an ability. Otherwise neither gives a verdict.
	Require bool
	// RequireTools also makes it a failure if this machine lacks something: redis-cli, a client library, small disks.
	RequireTools bool
	// AbsentPremises returns the premises, such as "elections", that count as absent on a target whatever its
	// examination has found, each with the reason. It may be nil.
	AbsentPremises func(reports.Target) map[string]string
	// Profile names the profile for all targets: "redis-6.2". If it is empty, each target's version decides.
	Profile string
	// OwnKeys allows writing keys with the harness's own prefix, which expire, to clusters that the harness did not
	// start.
	OwnKeys bool
	// Destructive allows resetting and reconfiguring clusters that the harness did not start.
	Destructive bool

	// NodeTimeout is the cluster-node-timeout of clusters that the harness starts. 0 means EmbeddedNodeTimeout for the
	// reference and DefaultNodeTimeout for others.
	NodeTimeout time.Duration
	// Parallel is how many scenarios run at the same time on one target; 0 means as many as the processors can take.
	// With 1, scenarios keep the order of the files; otherwise the longest start first.
	Parallel int
	// Repeat is how often each scenario runs; 0 means once. A scenario that both passes and fails is flaky.
	Repeat int
	// Retry is how often, at most, a failed scenario runs again until it passes. If it does, it is flaky.
	Retry int
	// Recheck is how often scenarios run whose results may vary. If one is flaky, those with races go on until three
	// times as many runs in a row have shown no further one to be.
	Recheck int
	// Once disables the retries after a stall of this machine, for callers that retry themselves.
	Once bool
	// OrderlyShutdown stops the nodes with SIGTERM after each scenario instead of reusing or killing them, so that a
	// sanitizer or Valgrind can report leaks.
	OrderlyShutdown bool
	// Shuffle runs the scenarios in a random order that depends on Seed.
	Shuffle bool
	Seed    uint64

	// ControllerFlags are added to the command line of controllers that scenarios start, for example a deliberate
	// error.
	ControllerFlags []string

	// Record is called with the complete record of each scenario that has ended; nil disables recording.
	Record func(*Recording)
	// Watch puts a proxy into every link, where the target allows it, to see all frames of the bus.
	Watch bool

	// Suite is the version of this program and Command its command line, for the report.
	Suite   string
	Command []string
	// Progress is called with events, from several goroutines at once.
	Progress func(reports.Event)

	formLimit time.Duration              // how long a cluster may take to form; 0: depends on the node timeout
	lateness  func() time.Duration       // measures how late timers fire; nil: the default
	observe   func([]record.Observation) // gets what the audit of each scenario has observed; may be nil
}

func (o *Options) rounds() int { return max(1, o.Repeat) }

// checksWording reports whether the words of errors are checked, which have the level should.
func (o *Options) checksWording() bool {
	return o.Part != reports.SuiteCompat && (len(o.Levels) == 0 || slices.Contains(o.Levels, reports.Should))
}

// notify passes an event to Progress, if that is set.
func (o *Options) notify(e reports.Event) {
	if o.Progress != nil {
		o.Progress(e)
	}
}

// plan has the selected scenarios, the ladder with their order, and the profiles of servers.
type plan struct {
	chosen     catalogue.Catalogue
	all        catalogue.Catalogue // selected or not
	ladder     *catalogue.Ladder
	profiles   catalogue.Profiles
	libraries  []*driver.Library
	coreSize   int // number of core cases of level must, selected or not
	compatSize int // the same for compat
}

// plan reads the features and selects scenarios.
func (o *Options) plan() (p plan, err error) {
	if o.NodeTimeout < 0 {
		return p, &UsageError{Reason: fmt.Sprintf("the node timeout must not be negative: %v", o.NodeTimeout)}
	}
	if o.OrderlyShutdown && slices.ContainsFunc(o.Targets, func(t target.Target) bool { return t.Kind() == "addr" }) {
		return p, &UsageError{Reason: "--orderly-shutdown is for nodes that the run starts, not for a running cluster"}
	}
	if p.libraries, err = o.libraries(); err != nil {
		return p, err
	}
	if p.ladder, err = catalogue.ReadLadder(o.Features); err != nil {
		return p, err
	}
	if p.profiles, err = catalogue.ReadProfiles(o.Features); err != nil {
		return p, err
	}
	all, err := catalogue.Read(o.Features, p.ladder)
	if err != nil {
		return p, err
	}
	_, unknown := p.profiles.Named(o.Profile)
	selection, err := o.selection(p.ladder)
	if err := errors.Join(err, unknown); err != nil {
		return p, err
	}
	for _, s := range all {
		if s.Suite() == reports.SuiteCore && s.Level == reports.Must {
			p.coreSize++
		}
		if s.IsIn(reports.SuiteCompat) && s.Level == reports.Must {
			p.compatSize++
		}
	}
	p.all = all
	p.chosen, err = selection.Choose(all)
	return p, err
}

// selection returns the options that select scenarios.
func (o *Options) selection(ladder *catalogue.Ladder) (catalogue.Selection, error) {
	only, noRung := ladder.Find(o.Rung)
	top, noTop := ladder.Find(o.TopRung)
	selection := catalogue.Selection{Tags: o.Tags, Levels: o.Levels, IDs: o.IDs, Suite: o.Part, Rung: only.Number,
		TopRung: top.Number, Phase: o.Phase, UpTo: o.UpTo}
	if o.UpTo == 0 && o.TopRung == strconv.Itoa(top.Number) { // as the first release was asked
		selection.TopRung, selection.UpTo = 0, top.Number
	}
	return selection, errors.Join(noRung, noTop, ladder.Check(o.Phase), ladder.Check(o.UpTo))
}

func (o *Options) permission() cluster.Permission {
	switch {
	case o.Destructive:
		return cluster.Destructive
	case o.OwnKeys:
		return cluster.OwnKeys
	}
	return cluster.ReadOnly
}
