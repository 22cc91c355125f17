package engine

import (
	"bytes"
	"errors"
	"math"
	"strconv"
)

// ScoreArg parses an argument as a score, or replies with problem.
func (c *Call) ScoreArg(i int, problem string) (float64, bool) {
	score, ok := ParseScore(c.Args[i])
	if !ok {
		c.Error(problem)
	}
	return score, ok
}

// ParseScore parses a number as getDoubleFromObject does: the whole text, in any format that strtod accepts, without
// leading blanks. NaN and overflow are errors; infinity is allowed.
func ParseScore(text []byte) (float64, bool) {
	if len(text) == 0 || isSpace(text[0]) {
		return 0, false
	}
	score, n, inRange := ParseDouble(text)
	return score, n == len(text) && !math.IsNaN(score) && (inRange || score != 0 && !math.IsInf(score, 0))
}

// ParseDouble parses the number at the start of text like strtod: blanks, a sign, then a decimal or hexadecimal number,
// infinity or NaN. n is its length, or 0 if there is none. inRange is false if the number overflows to infinity or
// underflows to 0.
func ParseDouble(text []byte) (f float64, n int, inRange bool) {
	start := 0
	for start < len(text) && isSpace(text[start]) {
		start++
	}
	body := start
	if body < len(text) && (text[body] == '+' || text[body] == '-') {
		body++
	}
	if f, n = parseNamed(text[body:]); n > 0 {
		if text[start] == '-' {
			f = -f
		}
		return f, body + n, true
	}
	n, hex, nonzero := scanNumber(text[body:])
	if n == 0 {
		return 0, 0, true
	}
	number := string(text[start : body+n])
	if hex && !bytes.ContainsAny(text[body:body+n], "pP") {
		number += "p0" // strconv requires an exponent
	}
	f, err := strconv.ParseFloat(number, 64)
	return f, body + n, !errors.Is(err, strconv.ErrRange) && (f != 0 || !nonzero)
}

// parseNamed parses infinity and NaN.
func parseNamed(text []byte) (f float64, n int) {
	for _, name := range []string{"infinity", "inf", "nan"} {
		if n := len(name); len(text) >= n && Is(text[:n], name) {
			if name == "nan" {
				return math.NaN(), n
			}
			return math.Inf(1), n
		}
	}
	return 0, 0
}

// scanNumber returns the length of the unsigned number at the start of text, whether it is hexadecimal, and whether it
// has a digit other than 0.
func scanNumber(text []byte) (n int, hex, nonzero bool) {
	digits, exponent := "0123456789", byte('e')
	if len(text) > 2 && text[0] == '0' && ToLower(text[1]) == 'x' {
		if n, nonzero = scanMantissa(text[2:], "0123456789abcdef"); n > 0 {
			hex, exponent = true, 'p'
			n += 2
		}
	}
	if !hex {
		n, nonzero = scanMantissa(text, digits)
	}
	if n == 0 || n == len(text) || ToLower(text[n]) != exponent {
		return n, hex, nonzero
	}
	power := n + 1
	if power < len(text) && (text[power] == '+' || text[power] == '-') {
		power++
	}
	end := power
	for end < len(text) && '0' <= text[end] && text[end] <= '9' {
		end++
	}
	if end > power {
		n = end
	}
	return n, hex, nonzero
}

// scanMantissa returns the length of the digits, with at most one point; without a digit it is 0.
func scanMantissa(text []byte, digits string) (n int, nonzero bool) {
	some, point := false, false
	for ; n < len(text); n++ {
		b := ToLower(text[n])
		if b == '.' && !point {
			point = true
			continue
		}
		if bytes.IndexByte([]byte(digits), b) < 0 {
			break
		}
		some = true
		nonzero = nonzero || b != '0'
	}
	if !some {
		return 0, false
	}
	return n, nonzero
}

// isSpace is C's isspace.
func isSpace(b byte) bool { return b == ' ' || '\t' <= b && b <= '\r' }
