package model

import (
	"bytes"
	"math/big"
	"math/bits"
	"math/rand/v2"
	"strconv"
)

// stringModel simulates the commands for ranges of bytes and bits.
type stringModel struct {
	keys []string
	data map[string][]byte
}

func (m *stringModel) String() string {
	var all []string
	for _, key := range m.keys {
		if v, is := m.data[key]; is {
			all = append(all, strconv.Quote(key)+": "+strconv.Quote(string(v)))
		}
	}
	return replyArray(all)
}

func (m *stringModel) Next(r *rand.Rand) ([]string, string) {
	key := OneOf(r, m.keys...)
	v, is := m.data[key]
	switch r.IntN(11) {
	case 0:
		m.data[key] = randomBytes(r, 9)
		return Argv("SET", key, string(m.data[key])), ReplyOK
	case 1:
		more := randomBytes(r, 4)
		m.data[key] = append(bytes.Clone(v), more...)
		return Argv("APPEND", key, string(more)), strconv.Itoa(len(m.data[key]))
	case 2:
		at, piece := IntIn(r, 0, 14), randomBytes(r, 4)
		if len(piece) > 0 {
			m.grow(key, at+len(piece))
			copy(m.data[key][at:], piece)
		}
		return Argv("SETRANGE", key, at, string(piece)), strconv.Itoa(len(m.data[key]))
	case 3:
		first, last := IntIn(r, -16, 16), IntIn(r, -16, 16)
		return Argv("GETRANGE", key, first, last), quotedReply(string(m.slice(v, first, last)))
	case 4:
		at, bit := IntIn(r, 0, 130), IntIn(r, 0, 1)
		m.grow(key, at/8+1)
		before := m.bit(key, at)
		m.setBit(key, at, bit)
		return Argv("SETBIT", key, at, bit), strconv.Itoa(before)
	case 5:
		at := IntIn(r, 0, 130)
		return Argv("GETBIT", key, at), strconv.Itoa(m.bit(key, at))
	case 6:
		return m.countBits(r, key, v)
	case 7, 8:
		return m.findBit(r, key, v, is)
	case 9:
		return m.combine(r, key)
	}
	return m.fields(r, key)
}

func randomBytes(r *rand.Rand, most int) []byte {
	v := make([]byte, r.IntN(most+1))
	for i := range v {
		v[i] = OneOf[byte](r, 0, 0, 0xff, 0xff, 0x0f, 'a', byte(r.IntN(256)))
	}
	return v
}

func (m *stringModel) grow(key string, size int) {
	v := bytes.Clone(m.data[key])
	m.data[key] = append(v, make([]byte, max(size-len(v), 0))...)
}

func (m *stringModel) bit(key string, at int) int {
	if v := m.data[key]; at/8 < len(v) {
		return int(v[at/8]>>(7-at%8)) & 1
	}
	return 0
}

func (m *stringModel) setBit(key string, at, bit int) {
	mask := byte(1) << (7 - at%8)
	m.data[key][at/8] &^= mask
	if bit == 1 {
		m.data[key][at/8] |= mask
	}
}

// slice returns a range as GETRANGE does: an end before the first byte means the first byte, unless both ends are
// negative.
func (*stringModel) slice(v []byte, first, last int) []byte {
	if first < 0 && last < 0 && first > last {
		return nil
	}
	return subrange(v, first, max(last, -len(v)))
}

// bitSpan converts such a range of n bits or bytes to indexes.
func bitSpan(n, first, last int) (int, int) { return span(n, first, max(last, -n)) }

func (m *stringModel) countBits(r *rand.Rand, key string, v []byte) ([]string, string) {
	first, last := IntIn(r, -130, 130), IntIn(r, -130, 130)
	if r.IntN(2) == 0 { // bytes
		first, last = first/8, last/8
		count := 0
		for _, b := range m.slice(v, first, last) {
			count += bits.OnesCount8(b)
		}
		return Argv("BITCOUNT", key, first, last, OneOf(r, nil, []string{"BYTE"})), strconv.Itoa(count)
	}
	count := 0
	if first >= 0 || last >= 0 || first <= last {
		for at, to := bitSpan(8*len(v), first, last); at <= to; at++ {
			count += m.bit(key, at)
		}
	}
	return Argv("BITCOUNT", key, first, last, "BIT"), strconv.Itoa(count)
}

