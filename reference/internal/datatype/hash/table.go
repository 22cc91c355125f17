// Package hash has the commands for hashes. The engine deletes their expired fields.
package hash

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(plainHashCommands, fieldExpiryCommands, fieldValueCommands)
}
