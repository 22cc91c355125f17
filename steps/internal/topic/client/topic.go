// Package client has the steps that send requests to a node and check the replies: one by one, in tables, as raw bytes,
// and from blocked or named clients.
package client

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	pending      world.PendingReply // the connection that waits for a reply
	redirectedTo []string           // the nodes to which the client has followed redirections
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.pending.Close)
	return step.Topic{
		Actions: slices.Concat(
			t.clientActions(), t.rawClientActions(), t.blockedClientActions(), t.namedClientActions(),
		),
		Statements: slices.Concat(
			t.clientStatements(), t.rawClientStatements(), t.blockedClientStatements(), t.namedClientStatements(),
		),
	}
}
