// Package str has the commands for strings, which are also counters, bitmaps and HyperLogLogs.
package str

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(stringCommands, stringSetCommands, counterCommands, lcsCommands, bitCommands, bitfieldCommands,
		hyperloglogCommands)
}
