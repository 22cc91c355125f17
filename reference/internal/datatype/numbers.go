package datatype

import (
	"math"
	"math/big"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// AddOverflows reports whether a sum exceeds 64 bits.
func AddOverflows(a, b int64) bool {
	return b < 0 && a < math.MinInt64-b || b > 0 && a > math.MaxInt64-b
}

// AddFloats returns the text of a sum, or replies with an error if it is not finite.
func AddFloats(c *engine.Call, sum, step *big.Float) (text []byte, ok bool) {
	if sum.IsInf() || step.IsInf() || sum.Add(sum, step).MantExp(nil) > engine.FloatMaxExponent {
		c.Error("ERR increment would produce NaN or Infinity")
		return nil, false
	}
	return AppendFloat(nil, sum), true
}

// AppendFloat formats a number without trailing zeros (ld2string, LD_STR_HUMAN).
func AppendFloat(dst []byte, f *big.Float) []byte {
	text := f.Text('f', engine.FloatDigits)
	text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	if text == "-0" {
		text = "0"
	}
	return append(dst, text...)
}

// BoolInt returns 1 or 0.
func BoolInt(b bool) int64 {
	if b {
		return 1
	}
	return 0
}
