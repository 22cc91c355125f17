package str

import (
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// bitCommands are the commands for bits of strings. Bit 0 is the highest bit of the first byte. bitfield.go has
// BITFIELD.
var bitCommands = []engine.Command{
	{
		Name: "setbit", Arity: 4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "bitmap", Since: "2.2.0", Complexity: "O(N) in the length of the string",
		Summary: "Sets or clears a bit of a string and returns its old value", Run: setbit,
	},
	{
		Name: "getbit", Arity: 3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "bitmap", Since: "2.2.0", Complexity: "O(1)", Summary: "Returns a bit of a string", Run: getbit,
	},
	{
		Name: "bitcount", Arity: -2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "bitmap", Since: "2.6.0", Complexity: "O(N) in the length of the range",
		Summary: "Counts the bits of a string that are set", Run: bitcount,
	},
	{
		Name: "bitpos", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "bitmap", Since: "2.8.7", Complexity: "O(N) in the length of the range",
		Summary: "Returns the position of the first bit that is 1, or that is 0", Run: bitpos,
	},
	{
		Name: "bitop", Arity: -4, Flags: engine.Write | engine.DenyOOM,
		Group: "bitmap", Since: "2.6.0",
		Keys: engine.Keys{First: 2, Last: -1, Step: 1,
			Access: []engine.Access{engine.OverwriteKey | engine.UpdatesValue, engine.ReadKey | engine.ReturnsValue}},
		Complexity: "O(N) in the length of the strings",
		Summary:    "Stores the result of a bitwise operation on strings: AND, OR, XOR, NOT, DIFF, DIFF1, ANDOR, ONE",
		Run:        bitop,
	},
}

const errBitOffset = "ERR bit offset is not an integer or out of range"

// bitOffsetArg parses a bit offset. With a width, #n is a multiple of it.
func bitOffsetArg(c *engine.Call, i, width int) (uint64, bool) {
	text := c.Args[i]
	unit := int64(1)
	if width > 0 && len(text) > 0 && text[0] == '#' {
		text, unit = text[1:], int64(width)
	}
	n, ok := resp.ParseInt(text)
	if high, low := bits.Mul64(uint64(n), uint64(unit)); n >= 0 && (high != 0 || low > math.MaxInt64) {
		ok = false
	}
	if n *= unit; !ok || n < 0 || !c.Session.Primary && n>>3 >= c.Config.Int("proto-max-bulk-len") {
		c.Error(errBitOffset)
		return 0, false
	}
	return uint64(n), true
}

// growString returns a writable copy of the string of a key, padded with zeros up to the byte of the bit. grown reports
// whether it was shorter or missing.
func growString(c *engine.Call, key []byte, bit uint64) (b []byte, v keyspace.Value, grown, ok bool) {
	v, found, ok := lookupString(c, key)
	if !ok {
		return nil, v, false, false
	}
	b = append(c.Scratch[:0], v.Str...)
	more := int(bit/8) + 1 - len(b)
	if more > 0 {
		b = append(b, make([]byte, more)...)
	}
	c.Scratch = b
	return b, v, more > 0 || !found, true
}

// bitOf returns a bit of a string. Beyond its end, there are zeros.
func bitOf(b []byte, at uint64) int64 {
	if at/8 >= uint64(len(b)) {
		return 0
	}
	return int64(b[at/8] >> (7 - at%8) & 1)
}

func setbit(c *engine.Call) {
	const notABit = "ERR bit is not an integer or out of range"
	at, ok := bitOffsetArg(c, 2, 0)
	if !ok {
		return
	}
	bit, ok := c.RangeArg(3, 0, 1, notABit)
	if !ok {
		return
	}
	b, v, grown, ok := growString(c, c.Args[1], at)
	if !ok {
		return
	}
	was := bitOf(b, at)
	if grown || was != bit {
		b[at/8] = b[at/8]&^(1<<(7-at%8)) | byte(bit<<(7-at%8))
		c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: b, Raw: true, ExpireAt: v.ExpireAt})
		c.Changed(1)
	}
	c.Reply.Int(was)
}

