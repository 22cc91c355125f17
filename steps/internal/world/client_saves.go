package world

import (
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// Request sends a command of a step. It retries SAVE and BGSAVE, unless the scenario has started a save itself: a
// primary refuses them while it writes a snapshot for a replica, and Redis notices the end of that only some time after
// the replica is in sync.
func (c *Client) Request(m *cluster.Member, args ...string) (wire.Value, error) {
	name := strings.ToUpper(args[0])
	if name != "SAVE" && name != "BGSAVE" || c.w.sentBGSAVE {
		return c.Do(m, args...)
	}
	c.w.sentBGSAVE = name == "BGSAVE"
	value, err := c.Do(m, args...)
	if err != nil || !isSaveInProgress(value) {
		return value, err
	}
	err = c.w.Within(SyncTimeouts, func() error {
		if value, err = c.Do(m, args...); err != nil || !isSaveInProgress(value) {
			return err
		}
		return c.w.CheckAccepted(m, args, value)
	})
	return value, err
}

func isSaveInProgress(reply wire.Value) bool {
	return reply.IsError() && strings.Contains(reply.Text, "save already in progress")
}
