package steps

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// shortFormLimit is how long a cluster may take to form on a server that still fails single-node scenarios. It is short
// because the server's author is waiting for the result.
const shortFormLimit = 10 * time.Second

// Climb runs the core on one target rung by rung, and stops at the first rung with a failure. Failures on single-node
// rungs do not stop it: it also tries the first rung with several nodes, so that every new command shows progress. The
// report also lists the scenarios of later rungs that need a missing command. The other scenarios run once the core has
// passed; if no core scenario is selected, they are climbed in its place.
func Climb(ctx context.Context, o Options) (*reports.Report, error) {
	p, err := o.plan()
	if err != nil {
		return nil, err
	}
	if len(o.Targets) != 1 {
		return nil, errors.New("the ladder needs exactly one target")
	}
	report := o.newReport(p)
	var c *candidate
	climbed, others := p.split(o.Part)
	batches := p.batches(climbed)
	if len(others) > 0 {
		batches = append(batches, others)
	}
	for i, batch := range batches {
		switch i {
		case 0: // no scenario with several nodes yet
			c = examineAll(ctx, &o, plan{chosen: batch, all: p.all, ladder: p.ladder, profiles: p.profiles})[0]
		case 1:
			name, crashes := c.report.Name, c.report.ProbeFailures
			c = examineAll(ctx, &o, p)[0]
			c.report.Name = name // also if the server crashed while joining with several nodes
			if len(c.report.ProbeFailures) == 0 {
				c.report.ProbeFailures = crashes
			}
		}
		report.Targets = []reports.Target{c.report}
		if ctx.Err() != nil || i == 0 && !c.report.Joined {
			return report, nil
		}
		report.Cases = append(report.Cases, batch.Cases()...)
		if !c.report.Joined {
			for _, s := range batch {
				report.Results = append(report.Results,
					reports.Result{Case: s.ID, Target: c.report.Name, Verdict: reports.NotRun, Reason: c.report.Reason})
			}
			return report, nil
		}
		report.Results = append(report.Results, o.runAll(ctx, []*candidate{c}, batch)...)
		report.Finished = time.Now()
		if climb, _ := report.Climb(c.report.Name); climb.First == nil {
			continue
		}
		if i > 0 || len(others) > 0 && len(batches) == 2 {
			c.addBlocked(report, climbed)
			break
		}
		o.formLimit = shortFormLimit
	}
	return report, nil
}

// split returns the scenarios that decide a target's rung, and the others.
func (p *plan) split(part string) (climbed, others catalogue.Catalogue) {
	for _, s := range p.chosen {
		if s.Suite() == reports.SuiteCore || part == reports.SuiteCompat {
			climbed = append(climbed, s)
		} else {
			others = append(others, s)
		}
	}
	if len(climbed) == 0 {
		return others, nil
	}
	return climbed, others
}

// batches groups the scenarios that run together: first all single-node rungs, which take a second, then one rung at a
// time.
func (p *plan) batches(chosen catalogue.Catalogue) []catalogue.Catalogue {
	var all []catalogue.Catalogue
	alone := true
	for _, r := range p.ladder.Rungs {
		on := slices.DeleteFunc(slices.Clone(chosen), func(s *catalogue.Scenario) bool { return s.Phase != r.Number })
		if len(on) == 0 {
			continue
		}
		alone = alone && !slices.ContainsFunc(on, func(s *catalogue.Scenario) bool { return s.Shape.Nodes() > 1 })
		if alone && len(all) > 0 {
			all[0] = append(all[0], on...)
		} else {
			all = append(all, on)
		}
	}
	return all
}

// addBlocked adds the scenarios that have not run because the target lacks a command they need.
func (c *candidate) addBlocked(report *reports.Report, chosen catalogue.Catalogue) {
	listed := map[string]bool{}
	for _, one := range report.Cases {
		listed[one.ID] = true
	}
	for _, s := range chosen {
		if command := c.missingCommandFor(s); command != "" && !listed[s.ID] {
			report.Cases = append(report.Cases, s.Case)
			report.Results = append(report.Results, reports.Result{
				Case: s.ID, Target: c.report.Name,
				Verdict: reports.Unsupported,
				Reason:  reports.NotThere(command, "it was answered by "+c.missingCommands[command]),
				Lacking: &reports.Lack{Of: reports.LackServer, Name: command},
			})
		}
	}
}