func (m *stringModel) findBit(r *rand.Rand, key string, v []byte, is bool) ([]string, string) {
	bit, unit := IntIn(r, 0, 1), 8
	first, last, request := 0, -1, Argv("BITPOS", key, bit)
	ends := r.IntN(4) // how many of start, end and unit are given
	if ends > 0 {
		first = IntIn(r, -16, 16)
	}
	if ends > 1 {
		last = IntIn(r, -16, 16)
	}
	if ends > 2 && r.IntN(3) > 0 {
		first, last, unit = IntIn(r, -130, 130), IntIn(r, -130, 130), 1
	}
	request = append(request, Argv(first, last, map[int]string{8: "BYTE", 1: "BIT"}[unit])[:ends]...)
	if !is {
		return request, strconv.Itoa(-bit)
	}
	start, end := bitSpan(len(v)*8/unit, first, last)
	if start > end {
		return request, "-1"
	}
	for at := start * unit; at < (end+1)*unit; at++ {
		if m.bit(key, at) == bit {
			return request, strconv.Itoa(at)
		}
	}
	if bit == 0 && ends < 2 { // zeros follow the string
		return request, strconv.Itoa(8 * len(v))
	}
	return request, "-1"
}

func (m *stringModel) combine(r *rand.Rand, to string) ([]string, string) {
	how, of := OneOf(r, "AND", "OR", "XOR", "NOT"), someOf(r, 4, m.keys...)
	if how == "NOT" {
		of = of[:1]
	}
	size := 0
	for _, key := range of {
		size = max(size, len(m.data[key]))
	}
	result := make([]byte, size)
	for n, key := range of {
		for i := range result {
			var b byte
			if i < len(m.data[key]) {
				b = m.data[key][i]
			}
			switch {
			case how == "NOT":
				result[i] = ^b
			case n == 0:
				result[i] = b
			case how == "AND":
				result[i] &= b
			case how == "OR":
				result[i] |= b
			default:
				result[i] ^= b
			}
		}
	}
	delete(m.data, to)
	if size > 0 {
		m.data[to] = result
	}
	return Argv("BITOP", how, to, of), strconv.Itoa(size)
}

// fields simulates BITFIELD with one operation for each overflow mode.
func (m *stringModel) fields(r *rand.Rand, key string) ([]string, string) {
	signed, size := r.IntN(2) == 0, OneOf(r, 1, 4, 5, 8, 13, 32, 63)
	encoding, at := "u"+strconv.Itoa(size), IntIn(r, 0, 40)
	least, most := new(big.Int), new(big.Int).Lsh(big.NewInt(1), uint(size))
	if signed {
		size++
		encoding = "i" + strconv.Itoa(size)
		least.Neg(most)
	}
	most.Sub(most, big.NewInt(1))
	request, replies := Argv("BITFIELD", key), []string{}
	for _, overflow := range []string{"WRAP", "SAT", "FAIL"} {
		m.grow(key, (at+size+7)/8)
		before := m.field(key, at, size, signed)
		by := big.NewInt(OneOf[int64](r, 1, -1, 100, -100, 1<<40, -1<<40, r.Int64()))
		after := new(big.Int).Add(before, by)
		request = append(request, Argv("OVERFLOW", overflow, "INCRBY", encoding, at, by)...)
		switch {
		case after.Cmp(least) >= 0 && after.Cmp(most) <= 0:
		case overflow == "WRAP":
			m.setField(key, at, size, after)
			after = m.field(key, at, size, signed)
		case overflow == "FAIL":
			replies = append(replies, replyNull)
			continue
		case after.Sign() < 0 || after.Cmp(least) < 0:
			after = least
		default:
			after = most
		}
		m.setField(key, at, size, after)
		replies = append(replies, after.String())
	}
	return append(request, "GET", encoding, strconv.Itoa(at)),
		replyArray(append(replies, m.field(key, at, size, signed).String()))
}

func (m *stringModel) field(key string, at, size int, signed bool) *big.Int {
	v := new(big.Int)
	for i := range size {
		v.Lsh(v, 1)
		v.SetBit(v, 0, uint(m.bit(key, at+i)))
	}
	if signed && m.bit(key, at) == 1 {
		v.Sub(v, new(big.Int).Lsh(big.NewInt(1), uint(size)))
	}
	return v
}

func (m *stringModel) setField(key string, at, size int, v *big.Int) {
	v = new(big.Int).And(v, new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), uint(size)), big.NewInt(1)))
	for i := range size {
		m.setBit(key, at+i, int(v.Bit(size-1-i)))
	}
}
