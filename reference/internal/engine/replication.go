package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// replicationCommands are the commands between replicas and primaries, and WAIT.
var replicationCommands = []Command{
	{
		Name: "psync", Arity: -3, Flags: Admin | NoScript | NoAsyncLoading | NoMulti | Dangerous,
		Group: "server", Since: "2.8.0",
		Summary: "Starts replication to this connection, from the replica's offset if possible",
		Run:     (*Call).psync,
	},
	{
		Name: "sync", Arity: 1, Flags: Admin | NoScript | NoAsyncLoading | NoMulti | Dangerous,
		Group: "server", Since: "1.0.0",
		Summary: "Starts replication to this connection with a snapshot", Run: sync,
	},
	{
		Name: "replconf", Arity: -1, Flags: Admin | NoScript | Loading | Stale | AllowBusy | Dangerous,
		Group: "server", Since: "3.0.0",
		Complexity: "O(1)", Summary: "Exchanges settings and offsets between a replica and its primary", Run: replconf,
	},
	{
		Name: "wait", Arity: 3, Flags: NoScript | Connection, Group: "generic", Since: "3.0.0", Complexity: "O(1)",
		Summary: "Waits until enough replicas have acknowledged the writes of this connection",
		Tips:    []string{"request_policy:all_shards", "response_policy:agg_min"}, Run: (*Call).waitForReplicas,
	},
	{
		Name: "role", Arity: 1, Flags: NoScript | Loading | Stale | Fast | AdminCategory | Dangerous,
		Group: "server", Since: "2.8.12",
		Complexity: "O(1)", Summary: "Returns the replication role of this node with its state", Run: role,
	},
	{
		Name: "replicaof", Arity: 3, Flags: Admin | NoScript | Stale | NoAsyncLoading | Dangerous,
		Group: "server", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Makes this node a replica of another one, or a primary; not in a cluster",
		Run: replicaOf,
	},
	{
		Name: "slaveof", Arity: 3, Flags: Admin | NoScript | Stale | NoAsyncLoading | Dangerous,
		Group: "server", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Makes this node a replica of another one, or a primary; the old name of REPLICAOF",
		Run:        replicaOf,
	},
	{
		Name: "failover", Arity: -1, Flags: Admin | NoScript | Stale | Dangerous, Group: "server", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Swaps the roles of this primary and a replica; not in a cluster",
		Run: failOver,
	},
}

// ReplicaLink is a replica as its primary sees it.
type ReplicaLink struct {
	ListeningPort string
	IP            string // replica-announce-ip; empty: not announced
	Online        bool   // it receives the stream
	AckOffset     int64
	FileOffset    int64        // its fsynced append-only file offset (REPLCONF ACK ... FACK); 0: not reported
	AckAt         clock.Millis // mono
	CapaEOF       bool
	CapaPSYNC2    bool
	SlotsByBus    bool   // it gets open slots from the cluster bus only, as our replicas do
	TakesSlots    bool   // it wants SETSLOT propagated (cluster_openslots.go)
	Silent        bool   // it used SYNC, and may never send an ACK
	NodeID        string // its cluster node id, if announced
	SnapshotOnly  bool   // it does not want the stream
	Reads         rdb.Family
	Parts         snapshotParts

	waits clock.Millis // since when it waits for a snapshot to begin (mono); 0: it does not
	full  *fullSync    // nil unless a full synchronization is in progress
	taken int          // how much it got of the file of full

	source *replication.Source
	next   int64 // offset from which on it still needs the stream
}

// replicationState has what a session has announced with REPLCONF, and the offsets for WAIT and WAITAOF.
type replicationState struct {
	announced ReplicaLink // from REPLCONF, before PSYNC
	written   int64       // replication offset after the session's last request
	wants     int         // for WAIT: number of replicas
	upTo      int64       // for WAIT: their offset
	waiting   bool        // blocked in WAIT or WAITAOF
	// then replies in place of WAIT, with the number of replicas that have reached upTo; nil: it is WAIT or WAITAOF
	then func(s *Session, reached int)

	recorded   int64 // position in the append-only file after the session's last request
	forFile    bool  // blocked in WAITAOF
	wantsLocal bool  // for WAITAOF: also wait for the local fsync of upToLocal
	upToLocal  int64

	wrong wrongOffsets
}

// See REPL-3, REPL-7.
func (c coreCall) psync() {
	offset, ok := resp.ParseInt(c.Args[2])
	if len(c.Args) > 3 && Is(c.Args[3], "FAILOVER") && c.Session.Replica == nil && !c.takeOver() {
		return
	}
	if !c.mayFollow() {
		return
	}
	if !ok {
		c.Host.Warn(fmt.Sprintf("Replica %s asks for synchronization but with a wrong offset", c.Session.replicaName()))
		c.Error(ErrNotInteger)
		return
	}
	id, named := replication.ParseID(c.Args[1])
	if !named || !c.Source.CanContinue(id, offset) {
		if named {
			c.stats.refusedPartialSyncs++
		}
		c.askFullSync()
		return
	}
	c.stats.partialSyncs++
	if c.Session.following.announced.CapaPSYNC2 {
		c.Reply.Simple("CONTINUE " + c.Source.ID().String())
	} else {
		c.Reply.Simple("CONTINUE")
	}
	c.becomeLink(false)
	c.Session.Replica.next = offset
	c.feed(c.Session, c.Source.Offset())
	c.keepStream()
}

func sync(c *Call) {
	if !c.mayFollow() {
		return
	}
	c.Session.following.announced.Silent = true
	c.askFullSync()
}

// mayFollow reports whether the session may become the link of a replica, or replies with an error.
func (c *Call) mayFollow() bool {
	switch {
	case c.Session.Replica != nil:
		return false // requests on a replica's link get no reply
	case c.replica && c.Host.PrimaryLink().State != replication.Connected.String():
		c.Error("NOMASTERLINK Can't SYNC while not connected with my master")
		return false
	case len(c.Reply.Buf) > 0:
		c.Error("ERR SYNC and PSYNC are invalid with pending output")
		return false
	case c.Session.following.announced.Parts != allParts && !c.Session.following.announced.CapaEOF:
		c.Error("ERR Filtered replica requires EOF capability")
		return false
	}
	return true
}

// becomeLink makes the session the link of a replica.
func (c coreCall) becomeLink(full bool) {
	link := c.Session.following.announced
	link.Online = true
	link.AckAt = c.Now.Mono
	c.Session.Replica = &link
	c.Follow(c.Session, full)
}
