package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// aheadScenarios is how many of the next scenarios, at least, get their clusters formed in advance.
const aheadScenarios = 3

// maxFailures is how many clusters of a shape may fail to form, if none ever did, before the pool stops trying. A
// target that has formed similar shapes may just have been slow, and gets more tries.
const (
	maxFailures     = 2
	maxFailuresLate = 4
)

// PoolOptions say where the clusters of a pool come from, and what may be done to them.
type PoolOptions struct {
	Target      target.Target
	NodeTimeout time.Duration
	FormLimit   time.Duration // how long a cluster may take to form
	AtOnce      int           // how many scenarios run at the same time, at least
	Exists      bool          // the harness did not start the cluster, so there is only one
	Allowed     Permission    // on a cluster that exists
	Records     bool          // record requests while a cluster forms, in case it fails

	// Missing has the abilities that the target lacks, with the reason.
	Missing map[string]string
	Wording *verdict.Wording // how the server refuses commands that it does not have

	// OnLeftover is called with the last scenario of a cluster that could not be cleaned up.
	OnLeftover func(*catalogue.Scenario, error)
	// OnBreakdowns is called with the last scenario of a cluster whose nodes have crashed or hung since it ended. The
	// scenario is nil for a cluster that none has used.
	OnBreakdowns func(*catalogue.Scenario, []error)
}

// Pool provides the clusters of one target. A cluster that is unchanged after a scenario is reused, and clusters for
// the next scenarios form in the background. An existing cluster is used by one shape at a time.
type Pool struct {
	PoolOptions

	mutex    sync.Mutex
	found    target.Cluster    // the one that exists
	upcoming []catalogue.Shape // of the scenarios that have not started, in order
	byShape  map[catalogue.Shape]*shapePool
	closing  sync.WaitGroup
}

// shapePool has the clusters of one shape that no scenario uses, and the scenarios that wait for one.
type shapePool struct {
	idle      []*pooled
	waiting   []chan *pooled
	forming   int       // how many clusters form
	lastStart time.Time // when the last one began to
	delayed   bool      // the next one begins later

	formed      bool // at least one has formed
	failures    int  // how many failed to
	lastFailure error
}

// pooled is a cluster that nobody uses, or the reason why it did not form.
type pooled struct {
	ready   time.Time // when it had formed or was returned
	cluster *Cluster
	last    *catalogue.Scenario // the last one that used it; nil if it is new
	err     error
}

// NewPool makes a pool for scenarios that run in this order.
func NewPool(o PoolOptions, runnable catalogue.Catalogue) *Pool {
	p := &Pool{PoolOptions: o, byShape: map[catalogue.Shape]*shapePool{}}
	for _, s := range runnable {
		p.upcoming = append(p.upcoming, s.Shape)
	}
	return p
}

// IsOfOthers reports whether the cluster exists and must not be reset.
func (p *Pool) IsOfOthers() bool { return p.Exists && p.Allowed < Destructive }

// Take returns a healthy cluster of the shape.
func (p *Pool) Take(ctx context.Context, s catalogue.Shape) (*Cluster, error) {
	result, err := p.begins(s)
	if err != nil {
		return nil, err
	}
	for {
		var item *pooled
		select {
		case item = <-result:
		case <-ctx.Done():
			p.decline(s, result)
			return nil, verdict.ErrInterrupted
		}
		if !p.isStale(ctx, item) {
			p.count(s, item.err)
			return item.cluster, item.err
		}
		p.closing.Go(func() { p.closePooled(item) })
		p.mutex.Lock()
		result = p.request(s)
		p.mutex.Unlock()
	}
}

// isStale reports whether a cluster has changed while it was idle.
func (p *Pool) isStale(ctx context.Context, item *pooled) bool {
	return item.cluster != nil && !p.Exists && time.Since(item.ready) > p.NodeTimeout &&
		item.cluster.hasOtherRoles(target.Reaching(ctx, p.Target), p.NodeTimeout)
}

// of returns the clusters of a shape.
func (p *Pool) of(s catalogue.Shape) *shapePool {
	if p.byShape[s] == nil {
		p.byShape[s] = &shapePool{}
	}
	return p.byShape[s]
}

