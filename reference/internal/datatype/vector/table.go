// Package vector has the commands for the vector sets of Redis 8.
package vector

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(vectorSetCommands, vectorSearchCommands, vectorAttributeCommands)
}
