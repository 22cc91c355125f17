package cluster

import (
	"math/rand/v2"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Config has the initial state of a Machine.
type Config struct {
	// File is the content of nodes.conf. Nil, or a file without nodes, creates a fresh node with a new id and shard id.
	File *nodesconf.File
	// Port and BusPort are the ports we listen on, for clients and the cluster bus.
	Port, BusPort uint16
	// TLSPort is the client port with TLS; 0: none.
	TLSPort uint16
	// IP is our own address; empty: take it from the first MEET (docs/protocol/bus.md).
	IP      string
	Options Options
	Data    Data
	// Rand is used for ids, gossip, random pings and election delays. Nothing else may use it.
	Rand    *rand.Rand
	Defects defect.Set
}

// Options are the settings that CONFIG SET can change. Their names in redis.conf begin with cluster- unless noted.
type Options struct {
	// after this time without a reply a node is in PFAIL; most other times are multiples of it
	NodeTimeout           clock.Millis
	RequireFullCoverage   bool // the cluster is down while a slot has no working owner
	AllowReplicaMigration bool // replicas move to orphaned primaries, and emptied primaries become replicas
	ReplicaNoFailover     bool // this node never starts an automatic failover
	MigrationBarrier      int  // replicas a primary keeps when one of them moves away
	ReplicaValidityFactor int  // the allowed age of a replica's data for an election, in node timeouts; 0: any
	AnnounceIP            string
	AnnounceHostname      string
	AnnounceNodename      string // cluster-announce-human-nodename
	AnnounceClient        bus.ClientAddress
	Zone                  string       // availability-zone
	AnnouncePort          uint16       // 0: Config.Port
	AnnounceTLSPort       uint16       // 0: Config.TLSPort
	AnnounceBusPort       uint16       // 0: Config.BusPort
	TLS                   bool         // tls-cluster: the bus uses TLS, and headers have the TLS port first
	TLSReplication        bool         // tls-replication: connect to the primary's TLS port
	ReplicaPingPeriod     clock.Millis // repl-ping-replica-period: added to the age allowed by ReplicaValidityFactor
	// time without a pong before a node is pinged; 0: half of NodeTimeout
	PingInterval clock.Millis
	// delay before a replica requests votes, so that FAIL can spread; 0: a thirtieth of NodeTimeout, at most 500
	ElectionDelay clock.Millis
	// vote again for a replica of the same primary before two node timeouts have passed (Valkey 8.1)
	VotesAnytime bool
	// share of the nodes in the gossip of a ping, at least three; 0: a tenth (cluster-message-gossip-perc)
	GossipPercent int
	Noting        Noting // which events are logged
	CountsNodes   bool   // CLUSTER INFO has the numbers of failed nodes and of bytes (Valkey 9.1)
	LostIsFailed  bool   // a node at whose address another one replies is in FAIL (Valkey 8.1)
	Seeded        bool   // the node has cluster-seeds, and is meant to be a member of their cluster
	// replicas know the importing and migrating slots of their primary, which a failover keeps (Valkey 8)
	ShardSlots   bool
	BlacklistTTL clock.Millis // how long gossip cannot add a node again after CLUSTER FORGET
	// how long a starting primary stays down, to learn of changes first (docs/protocol/failure-detection.md)
	StartupDelay clock.Millis
}

// Noting selects the events for the log.
type Noting uint8

// The values of Noting.
const (
	NoteNormal  Noting = iota
	NoteReports        // also PeerReported, which is frequent in large clusters
	NoteFrames         // also FrameSent
)

// DefaultOptions returns the defaults of redis-server.
func DefaultOptions() Options {
	return Options{
		NodeTimeout:           15000,
		RequireFullCoverage:   true,
		AllowReplicaMigration: true,
		MigrationBarrier:      1,
		ReplicaValidityFactor: 10,
		ReplicaPingPeriod:     10000,
		BlacklistTTL:          60_000,
		StartupDelay:          2000,
		LostIsFailed:          true,
	}
}

// Data is what the machine needs to know about the node's data set and replication.
type Data interface {
	// KeysInSlot counts the keys in one slot.
	KeysInSlot(slot.Slot) int
	// Keys counts all keys.
	Keys() int
	// ReplicationOffset is the offset that a primary has written or a replica has processed. It must not change while
	// writes are paused (PauseWrites).
	ReplicationOffset() uint64
	// PrimaryLink returns the state of a replica's link to its primary, and since when: the last interaction if it is
	// up, the disconnection if it is down. Times are monotonic. A replica that was never connected is down since its
	// start.
	PrimaryLink() (up bool, since clock.Millis)
}
