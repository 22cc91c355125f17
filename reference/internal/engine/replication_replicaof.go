package engine

import (
	"fmt"
	"strconv"
)

// replicaOf is REPLICAOF, in standalone mode. The option replicaof is updated, so that CONFIG REWRITE saves it.
func replicaOf(c *Call) {
	switch host, port := string(c.Args[1]), c.Args[2]; {
	case c.Cluster != nil:
		c.Error("ERR REPLICAOF not allowed in cluster mode.")
	case c.failover.phase != failoverNone:
		c.Error("ERR REPLICAOF not allowed while failing over.")
	case c.Session.Replica != nil:
		c.Error("ERR Command is not valid when client is a replica.")
	case Is(c.Args[1], "NO") && Is(port, "ONE"):
		if c.replica {
			c.Host.Notice("MASTER MODE enabled (user request from '" + c.Session.Addr + "')")
		}
		c.follow("")
		c.OK()
	default:
		number, ok := c.RangeArg(2, 0, 65535, "ERR Invalid master port")
		if !ok {
			return
		}
		primary := host + " " + strconv.FormatInt(number, 10)
		if c.Config.String("replicaof") == primary {
			c.Host.Notice("REPLICAOF would result into synchronization with the master we are already connected " +
				"with. No operation performed.")
			c.Reply.Simple("OK Already connected to specified master")
			return
		}
		c.Host.Notice(fmt.Sprintf("REPLICAOF %s:%d enabled (user request from '%s')", host, number, c.Session.Addr))
		c.follow(primary)
		c.OK()
	}
}

// follow makes the node a replica of "host port", or a primary if that is empty.
func (c *Call) follow(primary string) { c.followAs(primary, false) }

// followAs is follow; takesOver promotes the other node first, which is still a replica.
func (e *Engine) followAs(primary string, takesOver bool) {
	e.nameOfPrimary(primary)
	if host, port := e.Config.ReplicaOf(); takesOver {
		e.HandOverTo(host, port)
	} else {
		e.FollowPrimary(host, port)
	}
}

// nameOfPrimary updates the option replicaof.
func (e *Engine) nameOfPrimary(primary string) {
	if err := e.Config.SetAtStart("replicaof", primary); err != nil {
		e.Host.Warn(err.Error())
	}
}
