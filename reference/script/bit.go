package script

import (
	"math"
	"math/bits"

	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// bitFunctions are the table bit: operations on 32-bit integers (Lua BitOp).
var bitFunctions = lua.Functions{
	"band":    fold(func(a, b uint32) uint32 { return a & b }),
	"bor":     fold(func(a, b uint32) uint32 { return a | b }),
	"bxor":    fold(func(a, b uint32) uint32 { return a ^ b }),
	"tobit":   ofBits(func(v uint32) uint32 { return v }),
	"bnot":    ofBits(func(v uint32) uint32 { return ^v }),
	"bswap":   ofBits(bits.ReverseBytes32),
	"lshift":  shift(func(v uint32, n int) uint32 { return v << n }),
	"rshift":  shift(func(v uint32, n int) uint32 { return v >> n }),
	"arshift": shift(func(v uint32, n int) uint32 { return uint32(int32(v) >> n) }),
	"rol":     shift(bits.RotateLeft32),
	"ror":     shift(func(v uint32, n int) uint32 { return bits.RotateLeft32(v, -n) }),
	"tohex":   toHex,
}

func fold(op func(a, b uint32) uint32) lua.Native {
	return func(c lua.Call) int {
		v := bitArg(c, 1)
		for i := c.Len(); i > 1; i-- {
			v = op(v, bitArg(c, i))
		}
		return returnBits(c, v)
	}
}

func ofBits(op func(uint32) uint32) lua.Native {
	return func(c lua.Call) int { return returnBits(c, op(bitArg(c, 1))) }
}

func shift(op func(v uint32, n int) uint32) lua.Native {
	return func(c lua.Call) int { return returnBits(c, op(bitArg(c, 1), int(bitArg(c, 2)&31))) }
}

// bitArg returns an argument modulo 2^32, rounded to an integer by adding 2^52 + 2^51 as in BitOp.
func bitArg(c lua.Call, n int) uint32 {
	const round = 1<<52 + 1<<51
	return uint32(math.Float64bits(c.Number(n) + round))
}

func returnBits(c lua.Call, v uint32) int { return c.Return(lua.Int(int(int32(v)))) }

func toHex(c lua.Call) int {
	v, n := bitArg(c, 1), 8
	digits := "0123456789abcdef"
	if c.Len() > 1 {
		if n = int(int32(bitArg(c, 2))); n < 0 {
			n, digits = -n, "0123456789ABCDEF"
		}
	}
	n = min(n, 8)
	text := make([]byte, n)
	for i := n - 1; i >= 0; i-- {
		text[i] = digits[v&15]
		v >>= 4
	}
	return c.Return(lua.String(string(text)))
}
