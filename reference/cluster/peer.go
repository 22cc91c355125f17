package cluster

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// never is a monotonic time before all others. Differences to it do not overflow.
const never = clock.Millis(math.MinInt64 / 4)

// Peer is a node of the cluster as we see it, ourselves included. The exported fields are read-only and change with the
// inputs of the machine.
type Peer struct {
	// The fields that every gossip entry needs come first, in two cache lines: in a large cluster, gossip takes most of
	// the time.

	ID      bus.NodeID // random while the node is in handshake
	Flags   bus.Flags
	Port    uint16 // client port: the TLS port if Options.TLS is set
	BusPort uint16
	// PlainPort is the other client port: the plain one if Options.TLS is set, else the TLS port; 0: none.
	PlainPort uint16
	// PingSent is the time of the oldest unanswered ping, PongReceived that of the last pong; Unix time, 0: none.
	PingSent, PongReceived clock.Millis

	IP             string // empty: unknown
	reports        []failureReport
	outbound       *link // the link that we opened
	pongReceivedAt clock.Millis
	gossipedIn     uint64 // the last ping with a gossip entry for it

	slotCount int        // Slots.Len(), cached for every tick
	ShardID   bus.NodeID // shared by a primary and its replicas
	Hostname  string     // announced by the node; empty: none
	Nodename  string     // likewise
	Zone      string     // likewise: its availability zone
	Client    bus.ClientAddress
	// ConfigEpoch is the version of the node's claim to its slots. Replicas have the value from their headers, their
	// primary's.
	ConfigEpoch uint64
	Primary     *Peer   // of a replica; nil: unknown
	Replicas    []*Peer // of a primary
	Offset      uint64  // replication offset in its last header

	line           int // index of its line in CLUSTER NODES
	createdAt      clock.Millis
	pingSentAt     clock.Millis     // PingSent on the monotonic clock; undefined while PingSent is 0
	dataReceivedAt clock.Millis     // last frame of any type
	failedAt       clock.Millis     // when FAIL was set
	votedAt        clock.Millis     // when we last voted for one of its replicas
	votedFor       *Peer            // that replica
	orphanedAt     clock.Millis     // since when it has no working replica; never: it has one, or needs none
	unconfirmed    bool             // it may not know us (onesided.go)
	metAt          clock.Millis     // when our side of the handshake was complete, or we repeated MEET
	extra          []nodesconf.Pair // unknown fields from nodes.conf
	inbound        *link            // the link that we accepted
	secret         bus.NodeID       // its internal secret in its last ping; zero: none
	extensible     bool             // its last ping or pong had the flag for extensions

	// Slots are allocated separately, so that the peers of a large cluster stay close together in memory.
	Slots *slot.Set // never nil
}

func (m protocol) newPeer(id bus.NodeID, flags bus.Flags) *Peer {
	return &Peer{
		ID: id, ShardID: m.newID(), Flags: flags, Slots: new(slot.Set),
		createdAt: m.now.Mono, pongReceivedAt: never, dataReceivedAt: never,
		failedAt: never, votedAt: never, orphanedAt: never,
	}
}

// IsPrimary reports whether the node says that it is a primary. A node in handshake is neither primary nor replica.
func (p *Peer) IsPrimary() bool { return p.Flags.Has(bus.FlagPrimary) }

// IsReplica reports whether the node says that it is a replica; Primary can still be nil.
func (p *Peer) IsReplica() bool { return p.Flags.Has(bus.FlagReplica) }

// IsMyself reports whether this is our own node.
func (p *Peer) IsMyself() bool { return p.Flags.Has(bus.FlagMyself) }

// Failed reports whether a majority agreed that the node is down (FAIL).
func (p *Peer) Failed() bool { return p.Flags.Has(bus.FlagFail) }

// Suspected reports whether the node does not reply to us (PFAIL).
func (p *Peer) Suspected() bool { return p.Flags.Has(bus.FlagPFail) }

// InHandshake reports whether the node's real id is still unknown.
func (p *Peer) InHandshake() bool { return p.Flags.Has(bus.FlagHandshake) }

// HasAddress reports whether the node can be dialled.
func (p *Peer) HasAddress() bool { return !p.Flags.Has(bus.FlagNoAddr) && p.IP != "" }

// Connected is the link state in CLUSTER NODES: whether there is an outbound link, connected or being dialled. It is
// true for ourselves.
func (p *Peer) Connected() bool { return p.outbound != nil || p.IsMyself() }

// SlotCount is the number of slots the node owns.
func (p *Peer) SlotCount() int { return p.slotCount }

// ShardPrimary is the primary of the node's shard: the node itself or the one it replicates; nil if unknown.
func (p *Peer) ShardPrimary() *Peer {
	if p.IsReplica() {
		return p.Primary
	}
	return p
}

// down reports whether the node is in PFAIL or FAIL.
func (p *Peer) down() bool { return p.Flags&(bus.FlagPFail|bus.FlagFail) != 0 }

// workingReplicas counts the replicas that are not failed (clusterCountNonFailingSlaves).
func (p *Peer) workingReplicas() int {
	n := 0
	for _, r := range p.Replicas {
		if !r.Failed() {
			n++
		}
	}
	return n
}
