// Package list has the commands for lists.
package list

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(listCommands, listMoveCommands, listWaitCommands)
}
