package steps

import (
	"context"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// queue starts scenarios in its own order, as many at a time as the processors can take. godog starts all of them at
// once, and each waits here for its turn.
type queue struct {
	concurrency concurrency

	mutex   sync.Mutex
	next    []*catalogue.Scenario // not started yet
	turns   map[*catalogue.Scenario]chan struct{}
	running int
	allowed int  // how many may run unless the processors are busy
	busy    bool // timers are late
}

// newQueue makes a queue and starts the first scenarios.
func newQueue(order catalogue.Catalogue, c concurrency) *queue {
	q := &queue{concurrency: c, turns: map[*catalogue.Scenario]chan struct{}{}, allowed: c.least}
	for _, s := range order {
		if len(s.Steps) == 0 {
			continue // godog skips it
		}
		q.next = append(q.next, s)
		q.turns[s] = make(chan struct{})
	}
	q.fill()
	return q
}

// fill starts scenarios until as many run as may.
func (q *queue) fill() {
	most := q.allowed
	if q.busy {
		most = q.concurrency.least
	}
	for ; q.running < most && len(q.next) > 0; q.running++ {
		close(q.turns[q.next[0]])
		q.next = q.next[1:]
	}
}

// wait blocks until the scenario may start or the run is over.
func (q *queue) wait(ctx context.Context, s *catalogue.Scenario) {
	select {
	case <-q.turns[s]:
	case <-ctx.Done():
	}
}

// done frees the place of a scenario that has ended.
func (q *queue) done() {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	q.running--
	q.fill()
}

// adapt allows one more scenario each time that timers fire in time. While they are late, no scenario follows on one
// that has ended.
func (q *queue) adapt(ctx context.Context, nodeTimeout time.Duration, lateness func() time.Duration) {
	for late := time.Duration(0); ctx.Err() == nil; {
		late = max(lateness(), late*7/8) // decays slowly, so that one good measurement is not enough
		q.change(late > nodeTimeout/harmlessLateness)
	}
}

func (q *queue) change(busy bool) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	q.busy = busy
	if !busy && q.running == q.allowed {
		q.allowed = min(q.allowed+1, q.concurrency.most)
	}
	q.fill()
}
