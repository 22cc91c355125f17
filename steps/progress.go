package steps

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// progress reports the results of all targets with their number.
type progress struct {
	notify func(reports.Event)
	total  int
	began  time.Time
	cost   int // of all scenarios on one target

	mutex sync.Mutex
	done  int
	spent map[string]int // the cost of those that have ended, by target
}

// newProgress reports which targets have joined.
func newProgress(o *Options, candidates []*candidate, chosen catalogue.Catalogue) *progress {
	p := &progress{notify: o.notify, began: time.Now(), spent: map[string]int{}}
	for _, s := range chosen {
		p.cost += s.Cost() * o.rounds()
	}
	for _, c := range candidates {
		if c.report.Joined {
			p.total += len(chosen) * o.rounds()
			p.spent[c.report.Name] = 0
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
	p.spent[result.Target] += e.scenario.Cost()
	p.notify(reports.Event{Case: &e.scenario.Case, Result: &result, Done: p.done, Total: p.total, Left: p.left()})
}

// left estimates how long the slowest target still takes; 0 until it has done a tenth of its work.
func (p *progress) left() time.Duration {
	spent := slices.Min(slices.Collect(maps.Values(p.spent)))
	if spent < p.cost/10 || spent == 0 {
		return 0
	}
	return max(time.Second, time.Since(p.began)/time.Duration(spent)*time.Duration(p.cost-spent))
}
