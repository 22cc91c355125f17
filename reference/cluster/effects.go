package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Effect is an action for the driver. The types below are all that exist.
type Effect interface{ effect() }

type (
	// Dial opens a link to a bus port. The driver reports the result by Connected or Closed.
	Dial struct {
		Link LinkID
		IP   string
		Port uint16
	}

	// Send writes a frame to a link. The frame is valid until the next input, so encode it at once. The Sends of a
	// broadcast share one frame.
	Send struct {
		Link  LinkID
		Frame *bus.Frame
	}

	// Hangup closes a link that is connected or being dialled, and discards unsent data. The machine no longer knows
	// the link.
	Hangup struct{ Link LinkID }

	// Save writes m.AppendFile to nodes.conf before any byte of this turn is sent. Sync asks for an fsync.
	Save struct{ Sync bool }

	// Follow starts replication from a node, or continues it at the node's new address.
	Follow struct {
		Primary    bus.NodeID
		IP         string
		Port       uint16
		OtherShard bool // until there is a link to it, our data is of no use to its shard
	}

	// Promoted ends replication, as this node is now a primary. The data set stays, and the replication id changes.
	Promoted struct{}

	// DropSlots deletes the keys of slots that now belong to another node.
	DropSlots struct{ Slots slot.Set }

	// SlotsGone ends the sharded subscriptions of slots that our shard no longer serves (docs/protocol/pubsub.md).
	SlotsGone struct{ Slots slot.Set }

	// FlushAll deletes all keys, for CLUSTER RESET on a replica.
	FlushAll struct{}

	// PauseWrites pauses client writes, expiry and pings to replicas until the monotonic time Until, or ResumeWrites.
	// It is part of a manual failover (docs/protocol/manual-failover.md).
	PauseWrites struct{ Until clock.Millis }

	// ResumeWrites ends PauseWrites.
	ResumeWrites struct{}

	// Deliver publishes a message from the bus to our own subscribers. The bytes are valid until the next input.
	Deliver struct {
		Channel, Payload []byte
		Shard            bool // to sharded subscribers
	}

	// Crash stops the node before anything of this turn is sent. No rule asks for it.
	Crash struct{ Reason string }
)

func (Dial) effect()         {}
func (Send) effect()         {}
func (Hangup) effect()       {}
func (Save) effect()         {}
func (Follow) effect()       {}
func (Promoted) effect()     {}
func (DropSlots) effect()    {}
func (SlotsGone) effect()    {}
func (FlushAll) effect()     {}
func (PauseWrites) effect()  {}
func (ResumeWrites) effect() {}
func (Deliver) effect()      {}
func (Crash) effect()        {}
func (Note) effect()         {}

// Effects returns the effects since the last call, in order. The slice and its frames are valid until the next input.
func (m protocol) Effects() []Effect {
	out := m.effects
	m.effects, m.effectsGiven = m.effectsGiven[:0], out
	m.framesUsed = 0
	return out
}

func (m protocol) emit(e Effect) { m.effects = append(m.effects, e) }
