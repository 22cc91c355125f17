// Package set has the commands for sets.
package set

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(setCommands, setRandomCommands, setAlgebraCommands)
}
