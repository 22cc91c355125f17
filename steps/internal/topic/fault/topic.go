// Package fault has the steps that inject faults into nodes, disks and the network.
package fault

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct {
	*world.World
	dooms []*doom
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions: slices.Concat(t.nodeFaultActions(), t.observedMomentActions(), t.diskFaultActions(),
			t.networkFaultActions(), t.addressActions()),
		Statements: slices.Concat(t.nodeFaultStatements(), t.networkFaultStatements()),
	}
}
