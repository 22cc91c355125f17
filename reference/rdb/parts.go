package rdb

import (
	"encoding/binary"
	"math"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Part writes elements of a large collection until enough, called after each one, returns true, and reports whether all
// are written. No other key may be written before that.
func (w *Writer) Part(r *keyspace.Reading, enough func() bool) (complete bool) {
	var pack *packer
	if w.options.Compress {
		pack = &w.pack
	}
	if r.Done == 0 {
		if r.ExpireAt != 0 {
			w.buf = binary.LittleEndian.AppendUint64(append(w.buf, opExpireMillis), uint64(r.ExpireAt))
		}
		w.buf = appendText(append(w.buf, partType(r.Kind)), r.Key, pack)
		w.buf = appendLength(w.buf, uint64(r.Len))
	}
	for r.Done < r.Len {
		e := r.Next()
		w.buf = appendText(w.buf, e.Text, pack)
		switch r.Kind {
		case keyspace.HashType:
			w.buf = appendText(w.buf, e.Value, pack)
		case keyspace.ZSetType:
			w.buf = binary.LittleEndian.AppendUint64(w.buf, math.Float64bits(e.Score))
		}
		if enough() {
			break
		}
	}
	return r.Done == r.Len
}

// partType returns the type of a collection that is written element by element.
func partType(typ keyspace.Type) byte {
	switch typ {
	case keyspace.ListType:
		return typeList
	case keyspace.SetType:
		return typeSet
	case keyspace.HashType:
		return typeHash
	}
	return typeZSet
}
