package array

import (
	"bytes"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// arrayNumber is a numeric element for AROP.
type arrayNumber struct {
	float     *big.Float
	integer   int64
	isInteger bool
}

// numberOf parses an element as a number. Redis calculates with long double, but stores numbers as double if that
// preserves their text, and so loses digits.
func numberOf(value []byte) (n arrayNumber, ok bool) {
	n.float = new(big.Float).SetPrec(engine.FloatPrecision)
	if n.integer, n.isInteger = resp.ParseInt(value); n.isInteger {
		n.float.SetInt64(n.integer)
		return n, true
	}
	if f, ok := keptAsDouble(value); ok {
		n.float.SetFloat64(f)
		return n, true
	}
	return n, engine.ParseFloat(n.float, value)
}

// keptAsDouble reports whether Redis stores a decimal as a double: the last two bits of the double must be 0.
func keptAsDouble(value []byte) (float64, bool) {
	text := string(value)
	if !strings.Contains(text, ".") || strings.Trim(text, "-.0123456789") != "" {
		return 0, false
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.Float64bits(f)&3 != 0 {
		return 0, false
	}
	short := resp.AppendShortest(nil, f)
	return f, bytes.Equal(short, value) || bytes.Equal(append(short, ".0"...), value)
}

// asBits truncates a number to an integer, if that fits in 64 bits.
func (n *arrayNumber) asBits() (int64, bool) {
	if n.isInteger {
		return n.integer, true
	}
	least, most := new(big.Float).SetInt64(math.MinInt64), new(big.Float).SetInt64(math.MaxInt64)
	if n.float.Cmp(least) < 0 || n.float.Cmp(most) > 0 {
		return 0, false
	}
	whole, _ := n.float.Int64()
	return whole, true
}

// arrayOps are the operations of AROP on all numeric elements; those that count are elsewhere.
var arrayOps = map[string]func(c *engine.Call, numbers func(yield func(arrayNumber) bool)){
	"SUM": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldFloats(c, numbers, func(sum, n *big.Float) *big.Float { return sum.Add(sum, n) })
	},
	"MIN": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldFloats(c, numbers, func(least, n *big.Float) *big.Float {
			if n.Cmp(least) < 0 {
				return n
			}
			return least
		})
	},
	"MAX": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldFloats(c, numbers, func(most, n *big.Float) *big.Float {
			if n.Cmp(most) > 0 {
				return n
			}
			return most
		})
	},
	"AND": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldBits(c, numbers, func(a, b int64) int64 { return a & b })
	},
	"OR": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldBits(c, numbers, func(a, b int64) int64 { return a | b })
	},
	"XOR": func(c *engine.Call, numbers func(func(arrayNumber) bool)) {
		foldBits(c, numbers, func(a, b int64) int64 { return a ^ b })
	},
}

// foldFloats combines all numbers with fold, and replies with the result.
func foldFloats(c *engine.Call, numbers func(func(arrayNumber) bool), fold func(all, next *big.Float) *big.Float) {
	var all *big.Float
	for n := range numbers {
		switch {
		case all == nil:
			all = n.float
		case all.IsInf() && n.float.IsInf() && all.Sign() != n.float.Sign() && engine.Is(c.Args[4], "SUM"):
			c.Reply.BulkString("nan")
			return
		default:
			all = fold(all, n.float)
		}
	}
	switch {
	case all == nil:
		c.Reply.Null()
	case all.IsInf():
		c.Reply.Bulk(engine.ScoreText(float64(all.Sign())*math.Inf(1), true))
	default:
		c.Reply.BulkString(all.Text('g', engine.FloatDigits))
	}
}

func foldBits(c *engine.Call, numbers func(func(arrayNumber) bool), fold func(all, next int64) int64) {
	all, some := int64(0), false
	for n := range numbers {
		switch bits, ok := n.asBits(); {
		case !ok:
		case !some:
			all, some = bits, true
		default:
			all = fold(all, bits)
		}
	}
	if some {
		c.Reply.Int(all)
	} else {
		c.Reply.Null()
	}
}

func arop(c *engine.Call) {
	from, to, ok := rangeArgs(c)
	if !ok {
		return
	}
	word := strings.ToUpper(string(c.Args[4]))
	compute, counts := arrayOps[word], word == "MATCH" || word == "USED"
	switch {
	case compute == nil && !counts:
		c.Error("ERR unknown operation")
		return
	case word == "MATCH" && len(c.Args) != 6:
		c.Error("ERR MATCH requires a value argument")
		return
	case word != "MATCH" && len(c.Args) != 5:
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	}
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	if a == nil {
		a = keyspace.NewArray()
	}
	if !counts {
		compute(c, func(yield func(arrayNumber) bool) {
			for _, value := range a.Range(from, to) {
				if n, ok := numberOf(value); ok && !yield(n) {
					return
				}
			}
		})
		return
	}
	found := 0
	for _, value := range a.Range(from, to) {
		if word == "USED" || bytes.Equal(value, c.Args[5]) {
			found++
		}
	}
	c.Reply.Int(int64(found))
}
