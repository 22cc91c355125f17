package rdb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// The types of values (docs/protocol/rdb.md). In those with "in", a single string contains all elements.
const (
	typeString            = 0
	typeList              = 1
	typeSet               = 2
	typeZSetText          = 3 // with scores as text
	typeHash              = 4
	typeZSet              = 5
	typeModule            = 7 // value of a module; only vector sets are supported
	typeHashInZipmap      = 9
	typeListInZiplist     = 10
	typeSetInIntset       = 11
	typeZSetInZiplist     = 12
	typeHashInZiplist     = 13
	typeListInZiplists    = 14
	typeStream            = 15
	typeHashInListpack    = 16
	typeZSetInListpack    = 17
	typeListInListpacks   = 18
	typeStream2           = 19 // Redis 7.0
	typeSetInListpack     = 20
	typeStream3           = 21 // Redis 7.2
	typeHashValkey        = 22 // Valkey 9: with expiring fields
	typeHashPlanned       = 22 // release candidates of Redis 7.4: with expiring fields and absolute times
	typeListpackPlanned   = 23 // the same in a listpack
	typeHashExpiring      = 24 // Redis 7.4: with expiring fields
	typeListpackExpiring  = 25 // the same in a listpack
	typeStream4           = 26 // Redis 8.6: with idempotent producers
	typeStream5           = 27 // Redis 8.8: with entries released by XNACK
	typeArray             = 28 // Redis 8.8
	quicklistNodePlain    = 1
	quicklistNodeListpack = 2
)

// otherTypes describes the types that are not supported.
var otherTypes = map[byte]string{
	6: "module value", typeModule: "value of an unknown module", 23: "path hash",
	29: "rate limiter, or hash with a template", 30: "hash with a template", 31: "hash with a template",
	32: "hash with a template", 33: "compressed bitmap", 34: "set with expiring members",
	35: "set with expiring members", 36: "rate limiter",
}

// UnsupportedError is the error for a value of an unsupported type.
type UnsupportedError struct {
	Type   byte   // type byte in the data
	Key    []byte // nil in a DUMP payload
	Offset int    // offset of the type byte
}

// Error returns a text with the key, the type and the offset.
func (e *UnsupportedError) Error() string {
	name := otherTypes[e.Type]
	if name == "" {
		name = "unknown"
	}
	const can = "only strings, lists, sets, hashes, sorted sets, streams, arrays and vector sets can be read"
	if e.Key == nil {
		return fmt.Sprintf("value of type %d (%s): %s", e.Type, name, can)
	}
	return fmt.Sprintf("key %q at offset %d is of type %d (%s): %s", e.Key, e.Offset, e.Type, name, can)
}

// Unwrap returns ErrFormat, because Redis reports unknown types in the same way.
func (e *UnsupportedError) Unwrap() error { return ErrFormat }

// errEmpty is the error for an empty value. Redis skips such keys in files, and rejects them in RESTORE.
var errEmpty = errors.New("serialized data: a value without elements")

// value decodes a value of a type. Only lists may have duplicate elements.
func (in *input) value(typ byte) (keyspace.Value, error) {
	if err := in.checkNewer(typ); err != nil {
		return keyspace.Value{}, err
	}
	var to sink
	switch typ {
	case typeString:
		text, err := in.text()
		return keyspace.Value{Kind: keyspace.String, Str: text}, err
	case typeStream, typeStream2, typeStream3, typeStream4, typeStream5:
		s, err := in.stream(typ)
		if err != nil {
			return keyspace.Value{}, err
		}
		return keyspace.ObjectValue(s), nil
	case typeModule:
		start := in.at
		if id, err := in.number(); err != nil || id != vectorSetID {
			return keyspace.Value{}, &UnsupportedError{Type: typ, Offset: start - 1}
		}
		s, err := in.vectorSet()
		switch {
		case err != nil:
			return keyspace.Value{}, err
		case s.Len() == 0:
			return keyspace.Value{}, errEmpty
		}
		return keyspace.ObjectValue(s), nil
	case typeArray:
		a, err := in.array()
		if err != nil {
			return keyspace.Value{}, err
		}
		return keyspace.ObjectValue(a), nil
	case typeList, typeListInZiplist, typeListInZiplists, typeListInListpacks:
		to = listSink{keyspace.NewList()}
	case typeSet, typeSetInIntset, typeSetInListpack:
		to = setSink{keyspace.NewSet()}
	case typeHash, typeHashInZipmap, typeHashInZiplist, typeHashInListpack:
		to = &hashSink{hash: keyspace.NewHash()}
	case typeHashPlanned, typeListpackPlanned, typeHashExpiring, typeListpackExpiring:
		to = &expiringSink{hash: keyspace.NewHash()}
	case typeZSetText, typeZSet, typeZSetInZiplist, typeZSetInListpack:
		to = &zsetSink{zset: keyspace.NewZSet()}
	default:
		return keyspace.Value{}, &UnsupportedError{Type: typ, Offset: in.at - 1}
	}
	if err := in.elements(typ, to); err != nil {
		return keyspace.Value{}, err
	}
	o, err := to.finish()
	if err != nil {
		return keyspace.Value{}, in.errorf("%v", err)
	}
	if o.Len() == 0 {
		return keyspace.Value{}, errEmpty
	}
	return keyspace.ObjectValue(o), nil
}

