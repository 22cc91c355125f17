// Package info has the steps that check INFO and CLUSTER INFO.
package info

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	notedInfo map[string]map[string]string // by command and node
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions:    t.notedInfoActions(),
		Statements: slices.Concat(t.infoStatements(), t.notedInfoStatements(), t.infoCounterStatements()),
	}
}
