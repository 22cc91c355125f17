package engine

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// monitorCommands is MONITOR.
var monitorCommands = []Command{
	{
		Name: "monitor", Arity: 1, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "1.0.0",
		Summary: "Sends every command that the node runs to this connection, except administrative ones", Run: monitor,
	},
}

func monitor(c *Call) {
	s := c.Session
	switch {
	case c.InTransaction:
		c.Error("ERR MONITOR isn't allowed for DENY BLOCKING client")
	case s.Replica != nil || s.monitors: // as in Redis, there is no reply
	default:
		s.monitors = true
		c.monitors = append(c.monitors, s)
		c.OK()
	}
}

// unmonitor ends MONITOR.
func (e *Engine) unmonitor(s *Session) {
	s.monitors = false
	remove(&e.monitors, s)
}

// feedMonitors sends an executed request to the clients with MONITOR (replicationFeedMonitors).
func (e *Engine) feedMonitors(c *Call) {
	if c.Cmd.Flags.Has(Admin) {
		return
	}
	addr := c.Session.Addr
	if c.InScript {
		addr = "lua"
	}
	line := fmt.Appendf(nil, "%d.%06d [%d %s]", e.Now.Wall/1000, e.Now.Wall%1000*1000, e.selected, addr)
	for _, arg := range c.loggable() {
		line = resp.AppendQuoted(append(line, ' '), arg)
	}
	text := string(line)
	for _, s := range slices.Clone(e.monitors) {
		s.Reply.Simple(text)
		e.sends(s)
	}
}
