package rdb

import "fmt"

// Redis and Valkey give each new encoding a new type or opcode, and leave the old ones as they are. So data of a newer
// version than we know is read as long as it has nothing else. Nothing unknown is skipped.

// isNewer reports whether a version may have types and opcodes that we do not know.
func isNewer(version uint64) bool { return version > VersionMax && version != versionValkey }

// opNewerFirst separates the unknown types of newer versions, which count upwards, from their opcodes, which count
// downwards.
const opNewerFirst = 192

// setVersion notes what a version says about the data.
func (in *input) setVersion(version uint64) {
	in.family, in.newer = familyOf(version), isNewer(version)
}

// checkNewer returns an error for the first byte of a value in a newer version if it is no type that we know there.
// Valkey uses the numbers of Redis's later types for its own.
func (in *input) checkNewer(typ byte) error {
	switch {
	case in.newer && typ >= opNewerFirst:
		return in.errorf("the unknown opcode %d", typ)
	case in.newer && in.family == Valkey && typ > typeHashValkey:
		return &UnsupportedError{Type: typ, Offset: in.at - 1}
	}
	return nil
}

// newerError says why a payload of a newer version cannot be read. It counts as ErrChecksum, and its text begins with
// the same words, which tools look for.
type newerError struct {
	version uint64
	cause   error
}

func (e *newerError) Error() string {
	return fmt.Sprintf("DUMP payload version %d has data that this node cannot read: %v", e.version, e.cause)
}

func (e *newerError) Unwrap() error { return ErrChecksum }
