package record

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// lastingCommands change a node in a way that FLUSHALL does not undo and CLUSTER NODES does not show.
var lastingCommands = []string{"FUNCTION LOAD", "FUNCTION RESTORE", "ACL SETUSER", "ACL LOAD", "CONFIG SET",
	"DEBUG SET-ACTIVE-EXPIRE", "DEBUG DROP-CLUSTER-PACKET-FILTER"}

// mayLast reports whether an exchange may have made such a change. The reply is missing if the client did not wait.
func mayLast(e wire.Exchange) bool {
	return len(e.Request) > 1 && !e.Reply.IsError() && slices.Contains(lastingCommands, show.CommandName(e.Request))
}

// HasLastingChange reports whether a client may have left functions, users or options for the next scenario.
func (t *Trace) HasLastingChange() bool { return t.lasting.Load() }
