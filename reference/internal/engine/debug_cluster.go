package engine

import (
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// debugClusterLink is DEBUG CLUSTERLINK KILL.
func debugClusterLink(c *Call) {
	switch {
	case c.Cluster == nil:
		c.Error("ERR Debug option only available for cluster mode enabled setup!")
	case !Is(c.Args[2], "KILL"):
		c.BadSubcommand()
	case !Is(c.Args[3], "TO") && !Is(c.Args[3], "FROM") && !Is(c.Args[3], "ALL"):
		c.Error("ERR Unknown direction " + string(c.Args[3]))
	default:
		c.done(c.Cluster.CutLinks(c.Now, string(c.Args[4]), !Is(c.Args[3], "FROM"), !Is(c.Args[3], "TO")))
	}
}

// debugDropFrames is DEBUG DROP-CLUSTER-PACKET-FILTER.
func debugDropFrames(c *Call) {
	t, ok := c.IntArg(2)
	if !ok {
		return
	}
	if c.Cluster != nil {
		c.Cluster.Ignore(int(t))
	}
	c.OK()
}

// debugBus returns a subcommand that sets a flag of the cluster bus to 0 or 1.
func debugBus(what func(*cluster.Interference) *bool) func(*Call) {
	return func(c *Call) {
		if c.Cluster != nil {
			*what(c.Cluster.Interference()) = string(c.Args[2]) != "0"
		}
		c.OK()
	}
}

// debugSecret is DEBUG INTERNAL_SECRET. Redis's own tests compare it to see whether all nodes know each other.
func debugSecret(c *Call) {
	if c.Cluster == nil {
		c.Error("ERR Internal secret is missing")
		return
	}
	c.Reply.Int(int64(slot.CRC16([]byte(c.Cluster.Secret()))))
}
