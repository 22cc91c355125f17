package server

import (
	"context"
	"slices"
	"sync"

	"github.com/clusterspec/clusterspec/reference/control/work"
)

// transfers keeps each node from sending and receiving MIGRATE at once. A node that sends serves nobody until its
// target has answered, so nodes in a cycle would all wait for their timeouts.
type transfers struct {
	mu    sync.Mutex
	queue []*transfer // running and waiting, oldest first
}

// transfer is a step with MIGRATE commands.
type transfer struct {
	from, to string
	isLong   bool
	done     chan struct{}
}

// excludes reports whether two transfers must take turns. One that shared a node with a long one would time out.
func (t *transfer) excludes(other *transfer) bool {
	return t.from == other.to || t.to == other.from ||
		(t.isLong || other.isLong) && (t.from == other.from || t.to == other.to)
}

// begin waits until a step may be sent, or the context ends. A step only waits for earlier ones, so none starves and
// none deadlocks. The caller calls end in any case.
func (all *transfers) begin(ctx context.Context, step *work.Step) (end func()) {
	if step.Target == "" {
		return func() {}
	}
	t := &transfer{from: step.Node, to: step.Target, isLong: step.IsLong, done: make(chan struct{})}
	all.mu.Lock()
	earlier := slices.Clone(all.queue)
	all.queue = append(all.queue, t)
	all.mu.Unlock()
	for _, other := range earlier {
		if t.excludes(other) {
			select {
			case <-other.done:
			case <-ctx.Done():
			}
		}
	}
	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		all.queue = slices.DeleteFunc(all.queue, func(other *transfer) bool { return other == t })
		close(t.done)
	}
}