// begins requests the cluster for a scenario that begins, and forms those for the next scenarios.
func (p *Pool) begins(s catalogue.Shape) (<-chan *pooled, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if i := slices.Index(p.upcoming, s); i >= 0 {
		p.upcoming = slices.Delete(p.upcoming, i, i+1)
	}
	if err := p.whyHopeless(s); err != nil {
		return nil, err // all scenarios of the shape get the same verdict
	}
	if p.Exists && len(p.of(s).idle) == 0 { // resetting the nodes destroys the cluster of the other shape
		for _, other := range p.byShape {
			p.closeIdle(other)
		}
	}
	result := p.request(s)
	for _, next := range p.upcoming[:min(max(aheadScenarios, p.AtOnce), len(p.upcoming))] {
		of := p.of(next)
		if !p.Exists && len(of.idle)+of.forming+of.failures == 0 && next != (catalogue.Shape{}) &&
			p.whyHopeless(next) == nil {
			p.form(next)
		}
	}
	p.closeUnneeded()
	return result, nil
}

// request returns a channel that has an idle cluster, or gets the first one that a scenario gives back or that forms.
func (p *Pool) request(s catalogue.Shape) <-chan *pooled {
	result, of := make(chan *pooled, 1), p.of(s)
	if len(of.idle) > 0 {
		result <- of.idle[0]
		of.idle = of.idle[1:]
		return result
	}
	of.waiting = append(of.waiting, result)
	p.formForWaiting(s)
	return result
}

// decline withdraws a request, and keeps the cluster for others if it has come.
func (p *Pool) decline(s catalogue.Shape, result <-chan *pooled) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	of := p.of(s)
	of.waiting = slices.DeleteFunc(of.waiting, func(c chan *pooled) bool { return c == result })
	if len(result) > 0 {
		p.offer(s, <-result)
	}
}

// formsPerTimeout is how many clusters of a shape start in a node timeout. Short scenarios give theirs back in between,
// so that few clusters are enough for many scenarios. More start if more scenarios wait, since many keep theirs.
const formsPerTimeout = 10

// formForWaiting forms a cluster for each scenario that waits, with some time between them.
func (p *Pool) formForWaiting(s catalogue.Shape) {
	of := p.of(s)
	for of.forming < len(of.waiting) && !of.delayed {
		interval := p.NodeTimeout / time.Duration(max(formsPerTimeout, len(of.waiting)-of.forming))
		early := interval - time.Since(of.lastStart)
		if early <= 0 || p.Exists {
			p.form(s)
			continue
		}
		of.delayed = true
		time.AfterFunc(early, func() {
			p.mutex.Lock()
			defer p.mutex.Unlock()
			of.delayed = false
			p.formForWaiting(s)
		})
	}
}

// form forms a cluster in the background.
func (p *Pool) form(s catalogue.Shape) {
	of := p.of(s)
	of.forming++
	of.lastStart = time.Now()
	p.closing.Go(func() {
		c, err := p.create(target.Reaching(context.Background(), p.Target), s)
		p.mutex.Lock()
		defer p.mutex.Unlock()
		of.forming--
		p.offer(s, &pooled{ready: time.Now(), cluster: c, err: err})
		p.formForWaiting(s)
	})
}

// offer gives a cluster to the first scenario that waits for one, or keeps it for a later one.
func (p *Pool) offer(s catalogue.Shape, item *pooled) {
	of := p.of(s)
	switch {
	case len(of.waiting) > 0:
		of.waiting[0] <- item
		of.waiting = of.waiting[1:]
	case p.needs(s):
		of.idle = append([]*pooled{item}, of.idle...)
	default:
		p.closing.Go(func() { p.closePooled(item) })
	}
}

// count notes whether a cluster of a shape has formed.
func (p *Pool) count(s catalogue.Shape, err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	switch of := p.of(s); verdict.Of(err) {
	case reports.Pass:
		of.formed = true
	case reports.Fail, reports.HarnessError:
		of.failures++
		of.lastFailure = err
	}
}

// hasGivenUp reports whether the pool has stopped trying to form clusters of a shape.
func (p *Pool) hasGivenUp(s catalogue.Shape) bool {
	most := maxFailures
	if p.hasFormedTheLike(s) {
		most = maxFailuresLate
	}
	return !p.of(s).formed && p.of(s).failures >= most
}

// whyHopeless returns the last failure of a shape that the pool has given up, if that is s or a part of s.
func (p *Pool) whyHopeless(s catalogue.Shape) error {
	if p.hasGivenUp(s) {
		return p.of(s).lastFailure
	}
	for part, of := range p.byShape {
		if includes(s, part) && p.hasGivenUp(part) && !p.hasFormedWith(part) &&
			verdict.Of(of.lastFailure) == reports.Fail {
			return of.lastFailure
		}
	}
	return nil
}

