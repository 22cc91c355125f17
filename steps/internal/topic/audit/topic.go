// Package audit has the steps whose clients record the outcome of every write, so that the keys can be checked exactly
// after any faults.
//
// An audit has rounds. Each begins with known contents that are on every replica and disk, and ends with the step that
// reads all keys.
//
//	steps.go      the steps about clients and keys; recovery.go waits until a cluster is whole again
//	load.go       the parts that a load can have
//	client.go     one client, which writes the keys of one slot; caller.go follows its redirections
//	waiter.go     a blocked client that takes what it writes; subscriber.go gets what it publishes
//	key*.go       the kinds of keys, their writes and their commands
//	judge*.go     compare a key, and what was received, with the writes
//	audit.go      what the clients, the watchers and the steps of other topics report
//	round.go      what has happened in a round, and which writes may be lost because of it
//	watch.go      follows the roles and slots of all nodes
package audit

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with its audit.
type topic struct {
	*world.World
	audit *audit // nil until the clients start
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions:    slices.Concat(t.auditActions(), t.recoveryActions()),
		Statements: t.auditStatements(),
	}
}