// readString returns the string of a key for reading, or replies with an error.
func readString(c *engine.Call, key []byte) (s []byte, found, ok bool) {
	v, found := c.LookupRead(key)
	if found && v.Kind != keyspace.String {
		c.Error(engine.ErrWrongType)
		return nil, found, false
	}
	return v.Str, found, true
}

func getbit(c *engine.Call) {
	at, ok := bitOffsetArg(c, 2, 0)
	if !ok {
		return
	}
	if s, _, ok := readString(c, c.Args[1]); ok {
		c.Reply.Int(bitOf(s, at))
	}
}

// bitRange is a range of bits; empty if from > to.
type bitRange struct{ from, to int64 }

// ranged converts two indexes in bytes or bits, negative ones from the end of s, to a range.
func ranged(s []byte, start, end int64, inBits bool) bitRange {
	size := int64(len(s))
	if inBits {
		size *= 8
	}
	if start < 0 {
		start = max(start+size, 0)
	}
	if end < 0 {
		end = max(end+size, 0)
	}
	end = min(end, size-1)
	if start > end {
		return bitRange{1, 0}
	}
	if inBits {
		return bitRange{start, end}
	}
	return bitRange{start * 8, end*8 + 7}
}

// unitArg parses BYTE or BIT.
func unitArg(c *engine.Call, i int) (inBits, ok bool) {
	switch {
	case engine.Is(c.Args[i], "BIT"):
		return true, true
	case engine.Is(c.Args[i], "BYTE"):
		return false, true
	}
	c.Error(engine.ErrSyntax)
	return false, false
}

// bitArgs are the arguments [start [end [BYTE|BIT]]].
type bitArgs struct {
	start, end       int64
	inBits, endGiven bool
}

// parseBitArgs parses them from an index on. unitFirst says which of two wrong arguments is reported.
func parseBitArgs(c *engine.Call, from int, unitFirst bool) (a bitArgs, ok bool) {
	given := len(c.Args) - from
	if a.end, a.endGiven, ok = -1, given > 1, given <= 3; !ok {
		c.Error(engine.ErrSyntax)
	}
	if ok && given > 0 {
		a.start, ok = c.IntArg(from)
	}
	if ok && given == 3 && unitFirst {
		a.inBits, ok = unitArg(c, from+2)
	}
	if ok && given > 1 {
		a.end, ok = c.IntArg(from + 1)
	}
	if ok && given == 3 && !unitFirst {
		a.inBits, ok = unitArg(c, from+2)
	}
	return a, ok
}

// readBits reads the string of BITCOUNT or BITPOS, and parses the arguments. Older releases look at the key first, and
// ignore the arguments if it is missing.
func readBits(c *engine.Call, parse func() bool) (s []byte, found, ok bool) {
	first := c.Differs(release.BitCountChecksFirst)
	if first && !parse() {
		return nil, false, false
	}
	s, found, ok = readString(c, c.Args[1])
	return s, found, ok && (first || !found || parse())
}

func bitcount(c *engine.Call) {
	var a bitArgs
	s, _, ok := readBits(c, func() (ok bool) {
		if len(c.Args) == 3 && !c.Differs(release.BitCountWithoutEnd) {
			c.Error(engine.ErrSyntax)
			return false
		}
		a, ok = parseBitArgs(c, 2, c.Differs(release.BitCountWithoutEnd))
		return ok
	})
	switch {
	case !ok:
	case len(s) == 0, a.start < 0 && a.end < 0 && a.start > a.end:
		c.Reply.Int(0)
	default:
		c.Reply.Int(countBits(s, ranged(s, a.start, a.end, a.inBits)))
	}
}

// countBits counts the set bits of a range.
func countBits(s []byte, r bitRange) (n int64) {
	for at := r.from; at <= r.to; {
		if at%8 == 0 && at+7 <= r.to {
			n += int64(bits.OnesCount8(s[at/8]))
			at += 8
			continue
		}
		n += bitOf(s, uint64(at))
		at++
	}
	return n
}

