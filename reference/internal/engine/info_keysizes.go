package engine

import (
	"fmt"
	"math/bits"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// INFO KEYSIZES (Redis 8): histograms of the number of elements by type, and of the length of strings. With
// key-memory-histograms it also has their memory (Redis 8.8). Redis updates them all the time; here, each request
// iterates over all keys.

// sizeHistogram counts sizes by powers of two, rounded down; the first bucket is for 0.
type sizeHistogram [bits.UintSize + 1]int

func (h *sizeHistogram) add(size int) { h[bits.Len(uint(size))]++ }

// String formats the histogram as "1=5,1K=2".
func (h *sizeHistogram) String() string {
	var text []byte
	for place, n := range h {
		if n == 0 {
			continue
		}
		if text != nil {
			text = append(text, ',')
		}
		size := 0
		if place > 0 {
			size = 1 << ((place - 1) % 10)
		}
		text = fmt.Appendf(text, "%d", size)
		if unit := (place - 1) / 10; place > 0 && unit > 0 {
			text = append(text, " KMGTPE"[unit])
		}
		text = fmt.Appendf(text, "=%d", n)
	}
	return string(text)
}

// sizedTypes are the types in INFO KEYSIZES, in its order.
var sizedTypes = []struct {
	typ    keyspace.Type
	plural string
}{{keyspace.String, "strings"}, {keyspace.ListType, "lists"}, {keyspace.SetType, "sets"}, {keyspace.ZSetType, "zsets"},
	{keyspace.HashType, "hashes"}}

func (e *Engine) infoKeysizes(t *infoText) {
	memory := e.Config.Bool("key-memory-histograms")
	for number := range e.each {
		items, sizes := map[keyspace.Type]*sizeHistogram{}, map[keyspace.Type]*sizeHistogram{}
		for _, k := range sizedTypes {
			items[k.typ], sizes[k.typ] = new(sizeHistogram), new(sizeHistogram)
		}
		e.DB.Each(func(at slot.Slot, key []byte, v keyspace.Value) bool {
			h := items[v.Kind]
			switch {
			case h == nil:
			case v.Object == nil:
				h.add(len(v.Str))
			default:
				h.add(v.Object.Len())
				if memory {
					sizes[v.Kind].add(e.DB.KeyBytes(at, key))
				}
			}
			return true
		})
		for _, k := range sizedTypes {
			unit := "items"
			if k.typ == keyspace.String {
				unit = "sizes"
			}
			if text := items[k.typ].String(); text != "" {
				t.add(fmt.Sprintf("db%d_distrib_%s_%s", number, k.plural, unit), "%s", text)
			}
		}
		for _, k := range sizedTypes {
			if text := sizes[k.typ].String(); text != "" {
				t.add(fmt.Sprintf("db%d_distrib_%s_sizes", number, k.plural), "%s", text)
			}
		}
	}
}
