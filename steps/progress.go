package steps

import (
	"sync"

	"github.com/clusterspec/clusterspec/reports"
)

// progress reports the results of all targets with their number.
type progress struct {
	notify func(reports.Event)
	total  int

	mutex sync.Mutex
	done  int
}

// newProgress reports which targets have joined.
func newProgress(o *Options, candidates []*candidate, cases int) *progress {
	p := &progress{notify: o.notify}
	for _, c := range candidates {
		if c.report.Joined {
			p.total += cases
		}
		p.notify(reports.Event{Target: &c.report})
	}
	return p
}

// expect adds scenarios that are run again.
func (p *progress) expect(more int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.total += more
}

// report reports a scenario that has ended.
func (p *progress) report(e *entry) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.done++
	result := e.result
	p.notify(reports.Event{Case: &e.scenario.Case, Result: &result, Done: p.done, Total: p.total})
}
