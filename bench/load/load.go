// Package load sends requests to a cluster and measures throughput and latency.
//
// A Generator is a single loop with its own RESP code, because it has to be cheaper than what it measures. Requests are
// rendered from templates, keys are drawn in advance, and replies are compared with the expected bytes and only parsed
// if they differ. It keeps the slot map itself and follows MOVED and ASK. On Linux the loop waits with epoll, on one
// thread; elsewhere package net moves its bytes, which costs more.
//
// In a closed loop each connection sends its next batch when the previous one is answered. That finds the maximal
// throughput, but its latencies are those of a server that is never asked faster than it answers. In an open loop a
// pace.Schedule says when batches are due, whatever the server does, and latency counts from that moment, including
// queueing. No request is dropped: those without a reply in the end count with their age.
//
// Every run records how much processor time the generator used and how late it was. Sample.Trust reports whether that
// invalidates the result.
//
// The package imports nothing of the reference.
package load

import (
	"fmt"
	"time"
)

// Config says what to send, and where.
type Config struct {
	// Addrs are nodes of the cluster, as host:port. One that answers is enough. A server that is not in cluster mode
	// works too.
	Addrs []string
	// Connections are spread evenly over the primaries, with at least one for each.
	Connections int
	// Pipeline is how many requests a connection sends at a time.
	Pipeline int
	Workload Workload
	// Seed determines the keys and their order.
	Seed uint64
	// Timeout is when a request has timed out, and how long a run waits for the last replies; 0 means DefaultTimeout.
	Timeout time.Duration
}

// DefaultTimeout is longer than any pause of a working server.
const DefaultTimeout = 10 * time.Second

// Limits of a Config. Beyond them the generator is the bottleneck.
const (
	MaxConnections = 10_000
	MaxPipeline    = 10_000
)

// Validate checks the configuration, except for the addresses.
func (c Config) Validate() error {
	switch {
	case c.Connections < 1 || c.Connections > MaxConnections:
		return fmt.Errorf("%d connections: choose 1 to %d", c.Connections, MaxConnections)
	case c.Pipeline < 1 || c.Pipeline > MaxPipeline:
		return fmt.Errorf("pipeline of %d: choose 1 to %d", c.Pipeline, MaxPipeline)
	case c.Timeout < 0:
		return fmt.Errorf("timeout of %v is negative", c.Timeout)
	}
	return c.Workload.validate()
}
