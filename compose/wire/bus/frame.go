package bus

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Version is the protocol version of all servers.
const Version = 1

// Lengths in bytes.
const (
	HeaderBytes = 2256
	gossipBytes = 104
	idBytes     = 40
	updateBytes = 8 + idBytes + slotBytes
	slotBytes   = wire.Slots / 8
	lightBytes  = 16 // the header of Valkey 8's light messages
)

// Type is the type of a frame.
type Type uint16

const (
	Ping Type = iota
	Pong
	Meet
	Fail
	Publish
	VoteRequest
	Vote
	Update
	ManualFailover
	Module
	PublishShard
)

// lightBit marks the type of a light message.
const lightBit Type = 0x8000

// Plain is the type without the light bit.
func (t Type) Plain() Type { return t &^ lightBit }

// typeNames are the names in CLUSTER INFO's cluster_stats_messages fields.
var typeNames = [...]string{"ping", "pong", "meet", "fail", "publish", "auth-req", "auth-ack", "update", "mfstart",
	"module", "publishshard"}

func (t Type) String() string {
	if int(t&^lightBit) < len(typeNames) {
		return typeNames[t&^lightBit]
	}
	return fmt.Sprintf("type %d", uint16(t))
}

// TypeOf finds a type by its name.
func TypeOf(name string) (Type, bool) {
	for i, known := range typeNames {
		if known == name {
			return Type(i), true
		}
	}
	return 0, false
}

// Flags are the node flags in a frame.
type Flags uint16

const (
	FlagPrimary Flags = 0x01
	FlagReplica Flags = 0x02
	FlagPFail   Flags = 0x04 // PFAIL: a node suspects it
	FlagFail    Flags = 0x08 // FAIL: the majority of primaries has marked it
	FlagMyself  Flags = 0x10
	FlagNoAddr  Flags = 0x40

	FlagPrimaryFailed Flags = 0x2000 // a replica that knows that its primary has failed (Valkey 9.1)
)

// Message flags, in the first byte of mflags.
const (
	MessagePaused  byte = 0x01 // a primary that has paused its clients for a manual failover
	MessageForce   byte = 0x02 // vote although the primary is up
	MessageExtends byte = 0x04 // extensions follow the gossip
)

// Frame is one message of the cluster bus. Every frame has the sender's port and slots, whatever its type.
type Frame struct {
	Version      uint16
	Type         Type
	CurrentEpoch uint64
	ConfigEpoch  uint64 // for a replica that of its primary
	Offset       uint64 // replication offset
	Sender       string
	Primary      string // "" for a primary
	Slots        []wire.SlotRange
	IP           string // "": the address the link comes from
	Port         uint16
	BusPort      uint16
	Flags        Flags
	Down         bool // the sender sees the cluster as down
	Message      byte // message flags
	Extensions   int  // ping, pong, meet: number of extensions in Payload, if Message has MessageExtends

	Gossip  []Gossip // ping, pong, meet
	About   string   // fail and update: id of the node concerned
	Claim   Claim    // update: the slots of that node
	Channel string   // publish, publishshard
	Payload []byte   // publish, publishshard: the message; other types: what follows header and gossip, unparsed
}

// Gossip is an entry of a frame's gossip section, about another node.
type Gossip struct {
	ID            string
	PingSent      uint32 // Unix seconds; 0: no ping is pending
	PongReceived  uint32
	IP            string
	Port, BusPort uint16
	Flags         Flags
}

// Claim is the content of an update message: a node's slots and config epoch.
type Claim struct {
	ConfigEpoch uint64
	Slots       []wire.SlotRange
}

// IsLight reports whether this is one of Valkey's light messages, which do not name their sender.
func (f *Frame) IsLight() bool { return f.Type&lightBit != 0 }

// String summarizes the frame for people.
func (f *Frame) String() string {
	text := f.Type.String()
	switch {
	case f.About != "":
		text += fmt.Sprintf(" about %.8s", f.About)
	case f.Channel != "":
		text += fmt.Sprintf(" to %q", f.Channel)
	case len(f.Gossip) > 0:
		text += fmt.Sprintf(" with gossip about %d", len(f.Gossip))
	}
	return fmt.Sprintf("%s, epoch %d, config epoch %d, slots %s", text, f.CurrentEpoch, f.ConfigEpoch,
		rangesText(f.Slots))
}

func rangesText(slots []wire.SlotRange) string {
	if len(slots) == 0 {
		return "none"
	}
	text := slots[0].String()
	for _, r := range slots[1:] {
		text += " " + r.String()
	}
	return text
}

// NewID returns a random node id.
func NewID() string {
	var id [idBytes / 2]byte
	rand.Read(id[:])
	return hex.EncodeToString(id[:])
}
