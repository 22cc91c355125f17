package steps

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// sharedAtOnce is how many scenarios run at the same time on a cluster that others use.
const sharedAtOnce = 4

// suiteCount makes the names of godog suites unique within the process.
var suiteCount atomic.Int64

// suite runs the selected scenarios on one target.
type suite struct {
	ledger   *ledger
	pool     *pool
	runnable map[string]*catalogue.Scenario // by pickle id
	seed     uint64
	profile  *catalogue.Profile
	record   func(*Recording)
	queue    *queue
}

// judge runs the scenarios that a target supports and records why the others cannot run.
func judge(ctx context.Context, c *candidate, chosen catalogue.Catalogue, l *ledger, o *Options) {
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
	s := &suite{ledger: l, runnable: pickles, seed: o.Seed, profile: c.profile, record: o.Record}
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
		go s.queue.adapt(ctx, c.nodeTimeout)
	}
	s.pool = newPool(c, atOnce.least, o, runnable)
	s.pool.onLeftover = l.leftBehind
	defer s.pool.close()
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

// initialize prepares a World for the next scenario.
func (s *suite) initialize(sc *godog.ScenarioContext) {
	w := newWorld(s.pool)
	w.seed = s.seed
	if s.record != nil {
		w.recorder = &recorder{}
	}
	sc.Before(func(ctx context.Context, p *godog.Scenario) (context.Context, error) {
		chosen := s.runnable[p.Id]
		if chosen == nil {
			return ctx, godog.ErrSkip
		}
		if s.queue.wait(ctx, chosen); ctx.Err() != nil {
			return ctx, godog.ErrSkip
		}
		w.register(sc, p.Steps)
		w.ctx, w.scenario = ctx, chosen
		_, w.otherReplies = s.profile.For(chosen.ID)
		s.ledger.beginPickle(chosen, p)
		return ctx, nil
	})
	sc.StepContext().Before(func(ctx context.Context, step *godog.Step) (context.Context, error) {
		w.step, w.stepBegan = step.Text, time.Now()
		return ctx, nil
	})
	sc.StepContext().After(func(ctx context.Context, step *godog.Step, status godog.StepResultStatus,
		err error) (context.Context, error) {
		s.ledger.stepTook(w.scenario, step.Id, time.Since(w.stepBegan))
		return ctx, nil
	})
	sc.After(func(ctx context.Context, p *godog.Scenario, err error) (context.Context, error) {
		if chosen := s.runnable[p.Id]; chosen != nil && w.ctx != nil {
			defer s.queue.done()
			s.end(w, chosen, err)
		}
		return ctx, nil
	})
}

// end checks the invariants, records the scenario and releases what it had.
func (s *suite) end(w *World, chosen *catalogue.Scenario, err error) {
	if w.traffic != nil {
		w.traffic.end()
	}
	w.recorder.snapshot(w.cluster, "at")
	var broken error
	if err == nil {
		broken = w.invariants()
	}
	rewritten := slices.Contains(chosen.Needs, "config-file") // the next restart would read what CONFIG REWRITE wrote
	w.reusable = w.reusable && broken == nil && !rewritten
	var views []reports.NodeView
	if (err != nil || broken != nil) && w.cluster != nil {
		views = w.cluster.evidence()
	}
	s.ledger.endScenario(chosen, w, views, broken)
	if w.recorder != nil {
		s.record(w.recorder.finish(w, err != nil))
	}
	w.close()
}
