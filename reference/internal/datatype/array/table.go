// Package array has the commands for the arrays of Redis 8.8.
package array

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(arrayCommands, arrayInsertCommands, arraySearchCommands)
}
