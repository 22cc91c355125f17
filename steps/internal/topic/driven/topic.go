// Package driven has the steps that judge a client library, which they use through its driver. The client reaches the
// nodes through gates.
//
//	session.go        starts the gates and the driver, and waits for its lines
//	calls.go          the steps that call the library; call.go judges what it answers
//	faults.go         what the gates do to the client
//	wire.go           checks and measures what the client has sent
//	pauses.go         whether it pauses between attempts
//	subscriptions.go  shard channels, and the end of a client
//	oddities.go       alters the topology that the client reads
//	threads.go        calls from several threads
package driven

import (
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with its client.
type topic struct {
	*world.World
	gates   *gate.Gates
	host    string // of the gates
	process *driver.Process
	faults  []*gate.Injection // that have to hit a request of the next call

	calls    []*call // by id, from 1
	last     *call   // the one that steps call "the call"
	outcome  string  // of the last step that called the library, for a policy
	channels map[string]*channel
	// maySpin is set where only a crash or a false answer fails, or the calls of several threads add up.
	maySpin bool
	ca      string // the file of the authority, if the gates use TLS

	mutex sync.Mutex
	odd   *oddity
	wire  []gate.Exchange // all of the scenario
	since time.Time       // when the last step began that called the library
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w, channels: map[string]*channel{}}
	return step.Topic{
		Actions: slices.Concat(t.driverActions(), t.libraryCallActions(), t.gateActions(),
			t.libraryTrafficActions(), t.librarySubscriptionActions(), t.oddityActions(), t.threadActions()),
	}
}

// demand is a check of the client. Any other check that fails is one of the cluster, and leaves the client unjudged.
func (t *topic) demand(holds bool, got, want string) error {
	return verdict.With(verdict.Detail{Certain: true}, t.demandInTime(holds, got, want))
}

// demandInTime is demand for what a library may miss because this machine has stalled, or its nodes have failed over
// for that reason.
func (t *topic) demandInTime(holds bool, got, want string) error {
	err := t.Check("", holds, got, want)
	if failure, failed := err.(*verdict.Failure); failed {
		failure.OfClient = true
	}
	return err
}