// elements decodes the elements of a collection.
func (in *input) elements(typ byte, to sink) error {
	switch typ {
	case typeList, typeSet:
		return in.texts(1, to)
	case typeHash:
		return in.texts(2, to)
	case typeHashPlanned, typeListpackPlanned, typeHashExpiring, typeListpackExpiring:
		return in.expiringFields(typ, to.(*expiringSink))
	case typeZSetText, typeZSet:
		return in.scored(typ, to.(*zsetSink))
	case typeListInZiplists, typeListInListpacks:
		return in.quicklist(typ, to)
	}
	switch err := in.packed(unpackers[typ], to); {
	case errors.Is(err, errTwice):
		return fmt.Errorf("%s with dup elements: %w", packedNames[typ], err)
	case err != nil:
		return fmt.Errorf("%s integrity check failed: %w", packedNames[typ], err)
	}
	return nil
}

// packedNames are Redis's names for the types with a single string.
var packedNames = map[byte]string{
	typeHashInZipmap: "Zipmap", typeListInZiplist: "List ziplist", typeSetInIntset: "Intset",
	typeZSetInZiplist: "Zset ziplist", typeHashInZiplist: "Hash ziplist", typeHashInListpack: "Hash listpack",
	typeZSetInListpack: "Zset listpack", typeSetInListpack: "Set listpack",
}

// unpackers decode the types with a single string.
var unpackers = map[byte]func([]byte, sink) error{
	typeHashInZipmap: unpackZipmap, typeListInZiplist: unpackZiplist, typeSetInIntset: unpackIntset,
	typeZSetInZiplist: unpackZiplist, typeHashInZiplist: unpackZiplist, typeHashInListpack: unpackListpack,
	typeZSetInListpack: unpackListpack, typeSetInListpack: unpackListpack,
}

// texts decodes a number n and then n*times strings.
func (in *input) texts(times uint64, to sink) error {
	n, err := in.number()
	if err != nil {
		return err
	}
	if left := uint64(len(in.b) - in.at); n > left { // each needs at least one byte
		return in.errorf("%d elements should follow, %d bytes are left", n, left)
	}
	for range n * times {
		text, err := in.text()
		if err != nil {
			return err
		}
		if err := to.add(text); err != nil {
			return in.errorf("%v", err)
		}
	}
	return nil
}

// A score as text starts with its length, or is one of these.
const (
	scoreNaN = 253 + iota
	scoreInf
	scoreMinusInf
)

// scored decodes a number, and that many members with scores.
func (in *input) scored(typ byte, to *zsetSink) error {
	n, err := in.number()
	if err != nil {
		return err
	}
	for range n {
		member, err := in.text()
		if err != nil {
			return err
		}
		score, err := in.score(typ)
		if err != nil {
			return err
		}
		if err := to.set(member, score); err != nil {
			return in.errorf("%v", err)
		}
	}
	return nil
}

// score decodes a score; the encoding depends on the type.
func (in *input) score(typ byte) (float64, error) {
	if typ == typeZSet {
		b, err := in.take(8)
		if err != nil {
			return 0, err
		}
		return math.Float64frombits(binary.LittleEndian.Uint64(b)), nil
	}
	length, err := in.oneByte()
	switch {
	case err != nil:
		return 0, err
	case length == scoreNaN:
		return math.NaN(), nil
	case length == scoreInf:
		return math.Inf(1), nil
	case length == scoreMinusInf:
		return math.Inf(-1), nil
	}
	text, err := in.take(uint64(length))
	if err != nil {
		return 0, err
	}
	return parseScore(text), nil
}

// quicklist decodes a number, and that many nodes: ziplists or, in the newer type, listpacks and single elements,
// preceded by a number that tells which.
func (in *input) quicklist(typ byte, to sink) error {
	nodes, err := in.number()
	if err != nil {
		return err
	}
	for range nodes {
		unpack := unpackZiplist
		if typ == typeListInListpacks {
			form, err := in.number()
			switch {
			case err != nil:
				return err
			case form == quicklistNodePlain:
				unpack = unpackPlain
			case form == quicklistNodeListpack:
				unpack = unpackListpack
			default:
				return in.errorf("a node of a list in the unknown form %d", form)
			}
		}
		if err := in.packed(unpack, to); err != nil {
			return err
		}
	}
	return nil
}

// unpackPlain decodes a node with a single element, which cannot be empty, because Redis uses such nodes only for large
// elements.
func unpackPlain(b []byte, to sink) error {
	if len(b) == 0 {
		return errPacked
	}
	return to.add(b)
}

// packed decodes a string that contains elements.
func (in *input) packed(unpack func([]byte, sink) error, to sink) error {
	b, err := in.text()
	if err != nil {
		return err
	}
	if err := unpack(b, to); err != nil {
		return in.errorf("%w", err)
	}
	return nil
}
