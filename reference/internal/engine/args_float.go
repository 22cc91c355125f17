package engine

import (
	"math/big"
	"strings"
)

// The format of long double on x86-64, which Redis uses: 64 bits of mantissa, 15 of exponent.
const (
	FloatPrecision   = 64
	FloatMaxExponent = 1 << 14
	floatMinExponent = -16445 // of the smallest positive number
	floatTextBytes   = 5 * 1024
	FloatDigits      = 17 // after the point, as in Redis
)

// ParseFloat parses a number like strtold, without blanks around it (string2ld).
func ParseFloat(f *big.Float, text []byte) bool {
	if len(text) == 0 || len(text) >= floatTextBytes {
		return false
	}
	number := strings.ToLower(strings.TrimLeft(string(text[:1]), "+-") + string(text[1:]))
	if number == "inf" || number == "infinity" {
		f.SetInf(text[0] == '-')
		return true
	}
	digits, exponent := "0123456789.", "e"
	if strings.HasPrefix(number, "0x") {
		digits, exponent = "0123456789abcdef.", "p"
		if !strings.Contains(number, exponent) {
			number += "p0"
		}
	}
	mantissa, power, _ := strings.Cut(number, exponent)
	if strings.Trim(strings.TrimPrefix(mantissa, "0x"), digits) != "" || strings.Trim(power, "+-0123456789") != "" {
		return false // math/big accepts more formats than C
	}
	if _, _, err := f.Parse(number, 0); err != nil || f.IsInf() || f.MantExp(nil) > FloatMaxExponent {
		return false
	}
	if nonzero := strings.ContainsAny(strings.TrimPrefix(mantissa, "0x"), digits[1:len(digits)-1]); nonzero {
		if f.Sign() == 0 || f.MantExp(nil) < floatMinExponent {
			return false
		}
	}
	if text[0] == '-' {
		f.Neg(f)
	}
	return true
}
