// Package puppets has the steps on the cluster bus: of puppets, which are simulated nodes, and of strangers, which the
// cluster does not know.
package puppets

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	stranger  stranger
	voteEpoch uint64 // of the last vote request of a puppet
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.stranger.close)
	return step.Topic{
		Actions: slices.Concat(
			t.busActions(), t.puppetActions(), t.puppetGossipActions(), t.puppetHeaderActions(),
			t.puppetVoteActions(), t.puppetMigrateActions(),
		),
		Statements: slices.Concat(
			t.busStatements(), t.puppetStatements(), t.puppetHeaderStatements(), t.puppetVoteStatements(),
			t.puppetMigrateStatements(),
		),
	}
}
