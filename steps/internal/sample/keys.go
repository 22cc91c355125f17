// Package sample makes test data: keys in given slots, values of every type, and bus frames.
package sample

import (
	"encoding/binary"
	"math/rand/v2"
	"strconv"
	"sync"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// RandomKeys makes random keys of the alphabet, or of any bytes if it is empty.
func RandomKeys(r *rand.Rand, count, longest int, alphabet string) []string {
	keys := make([]string, count)
	for i := range keys {
		key := make([]byte, 1+r.IntN(longest))
		for j := range key {
			key[j] = byte(r.IntN(256))
			if alphabet != "" {
				key[j] = alphabet[r.IntN(len(alphabet))]
			}
		}
		keys[i] = string(key)
	}
	return keys
}

// KeysOfSlots returns the first count keys whose slots are in the range. A quarter have a hash tag, and a quarter end
// with ending.
func KeysOfSlots(count int, slots wire.SlotRange, ending string) []string {
	var keys []string
	text := []byte("key:")
	for i := 0; len(keys) < count; i++ {
		text = strconv.AppendInt(text[:len("key:")], int64(i), 10)
		hashed, before, after := text, "", ""
		switch len(keys) % 4 {
		case 1:
			before, after = "{", "}:tagged"
		case 3:
			hashed, after = append(text, ending...), ending
		}
		// Few keys match a small range, so only those become strings.
		if slot := int(wire.CRC16(hashed)) % wire.Slots; slots.From <= slot && slot <= slots.To {
			keys = append(keys, before+string(text)+after)
		}
	}
	return keys
}

// KeyOfSlot returns the first of the keys k0, k1, ... in a slot.
func KeyOfSlot(slot int) string { return firstKeys()[slot] }

var firstKeys = sync.OnceValue(func() []string {
	keys := make([]string, wire.Slots)
	for i, missing := 0, len(keys); missing > 0; i++ {
		key := "k" + strconv.Itoa(i)
		if slot := wire.SlotOf(key); keys[slot] == "" {
			keys[slot] = key
			missing--
		}
	}
	return keys
})

// RandomText returns random bytes.
func RandomText(r *rand.Rand, bytes int) string {
	text := make([]byte, 0, bytes+8)
	for len(text) < bytes {
		text = binary.LittleEndian.AppendUint64(text, r.Uint64())
	}
	return string(text[:bytes])
}
