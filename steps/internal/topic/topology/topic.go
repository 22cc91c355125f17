// Package topology has the steps that check CLUSTER NODES, SLOTS, SHARDS and LINKS: states, roles, ids and epochs.
package topology

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct{ *world.World }

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Statements: slices.Concat(
			t.topologyStatements(), t.roleStatements(), t.clusterSlotsStatements(), t.identityStatements(),
			t.epochStatements(), t.nodeLineStatements(), t.nodeFieldStatements(), t.linkStatements(),
		),
	}
}
