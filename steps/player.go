package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Played is one run of one scenario by a Player.
type Played = record.Played

// Player runs scenarios that are written while it runs, on a target that it examines only once. Its methods may be
// called concurrently.
type Player struct {
	options   Options
	candidate *candidate
	stalls    *stalls
	bugs      knownbug.Set
}

// NewPlayer examines the only target of o for what the scenarios of a sample feature need. The features of o only
// provide the ladder and the profiles. It watches for stalls of this machine until ctx ends.
func NewPlayer(ctx context.Context, o Options, sample string) (*Player, error) {
	if len(o.Targets) != 1 {
		return nil, &UsageError{Reason: fmt.Sprintf("one target is needed, and there are %d", len(o.Targets))}
	}
	o.Features, o.Parallel = catalogue.OwnFeature(playedFile, sample, o.Features), 1
	plan, err := o.plan()
	if err != nil {
		return nil, err
	}
	c := examineAll(ctx, &o, plan)[0]
	bugs, err := knownbug.Read(o.Features)
	if err != nil {
		return nil, err
	}
	return &Player{options: o, candidate: c, stalls: watchStalls(ctx, c, &o),
		bugs: bugs.Of(c.release.Server, c.release.Version)}, nil
}

// playedFile is the name that a Player gives each feature.
const playedFile = "storm.feature"

// Target describes the target, and says whether it can be tested.
func (p *Player) Target() reports.Target { return p.candidate.report }

// Lacks says why the target or this machine lacks the ability of a @needs: tag or a command that forms clusters, or
// returns "".
func (p *Player) Lacks(ability string) string {
	return cmp.Or(p.candidate.missing[ability], p.candidate.missingCommands[ability])
}

// KnownFault returns the fault for which the target's release fails a scenario of the suite, or nil.
func (p *Player) KnownFault(id string) *reports.Declared {
	if known := p.bugs.In(id); known != nil {
		return known.Declared()
	}
	failed := reports.Result{Case: id, Verdict: reports.Fail} // a Fault of the profile needs no symptom
	p.candidate.profile.Excuse(&failed)
	return failed.Declared
}

// Play runs a feature with one scenario, once. The target must have joined.
func (p *Player) Play(ctx context.Context, feature string, recorded bool) (*Played, error) {
	o, played := p.options, &Played{KnownBugs: p.bugs}
	o.Features = catalogue.OwnFeature(playedFile, feature, o.Features)
	o.observe = func(all []record.Observation) { played.Observed = all }
	if recorded {
		o.Record = func(r *Recording) { played.Recording = r }
	}
	plan, err := o.plan()
	if err != nil {
		return nil, err
	}
	c, report := p.candidate, o.newReport(plan)
	l := newLedger(c.report.Name, plan.chosen, newProgress(&o, []*candidate{c}, plan.chosen))
	l.isInterrupted = func() bool { return errors.Is(ctx.Err(), context.Canceled) }
	runOnTarget(ctx, c, plan.chosen, l, &o)
	report.Cases, report.Targets, report.Results = plan.chosen.Cases(), []reports.Target{c.report}, l.results()
	report.Finished = time.Now()
	if len(report.Results) != 1 {
		return nil, errors.Join(ctx.Err(), fmt.Errorf("the feature has %d results, not one", len(report.Results)))
	}
	p.stalls.measure() // the scenario may have ended during a measurement
	played.Report, played.Stalled = report, p.stalls.during(&report.Results[0])
	return played, nil
}
