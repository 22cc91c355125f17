package node

import (
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// syncRole adapts replication to the role that the cluster machine has decided. A replica that does not know its
// primary's address is still a replica.
func (n *Node) syncRole() {
	if n.machine.Myself().IsReplica() {
		n.becomeReplica()
	} else {
		n.becomePrimary()
	}
}

// IsReplica reports whether the node replicates another one.
func (n *Node) IsReplica() bool { return n.upstream.active }

// becomeReplica stops what only a primary does. Our replicas must reconnect, because we no longer continue the history
// they follow.
func (n *Node) becomeReplica() {
	if n.upstream.active {
		return
	}
	n.upstream.activate()
	n.engine.BecomeReplica()
	n.migrations.cancel(n) // not earlier: a replica deletes no keys, whatever the target has acknowledged
	n.engine.DropReplicas()
}

// becomePrimary ends replication. Our history continues under a new replication id, which our replicas have to learn
// (docs/protocol/replication.md). See REPL-7.
func (n core) becomePrimary() {
	if !n.upstream.active {
		return
	}
	n.upstream.deactivate()
	n.source.Shift(replication.NewID(n.rand))
	n.engine.BecomePrimary()
	n.engine.DropReplicas()
}

// flushAll is written to the append-only file when all keys and functions are deleted.
var flushAll = resp.AppendCommandStrings(resp.AppendCommandStrings(nil, "FLUSHALL"), "FUNCTION", "FLUSH")

// resetData deletes all keys and functions of a node that leaves its cluster, and starts a new replication history.
func (n *Node) resetData() {
	n.engine.Flush()
	n.engine.DropLibraries()
	n.engine.Record(flushAll)
	n.source.Close(replication.NewID(n.rand))
}
