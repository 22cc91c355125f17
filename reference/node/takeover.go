package node

import "github.com/clusterspec/clusterspec/reference/cluster"

// failoverTarget parses the command by which a primary that shuts down names its successor (SHUTDOWN FAILOVER).
func failoverTarget(args [][]byte) (successor string, ok bool) {
	if len(args) != 5 || !isWord(args, "cluster") || !isWord(args[1:], "failover") || !isWord(args[3:], "replicaid") {
		return "", false
	}
	return string(args[4]), true
}

// takeOver starts a failover if this node is the successor.
func (u *upstream) takeOver(successor string) error {
	n := u.n
	if n.machine == nil || n.machine.Myself().ID.String() != successor {
		return nil
	}
	if err := n.machine.Failover(n.now, cluster.FailoverHandedOver); err != nil {
		n.log(Warning, "the primary shuts down, and cannot be replaced: %v", err)
	}
	return nil
}
