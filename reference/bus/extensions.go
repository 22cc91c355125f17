package bus

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
)

// An extension has a header of 8 bytes and its data, padded with NULs to a multiple of 8:
//
//	0  4  length including this header
//	4  2  extension type
//	6  2  zero
const (
	extHeadBytes      = 8
	extAlignBytes     = 8
	extForgottenBytes = NodeIDBytes + 8
	extShardIDBytes   = NodeIDBytes
	portBytes         = 2

	// maxExtBytes is the longest extension: redis-server validates only 16 bits of the length.
	maxExtBytes = math.MaxUint16 &^ (extAlignBytes - 1)

	// maxExtTextBytes is the longest text in an extension, without its NUL.
	maxExtTextBytes = maxExtBytes - extHeadBytes - 1

	// maxForgotten keeps the number of extensions within the 16 bits of the header.
	maxForgotten = math.MaxUint16 - 8
)

// The extension types. All servers agree on the first four; the others are those of Valkey. In Redis 8, type 4 is the
// internal secret: 40 bytes without a NUL, which no address has.
const (
	extHostname      = 0
	extNodename      = 1
	extForgotten     = 2
	extShardID       = 3
	extSecret        = 4
	extClientIPv4    = 4
	extClientIPv6    = 5
	extClientPort    = 6
	extClientTLSPort = 7
	extZone          = 8
)

// Extensions are the ping extensions. A ping or pong without a hostname or nodename means that the sender has none
// (docs/protocol/bus.md), so every one has to include them. Other types are skipped when reading and never written.
type Extensions struct {
	// Present means that the sender supports extensions, even if there are none. Append sets the message flag for it,
	// and also if another field is set.
	Present bool

	Hostname    string // for clients, in place of the address
	HasHostname bool   // write Hostname even if it is empty
	Nodename    string // for logs
	HasNodename bool   // write Nodename even if it is empty

	Client ClientAddress
	Zone   string // the availability zone

	Forgotten []Forgotten // nodes removed by CLUSTER FORGET

	Unknown bool // there was a type that is not listed here

	ShardID NodeID // shard id; zero: absent
	Secret  NodeID // internal secret of Redis 8; zero: absent; never written
}

// ClientAddress is the address for clients if it differs from that for nodes. Each part may be absent.
type ClientAddress struct {
	IPv4, IPv6    string
	Port, TLSPort uint16
}

// Forgotten asks the receiver to forget a node as well, and not to add it again by gossip for a while.
type Forgotten struct {
	ID         NodeID
	TTLSeconds uint64
}

func (e *Extensions) reset() { *e = Extensions{Forgotten: e.Forgotten[:0]} }

// parse decodes count extensions, which must fill b exactly.
func (e *Extensions) parse(b []byte, count int, t *texts) error {
	e.Present = true
	for range count {
		if len(b) < extHeadBytes {
			return drop("an extension has %d bytes where its head needs %d", len(b), extHeadBytes)
		}
		n := binary.BigEndian.Uint32(b)
		if n < extHeadBytes || n > maxExtBytes || n%extAlignBytes != 0 || int(n) > len(b) {
			return drop("an extension claims %d bytes of %d: want a multiple of %d", n, len(b), extAlignBytes)
		}
		kind := binary.BigEndian.Uint16(b[4:])
		if err := e.parseOne(kind, b[extHeadBytes:n], t); err != nil {
			return err
		}
		b = b[n:]
	}
	if len(b) != 0 {
		return drop("%d bytes behind the last extension", len(b))
	}
	return nil
}

