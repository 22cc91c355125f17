package steps

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// List returns the selected scenarios in the order of the features. An invalid selection gives a *UsageError.
func List(o Options) ([]reports.Case, error) {
	p, err := o.plan()
	if err != nil {
		return nil, err
	}
	return p.chosen.Cases(), nil
}

// Run runs the selected scenarios on every target. Faults of targets are in the report; the error is a *UsageError, or
// says that the features could not be read.
func Run(ctx context.Context, o Options) (*reports.Report, error) {
	p, err := o.plan()
	if err != nil {
		return nil, err
	}
	report := o.newReport(p)
	report.Cases = p.chosen.Cases()
	candidates := examineAll(ctx, &o, p)
	if len(p.libraries) > 0 {
		if candidates, err = withClients(ctx, candidates, p.libraries); err != nil {
			return nil, err
		}
	}
	for _, c := range candidates {
		report.Targets = append(report.Targets, c.report)
	}
	report.Results = o.runAll(ctx, candidates, p.chosen)
	report.Finished = time.Now()
	return report, nil
}

// newReport starts the report of a run.
func (o *Options) newReport(p plan) *reports.Report {
	return &reports.Report{
		Schema: reports.Schema, Suite: o.Suite, Command: o.Command, Started: time.Now(), Seed: o.Seed,
		Host: reports.Host{OS: runtime.GOOS + "/" + runtime.GOARCH, Kernel: kernel(), CPU: cpu(),
			Cores: runtime.NumCPU(), GoVersion: runtime.Version()},
		Ladder: p.ladder.Rungs, CoreSize: p.coreSize, CompatSize: p.compatSize,
	}
}

// runAll runs the scenarios on all targets, side by side.
func (o *Options) runAll(
	ctx context.Context, candidates []*candidate, chosen catalogue.Catalogue,
) (all []reports.Result) {
	progress := newProgress(o, candidates, chosen)
	results := make([][]reports.Result, len(candidates))
	var running sync.WaitGroup
	for i, c := range candidates {
		running.Go(func() { results[i] = runRepeatedly(ctx, c, chosen, progress, o) })
	}
	running.Wait()
	for _, own := range results {
		all = append(all, own...)
	}
	return all
}
