package datatype

import (
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// DeadlineArg parses a timeout in seconds and returns its deadline (mono); 0: none.
func DeadlineArg(c *engine.Call, i int) (clock.Millis, bool) {
	seconds := new(big.Float).SetPrec(engine.FloatPrecision)
	if !engine.ParseFloat(seconds, c.Args[i]) {
		c.Error("ERR timeout is not a float or out of range")
		return 0, false
	}
	millis := seconds.Mul(seconds, big.NewFloat(1000))
	n, accuracy := millis.Int64()
	if accuracy == big.Below && n < math.MaxInt64 { // round up to milliseconds
		n++
	}
	if c.Defects.Has(defect.WaitsWholeSeconds) {
		n = n / 1000 * 1000
	}
	switch {
	case n < 0:
		c.Error("ERR timeout is negative")
		return 0, false
	case n > math.MaxInt64-int64(c.Now.Wall): // Redis adds the current time to it; 7.0 reports an overflow as negative
		c.Error("ERR timeout is out of range")
		return 0, false
	case n == 0:
		return 0, true
	}
	return c.Now.Mono + min(clock.Millis(n), engine.Never-c.Now.Mono), true
}

// LimitArg parses the LIMIT of SINTERCARD or ZINTERCARD; 0: none.
func LimitArg(c *engine.Call, i int) (int64, bool) {
	return c.RangeArg(i, 0, math.MaxInt64, "ERR LIMIT can't be negative")
}

// ParseUnsigned parses an unsigned 64-bit integer. As in Redis, which falls back to strtoull, leading blanks and a sign
// are allowed.
func ParseUnsigned(text string) (uint64, bool) {
	if n, ok := resp.ParseInt([]byte(text)); ok {
		return uint64(n), n >= 0
	}
	digits := strings.TrimLeft(text, " \t\n\v\f\r")
	minus := strings.HasPrefix(digits, "-")
	if minus || strings.HasPrefix(digits, "+") {
		digits = digits[1:]
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if minus {
		n = -n
	}
	return n, err == nil
}

// Span converts first and last, of which negative ones count from the end, to a half-open range: 0 <= from <= to <=
// size.
func Span(first, last int64, size int) (from, to int) {
	n := int64(size)
	if first < 0 {
		first = max(first+n, 0)
	}
	if last < 0 {
		last += n
	}
	last = min(last, n-1)
	if first > last || first >= n {
		return 0, 0
	}
	return int(first), int(last) + 1
}
