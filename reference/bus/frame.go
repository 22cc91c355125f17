package bus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode"
)

const (
	signature = "RCmb"
	version   = 1

	// HeadBytes is the number of bytes that Length needs.
	HeadBytes = 8

	// MaxFrameBytes is the largest accepted length. The largest valid frame publishes a message of 512 MiB, the default
	// proto-max-bulk-len. Do not allocate that much in advance: buffer only what has arrived.
	MaxFrameBytes = HeaderBytes + publishHeadBytes + 512<<20
)

var (
	// ErrSignature means that the data is not a bus frame. Close the link.
	ErrSignature = errors.New("bus frame does not begin with " + signature)

	// ErrLength means that the length is impossible, or does not match the data. Close the link.
	ErrLength = errors.New("bus frame has an impossible length")

	// ErrDropped means that the content is inconsistent. Count the frame as received and keep the link.
	ErrDropped = errors.New("bus frame dropped")
)

// Type is the type of a message.
type Type uint16

// The message types. Future versions may use higher numbers; such frames are valid, whatever their content.
const (
	TypePing Type = iota
	TypePong
	TypeMeet
	TypeFail
	TypePublish
	TypeAuthRequest
	TypeAuthAck
	TypeUpdate
	TypeMFStart
	TypeModule
	TypePublishShard

	// TypeCount is the number of known types, for tables of counters.
	TypeCount = int(iota)
)

var typeNames = [TypeCount]string{
	"ping", "pong", "meet", "fail", "publish", "auth-req", "auth-ack", "update", "mfstart", "module", "publishshard",
}

// String returns the name in CLUSTER INFO's cluster_stats_messages_<name>_sent.
func (t Type) String() string {
	if int(t) < len(typeNames) {
		return typeNames[t]
	}
	return "unknown"
}

// HasGossip reports whether messages of this type contain gossip and extensions.
func (t Type) HasGossip() bool { return t <= TypeMeet }

// Frame is a message. The Type determines which fields after the header are used; Append ignores the others, and Parse
// clears them.
type Frame struct {
	Header

	Gossip []Gossip   // ping, pong, meet: the sender's view of some other nodes
	Ext    Extensions // ping, pong, meet: further properties of the sender

	Failed NodeID // fail: the failed node

	Channel []byte // publish, publishshard
	Payload []byte // publish, publishshard: the message; unknown types: everything after the header

	Update Update // update: a slot owner with its slots and epoch
	Module Module // module

	texts texts
}

// Length returns the length of the frame that starts at head, or 0 if there are fewer than HeadBytes. After
// ErrSignature or ErrLength, close the link. See FRAME-2.
func Length(head []byte) (int, error) {
	if len(head) < HeadBytes {
		return 0, nil
	}
	if string(head[:4]) != signature {
		return 0, fmt.Errorf("%w but with %q", ErrSignature, head[:4])
	}
	n := binary.BigEndian.Uint32(head[4:])
	if n < HeaderBytes || n > MaxFrameBytes {
		return 0, fmt.Errorf("%w: %d bytes, want %d to %d", ErrLength, n, HeaderBytes, MaxFrameBytes)
	}
	return int(n), nil
}

// Outline is the information in the header that is available before the rest has arrived.
type Outline struct {
	Type    Type
	Sender  NodeID
	Longest int // length of the longest valid frame with this header
}

// extensionsMax is the largest size of extensions that Peek expects: the names, and 18000 forgotten nodes.
const extensionsMax = 1 << 20

// Peek decodes the outline of a frame of which at least HeaderBytes have arrived. A frame that claims to be longer than
// Longest will be dropped, and need not be buffered.
func Peek(head []byte) Outline {
	o := Outline{Type: Type(binary.BigEndian.Uint16(head[offType:])),
		Sender: NodeID(head[offSender : offSender+NodeIDBytes])}
	switch o.Type {
	case TypePing, TypePong, TypeMeet:
		o.Longest = HeaderBytes + GossipBytes*int(binary.BigEndian.Uint16(head[offGossipCount:])) + extensionsMax
	case TypeFail:
		o.Longest = HeaderBytes + NodeIDBytes
	case TypeUpdate:
		o.Longest = HeaderBytes + updateBytes
	case TypeAuthRequest, TypeAuthAck, TypeMFStart:
		o.Longest = HeaderBytes
	default:
		o.Longest = MaxFrameBytes
	}
	return o
}

