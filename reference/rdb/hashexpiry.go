package rdb

import (
	"encoding/binary"
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Hashes with expiring fields. Redis 7.4 writes the earliest expiry, and each field after its own expiry relative to
// that; a small hash is a listpack of fields, values and times. Valkey 9 writes the absolute time after each field and
// value.

// fieldExpiryMax is the latest expiry of a field in Redis (EB_EXPIRE_TIME_MAX). Valkey has no limit.
const fieldExpiryMax = 1<<48 - 1

// hasFieldExpiry reports whether v is a hash with an expiring field.
func hasFieldExpiry(v keyspace.Value) bool {
	hash, ok := v.Object.(*keyspace.Hash)
	return ok && hash.LenExpiring() > 0
}

// appendExpiringHash appends a hash with expiring fields.
func appendExpiringHash(dst []byte, hash *keyspace.Hash, reader Family, pack *packer) []byte {
	first := hash.NextExpiry()
	if reader != Valkey {
		dst = binary.LittleEndian.AppendUint64(dst, uint64(first))
	}
	dst = appendLength(dst, uint64(hash.Len()))
	for field, value := range hash.All() {
		at := hash.Expiry(field)
		if reader != Valkey {
			after := uint64(0) // no expiry
			if at != 0 {
				after = uint64(at-first) + 1
			}
			dst = appendLength(dst, after)
		}
		dst = appendText(appendText(dst, field, pack), value, pack)
		if reader == Valkey {
			if at == 0 {
				at = -1
			}
			dst = binary.LittleEndian.AppendUint64(dst, uint64(at))
		}
	}
	return dst
}

// expiringSink builds a hash from fields, values and times. It is a sink for listpacks with these three in turn.
type expiringSink struct {
	hash *keyspace.Hash
	half half
	pair [2][]byte
	full bool // pair is complete, and its time follows
}

func (s *expiringSink) add(element []byte) error {
	if !s.full {
		s.pair[0], s.pair[1], s.full = s.half.pair(element)
		return nil
	}
	s.full = false
	at, ok := resp.ParseInt(element)
	if !ok || at < 0 {
		return errFieldExpiry
	}
	return s.set(s.pair[0], s.pair[1], uint64(at))
}

func (s *expiringSink) set(field, value []byte, at uint64) error {
	if at > math.MaxInt64 {
		return errFieldExpiry
	}
	if !s.hash.Set(field, value) {
		return errTwice
	}
	s.hash.SetExpiry(field, clock.Millis(at))
	return nil
}

func (s *expiringSink) finish() (keyspace.Object, error) {
	if s.full || s.half.present {
		return nil, errHalf
	}
	return s.hash, nil
}

// expiringFields decodes the fields of a hash in any of these encodings.
func (in *input) expiringFields(typ byte, to *expiringSink) error {
	first := uint64(0)
	if typ == typeHashExpiring || typ == typeListpackExpiring {
		b, err := in.take(8)
		if err != nil {
			return err
		}
		first = binary.LittleEndian.Uint64(b)
	}
	if typ == typeListpackPlanned || typ == typeListpackExpiring {
		return in.packed(unpackListpack, to)
	}
	if first > fieldExpiryMax {
		return in.errorf("%v", errFieldExpiry)
	}
	n, err := in.number()
	if err != nil {
		return err
	}
	for range n {
		if err := in.expiringField(typ, first, to); err != nil {
			return err
		}
	}
	return nil
}

// expiringField decodes a field with its value and expiry.
func (in *input) expiringField(typ byte, first uint64, to *expiringSink) error {
	f := fields{input: in}
	at := uint64(0)
	if in.family != Valkey {
		if at = f.number(); at > fieldExpiryMax {
			return in.errorf("%v", errFieldExpiry)
		}
		if typ == typeHashExpiring && at != 0 {
			at += first - 1
		}
	}
	field, value := f.text(), f.text()
	if in.family == Valkey {
		if at = uint64(f.millis()); at == 1<<64-1 {
			at = 0
		}
	}
	if f.err != nil {
		return f.err
	}
	if err := to.set(field, value, at); err != nil {
		return in.errorf("%v", err)
	}
	return nil
}
