package steps

import "strings"

// request sends a command of a step. It retries SAVE and BGSAVE, unless the scenario has started a save itself: a
// primary refuses them while it writes a snapshot for a replica, and Redis notices the end of that only some time after
// the replica is in sync.
func (c *client) request(m *member, args ...string) (wireValue, error) {
	name := strings.ToUpper(args[0])
	if name != "SAVE" && name != "BGSAVE" || c.w.sentBGSAVE {
		return c.do(m, args...)
	}
	c.w.sentBGSAVE = name == "BGSAVE"
	value, err := c.do(m, args...)
	if err != nil || !isSaveInProgress(value) {
		return value, err
	}
	err = c.w.within(syncTimeouts, func() error {
		if value, err = c.do(m, args...); err != nil || !isSaveInProgress(value) {
			return err
		}
		return c.w.checkAccepted(m, args, value)
	})
	return value, err
}

func isSaveInProgress(reply wireValue) bool {
	return reply.IsError() && strings.Contains(reply.Text, "save already in progress")
}
