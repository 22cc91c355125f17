package rdb

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Writer writes an RDB file: Aux, then Database and its keys, then Finish. Take returns the data so far, so that a
// large file does not have to be in memory as a whole.
type Writer struct {
	buf     []byte
	sum     uint64 // checksum of the data taken
	options WriterOptions
	pack    packer
}

// WriterOptions are the options for a file. The zero value is for replicas.
type WriterOptions struct {
	Compress   bool // compress strings of more than 20 bytes with LZF if that makes them shorter (rdbcompression)
	NoChecksum bool // write zero as the checksum (rdbchecksum no)
	Reader     Family
}

// NewWriter starts a file.
func NewWriter(o WriterOptions) *Writer {
	return &Writer{buf: []byte(o.Reader.header()), options: o}
}

// Len returns the length of what Take would return.
func (w *Writer) Len() int { return len(w.buf) }

// Take returns the data since the last Take. It belongs to the caller.
func (w *Writer) Take() []byte {
	taken := w.buf
	w.sum = CRC64(w.sum, taken)
	w.buf = make([]byte, 0, cap(taken))
	return taken
}

// Lend is Take for a caller that is done with the data before it writes again.
func (w *Writer) Lend() []byte {
	lent := w.buf
	w.sum, w.buf = CRC64(w.sum, lent), lent[:0]
	return lent
}

// Aux writes an auxiliary field about the file, such as redis-ver. Readers skip unknown names.
func (w *Writer) Aux(key, value string) {
	w.buf = append(w.buf, opAux)
	w.buf = appendText(w.buf, []byte(key), nil)
	w.buf = appendText(w.buf, []byte(value), nil)
}

// Begin is Database for database 0.
func (w *Writer) Begin(keys, expires int) { w.Database(0, keys, expires) }

// Database starts a database with this number of keys, and of keys with an expiry, so that readers can allocate memory.
func (w *Writer) Database(number, keys, expires int) {
	w.buf = appendLength(append(w.buf, opSelect), uint64(number))
	w.buf = append(w.buf, opResize)
	w.buf = appendLength(w.buf, uint64(keys))
	w.buf = appendLength(w.buf, uint64(expires))
}

// Section starts the keys of a database while those of an earlier one are not complete. join appends them to the file.
func (w *Writer) Section(number, keys, expires int) (section keyspace.Visitor, join func()) {
	s := &Writer{options: w.options}
	s.Database(number, keys, expires)
	return s, func() { w.buf, s.buf = append(w.buf, s.buf...), s.buf[:0] }
}

// Key writes a key with its value and expiry.
func (w *Writer) Key(key []byte, v keyspace.Value) {
	if v.ExpireAt != 0 {
		w.buf = binary.LittleEndian.AppendUint64(append(w.buf, opExpireMillis), uint64(v.ExpireAt))
	}
	w.buf = append(w.buf, typeOf(v, w.options.Reader))
	var pack *packer
	if w.options.Compress {
		pack = &w.pack
	}
	w.buf = appendText(w.buf, key, pack)
	w.buf = appendValue(w.buf, v, w.options.Reader, pack)
}

// Finish writes the end mark and the checksum, and returns the remaining data.
func (w *Writer) Finish() []byte {
	w.buf = append(w.buf, opEnd)
	sum := CRC64(w.sum, w.buf)
	if w.options.NoChecksum {
		sum = 0
	}
	return binary.LittleEndian.AppendUint64(w.buf, sum)
}

// typeOf returns the type with which v is written: the simple ones, which every server reads and converts. Streams need
// a newer one, and hashes with expiring fields one that depends on the reader.
func typeOf(v keyspace.Value, reader Family) byte {
	switch v.Kind {
	case keyspace.String:
		return typeString
	case keyspace.ListType:
		return typeList
	case keyspace.SetType:
		return typeSet
	case keyspace.HashType:
		switch {
		case !hasFieldExpiry(v):
			return typeHash
		case reader == Valkey:
			return typeHashValkey
		}
		return typeHashExpiring
	case keyspace.ZSetType:
		return typeZSet
	case keyspace.StreamType:
		return streamType(v.Object.(*keyspace.Stream), reader)
	case keyspace.ArrayType:
		return typeArray
	case keyspace.VectorSetType:
		return typeModule
	}
	panic(fmt.Sprintf("rdb: a value of type %v cannot be written", v.Kind))
}

// appendValue appends v without its type and expiry. pack compresses strings.
func appendValue(dst []byte, v keyspace.Value, reader Family, pack *packer) []byte {
	switch v.Kind {
	case keyspace.String:
		return appendText(dst, v.Str, pack)
	case keyspace.StreamType:
		s := v.Object.(*keyspace.Stream)
		return appendStream(dst, s, streamType(s, reader), pack)
	case keyspace.ArrayType:
		return appendArray(dst, v.Object.(*keyspace.Array), pack)
	case keyspace.VectorSetType:
		return appendVectorSet(dst, v.Object.(*keyspace.VectorSet), pack)
	}
	if hasFieldExpiry(v) {
		return appendExpiringHash(dst, v.Object.(*keyspace.Hash), reader, pack)
	}
	dst = appendLength(dst, uint64(v.Object.Len()))
	switch o := v.Object.(type) {
	case *keyspace.List:
		for element := range o.All() {
			dst = appendText(dst, element, pack)
		}
	case *keyspace.Set:
		for member := range o.All() {
			dst = appendText(dst, member, pack)
		}
	case *keyspace.Hash:
		for field, value := range o.All() {
			dst = appendText(appendText(dst, field, pack), value, pack)
		}
	case *keyspace.ZSet:
		// In descending order, as in Redis, because each member is then inserted at the start.
		for member, score := range o.ByRank(0, o.Len(), true) {
			dst = binary.LittleEndian.AppendUint64(appendText(dst, member, pack), math.Float64bits(score))
		}
	}
	return dst
}