// hasFormedWith reports whether a cluster has formed that includes the shape.
func (p *Pool) hasFormedWith(part catalogue.Shape) bool {
	for s, of := range p.byShape {
		if of.formed && includes(s, part) {
			return true
		}
	}
	return false
}

// hasFormedTheLike reports whether a cluster has formed that has several primaries if s has, and replicas if s has.
func (p *Pool) hasFormedTheLike(s catalogue.Shape) bool {
	like := catalogue.Shape{Primaries: min(s.Primaries, 2), Replicas: min(s.Replicas, 1), Alone: s.Alone}
	return p.hasFormedWith(like)
}

// includes reports whether forming a cluster of shape s takes all that one of shape part takes.
func includes(s, part catalogue.Shape) bool {
	s.Managed, part.Managed = false, false
	return part.Primaries > 0 && s.Alone == part.Alone && s.Primaries >= part.Primaries &&
		s.Replicas >= part.Replicas && s.Spares >= part.Spares &&
		(part.Demands == catalogue.Demands{} || part.Demands == s.Demands)
}

// patience returns how long a forming cluster may go without progress, or 0 for as long as FormLimit allows: a target
// that has formed the like before is probably just slow.
func (p *Pool) patience(s catalogue.Shape) time.Duration {
	const timeouts, least = 8, 10 * time.Second
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.hasFormedTheLike(s) {
		return 0
	}
	return max(least, timeouts*p.NodeTimeout)
}

// GiveBack keeps a cluster for further scenarios if it is unchanged, and closes it otherwise.
func (p *Pool) GiveBack(c *Cluster, restored bool, by *catalogue.Scenario) {
	ctx, cancel := context.WithTimeout(target.Reaching(context.Background(), p.Target), max(time.Second, p.NodeTimeout))
	defer cancel()
	if p.IsOfOthers() || !restored || c.Shape.Strangers > 1 || !p.wanted(c.Shape) || c.restore(ctx) != nil {
		p.closing.Go(func() { p.closeAfter(c, by) })
		return
	}
	for _, m := range c.started() {
		m.revokeAllowance()
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.offer(c.Shape, &pooled{ready: time.Now(), cluster: c, last: by})
}

func (p *Pool) wanted(s catalogue.Shape) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.needs(s)
}

// needs reports whether a scenario waits for a cluster of the shape, or a later one will.
func (p *Pool) needs(s catalogue.Shape) bool {
	return len(p.of(s).waiting) > 0 || slices.Contains(p.upcoming, s)
}

// closeUnneeded closes idle clusters that no further scenario needs.
func (p *Pool) closeUnneeded() {
	for s, of := range p.byShape {
		if !p.needs(s) {
			p.closeIdle(of)
		}
	}
}

// closeIdle closes the idle clusters of a shape.
func (p *Pool) closeIdle(of *shapePool) {
	for _, item := range of.idle {
		p.closing.Go(func() { p.closePooled(item) })
	}
	of.idle = nil
}

// Close closes all idle clusters.
func (p *Pool) Close() {
	p.mutex.Lock()
	p.upcoming = nil
	p.closeUnneeded()
	p.mutex.Unlock()
	p.closing.Wait()
	if p.found != nil {
		p.found.Close()
	}
}

func (p *Pool) closePooled(item *pooled) {
	if item.cluster != nil {
		p.closeAfter(item.cluster, item.last)
	}
	p.reportBreakdowns(nil, verdict.BreakdownsIn(item.err))
}

func (p *Pool) reportBreakdowns(last *catalogue.Scenario, found []error) {
	if len(found) > 0 && p.OnBreakdowns != nil {
		p.OnBreakdowns(last, found)
	}
}

// closeAfter closes a cluster. It reports nodes that have broken down, and any process, file, container or port that
// is left, with the last scenario that used the cluster.
func (p *Pool) closeAfter(c *Cluster, last *catalogue.Scenario) {
	if !p.Exists {
		p.reportBreakdowns(last, c.Breakdowns(context.Background(), ""))
	}
	if err := c.Close(); err != nil && p.OnLeftover != nil {
		p.OnLeftover(last, fmt.Errorf("invariant: something was left behind when the cluster was closed: %w", err))
	}
}
