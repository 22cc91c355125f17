// Package random has the steps that send a node random requests or bus messages, and compare it with package model.
package random

import (
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

type topic struct{ *world.World }

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Statements: t.modelStatements(),
	}
}
