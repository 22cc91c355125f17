package keyspace

// Kind is another name for Type.
//
// Deprecated: Use Type.
type Kind = Type

// Other names for the types of values.
//
// Deprecated: Use ListType and so on.
const (
	ListKind      = ListType
	SetKind       = SetType
	HashKind      = HashType
	ZSetKind      = ZSetType
	StreamKind    = StreamType
	ArrayKind     = ArrayType
	VectorSetKind = VectorSetType
)

// Deprecated: Use Type.
func (*List) Kind() Type { return ListType }

// Deprecated: Use Type.
func (*Set) Kind() Type { return SetType }

// Deprecated: Use Type.
func (*Hash) Kind() Type { return HashType }

// Deprecated: Use Type.
func (*ZSet) Kind() Type { return ZSetType }

// Deprecated: Use Type.
func (*Stream) Kind() Type { return StreamType }

// Deprecated: Use Type.
func (*Array) Kind() Type { return ArrayType }

// Deprecated: Use Type.
func (*VectorSet) Kind() Type { return VectorSetType }
