// Package migration has the steps that migrate slots, with MIGRATE or atomically.
package migration

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	opened []openedSlot // to be closed
	atomic atomicMove
	// database is the one that is selected on the source of the keys that move.
	database int
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnRestore(t.closeSlots)
	w.OnRestore(t.endAtomicMoves)
	return step.Topic{
		Actions:    slices.Concat(t.migrationActions(), t.atomicMigrationActions()),
		Statements: slices.Concat(t.migrationStatements(), t.atomicMigrationStatements()),
	}
}