func bitpos(c *engine.Call) {
	bit, ok := c.IntArg(2)
	if !ok {
		return
	}
	if bit != 0 && bit != 1 {
		c.Error("ERR The bit argument must be 1 or 0.")
		return
	}
	var a bitArgs
	s, found, ok := readBits(c, func() (ok bool) {
		a, ok = parseBitArgs(c, 3, true)
		return ok
	})
	switch {
	case !ok:
	case !found:
		c.Reply.Int(-bit)
	default:
		c.Reply.Int(findBit(s, ranged(s, a.start, a.end, a.inBits), bit, a.endGiven))
	}
}

// findBit returns the position of the first matching bit of a range. Unless an end was given, there are zeros after the
// string.
func findBit(s []byte, r bitRange, bit int64, endGiven bool) int64 {
	none := byte(0) // a byte without such a bit
	if bit == 0 {
		none = 0xff
	}
	for at := r.from; at <= r.to; {
		if at%8 == 0 && at+7 <= r.to && s[at/8] == none {
			at += 8
			continue
		}
		if bitOf(s, uint64(at)) == bit {
			return at
		}
		at++
	}
	if bit == 0 && !endGiven && r.from <= r.to {
		return r.to + 1
	}
	return -1
}

// bitOperation is an operation of BITOP. If withFirst is set, the first string is combined last.
type bitOperation struct {
	join      func(a, b byte) byte
	withFirst func(rest, first byte) byte // nil: the first string is treated like the others
	least     int                         // least number of strings
	later     bool                        // since Redis 8.2
}

var bitOperations = map[string]bitOperation{
	"AND":   {join: func(a, b byte) byte { return a & b }},
	"OR":    {join: orBits},
	"XOR":   {join: func(a, b byte) byte { return a ^ b }},
	"NOT":   {},
	"DIFF":  {join: orBits, withFirst: func(rest, first byte) byte { return first &^ rest }, least: 2, later: true},
	"DIFF1": {join: orBits, withFirst: func(rest, first byte) byte { return rest &^ first }, least: 2, later: true},
	"ANDOR": {join: orBits, withFirst: func(rest, first byte) byte { return first & rest }, least: 2, later: true},
	"ONE":   {join: orBits, later: true},
}

func orBits(a, b byte) byte { return a | b }

func bitop(c *engine.Call) {
	word := strings.ToUpper(string(c.Args[1]))
	op, known := bitOperations[word]
	if !known || op.later && c.Lacks(release.BitopDiff) {
		c.Error(engine.ErrSyntax)
		return
	}
	target, sources := c.Args[2], c.Args[3:]
	not, one := word == "NOT", word == "ONE"
	switch {
	case not && len(sources) != 1:
		c.Error("ERR BITOP NOT must be called with a single source key.")
		return
	case len(sources) < op.least:
		c.Error("ERR BITOP " + word + " must be called with at least two source keys.")
		return
	case op.withFirst != nil:
		sources = append(slices.Clone(sources[1:]), sources[0])
	}
	result := c.Scratch[:0]
	var several []byte // for ONE: bits that are set in more than one string
	for i, key := range sources {
		s, _, ok := readString(c, key)
		if !ok {
			return
		}
		if more := len(s) - len(result); more > 0 {
			result = append(result, make([]byte, more)...) // shorter strings are padded with zeros
		}
		if one {
			several = append(several, make([]byte, len(result)-len(several))...)
		}
		for at := range result {
			b := byte(0)
			if at < len(s) {
				b = s[at]
			}
			if one {
				several[at] |= result[at] & b
			}
			switch {
			case not:
				result[at] = ^b
			case i == 0:
				result[at] = b
			case op.withFirst != nil && i == len(sources)-1:
				result[at] = op.withFirst(result[at], b)
			default:
				result[at] = op.join(result[at], b)
			}
		}
	}
	for at, b := range several {
		result[at] &^= b
	}
	c.Scratch = result
	switch {
	case len(result) > 0:
		c.Store(target, keyspace.Value{Kind: keyspace.String, Str: result, Raw: true})
		c.Changed(1)
	case c.Delete(target):
		c.Changed(1)
	}
	c.Reply.Int(int64(len(result)))
}
