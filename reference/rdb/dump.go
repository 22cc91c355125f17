// Package rdb reads and writes the serialisation format of Redis: DUMP payloads and RDB files
// (docs/protocol/migration.md, rdb.md).
//
// It writes version 9 with simple encodings, which every server from Redis 5 on reads. Streams need 7.0, and hashes
// with expiring fields need Redis 7.4 or Valkey 9. It reads everything that Redis up to 8.8 and Valkey up to 9.1 write,
// and the same types in later versions. The input is not trusted: every length is checked against the available data.
package rdb

import (
	"encoding/binary"
	"errors"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// The errors of ParseDump. Their texts follow "ERR " in the reply of RESTORE, so they start with a capital letter.
var (
	ErrChecksum = errors.New("DUMP payload version or checksum are wrong")
	ErrFormat   = errors.New("Bad data format") //lint:ignore ST1005 Redis' text

	errNoLibrary  = errors.New("given type is not a function")
	errBadLibrary = errors.New("failed loading the given functions payload")
)

// footerBytes is the size of version and checksum at the end of a payload, both little-endian.
const footerBytes = 2 + 8

// AppendDump appends the DUMP payload of v: type, value, version and checksum. It does not contain the expiry.
func AppendDump(dst []byte, v keyspace.Value) []byte { return AppendDumpFor(dst, v, Redis) }

// AppendDumpFor is AppendDump for Redis or Valkey as the reader.
func AppendDumpFor(dst []byte, v keyspace.Value, reader Family) []byte {
	return appendDump(dst, v, reader, nil)
}

// Compressor writes DUMP payloads with compressed strings, as Redis does with rdbcompression. It reuses its memory.
type Compressor struct{ pack packer }

// AppendDump is AppendDumpFor with strings of more than 20 bytes compressed if that makes them shorter.
func (c *Compressor) AppendDump(dst []byte, v keyspace.Value, reader Family) []byte {
	return appendDump(dst, v, reader, &c.pack)
}

func appendDump(dst []byte, v keyspace.Value, reader Family, pack *packer) []byte {
	start := len(dst)
	dst = appendValue(append(dst, typeOf(v, reader)), v, reader, pack)
	dst = binary.LittleEndian.AppendUint16(dst, versionFor(v, reader))
	return binary.LittleEndian.AppendUint64(dst, CRC64(0, dst[start:]))
}

// ValueLen returns the size of a value in an RDB file, without its type (rdbSavedObjectLen).
func ValueLen(v keyspace.Value, compress bool) int {
	var pack *packer
	if compress {
		pack = new(packer)
	}
	return len(appendValue(nil, v, Redis, pack))
}

// ParseDump decodes a DUMP payload. A string may be a part of payload. The error is ErrChecksum, ErrFormat, or an
// *UnsupportedError, which wraps ErrFormat. As in Redis, data between the value and the footer is ignored. In a
// newer version, such data and all else that cannot be read give an error that wraps ErrChecksum and names the cause.
func ParseDump(payload []byte) (keyspace.Value, error) { return parseDump(payload, true) }

// ParseUnsummedDump is ParseDump without checking the checksum.
func ParseUnsummedDump(payload []byte) (keyspace.Value, error) { return parseDump(payload, false) }

func parseDump(payload []byte, summed bool) (keyspace.Value, error) {
	v, err := readDump(payload, summed)
	unsupported := new(UnsupportedError)
	if err == nil || errors.Is(err, ErrChecksum) || errors.As(err, &unsupported) {
		return v, err
	}
	return keyspace.Value{}, ErrFormat
}

// DamageOf describes the error in a payload for which ParseDump returns ErrFormat.
func DamageOf(payload []byte) error {
	_, err := readDump(payload, false)
	return err
}

func readDump(payload []byte, summed bool) (keyspace.Value, error) {
	body, version, err := openEnvelope(payload, summed)
	if err != nil {
		return keyspace.Value{}, err
	}
	in := input{b: body}
	in.setVersion(version)
	v, err := in.typedValue()
	if err == nil && in.newer && in.at < len(body) {
		err = in.errorf("%d bytes behind the value", len(body)-in.at)
	}
	if err != nil && in.newer {
		return keyspace.Value{}, &newerError{version, err}
	}
	return v, err
}

// typedValue decodes a type and its value.
func (in *input) typedValue() (keyspace.Value, error) {
	typ, err := in.oneByte()
	if err == nil && typ == opKeyMeta {
		if err = in.skipKeyMeta(); err == nil {
			typ, err = in.oneByte()
		}
	}
	if err != nil {
		return keyspace.Value{}, err
	}
	return in.value(typ)
}

// unsummedSince is the version from which on payloads may have no checksum.
const unsummedSince = 12

// openEnvelope checks the version of a payload and, if summed is set, its checksum, and removes both.
func openEnvelope(payload []byte, summed bool) (body []byte, version uint64, err error) {
	n := len(payload) - footerBytes
	if n < 0 {
		return nil, 0, ErrChecksum
	}
	version = uint64(binary.LittleEndian.Uint16(payload[n:]))
	sum := binary.LittleEndian.Uint64(payload[n+2:])
	// Redis nodes omit the checksum in atomic slot migrations
	unsummed := !summed || sum == 0 && version >= unsummedSince && familyOf(version) == Redis
	if version > versionLast || !unsummed && sum != CRC64(0, payload[:n+2]) {
		return nil, 0, ErrChecksum
	}
	return payload[:n], version, nil
}
