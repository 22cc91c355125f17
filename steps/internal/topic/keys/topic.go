// Package keys has the steps that write, count, scan and compare the keys of a cluster.
package keys

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct {
	*world.World
	noted copies
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions: slices.Concat(t.keyActions(), t.dataTypeActions(), t.copyActions()),
		Statements: slices.Concat(
			t.keyStatements(), t.keyCountStatements(), t.scanStatements(), t.dataTypeStatements(), t.copyStatements(),
		),
	}
}
