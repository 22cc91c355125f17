package lua

import "math"

// Powers, logarithms and trigonometry with the results of the GNU C library, which nearly always are the nearest
// float64. Those of package math often differ in the last digits, and scripts store and compare them. Package math
// still gives the first approximation, and the results for infinity, NaN and extreme arguments.

// seriesSteps is the number of steps for one of these functions.
const seriesSteps = 20

// isOrdinary reports whether a number is finite and not zero.
func isOrdinary(f float64) bool { return f != 0 && math.Abs(f) <= math.MaxFloat64 }

// exponentMax is beyond the x for which e^x is ordinary.
const exponentMax = 750

func exp(x float64) float64 { return roundedExp(widen(x)) }

func roundedExp(x wide) float64 {
	if !(math.Abs(x.high) < exponentMax) {
		return math.Exp(x.high)
	}
	fraction, exponent := splitExp(x)
	if -1022 < exponent && exponent < 1023 { // faster than Ldexp
		return fraction * math.Float64frombits(uint64(exponent+1023)<<52)
	}
	return math.Ldexp(fraction, exponent)
}

func log(x float64) float64 {
	if x != x {
		return x
	}
	if x < 0 || !isOrdinary(x) {
		return math.Log(x)
	}
	return wideLog(x).high
}

// log10 rounds in the same places as the C library, where it is exact for powers of ten.
func log10(x float64) float64 {
	if x < 0 || !isOrdinary(x) {
		return log(x)
	}
	const twoHigh = 0x1.34413509f6p-2 // log10(2), short enough for exact multiples
	const twoLow = math.Ln2/math.Ln10 - twoHigh
	fraction, exponent := math.Frexp(x)
	if x >= 1 {
		fraction, exponent = 2*fraction, exponent-1
	}
	n := float64(exponent)
	return float64(n*twoLow) + float64(math.Log10E*log(fraction)) + float64(n*twoHigh)
}

// power is the operator ^ and math.pow.
func power(a, b float64) float64 {
	switch {
	case b == 2 && a == a:
		return a * a
	case b > 0 && b <= 64 && b == math.Trunc(b) && math.Abs(a) > 0x1p-14 && math.Abs(a) < 0x1p14:
		return wholePower(a, int(b))
	case a > 0 && isOrdinary(a) && math.Abs(b) < 0x1p64 && b != math.Trunc(b):
		return roundedExp(wideLog(a).times(widen(b)))
	}
	rough := math.Pow(a, b)
	switch {
	case rough != rough:
		return invalidPower(a, b)
	case isSimplePower(a, b) || !isOrdinary(a) || !isOrdinary(b) || !isOrdinary(rough):
		return rough
	case b > 0 && b <= 64 && b == math.Trunc(b) && math.Abs(math.Logb(rough)) < 900:
		return wholePower(a, int(b))
	}
	return math.Copysign(roundedExp(wideLog(math.Abs(a)).times(widen(b))), rough)
}

// isSimplePower reports whether a power needs no series.
func isSimplePower(a, b float64) bool {
	return b == 2 || (a == 2 || a == -1) && b == math.Trunc(b) || a == 1
}

// invalidPower returns NaN with the sign that C gives it.
func invalidPower(a, b float64) float64 {
	switch {
	case a != a && math.Abs(math.Mod(b, 2)) == 1:
		return math.Abs(a)
	case a != a:
		return a
	case b != b:
		return b
	}
	return math.Copysign(math.NaN(), -1)
}

// wholePower multiplies, which is faster than a series.
func wholePower(a float64, n int) float64 {
	if a == 2 {
		return 2 * float64(uint64(1)<<(n-1))
	}
	result := widen(1)
	for square := widen(a); n > 0; n, square = n/2, square.times(square) {
		if n%2 == 1 {
			result = result.times(square)
		}
	}
	return result.high
}

// angleMax is the largest angle that the digits of widePi are enough for.
const angleMax = 1 << 30

// circular returns a function of an angle, given its approximation and its exact form.
func circular(rough, exact func(float64) float64) func(float64) float64 {
	return func(angle float64) float64 {
		if angle != angle {
			return angle
		}
		if angle == 0 || math.Abs(angle) > angleMax {
			return rough(angle)
		}
		return exact(angle)
	}
}

var (
	sin = circular(math.Sin, func(angle float64) float64 { return wideSin(angle, 0).high })
	cos = circular(math.Cos, func(angle float64) float64 { return wideSin(angle, 1).high })
	tan = circular(math.Tan, func(angle float64) float64 { return wideSin(angle, 0).over(wideSin(angle, 1)).high })
)

// direction improves a guess for the angle of the point (x, y), whose distance from the origin is about 1.
func direction(guess float64, y, x wide) float64 {
	if !isOrdinary(guess) {
		return guess
	}
	sine, cosine := wideSin(guess, 0), wideSin(guess, 1)
	return guess + y.times(cosine).minus(x.times(sine)).high/x.times(cosine).plus(y.times(sine)).high
}

func atan2(y, x float64) float64 {
	if x != x || y != y {
		return x + y
	}
	if !isOrdinary(x) || !isOrdinary(y) {
		return math.Atan2(y, x)
	}
	_, exponent := math.Frexp(max(math.Abs(x), math.Abs(y)))
	return direction(math.Atan2(y, x), widen(y).scaled(-exponent), widen(x).scaled(-exponent))
}

func atan(x float64) float64 { return atan2(x, 1) }

// otherLeg returns the square root of 1 - x^2.
func otherLeg(x float64) wide {
	square := exactSum(1, x).times(exactSum(1, -x))
	root := widen(math.Sqrt(square.high))
	if root.high == 0 {
		return root
	}
	return exactSum(root.high, square.minus(root.times(root)).high/(2*root.high))
}

func asin(x float64) float64 { return direction(math.Asin(x), widen(x), otherLeg(x)) }

func acos(x float64) float64 { return direction(math.Acos(x), otherLeg(x), widen(x)) }

// The hyperbolic functions round in the same places as the C library.
const (
	hyperbolicLarge = 22  // from here on, e^-x is negligible
	hyperbolicMax   = 709 // up to here, e^x is finite
)

func sinh(x float64) float64 {
	size := math.Abs(x)
	switch t := math.Expm1(size); {
	case size < 1:
		return math.Copysign((2*t-t*t/(t+1))/2, x)
	case size < hyperbolicLarge:
		return math.Copysign((t+t/(t+1))/2, x)
	}
	return math.Copysign(cosh(x), x)
}

func cosh(x float64) float64 {
	size := math.Abs(x)
	switch {
	case size < math.Ln2/2:
		t := math.Expm1(size)
		return 1 + t*t/(2*(1+t))
	case size < hyperbolicMax:
		t := exp(size)
		return t/2 + 0.5/t
	case x != x:
		return x
	}
	root := exp(size / 2)
	return root / 2 * root
}

func tanh(x float64) float64 {
	size := math.Abs(x)
	switch {
	case size < 1:
		t := math.Expm1(-2 * size)
		return math.Copysign(-t/(t+2), x)
	case size < hyperbolicLarge:
		return math.Copysign(1-2/(math.Expm1(2*size)+2), x)
	}
	return math.Tanh(x)
}
