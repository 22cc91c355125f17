// Package commands has the steps that check what holds for all read, write or blocking commands. The .txt files list
// the requests that they send.
package commands

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	notedKeys map[string]keyState // saved state of the keys of a node
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions: slices.Concat(t.keyStateActions(), t.commandTableActions(), t.everyWriteActions()),
		Statements: slices.Concat(
			t.keyStateStatements(), t.commandTableStatements(), t.everyReadStatements(), t.everyWriteStatements(),
			t.keyChangeStatements(), t.refusedWriteStatements(), t.expiredKeyStatements(),
			t.executionModeStatements(), t.blockingCommandStatements(),
		),
	}
}
