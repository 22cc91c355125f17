package lua

import (
	"math"
	"strconv"
	"strings"
)

// FormatNumber formats a number like Lua, with "%.14g".
func FormatNumber(f float64) string {
	var space [32]byte
	return string(AppendNumber(space[:0], f, 14))
}

// AppendNumber formats a number like C's "%.<digits>g".
func AppendNumber(to []byte, f float64, digits int) []byte {
	const exact = 1e14 // smaller integers have no exponent
	if i := int64(f); float64(i) == f && digits >= 14 && f < exact && f > -exact && (i != 0 || !math.Signbit(f)) {
		return strconv.AppendInt(to, i, 10)
	}
	switch {
	case f != f:
		if math.Signbit(f) {
			return append(to, "-nan"...)
		}
		return append(to, "nan"...)
	case math.IsInf(f, 1):
		return append(to, "inf"...)
	case math.IsInf(f, -1):
		return append(to, "-inf"...)
	}
	return strconv.AppendFloat(to, f, 'g', digits, 64)
}

func isSpace(c byte) bool { return c == ' ' || c >= '\t' && c <= '\r' }

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isHex(c byte) bool { return isDigit(c) || c|0x20 >= 'a' && c|0x20 <= 'f' }

// parseNumber parses a number like strtod, with white space around it.
func parseNumber(s string) (float64, bool) {
	if len(s) > long {
		return 0, false // no number is that long, and parsing would take time
	}
	if len(s) > 0 && len(s) < 16 { // fast path for short integers
		n := 0
		for i := 0; ; i++ {
			if i == len(s) {
				return float64(n), true
			}
			if !isDigit(s[i]) {
				break
			}
			n = n*10 + int(s[i]-'0')
		}
	}
	for s != "" && isSpace(s[0]) {
		s = s[1:]
	}
	end := numberEnd(s)
	if end == 0 {
		return 0, false
	}
	text := s[:end]
	for rest := s[end:]; rest != "" && rest[0] != 0; rest = rest[1:] { // a NUL ends a text in C
		if !isSpace(rest[0]) {
			return 0, false
		}
	}
	digits := strings.TrimLeft(text, "+-")
	if digits[0]|0x20 == 'n' {
		return notANumber(text[0] == '-'), true
	}
	if len(digits) > 1 && digits[1]|0x20 == 'x' && !strings.ContainsAny(text, "pP") {
		text += "p0"
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil && !math.IsInf(f, 0) {
		return 0, false
	}
	return f, true
}

// notANumber returns the NaN of C, whose bits differ from those of math.NaN.
func notANumber(negative bool) float64 {
	bits := uint64(0x7ff8) << 48
	if negative {
		bits |= 1 << 63
	}
	return math.Float64frombits(bits)
}

// remarkEnd returns the length of the word in parentheses that may follow nan, or 0.
func remarkEnd(s string) int {
	if !strings.HasPrefix(s, "(") {
		return 0
	}
	i := 1
	for i < len(s) && (isDigit(s[i]) || s[i] == '_' || s[i]|0x20 >= 'a' && s[i]|0x20 <= 'z') {
		i++
	}
	if !strings.HasPrefix(s[i:], ")") {
		return 0
	}
	return i + 1
}

// numberEnd returns the length of the number at the start of a text.
func numberEnd(s string) int {
	i := 0
	if i < len(s) && (s[i] == '+' || s[i] == '-') {
		i++
	}
	for _, word := range []string{"infinity", "inf", "nan"} {
		if len(s) >= i+len(word) && strings.EqualFold(s[i:i+len(word)], word) {
			i += len(word)
			if word == "nan" {
				i += remarkEnd(s[i:])
			}
			return i
		}
	}
	isOne, exponent := isDigit, byte('e')
	if i+2 < len(s) && s[i] == '0' && s[i+1]|0x20 == 'x' &&
		(isHex(s[i+2]) || s[i+2] == '.' && i+3 < len(s) && isHex(s[i+3])) {
		isOne, exponent = isHex, 'p'
		i += 2
	}
	digits := 0
	for point := false; i < len(s) && (isOne(s[i]) || s[i] == '.' && !point); i++ {
		if s[i] == '.' {
			point = true
		} else {
			digits++
		}
	}
	if digits == 0 {
		return 0
	}
	if i < len(s) && s[i]|0x20 == exponent {
		j := i + 1
		if j < len(s) && (s[j] == '+' || s[j] == '-') {
			j++
		}
		if j < len(s) && isDigit(s[j]) {
			for i = j; i < len(s) && isDigit(s[i]); i++ {
			}
		}
	}
	return i
}

// Truncate converts a number to an integer as C does on x86-64.
func Truncate(f float64) int64 {
	if f != f || f >= math.MaxInt64 || f < math.MinInt64 {
		return math.MinInt64
	}
	return int64(f)
}

// NumberPrefix parses the number at the start of a text like strtod, and returns its length.
func NumberPrefix(s string) (f float64, length int) {
	length = numberEnd(s)
	f, _ = parseNumber(s[:length])
	return f, length
}
