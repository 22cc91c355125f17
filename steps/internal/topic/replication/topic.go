// Package replication has the steps about the stream of writes: to real replicas, from a puppet as the primary, to a
// client as the replica, and in the append-only file.
package replication

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	follower  *follower // the client that follows the writes of a node
	followers map[string]*namedFollower
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.close)
	return step.Topic{
		Actions: slices.Concat(
			t.replicaSyncActions(), t.replicationActions(), t.followerActions(), t.namedFollowerActions(),
			t.aofActions(),
		),
		Statements: slices.Concat(
			t.replicaSyncStatements(), t.replicationStatements(), t.followerStatements(),
			t.namedFollowerStatements(), t.snapshotStatements(), t.aofStatements(),
		),
	}
}

func (t *topic) close() {
	if t.follower != nil {
		t.follower.conn.Close()
	}
	for _, f := range t.followers {
		f.conn.Close()
	}
}
