// Package stream has the commands for streams and their consumer groups.
package stream

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(streamCommands, streamReadCommands, streamGroupCommands, pendingEntryCommands,
		streamInfoCommands)
}
