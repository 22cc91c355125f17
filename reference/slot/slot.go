// Package slot maps keys to the 16384 hash slots of a Redis Cluster. Set is a set of slots.
package slot

import (
	"bytes"
	"unsafe"
)

// Count is the number of slots. It is a constant of the bus protocol, which has bitmaps of 2048 bytes.
const Count = 16384

// Slot is a hash slot, 0 to Count-1. Check untrusted values (see Parse), because a Set panics on larger ones.
type Slot uint16

// Of returns the slot of a key: the CRC-16 of its hash tag, or of the whole key if there is none, modulo Count.
//
// It searches for a brace while it calculates the checksum, so hash tags cost nothing for other keys. See SLOT-1.
func Of(key []byte) Slot {
	return of(unsafe.Pointer(unsafe.SliceData(key)), len(key))
}

// ofSlow is Of for all keys and all processors.
//
//lint:ignore U1000 the assembly calls it
func ofSlow(start unsafe.Pointer, length int) Slot {
	key := unsafe.Slice((*byte)(start), length)
	crc, ok := checksum(key, true)
	if !ok {
		crc = CRC16(HashTag(key))
	}
	return Slot(crc % Count)
}

// OfString is Of for a string.
func OfString(key string) Slot {
	return of(unsafe.Pointer(unsafe.StringData(key)), len(key))
}

// HashTag returns the part of key that is hashed: the text between the first opening brace and the next closing brace,
// or the whole key if one is missing or nothing is between them (keyHashSlot). See SLOT-2, SLOT-4.
func HashTag(key []byte) []byte {
	open := bytes.IndexByte(key, '{')
	if open < 0 {
		return key
	}
	length := bytes.IndexByte(key[open+1:], '}')
	if length <= 0 {
		return key
	}
	return key[open+1 : open+1+length]
}

// Parse parses a slot in the format of commands: a decimal number below Count, without a sign, blanks or leading zeros.
func Parse(text []byte) (Slot, bool) {
	const digitsMax = 5
	if len(text) == 0 || len(text) > digitsMax || text[0] == '0' && len(text) > 1 {
		return 0, false
	}
	n := 0
	for _, c := range text {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + int(c-'0')
	}
	return Slot(n), n < Count
}
