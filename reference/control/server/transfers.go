package server

import (
	"context"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/clusterspec/clusterspec/reference/control/topology"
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
	from, to string // ids
	isLong   bool
	done     chan struct{}
}

// transferOf returns the transfer that a step is, or nil.
func transferOf(step *work.Step, seen *topology.Cluster) *transfer {
	const usualTimeout = 2000 // milliseconds; only large keys get more
	i := slices.IndexFunc(step.Commands, func(command []string) bool { return command[0] == "MIGRATE" })
	if i < 0 {
		return nil
	}
	command := step.Commands[i]
	address := net.JoinHostPort(command[1], command[2])
	timeout, _ := strconv.Atoi(command[5])
	t := &transfer{from: step.Node, to: address, isLong: timeout > usualTimeout, done: make(chan struct{})}
	for i := range seen.Nodes {
		m := &seen.Nodes[i]
		if (m.Address == address || m.Address == command[1]+":"+command[2]) && (m.Answers || t.to == address) {
			t.to = m.ID
		}
	}
	return t
}

// excludes reports whether two transfers must take turns. One that shared a node with a long one would time out.
func (t *transfer) excludes(other *transfer) bool {
	return t.from == other.to || t.to == other.from ||
		(t.isLong || other.isLong) && (t.from == other.from || t.to == other.to)
}

// begin waits until a step may be sent, or the context ends. A step only waits for earlier ones, so none starves and
// none deadlocks. The caller calls end in any case.
func (all *transfers) begin(ctx context.Context, step *work.Step, seen *topology.Cluster) (end func()) {
	t := transferOf(step, seen)
	if t == nil {
		return func() {}
	}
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
