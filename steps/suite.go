package steps

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"sync/atomic"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// sharedAtOnce is how many scenarios run at the same time on a cluster that others use.
const sharedAtOnce = 4

// suiteCount makes the names of godog suites unique within the process.
var suiteCount atomic.Int64

// suite runs the selected scenarios on one target.
type suite struct {
	ledger   *ledger
	pool     *cluster.Pool
	runnable map[string]*catalogue.Scenario // by pickle id
	profile  *catalogue.Profile
	library  *driver.Library
	options  *Options
	queue    *queue
}

// runOnTarget runs the scenarios that a target supports and records why the others cannot run.
func runOnTarget(ctx context.Context, c *candidate, chosen catalogue.Catalogue, l *ledger, o *Options) {
	defer l.finish()
	if !c.report.Joined {
		return
	}
	runnable := c.runnable(chosen, l, o)
	if len(runnable) == 0 {
		return
	}
	pickles, err := runnable.ByPickle(o.Features)
	if err != nil {
		for _, sc := range runnable {
			l.decide(sc, reports.HarnessError, err.Error(), nil)
		}
		return
	}
	l.pickles = pickles
	s := &suite{ledger: l, runnable: pickles, profile: c.profile, library: c.library, options: o}
	atOnce := c.scenariosAtOnce(o)
	switch {
	case o.Shuffle:
		runnable = runnable.Shuffled(o.Seed)
	case c.exists && o.Destructive && o.Parallel == 0:
		runnable = runnable.ByShape() // each change of shape resets the nodes
	case atOnce.most > 1:
		runnable = runnable.LongestFirst()
	}
	s.queue = newQueue(runnable, atOnce)
	ctx, cancel := context.WithCancel(target.Reaching(ctx, c.target))
	defer cancel()
	if atOnce.most > atOnce.least {
		go s.queue.adapt(ctx, c.nodeTimeout, latenessOf(c.target))
	}
	s.pool = cluster.NewPool(cluster.PoolOptions{
		Target: c.target, NodeTimeout: c.nodeTimeout, FormLimit: o.timeToForm(c.nodeTimeout), AtOnce: atOnce.least,
		Exists: c.exists, Allowed: o.permission(), Records: o.Record != nil, OnLeftover: l.leftBehind,
		OnBreakdowns: l.brokeDown, Missing: c.missing, Wording: &c.wording,
	}, runnable)
	defer s.pool.Close()
	s.run(ctx, c.report.Name, o.Features, runnable)
}

// runnable returns the scenarios that the target supports, and records why the others cannot run.
func (c *candidate) runnable(chosen catalogue.Catalogue, l *ledger, o *Options) (runnable catalogue.Catalogue) {
	lookForLibraries(chosen)
	for _, sc := range chosen {
		if verdict, reason := c.cannotRun(sc, o); verdict != "" {
			lack := c.lackOf(sc, reason)
			switch {
			case lack.Of == reports.LackMachine && o.RequireTools:
				verdict = reports.Fail
			case lack.Of == reports.LackMachine:
				verdict = reports.Unsupported // even with --require: the target is not the cause
			}
			l.decide(sc, verdict, reason, lack)
			continue
		}
		if o.Watch && c.missing["proxy"] == "" {
			sc = sc.Watched()
		}
		runnable = append(runnable, sc)
	}
	return runnable
}

// scenariosAtOnce returns how many scenarios run at the same time on the target.
func (c *candidate) scenariosAtOnce(o *Options) concurrency {
	switch {
	case !c.exists:
		return o.concurrency(c.report.Kind)
	case !o.Destructive && o.Parallel != 1:
		return concurrency{sharedAtOnce, sharedAtOnce} // each uses keys of its own
	}
	return concurrency{1, 1} // there is only one cluster
}

func (s *suite) run(ctx context.Context, name string, features fs.FS, runnable catalogue.Catalogue) {
	registerFormatter()
	name = fmt.Sprintf("%s %d", name, suiteCount.Add(1))
	ledgers.Store(name, s.ledger)
	defer ledgers.Delete(name)
	options := &godog.Options{
		FS: features, Paths: runnable.Files(), Tags: runnable.Tags(), Format: formatterName,
		Output: io.Discard, NoColors: true,
		Strict: true, Concurrency: len(runnable) + 1, DefaultContext: ctx, // the queue limits how many run
	}
	godog.TestSuite{Name: name, ScenarioInitializer: s.initialize, Options: options}.Run()
}

// initialize prepares godog for the next scenario, which gets a World when its turn has come.
func (s *suite) initialize(sc *godog.ScenarioContext) {
	var w *world.World
	sc.Before(func(ctx context.Context, p *godog.Scenario) (context.Context, error) {
		chosen := s.runnable[p.Id]
		if chosen == nil {
			return ctx, godog.ErrSkip
		}
		s.queue.wait(ctx, chosen)
		if ctx.Err() != nil {
			return ctx, godog.ErrSkip
		}
		w = s.newWorld(ctx, chosen)
		register(sc, w, p.Steps)
		s.ledger.beginPickle(chosen, p)
		return ctx, nil
	})
	sc.StepContext().Before(func(ctx context.Context, step *godog.Step) (context.Context, error) {
		if w != nil {
			w.BeginStep(step.Text)
		}
		return ctx, nil
	})
	sc.StepContext().After(func(ctx context.Context, step *godog.Step, status godog.StepResultStatus,
		err error) (context.Context, error) {
		if w != nil {
			s.ledger.stepTook(w.Scenario, step.Id, time.Since(w.StepBegan))
		}
		return ctx, nil
	})
	sc.After(func(ctx context.Context, _ *godog.Scenario, err error) (context.Context, error) {
		if w != nil {
			defer s.queue.done()
			s.end(w, err)
		}
		return ctx, nil
	})
}

func (s *suite) newWorld(ctx context.Context, chosen *catalogue.Scenario) *world.World {
	o := world.Options{
		Pool: s.pool, Scenario: chosen, Seed: s.options.Seed, ControllerFlags: s.options.ControllerFlags,
		Library: s.library, Patience: cmp.Or(s.options.Patience, DefaultPatience),
		ChecksWording: s.options.checksWording(),
	}
	_, o.OtherReplies = s.profile.For(chosen.ID)
	if s.pool.IsOfOthers() {
		_, o.Shares = permissionToFit(chosen)
	}
	return world.New(ctx, o)
}
