// Package traffic has the steps of clients that write and read in the background while the cluster changes.
package traffic

import (
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct{ *world.World }

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions:    t.backgroundClientActions(),
		Statements: t.backgroundClientStatements(),
	}
}
