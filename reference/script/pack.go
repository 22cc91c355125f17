package script

import (
	"encoding/binary"
	"math"

	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// cmsgpack: MessagePack (https://github.com/msgpack/msgpack/blob/master/spec.md) in the variant of lua-cmsgpack, which
// Redis contains.

const (
	// deeper tables are written as nil, so that cyclic ones end
	packDepthMax   = 16
	unpackDepthMax = 4000 // deeper data would not fit on Lua's stack
	unpackMax      = 8000 // nor would more values
)

// openPack returns the table cmsgpack.
func openPack(m *lua.Machine) *lua.Table {
	t := m.Library(lua.Functions{
		"pack": func(c lua.Call) int {
			if c.Len() == 0 {
				c.BadArgument(0, "MessagePack pack needs input.")
			}
			p := packer{c: c}
			for i := 1; i <= c.Len(); i++ {
				p.value(c.Arg(i), 0)
			}
			return c.Return(c.NewText(p.text))
		},
		"unpack":       func(c lua.Call) int { return unpack(c, 0, 0) },
		"unpack_one":   func(c lua.Call) int { return unpack(c, 1, c.OptInt(2, 0)) },
		"unpack_limit": func(c lua.Call) int { return unpack(c, c.Int(2), c.OptInt(3, 0)) },
	})
	for name, text := range map[string]string{
		"_NAME": "cmsgpack", "_VERSION": "lua-cmsgpack 0.4.0", "_COPYRIGHT": "Copyright (C) 2012, Salvatore Sanfilippo",
		"_DESCRIPTION": "MessagePack C implementation for Lua",
	} {
		t.SetField(name, lua.String(text))
	}
	return t
}

// packer has the encoded values.
type packer struct {
	c    lua.Call
	text []byte
	room int
}

func (p *packer) value(v lua.Value, depth int) {
	switch v.Kind() {
	case lua.KindBool:
		code := byte(0xc2)
		if v.Truth() {
			code = 0xc3
		}
		p.text = append(p.text, code)
	case lua.KindNumber:
		f, _ := v.Num()
		p.number(f)
	case lua.KindString:
		text, _ := v.Str()
		if n := len(text); n > 0x1f && n <= math.MaxUint8 {
			p.text = append(p.text, 0xd9, byte(n))
		} else {
			p.size(n, 0xa0, 0x1f, 0xda)
		}
		p.text = append(p.text, text...)
	case lua.KindTable:
		if depth < packDepthMax {
			p.table(v.Table(), depth+1)
			return
		}
		p.text = append(p.text, 0xc0)
	default:
		p.text = append(p.text, 0xc0)
	}
}

// number writes integers as such, and other numbers with 4 bytes if that is exact.
func (p *packer) number(f float64) {
	single := float32(f)
	switch {
	case f == math.Trunc(f) && f >= math.MinInt64 && f < math.MaxInt64:
		p.integer(int64(f))
	case float64(single) == f:
		p.text = binary.BigEndian.AppendUint32(append(p.text, 0xca), math.Float32bits(single))
	default:
		p.text = binary.BigEndian.AppendUint64(append(p.text, 0xcb), math.Float64bits(f))
	}
}

// integer writes an integer with as few bytes as possible.
func (p *packer) integer(n int64) {
	signed := byte(0)
	if n < 0 {
		signed = 0xd0 - 0xcc
	}
	switch {
	case n >= -32 && n <= math.MaxInt8:
		p.text = append(p.text, byte(n))
	case n >= math.MinInt8 && n <= math.MaxUint8:
		p.text = append(p.text, 0xcc+signed, byte(n))
	case n >= math.MinInt16 && n <= math.MaxUint16:
		p.text = binary.BigEndian.AppendUint16(append(p.text, 0xcd+signed), uint16(n))
	case n >= math.MinInt32 && n <= math.MaxUint32:
		p.text = binary.BigEndian.AppendUint32(append(p.text, 0xce+signed), uint32(n))
	default:
		p.text = binary.BigEndian.AppendUint64(append(p.text, 0xcf+signed), uint64(n))
	}
}

// size writes a number of elements: in the code fixed if it is at most most, otherwise after the code long with 2
// bytes, or the next code with 4 bytes.
func (p *packer) size(n int, fixed byte, most int, long byte) {
	switch {
	case n <= most:
		p.text = append(p.text, fixed|byte(n))
	case n <= math.MaxUint16:
		p.text = binary.BigEndian.AppendUint16(append(p.text, long), uint16(n))
	default:
		p.text = binary.BigEndian.AppendUint32(append(p.text, long+1), uint32(n))
	}
}

// table writes an array if the keys are 1 to n, otherwise a map.
func (p *packer) table(t *lua.Table, depth int) {
	length, elements, isArray := 0.0, 0, true
	t.Each(func(key, _ lua.Value) bool {
		f, ok := key.Num()
		isArray = isArray && ok && f >= 1 && f == math.Floor(f)
		length, elements = max(length, f), elements+1
		return true
	})
	p.c.Spend(1 + elements)
	p.c.ChargeGrowth(p.text, &p.room)
	if isArray && length == float64(elements) {
		p.size(elements, 0x90, 0x0f, 0xdc)
		for i := range elements {
			p.value(t.Index(i+1), depth)
		}
		return
	}
	p.size(elements, 0x80, 0x0f, 0xde)
	t.Each(func(k, v lua.Value) bool {
		p.value(k, depth)
		p.value(v, depth)
		return true
	})
}

// unpack returns the values in the first argument from an offset on. With a limit or an offset, the first result is the
// position of the remaining ones, or -1.
func unpack(c lua.Call, limit, offset int) int {
	text := c.Text(1)
	switch {
	case limit < 0 || offset < 0:
		c.Fail("Invalid request to unpack with offset of %d and limit of %d.", offset, len(text))
	case offset > len(text):
		c.Fail("Start offset %d greater than input length %d.", offset, len(text))
	}
	all := limit == 0 && offset == 0
	u := unpacker{c: c, rest: text[offset:]}
	var values []lua.Value
	for u.rest != "" && (all || len(values) < limit) {
		if len(values) == unpackMax {
			u.overflow()
		}
		values = append(values, u.value(0))
	}
	if !all {
		next := len(text) - len(u.rest)
		if u.rest == "" {
			next = -1
		}
		values = append([]lua.Value{lua.Int(next)}, values...)
	}
	return c.ReturnAll(values)
}

// unpacker decodes values at the start of the remaining data.
type unpacker struct {
	c    lua.Call
	rest string
}

func (u *unpacker) overflow() {
	u.c.Fail("stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)")
}

// take returns the next n bytes.
func (u *unpacker) take(n int) string {
	if n > len(u.rest) {
		u.c.Fail("Missing bytes in input.")
	}
	taken := u.rest[:n]
	u.rest = u.rest[n:]
	return taken
}

// uint decodes an integer of n bytes.
func (u *unpacker) uint(n int) (v uint64) {
	for _, b := range []byte(u.take(n)) {
		v = v<<8 | uint64(b)
	}
	return v
}

func (u *unpacker) value(depth int) lua.Value {
	code := u.take(1)[0]
	switch {
	case code <= 0x7f:
		return lua.Int(int(code))
	case code <= 0x8f:
		return u.pairs(int(code&0x0f), depth)
	case code <= 0x9f:
		return u.array(int(code&0x0f), depth)
	case code <= 0xbf:
		return lua.String(u.take(int(code & 0x1f)))
	case code >= 0xe0:
		return lua.Int(int(int8(code)))
	}
	switch code {
	case 0xc0:
		return lua.Nil
	case 0xc2, 0xc3:
		return lua.Bool(code == 0xc3)
	case 0xca:
		return lua.Number(float64(math.Float32frombits(uint32(u.uint(4)))))
	case 0xcb:
		return lua.Number(math.Float64frombits(u.uint(8)))
	case 0xcc, 0xcd, 0xce, 0xcf:
		return lua.Int(int(u.uint(1 << (code - 0xcc))))
	case 0xd0, 0xd1, 0xd2, 0xd3:
		size := 1 << (code - 0xd0)
		unused := 64 - 8*size
		return lua.Int(int(u.uint(size)<<unused) >> unused)
	case 0xd9, 0xda, 0xdb:
		return lua.String(u.take(int(u.uint(1 << (code - 0xd9)))))
	case 0xdc, 0xdd:
		return u.array(int(u.uint(2<<(code-0xdc))), depth)
	case 0xde, 0xdf:
		return u.pairs(int(u.uint(2<<(code-0xde))), depth)
	}
	u.c.Fail("Bad data format in input.")
	return lua.Nil
}

func (u *unpacker) array(n, depth int) lua.Value {
	t := u.newTable(depth)
	for i := range n {
		t.SetIndex(i+1, u.value(depth+1))
	}
	return t.Value()
}

func (u *unpacker) pairs(n, depth int) lua.Value {
	t := u.newTable(depth)
	for range n {
		key := u.value(depth + 1)
		value := u.value(depth + 1)
		if key.IsNil() {
			u.c.Raise(lua.String("table index is nil"))
		}
		if number, ok := key.Num(); ok && number != number {
			u.c.Raise(lua.String("table index is NaN"))
		}
		t.Set(key, value)
	}
	return t.Value()
}

func (u *unpacker) newTable(depth int) *lua.Table {
	if depth == unpackDepthMax {
		u.overflow()
	}
	u.c.Spend(1)
	return u.c.Machine().NewTable(0, 0)
}
