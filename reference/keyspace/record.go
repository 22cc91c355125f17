package keyspace

import (
	"encoding/binary"
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// record is a key with its value, at the start of an allocation:
//
//	offset  bytes  content
//	     0      1  type in bits 0-3, bit 4: has an expiry, bit 5: wide lengths, bit 6: Raw
//	     1      1  key length, unless wide
//	     2      2  value length, unless wide
//	     4      4  slot in bits 0-13; above them the second when it was last used, as many bits of it as there are
//	     8    8+8  key length, value length, if wide
//	     .    8+4  expiry, place in the index of expiring keys, if it has an expiry
//	     .         key, value: a string, or the place of an object (object.go)
//
// Numbers are little endian.
type record []byte

const (
	typeMask     = 1<<4 - 1
	flagExpiring = 1 << 4
	flagWide     = 1 << 5
	flagRaw      = 1 << 6

	headBytes   = 8
	wideBytes   = 16
	expiryBytes = 12
)

// headOf returns the first byte of the record for a key of keyLen bytes and the value v. Values are passed by address
// here, because copying one that was just written takes a sixth of the time of a SET.
func headOf(keyLen int, v *Value) byte {
	head := byte(v.Kind)
	if v.ExpireAt != 0 {
		head |= flagExpiring
	}
	if keyLen > math.MaxUint8 || len(v.Str) > math.MaxUint16 {
		head |= flagWide
	}
	if v.Raw {
		head |= flagRaw
	}
	return head
}

// headLen returns the number of bytes before the key, given the first byte.
func headLen(head byte) int {
	n := headBytes
	if head&flagWide != 0 {
		n += wideBytes
	}
	if head&flagExpiring != 0 {
		n += expiryBytes
	}
	return n
}

// fill writes a whole record, except for its position among the expiring keys.
func (r record) fill(s slot.Slot, key []byte, v *Value, now uint32) {
	r[0] = headOf(len(key), v)
	binary.LittleEndian.PutUint32(r[4:], uint32(s)|now<<slotBits)
	if r[0]&flagWide != 0 {
		binary.LittleEndian.PutUint64(r[headBytes:], uint64(len(key)))
	} else {
		r[1] = byte(len(key))
	}
	copy(r[headLen(r[0]):], key)
	r.setValue(v)
}

// setValue writes a value that needs the same first byte. v.Str may be a part of the record.
func (r record) setValue(v *Value) {
	if r[0]&flagWide != 0 {
		binary.LittleEndian.PutUint64(r[headBytes+8:], uint64(len(v.Str)))
	} else {
		binary.LittleEndian.PutUint16(r[2:], uint16(len(v.Str)))
	}
	if r.expiring() {
		r.setExpiry(v.ExpireAt)
	}
	_, end := r.keyBounds()
	copy(r[end:], v.Str)
}

// keyBounds returns the start and end of the key.
func (r record) keyBounds() (start, end int) {
	start = headLen(r[0])
	if r[0]&flagWide != 0 {
		return start, start + int(binary.LittleEndian.Uint64(r[headBytes:]))
	}
	return start, start + int(r[1])
}

const (
	slotBits = 14
	slotMask = 1<<slotBits - 1
	useMask  = 1<<(32-slotBits) - 1
)

func (r record) slot() slot.Slot { return slot.Slot(binary.LittleEndian.Uint32(r[4:]) & slotMask) }

// use sets the access bits.
func (r record) use(now uint32) {
	binary.LittleEndian.PutUint32(r[4:], binary.LittleEndian.Uint32(r[4:])&slotMask|now<<slotBits)
}

// used returns the access bits.
func (r record) used() uint32 { return binary.LittleEndian.Uint32(r[4:]) >> slotBits }

func (r record) key() []byte {
	start, end := r.keyBounds()
	return r[start:end:end]
}

func (r record) typ() Type { return Type(r[0] & typeMask) }
func (r record) raw() bool { return r[0]&flagRaw != 0 }

func (r record) value() Value {
	return Value{Kind: r.typ(), Str: r.str(), Raw: r.raw(), ExpireAt: r.expiry()}
}

// str returns the string, or the position of an object.
func (r record) str() []byte {
	_, start := r.keyBounds()
	end := start + int(binary.LittleEndian.Uint16(r[2:]))
	if r[0]&flagWide != 0 {
		end = start + int(binary.LittleEndian.Uint64(r[headBytes+8:]))
	}
	return r[start:end:end]
}

// shortStr is str for a record without expiry and wide lengths.
func (r record) shortStr() []byte {
	start := headBytes + int(r[1])
	end := start + int(binary.LittleEndian.Uint16(r[2:]))
	return r[start:end:end]
}

// objectPlaceBytes is the size of an object's position, which is the value in its record.
const objectPlaceBytes = 4

// objectPlace returns the position of the record's object, if it has one.
func (r record) objectPlace() (place uint32, ok bool) {
	if r.typ() == String {
		return 0, false
	}
	_, end := r.keyBounds()
	return binary.LittleEndian.Uint32(r[end:]), true
}

func (r record) expiring() bool { return r[0]&flagExpiring != 0 }

// expiry returns the expiry, or 0.
func (r record) expiry() clock.Millis {
	if !r.expiring() {
		return 0
	}
	return clock.Millis(binary.LittleEndian.Uint64(r[headLen(r[0])-expiryBytes:]))
}

// setExpiry, place and setPlace are only for records with an expiry.
func (r record) setExpiry(at clock.Millis) {
	binary.LittleEndian.PutUint64(r[headLen(r[0])-expiryBytes:], uint64(at))
}

func (r record) place() int { return int(binary.LittleEndian.Uint32(r[headLen(r[0])-4:])) }

func (r record) setPlace(place int) {
	binary.LittleEndian.PutUint32(r[headLen(r[0])-4:], uint32(place))
}

// recordClass returns the size class for a key of keyLen bytes and the value v.
func recordClass(keyLen int, v *Value) class {
	n := headLen(headOf(keyLen, v)) + keyLen + len(v.Str)
	return classOf((n + unitBytes - 1) / unitBytes)
}
