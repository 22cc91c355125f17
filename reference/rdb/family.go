package rdb

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Family is the implementation that reads or writes data. Redis and Valkey share the format up to version 11. Later
// versions of Redis count on from there, those of Valkey start at 80. They encode hashes with expiring fields
// differently.
type Family uint8

const (
	Redis  Family = iota // also for readers that may be either
	Valkey               // 9.0 and later
)

const (
	// Version is the version that we write, unless a value needs a later one.
	Version = 9

	VersionMax         = 14  // the latest that we know in full: Redis 8.8
	versionFieldExpiry = 12  // Redis 7.4
	versionProducers   = 13  // Redis 8.6
	versionArrays      = 14  // Redis 8.8
	versionValkey      = 80  // read and written: Valkey 9.0 and 9.1
	versionLast        = 999 // the highest that fits into the header of a file of Valkey
)

// A file starts with a magic string and the version, nine bytes in total.
const (
	magicRedis  = "REDIS"
	magicValkey = "VALKEY"
	headerBytes = 9
)

// header returns the start of a file.
func (f Family) header() string {
	if f == Valkey {
		return fmt.Sprintf("%s%03d", magicValkey, versionValkey)
	}
	return fmt.Sprintf("%s%04d", magicRedis, Version)
}

// familyOf returns the implementation that writes a version.
func familyOf(version uint64) Family {
	if version >= versionValkey {
		return Valkey
	}
	return Redis
}

// versionFor returns the oldest version that supports the encoding of v.
func versionFor(v keyspace.Value, reader Family) uint16 {
	if s, ok := v.Object.(*keyspace.Stream); ok && streamType(s, reader) == typeStream4 {
		return versionProducers
	}
	switch {
	case v.Kind == keyspace.ArrayType:
		return versionArrays
	case !hasFieldExpiry(v):
		return Version
	case reader == Valkey:
		return versionValkey
	}
	return versionFieldExpiry
}
