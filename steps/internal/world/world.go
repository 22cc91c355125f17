// Package world has what the steps of one scenario share: its cluster, clients and data, and the ways to check, to wait
// and to resolve names. What only one topic uses belongs to that topic.
package world

import (
	"context"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

// Options describe a scenario that is about to run.
type Options struct {
	Pool            *cluster.Pool
	Scenario        *catalogue.Scenario
	Seed            uint64
	OtherReplies    map[string]string // expected replies that differ in the target's version
	Shares          bool              // it runs on a cluster of any shape that others use too
	ChecksWording   bool              // the words of errors, besides their codes
	ControllerFlags []string          // for the controllers that it starts
	Library         *driver.Library   // that it judges, or nil
	Patience        time.Duration     // for its recovery
}

// World has the state of one scenario that several topics share: its cluster, clients, data and checks.
type World struct {
	Options
	Ctx         context.Context
	NodeTimeout time.Duration

	Cluster    *cluster.Cluster
	Reusable   bool            // false if the cluster must not be reused
	Standalone *cluster.Member // a server without cluster mode, or nil
	Puppets    map[string]*puppet.Puppet
	Changed    []ChangedOption // changed options, to be restored

	clients      map[string]*Client
	NamedClients []*NamedClient
	Last         Reply
	expiries     expiries
	written      written
	promoted     []*cluster.Member // that have got CLUSTER FAILOVER
	sentBGSAVE   bool              // a client has sent BGSAVE
	Data         Dataset
	Writer       *workload.ClusterClient // the last cluster client that wrote
	Traffic      *workload.Traffic       // background clients
	Auditor      Auditor                 // nil unless audited clients write
	Lookout      Lookout                 // nil unless one watches

	Scratch            string         // a temporary folder, created on demand
	unused             []*target.Port // reserved ports without a listener
	unusedText         string         // the value of <unused.port>
	closers, restorers []func()

	began         time.Time // when the scenario got its cluster
	step          string    // the text of the current step
	StepBegan     time.Time
	Checks        int
	Wording       *verdict.Failure // the first error with other words than expected
	WordingStep   int              // the index of its step
	steps         int              // that have begun
	waiting       int              // steps that poll
	awaiting      int              // those of them that wait for a change
	Waits         []reports.Wait
	Writes        *reports.Writes
	Policies      []reports.Policy     // of the Library
	Observed      []record.Observation // mostly by the Auditor; complete after EndSteps
	Trace         record.Trace
	faults        []injectedFault
	recorder      *cluster.Recorder // nil: no recording
	dialogue      []record.DriverLine
	failedForming *record.Recording // set if the nodes did not form a cluster
}

// Reply is the last reply to a client of the scenario.
type Reply struct {
	From    *cluster.Member
	Request []string
	Value   wire.Value
}

// New returns the World of a scenario. It has no cluster until a step takes one.
func New(ctx context.Context, o Options) *World {
	w := &World{Options: o, Ctx: ctx, NodeTimeout: o.Pool.NodeTimeout, clients: map[string]*Client{},
		Reusable: true, expiries: expiries{}, written: written{}}
	if o.Pool.Records {
		w.recorder = &cluster.Recorder{}
	}
	return w
}

// BeginStep notes the step that runs next, for the report.
func (w *World) BeginStep(text string) { w.step, w.StepBegan, w.steps = text, time.Now(), w.steps+1 }

// RemainingSteps returns the current step of the scenario and all after it.
func (w *World) RemainingSteps() []string {
	return w.Scenario.Steps[min(max(0, w.steps-1), len(w.Scenario.Steps)):]
}

// EndSteps stops the background clients, and records the state that the last step has left.
func (w *World) EndSteps() {
	if w.Traffic != nil {
		w.Traffic.End()
	}
	if w.Auditor != nil {
		w.Observed = append(w.Observed, w.Auditor.End()...)
	}
	w.recorder.Snapshot(w.Cluster, "at")
}

// OnClose adds a function that releases the connections and processes of a topic when the scenario ends.
func (w *World) OnClose(release func()) { w.closers = append(w.closers, release) }

// OnRestore adds a function that undoes a topic's changes of the cluster, so that the next scenario can use it. It is
// called after everything else is closed.
func (w *World) OnRestore(undo func()) { w.restorers = append(w.restorers, undo) }

// Close releases everything the scenario has. The cluster returns to the pool.
func (w *World) Close() {
	for _, c := range w.clients {
		c.close()
	}
	for _, x := range w.NamedClients {
		x.Close()
	}
	if w.Writer != nil {
		w.Writer.Close()
	}
	for _, p := range w.Puppets {
		p.Close()
	}
	for _, release := range w.closers {
		release()
	}
	if w.Scratch != "" {
		os.RemoveAll(w.Scratch)
	}
	for _, port := range w.unused {
		port.Release()
	}
	if w.Cluster == nil {
		return
	}
	if w.Cluster.Shared != nil {
		w.Cluster.Shared.DeleteKeys(context.Background())
	}
	w.restoreOptions()
	for _, undo := range w.restorers {
		undo()
	}
	w.giveBackCluster()
}

// Random returns a random generator that depends only on the seed and the scenario.
func (w *World) Random() *rand.Rand {
	id := fnv.New64a()
	id.Write([]byte(w.Scenario.ID))
	return rand.New(rand.NewPCG(w.Seed, id.Sum64()))
}

// Check counts a check, and returns a failure with the expected and the actual result if it does not hold. All checks
// of steps go through it.
func (w *World) Check(node string, holds bool, got string, want ...string) error {
	w.Checks++
	if holds {
		return nil
	}
	return &verdict.Failure{Node: node, Want: want, Got: got, At: time.Now()}
}

// CheckEqual checks that got equals want.
func (w *World) CheckEqual(node, got, want string) error {
	return w.Check(node, got == want, got, want)
}

// CommandContext returns a context with the time limit for one command of a client.
func (w *World) CommandContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(w.Ctx, cluster.ClientLimit)
}
