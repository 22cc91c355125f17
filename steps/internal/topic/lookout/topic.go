// Package lookout has the steps that watch a cluster between other steps, and judge what it did without need.
package lookout

import (
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct {
	*world.World
	lookout *lookout // nil until one watches
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{Actions: t.lookoutActions(), Statements: t.needlessWorkStatements()}
}
