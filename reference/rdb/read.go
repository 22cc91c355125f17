package rdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Visitor receives the content of an RDB file, in its order. The data may be a part of the file, and is read-only.
type Visitor interface {
	Aux(key, value []byte)
	// Key is called for each key, even if it has expired. If it returns an error, Read stops and returns it.
	Key(key []byte, v keyspace.Value) error
	// Function is called with the source of each function library. If it returns an error, Read stops and returns it.
	Function(source []byte) error
}

// EmptyVisitor is a Visitor that is notified of keys with empty values, which are skipped.
type EmptyVisitor interface {
	Empty(key []byte)
}

// DatabaseVisitor is a Visitor that supports several databases, and is notified when the database changes. With other
// visitors, keys in a database other than 0 are an error.
type DatabaseVisitor interface {
	// Database may return an error, which stops Read.
	Database(number int) error
}

// Read decodes a whole RDB file. Errors contain the offset; a value of an unsupported type is an *UnsupportedError. The
// checksum is verified first, and the visitor receives everything before an error.
func Read(b []byte, v Visitor) error {
	r, err := NewReader(b, v, true)
	if err != nil {
		return err
	}
	_, err = r.Read(len(b))
	return err
}

// Reader decodes an RDB file in steps.
type Reader struct {
	input
	visitor  Visitor
	complete bool
	expireAt clock.Millis // expiry of the next key; 0: none
	head     *head        // nil: the file has only the snapshot
}

// head is the state for a snapshot that is followed by other data, so that its end is known only at its end mark.
type head struct {
	verify  bool
	version uint64
	sum     uint64
	summed  int // number of bytes included in sum
}

// NewReader checks the header and, if verify is set, the checksum.
func NewReader(b []byte, v Visitor, verify bool) (*Reader, error) {
	r := &Reader{input: input{b: b}, visitor: v}
	return r, r.envelope(verify)
}

// NewHeadReader is NewReader for a snapshot that is followed by other data, as in a base file of the append-only file.
// The checksum is verified at the end, after everything was visited.
func NewHeadReader(b []byte, v Visitor, verify bool) (*Reader, error) {
	r := &Reader{input: input{b: b}, visitor: v, head: &head{verify: verify}}
	var err error
	r.head.version, err = r.version()
	return r, err
}

// IsSnapshot reports whether b starts like an RDB file.
func IsSnapshot(b []byte) bool {
	return bytes.HasPrefix(b, []byte(magicRedis)) || bytes.HasPrefix(b, []byte(magicValkey))
}

// Offset returns the number of bytes read.
func (r *Reader) Offset() int { return r.at }

// Read visits the items in about the next n bytes. complete reports the end of the file.
func (r *Reader) Read(n int) (complete bool, err error) {
	for end := r.at + n; !r.complete && r.at < end; {
		if err := r.next(); err != nil {
			return false, err
		}
	}
	if h := r.head; h != nil && !r.complete {
		h.add(r.b, r.at)
	}
	return r.complete, nil
}

// add updates the checksum with the data read.
func (h *head) add(b []byte, end int) { h.sum, h.summed = CRC64(h.sum, b[h.summed:end]), end }

// next decodes an item.
func (r *Reader) next() error {
	part, err := r.oneByte()
	if err != nil {
		return err
	}
	if part != opEnd {
		return r.part(part)
	}
	if r.head != nil {
		return r.endHead()
	}
	if left := len(r.b) - r.at; left != 0 {
		return r.errorf("%d bytes behind the end mark", left)
	}
	r.complete = true
	return nil
}

// endHead verifies the checksum after the end mark.
func (r *Reader) endHead() error {
	r.complete = true
	if r.head.version < checksumSince {
		return nil
	}
	r.head.add(r.b, r.at)
	sum, err := r.take(checksumBytes)
	if err != nil {
		return err
	}
	if want := binary.LittleEndian.Uint64(sum); r.head.verify && want != 0 && want != r.head.sum {
		return r.errorf("the checksum is wrong: the file is damaged")
	}
	return nil
}

// version decodes the header.
func (r *Reader) version() (uint64, error) {
	header, err := r.take(headerBytes)
	if err != nil || !IsSnapshot(header) {
		return 0, r.errorf("no RDB file: it begins neither with %s nor with %s", magicRedis, magicValkey)
	}
	family, digits := Redis, header[len(magicRedis):]
	if bytes.HasPrefix(header, []byte(magicValkey)) {
		family, digits = Valkey, header[len(magicValkey):]
	}
	version, err := strconv.ParseUint(string(digits), 10, 16)
	if err != nil || version == 0 || familyOf(version) != family {
		return 0, r.errorf("RDB version %q cannot be read, only %s0001 to %[2]s%04[3]d and %s%03d or later",
			header, magicRedis, versionValkey-1, magicValkey, versionValkey)
	}
	r.setVersion(version)
	return version, nil
}

