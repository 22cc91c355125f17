package steps

import (
	"cmp"
	"runtime"
	"time"
)

// This file decides how many scenarios run at the same time, and with which node timeout. Scenarios mostly wait for
// node timeouts, so short timeouts and many parallel scenarios make a run fast. The limit is the processor: when it is
// busy, nodes answer late and their peers suspect them.

// DefaultNodeTimeout is the cluster-node-timeout of clusters that the suite starts. Scenarios measure all waiting in
// it.
const DefaultNodeTimeout = 2 * time.Second

// EmbeddedNodeTimeout is the same for the reference, which runs in this process: its nodes start in milliseconds and
// need a third of the processor time.
const EmbeddedNodeTimeout = time.Second

// concurrency is how many scenarios run at the same time: at least this many, and more while the processors have time
// left.
type concurrency struct{ least, most int }

// Limits per core, and limits that hold on any number of cores.
var (
	embeddedPerCore = concurrency{3, 40}
	startedPerCore  = concurrency{1, 14}
	atLeast         = 2
	mostParallel    = 80
)

const embeddedKind = "reference"

// nodeTimeout returns the node timeout for clusters of a kind of target.
func (o *Options) nodeTimeout(kind string) time.Duration {
	switch {
	case o.NodeTimeout != 0:
		return o.NodeTimeout
	case kind == embeddedKind:
		return EmbeddedNodeTimeout
	}
	return DefaultNodeTimeout
}

// concurrency returns the limits for a kind of target. Targets that run side by side share the least. Each may reach
// the most, as far as the processors have time left, since some end long before others.
func (o *Options) concurrency(kind string) concurrency {
	if o.Parallel != 0 {
		return concurrency{o.Parallel, o.Parallel}
	}
	perCore := startedPerCore
	if kind == embeddedKind {
		perCore = embeddedPerCore
	}
	share := func(perCore, among int) int {
		return max(atLeast, min(perCore*runtime.NumCPU(), mostParallel)/(max(1, among)*max(1, len(o.Clients))))
	}
	return concurrency{share(perCore.least, len(o.Targets)), share(perCore.most, 1)}
}

// formingTimeouts is how many node timeouts a cluster may take to form, and formingFloor the least time it gets.
// Whatever the node timeout, Redis delays a primary's first service by two seconds and may take seconds to start the
// first snapshot.
const (
	formingTimeouts = 15
	formingFloor    = 30 * time.Second
)

// timeToForm returns how long a cluster may take to form.
func (o *Options) timeToForm(nodeTimeout time.Duration) time.Duration {
	return cmp.Or(o.formLimit, max(formingFloor, formingTimeouts*nodeTimeout))
}