// Parse decodes b, which must be exactly one frame. It reuses the slices of f; Channel, Payload and Module.Data are
// parts of b. After ErrDropped only f.Type is valid, for the counter of received messages. See FRAME-3.
func (f *Frame) Parse(b []byte) error {
	n, err := Length(b)
	if err != nil {
		return err
	}
	if n != len(b) || n == 0 {
		return fmt.Errorf("%w: %d bytes given where the frame has %d", ErrLength, len(b), n)
	}
	f.reset()
	f.Type = Type(binary.BigEndian.Uint16(b[offType:]))
	if v := binary.BigEndian.Uint16(b[offVersion:]); v != version {
		return drop("protocol version %d, want %d", v, version)
	}
	f.Header.parse(b, &f.texts)
	body := b[HeaderBytes:]
	switch f.Type {
	case TypePing, TypePong, TypeMeet:
		return f.parsePing(b, body)
	case TypeFail:
		return f.parseFail(body)
	case TypePublish, TypePublishShard:
		return f.parsePublish(body)
	case TypeUpdate:
		return f.Update.parse(body)
	case TypeModule:
		return f.Module.parse(body)
	case TypeAuthRequest, TypeAuthAck, TypeMFStart:
		return wantBytes(f.Type, body, 0)
	default:
		f.Payload = body
		return nil
	}
}

// Append appends the encoded frame to dst. It calculates the length, the counts and the ExtData flag. Texts that are
// too long are truncated.
func (f *Frame) Append(dst []byte) []byte {
	start := len(dst)
	dst = f.Header.append(dst)
	switch f.Type {
	case TypePing, TypePong, TypeMeet:
		dst = f.appendPing(dst, start)
	case TypeFail:
		dst = append(dst, f.Failed[:]...)
	case TypePublish, TypePublishShard:
		dst = f.appendPublish(dst)
	case TypeUpdate:
		dst = f.Update.append(dst)
	case TypeModule:
		dst = f.Module.append(dst)
	case TypeAuthRequest, TypeAuthAck, TypeMFStart:
	default:
		dst = append(dst, f.Payload...)
	}
	binary.BigEndian.PutUint32(dst[start+offLength:], uint32(len(dst)-start))
	return dst
}

// String returns the frame in one line, for logs.
func (f *Frame) String() string {
	line := fmt.Sprintf("%v from %v (%v) epochs %d/%d offset %d slots %d",
		f.Type, f.Sender, f.Flags, f.CurrentEpoch, f.ConfigEpoch, f.Offset, f.Slots.Len())
	if !f.Primary.IsZero() {
		line += fmt.Sprintf(" of primary %v", f.Primary)
	}
	if f.Down {
		line += " cluster down"
	}
	if f.Message&^ExtData != 0 {
		line += fmt.Sprintf(" message flags %#x", uint8(f.Message&^ExtData))
	}
	switch {
	case f.Type.HasGossip():
		line += fmt.Sprintf(" gossip %d%s", len(f.Gossip), f.Ext.summary())
	case f.Type == TypeFail:
		line += fmt.Sprintf(" failed %v", f.Failed)
	case f.Type == TypePublish, f.Type == TypePublishShard:
		line += fmt.Sprintf(" channel %q message of %d bytes", clip(string(f.Channel)), len(f.Payload))
	case f.Type == TypeUpdate:
		line += fmt.Sprintf(" owner %v epoch %d slots %d", f.Update.ID, f.Update.ConfigEpoch, f.Update.Slots.Len())
	case f.Type == TypeModule:
		line += fmt.Sprintf(" module %#x type %d of %d bytes", f.Module.ID, f.Module.Kind, len(f.Module.Data))
	}
	return strings.Map(printable, line)
}

// printable replaces characters in ids and names of other nodes that would break a log line.
func printable(r rune) rune {
	if !unicode.IsPrint(r) {
		return '?'
	}
	return r
}

// reset clears all fields but keeps their memory.
func (f *Frame) reset() {
	f.Gossip = f.Gossip[:0]
	f.Ext.reset()
	f.Failed = NodeID{}
	f.Channel, f.Payload = nil, nil
	f.Update = Update{}
	f.Module = Module{}
}

// wantBytes checks the length of a body of fixed size.
func wantBytes(t Type, body []byte, n int) error {
	if len(body) != n {
		return drop("%v carries %d bytes behind the header, want %d", t, len(body), n)
	}
	return nil
}

func drop(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{ErrDropped}, args...)...)
}
