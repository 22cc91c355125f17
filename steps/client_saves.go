package steps

import "strings"

// request sends a command that a step names. A primary refuses SAVE and BGSAVE while it writes a snapshot for a
// replica, and Redis notices the end of that only some time after the replica is in sync. So they are sent again,
// unless the scenario has itself begun a save.
func (c *client) request(m *member, args ...string) (wireValue, error) {
	name := strings.ToUpper(args[0])
	if name != "SAVE" && name != "BGSAVE" || c.w.beganSave {
		return c.do(m, args...)
	}
	c.w.beganSave = name == "BGSAVE"
	value, err := c.do(m, args...)
	if err != nil || !saysSaving(value) {
		return value, err
	}
	err = c.w.within(syncTimeouts, func() error {
		if value, err = c.do(m, args...); err != nil || !saysSaving(value) {
			return err
		}
		return c.w.checkAccepted(m, args, value)
	})
	return value, err
}

func saysSaving(reply wireValue) bool {
	return reply.IsError() && strings.Contains(reply.Text, "save already in progress")
}