// envelope decodes the header, and verifies and removes the checksum.
func (r *Reader) envelope(verify bool) error {
	version, err := r.version()
	if err != nil || version < checksumSince {
		return err
	}
	end := len(r.b) - checksumBytes
	if end < r.at {
		return r.errorf("the file ends before its checksum")
	}
	// Zero means that there is none (rdbchecksum no).
	if want := binary.LittleEndian.Uint64(r.b[end:]); verify && want != 0 && want != CRC64(0, r.b[:end]) {
		return r.errorf("the checksum is wrong: the file is damaged or incomplete (RDB CRC error)")
	}
	r.b = r.b[:end]
	return nil
}

// part decodes the item with opcode op.
func (r *Reader) part(op byte) error {
	switch op {
	case opAux:
		return r.aux()
	case opSelect:
		return r.database()
	case opResize:
		return r.skipNumbers(2)
	case opSlotInfo:
		return r.skipNumbers(3)
	case opKeyMeta:
		if r.family == Valkey {
			return r.slotImport()
		}
		return r.skipKeyMeta()
	case opExpireMillis, opExpire:
		return r.expiry(op)
	case opIdle:
		return r.skipNumbers(1)
	case opFreq:
		_, err := r.oneByte()
		return err
	case opFunction:
		source, err := r.text()
		if err == nil {
			err = r.visitor.Function(source)
		}
		return err
	case opModuleAux:
		return r.skipModule()
	case opFunctionPre:
		return r.errorf("a function in the form of a release candidate of Redis 7.0")
	}
	if op >= opFirst || r.newer && op >= opNewerFirst {
		return r.errorf("the unknown opcode %d", op)
	}
	return r.key(op)
}

func (r *Reader) aux() error {
	key, err := r.text()
	if err != nil {
		return err
	}
	value, err := r.text()
	if err == nil {
		r.visitor.Aux(key, value)
	}
	return err
}

func (r *Reader) database() error {
	n, err := r.number()
	if err != nil {
		return err
	}
	if v, ok := r.visitor.(DatabaseVisitor); ok && n <= math.MaxInt32 {
		if err := v.Database(int(n)); err != nil {
			return r.errorf("%w", err)
		}
		return nil
	}
	if n != 0 {
		return r.errorf("keys of database %d: a cluster has database 0 only", n)
	}
	return nil
}

// expiry decodes the expiry of the next key. In Redis, -1 means none, and any other value, even 0, is a time.
func (r *Reader) expiry(op byte) error {
	if op == opExpireMillis {
		b, err := r.take(8)
		if err != nil {
			return err
		}
		r.expireAt = clock.Millis(binary.LittleEndian.Uint64(b))
	} else {
		b, err := r.take(4)
		if err != nil {
			return err
		}
		r.expireAt = 1000 * clock.Millis(int32(binary.LittleEndian.Uint32(b)))
	}
	switch r.expireAt {
	case -1:
		r.expireAt = 0
	case 0:
		r.expireAt = 1
	}
	return nil
}

// key decodes a key after its type.
func (r *Reader) key(typ byte) error {
	offset := r.at - 1
	key, err := r.text()
	if err != nil {
		return err
	}
	v, err := r.value(typ)
	v.ExpireAt, r.expireAt = r.expireAt, 0
	var unsupported *UnsupportedError
	switch {
	case errors.As(err, &unsupported):
		return &UnsupportedError{Type: typ, Key: bytes.Clone(key), Offset: offset}
	case err == errEmpty:
		if v, ok := r.visitor.(EmptyVisitor); ok {
			v.Empty(key)
		}
		return nil
	case err != nil:
		return err
	}
	return r.visitor.Key(key, v)
}

func (in *input) skipNumbers(n int) error {
	for range n {
		if _, err := in.number(); err != nil {
			return err
		}
	}
	return nil
}

// The items of module data: each starts with a number for its type.
const (
	moduleEnd = iota
	moduleSigned
	moduleUnsigned
	moduleFloat
	moduleDouble
	moduleText
)

// skipKeyMeta skips the module metadata of a key: for each module, four bytes with its name, and its data.
func (in *input) skipKeyMeta() error {
	modules, err := in.number()
	for ; err == nil && modules > 0; modules-- {
		if _, err = in.take(4); err == nil {
			err = in.skipModuleData()
		}
	}
	return err
}

// skipModule skips the data of a module: its id, then the data.
func (in *input) skipModule() error {
	if err := in.skipNumbers(1); err != nil {
		return err
	}
	return in.skipModuleData()
}

// skipModuleData skips items up to the end mark.
func (in *input) skipModuleData() error {
	for {
		typ, err := in.number()
		if err != nil {
			return err
		}
		switch typ {
		case moduleEnd:
			return nil
		case moduleSigned, moduleUnsigned:
			err = in.skipNumbers(1)
		case moduleFloat:
			_, err = in.take(4)
		case moduleDouble:
			_, err = in.take(8)
		case moduleText:
			_, err = in.text()
		default:
			err = in.errorf("the unknown part %d in the data of a module", typ)
		}
		if err != nil {
			return err
		}
	}
}
