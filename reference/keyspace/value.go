package keyspace

import "github.com/clusterspec/clusterspec/reference/clock"

// Type is the type of a value, as in TYPE. The zero value means that the key does not exist.
type Type uint8

// The types of values.
const (
	None Type = iota
	String
	ListType
	SetType
	HashType
	ZSetType
	StreamType
	ArrayType
	VectorSetType
)

// String returns the reply of TYPE.
func (t Type) String() string {
	names := [...]string{"none", "string", "list", "set", "hash", "zset", "stream", "array", "vectorset"}
	if int(t) < len(names) {
		return names[t]
	}
	return "unknown"
}

// Value is the value of a key.
type Value struct {
	Kind Type
	// Raw is set after a part of a String was changed: OBJECT ENCODING then returns "raw", whatever its length.
	Raw bool
	// Str has the bytes of a String. From a DB, it is a view: valid until the next write to that DB, and read-only.
	Str []byte
	// Object has a value of any other type. It is the object in the DB, not a copy, so changes apply to the key.
	Object Object
	// ExpireAt is the expiry, in wall clock time; 0: none. The DB only stores it.
	ExpireAt clock.Millis
}

// ObjectValue returns a value for o without an expiry.
func ObjectValue(o Object) Value { return Value{Kind: o.Type(), Object: o} }

// Clone returns an independent copy.
func (v Value) Clone() Value {
	if v.Object != nil {
		v.Object = v.Object.Clone()
	}
	if v.Str != nil {
		v.Str = append([]byte{}, v.Str...)
	}
	return v
}
