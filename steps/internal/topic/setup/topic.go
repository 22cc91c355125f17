// Package setup has the steps that give a scenario its cluster, and those of an administrator who builds one: MEET,
// ADDSLOTS, FORGET and DELSLOTS.
package setup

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
		Actions: slices.Concat(t.setupActions(), t.administrationActions()),
	}
}