// parseOne decodes one extension. As in Redis, the last of several with the same type counts. If the data is too short
// for the type, the frame is dropped, as by newer servers; older ones read out of bounds (CVE-2026-92925). See FRAME-7.
func (e *Extensions) parseOne(kind uint16, data []byte, t *texts) error {
	switch kind {
	case extHostname, extNodename, extClientIPv6, extZone:
		if len(data) == 0 || data[len(data)-1] != 0 {
			return drop("the text of extension %d is missing null terminator", kind)
		}
		e.setText(kind, t.intern(untilNUL(data)))
	case extForgotten:
		if len(data) < extForgottenBytes {
			return drop("forgotten-node extension carries %d bytes, want %d", len(data), extForgottenBytes)
		}
		ttl := binary.BigEndian.Uint64(data[NodeIDBytes:])
		e.Forgotten = append(e.Forgotten, Forgotten{NodeID(data), ttl})
	case extShardID:
		if len(data) < extShardIDBytes {
			return drop("shard-id extension carries %d bytes, want %d", len(data), extShardIDBytes)
		}
		e.ShardID = NodeID(data)
	case extSecret: // or extClientIPv4
		switch {
		case len(data) == NodeIDBytes && NodeID(data).Valid():
			e.Secret = NodeID(data)
		case len(data) > 0 && data[len(data)-1] == 0:
			e.Client.IPv4 = t.intern(untilNUL(data))
		}
	case extClientPort, extClientTLSPort:
		if len(data) < portBytes {
			return drop("the port of extension %d has %d bytes, want %d", kind, len(data), portBytes)
		}
		if port := binary.BigEndian.Uint16(data); kind == extClientPort {
			e.Client.Port = port
		} else {
			e.Client.TLSPort = port
		}
	default:
		e.Unknown = true
	}
	return nil
}

func (e *Extensions) setText(kind uint16, text string) {
	switch kind {
	case extHostname:
		e.Hostname, e.HasHostname = text, true
	case extNodename:
		e.Nodename, e.HasNodename = text, true
	case extClientIPv6:
		e.Client.IPv6 = text
	case extZone:
		e.Zone = text
	}
}

// append writes the extensions that are set, in the order of redis-server, and returns their number.
func (e *Extensions) append(dst []byte) ([]byte, int) {
	count := 0
	if e.HasHostname || e.Hostname != "" {
		dst = appendTextExtension(dst, extHostname, e.Hostname)
		count++
	}
	if e.HasNodename || e.Nodename != "" {
		dst = appendTextExtension(dst, extNodename, e.Nodename)
		count++
	}
	for _, t := range [...]struct {
		kind uint16
		text string
	}{{extClientIPv4, e.Client.IPv4}, {extClientIPv6, e.Client.IPv6}, {extZone, e.Zone}} {
		if t.text != "" {
			dst = appendTextExtension(dst, t.kind, t.text)
			count++
		}
	}
	for _, p := range [...]struct{ kind, port uint16 }{
		{extClientPort, e.Client.Port}, {extClientTLSPort, e.Client.TLSPort},
	} {
		if p.port != 0 {
			dst = appendExtensionHead(dst, p.kind, extAlignBytes)
			dst = appendZeros(binary.BigEndian.AppendUint16(dst, p.port), extAlignBytes-portBytes)
			count++
		}
	}
	forgotten := e.Forgotten[:min(len(e.Forgotten), maxForgotten)]
	for i := range forgotten {
		dst = appendExtensionHead(dst, extForgotten, extForgottenBytes)
		dst = append(dst, forgotten[i].ID[:]...)
		dst = binary.BigEndian.AppendUint64(dst, forgotten[i].TTLSeconds)
	}
	count += len(forgotten)
	if !e.ShardID.IsZero() {
		dst = appendExtensionHead(dst, extShardID, extShardIDBytes)
		dst = append(dst, e.ShardID[:]...)
		count++
	}
	return dst, count
}

// appendTextExtension writes a text with its NUL and padding, one to eight NULs in total.
func appendTextExtension(dst []byte, kind uint16, text string) []byte {
	text = text[:min(len(text), maxExtTextBytes)]
	padding := extAlignBytes - len(text)%extAlignBytes
	dst = appendExtensionHead(dst, kind, len(text)+padding)
	return appendZeros(append(dst, text...), padding)
}

func appendExtensionHead(dst []byte, kind uint16, dataBytes int) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(extHeadBytes+dataBytes))
	dst = binary.BigEndian.AppendUint16(dst, kind)
	return append(dst, 0, 0)
}

// summary describes the extensions for a log line.
func (e *Extensions) summary() string {
	var line strings.Builder
	if e.Hostname != "" {
		line.WriteString(" hostname " + e.Hostname)
	}
	if e.Nodename != "" {
		line.WriteString(" nodename " + e.Nodename)
	}
	if e.Client != (ClientAddress{}) {
		fmt.Fprintf(&line, " for clients %+v", e.Client)
	}
	if e.Zone != "" {
		line.WriteString(" zone " + e.Zone)
	}
	for i := range e.Forgotten {
		line.WriteString(" forget " + e.Forgotten[i].ID.String())
	}
	if !e.ShardID.IsZero() {
		line.WriteString(" shard " + e.ShardID.String())
	}
	return line.String()
}
