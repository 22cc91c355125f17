package bus

import (
	"encoding/binary"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// extensionsAt is the offset of the header field with the number of extensions.
const extensionsAt = 2214

// Bytes encodes the frame.
func (f *Frame) Bytes() []byte {
	b := make([]byte, HeaderBytes)
	big := binary.BigEndian
	copy(b, signature)
	big.PutUint16(b[8:], f.Version)
	big.PutUint16(b[10:], f.Port)
	big.PutUint16(b[12:], uint16(f.Type))
	big.PutUint16(b[14:], uint16(len(f.Gossip)))
	big.PutUint64(b[16:], f.CurrentEpoch)
	big.PutUint64(b[24:], f.ConfigEpoch)
	big.PutUint64(b[32:], f.Offset)
	copy(b[40:80], f.Sender)
	putSlots(b[80:2128], f.Slots)
	copy(b[2128:2168], f.Primary)
	copy(b[2168:2213], f.IP)
	big.PutUint16(b[extensionsAt:], uint16(f.Extensions))
	big.PutUint16(b[2248:], f.BusPort)
	big.PutUint16(b[2250:], uint16(f.Flags))
	if f.Down {
		b[2252] = 1
	}
	b[2253] = f.Message
	b = f.appendBody(b)
	big.PutUint32(b[4:], uint32(len(b)))
	return b
}

func (f *Frame) appendBody(b []byte) []byte {
	big := binary.BigEndian
	switch f.Type {
	case Ping, Pong, Meet:
		for _, g := range f.Gossip {
			b = g.append(b)
		}
	case Fail:
		b = appendPadded(b, f.About, idBytes)
	case Update:
		b = big.AppendUint64(b, f.Claim.ConfigEpoch)
		b = appendPadded(b, f.About, idBytes)
		b = append(b, make([]byte, slotBytes)...)
		putSlots(b[len(b)-slotBytes:], f.Claim.Slots)
	case Publish, PublishShard:
		b = big.AppendUint32(b, uint32(len(f.Channel)))
		b = big.AppendUint32(b, uint32(len(f.Payload)))
		b = append(b, f.Channel...)
	}
	return append(b, f.Payload...)
}

// Extension encodes an extension whose value is a text.
func Extension(kind uint16, text string) []byte {
	const head, align = 8, 8
	length := (head + len(text) + 1 + align - 1) / align * align // the text ends with at least one NUL
	b := make([]byte, length)
	binary.BigEndian.PutUint32(b, uint32(length))
	binary.BigEndian.PutUint16(b[4:], kind)
	copy(b[head:], text)
	return b
}

// Types of extensions.
const (
	ExtensionHostname  = 0
	extensionForgotten = 2
	ExtensionShardID   = 3
)

// Extend adds an extension to a ping, pong or meet. It pads the data with zeros.
func (f *Frame) Extend(kind uint16, data []byte) {
	const head, align = 8, 8
	b := make([]byte, (head+len(data)+align-1)/align*align)
	binary.BigEndian.PutUint32(b, uint32(len(b)))
	binary.BigEndian.PutUint16(b[4:], kind)
	copy(b[head:], data)
	f.Message |= MessageExtends
	f.Extensions++
	f.Payload = slices.Concat(f.Payload, b)
}

// Forget adds an extension that tells the receiver to forget a node for some time.
func (f *Frame) Forget(id string, seconds uint64) {
	f.Extend(extensionForgotten, binary.BigEndian.AppendUint64([]byte(id), seconds))
}

// ForgottenFor returns for how many seconds the receiver must not add a node again, according to the extensions of a
// ping or pong; false: they do not mention it.
func (f *Frame) ForgottenFor(id string) (seconds uint64, mentioned bool) {
	const head = 8
	rest := f.Payload
	for range f.Extensions {
		if len(rest) < head {
			break
		}
		length := int(binary.BigEndian.Uint32(rest))
		if length < head || length > len(rest) {
			break
		}
		kind, value := binary.BigEndian.Uint16(rest[4:]), rest[head:length]
		if kind == extensionForgotten && len(value) >= idBytes+8 && string(value[:idBytes]) == id {
			return binary.BigEndian.Uint64(value[idBytes:]), true
		}
		rest = rest[length:]
	}
	return 0, false
}

func (g *Gossip) append(b []byte) []byte {
	big := binary.BigEndian
	b = appendPadded(b, g.ID, idBytes)
	b = big.AppendUint32(b, g.PingSent)
	b = big.AppendUint32(b, g.PongReceived)
	b = appendPadded(b, g.IP, ipBytes)
	b = big.AppendUint16(b, g.Port)
	b = big.AppendUint16(b, g.BusPort)
	b = big.AppendUint16(b, uint16(g.Flags))
	return append(b, 0, 0, 0, 0) // the other port (TLS or plain), and an unused field
}

// appendPadded appends a text as a field of fixed length.
func appendPadded(b []byte, text string, length int) []byte {
	field := make([]byte, length)
	copy(field, text)
	return append(b, field...)
}

// putSlots sets the bits of slots. The lowest bit of a byte is its first slot.
func putSlots(bitmap []byte, slots []wire.SlotRange) {
	for _, r := range slots {
		for slot := r.From; slot <= r.To; slot++ {
			bitmap[slot/8] |= 1 << (slot % 8)
		}
	}
}
