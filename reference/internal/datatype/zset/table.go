// Package zset has the commands for sorted sets, and the GEO commands, which store positions in them.
package zset

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Commands returns the rows for the command table.
func Commands() []engine.Command {
	return slices.Concat(zsetCommands, zrangeCommands, zpopCommands, zwaitCommands, zalgebraCommands, geoCommands,
		geoSearchCommands)
}
